"""The base of every dialog that changes times: it describes a change, shows its plan, and saves what was confirmed."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.exceptions import NON_FIELD_ERRORS
from django.db.models import QuerySet
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from unfold.widgets import UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.confirmation import question_in
from config.shared.admin.forms import ActionForm
from config.shared.admin.merging import GONE_MEANWHILE, UNREADABLE, refusal_of
from config.shared.confirmation import CONFIRM, Unconfirmed
from config.shared.pages.not_done import note_question
from config.shared.signing import actor
from contests.admin.shared.consequences import consequences_of, late_but_in_time, warn_of
from contests.admin.shared.one_path import ALLOW_TWINS
from contests.admin.shared.opened_dialog import Moment, OpenedDialog, present_moment, read_opened, who_changed_what
from contests.changes.hiding import hidden_letters
from contests.changes.path import current_attempt
from contests.errors import TimesRefused
from contests.models import Activity, Round
from contests.models.options import is_class
from contests.schedule import store
from contests.schedule.outcomes import ends_alike, outcome_of, without_other_teams
from contests.schedule.part_changes import KeepTimes
from contests.schedule.plan import Plan
from contests.schedule.values import Change, Schedule
from contests.site.wording import worded
from judging.errors import Refusal
from judging.text import many

COUNT_PERMISSION = "judging.exclude_submission"
COUNT_REASON = "The deadline was extended."
TIME_HAS_PASSED = "Since you opened this dialog, the clock has reached a deadline, the freeze or the reveal of the scoreboard."
READ_AGAIN = "Read the new result below, and save again if you still want it."


@dataclass(frozen=True, slots=True)
class SavedChange:
    """A change that was saved, and how many late submissions began to count with it."""

    plan: Plan
    counted: int = 0
    secret: Collection[str] = ()
    """The letters of the problems that another contest hides from some teams."""

    def message(self, headline: str) -> SafeString:
        """Return the dialog's own sentence, followed by the consequences."""
        sentences = [headline, *consequences_of(self.plan, is_saved=True, secret=self.secret)]
        if self.counted:
            verb = "counts" if self.counted == 1 else "count"
            sentences.append(f"{many(self.counted, 'late submission')} {verb} now.")
        elif self.plan.could_count:
            sentences.append(f"{late_but_in_time(len(self.plan.could_count))} The overview offers to count late submissions.")
        return format_html_join(" ", "{}", ((sentence,) for sentence in sentences))


def switch(label: str, help_text: str = "", *, initial: bool = False) -> forms.BooleanField:
    """Return an optional field for yes or no."""
    return forms.BooleanField(label=label, help_text=help_text, required=False, initial=initial, widget=UnfoldBooleanSwitchWidget)


def refusal_text(refusal: Refusal, contest: Activity) -> str:
    """Return a refusal's sentence, with its moment in the reader's time zone."""
    if not isinstance(refusal, TimesRefused):
        return refusal.detail
    # One without a field can quote a part's title, which must stay as it was typed.
    text = worded(refusal.text, contest) if refusal.field else refusal.text
    return format_html(text, html.minute(refusal.at)) if refusal.at else text


class TimeChangeForm(ActionForm):
    """A dialog that changes times. Its action calls `form.save()`, which returns a SavedChange.

    The consequences follow what is typed. Those that can do harm are shown once more before saving, unless the dialog opened with them.
    If a colleague has changed the result since then, the dialog says so and asks again.
    """

    opened = forms.CharField(required=False, widget=forms.HiddenInput)
    """A signed `OpenedDialog`."""
    offers_counting = False
    """True if the change can extend a deadline past submissions that were late."""
    data: Any

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.described: Change | None = None
        self.shown: Plan | None = None
        if not self.is_bound:
            moment = present_moment(self.contest)
            self.shown = self._plan_or_none(self.proposed())
            schedule = self.shown.before if self.shown else store.schedule_of(self.contest)
            # Django calls it when the dialog is rendered, and subclasses have settled their fields by then.
            self.initial["opened"] = partial(self._stamp, schedule, moment)
        if self.offers_counting and self.request.user.has_perm(COUNT_PERMISSION):
            self._offer_counting()

    @property
    def contest(self) -> Activity:
        """Return the contest whose times change."""
        contest: Activity = self.obj
        return contest

    @property
    def team(self) -> str | None:
        """Return the id of the team whose own time changes, if the dialog is about one."""
        return None

    @property
    def question_digest(self) -> str:
        """Return the digest of the plan that is shown. A dialog that only comes back with a mistake keeps the one that it had."""
        if self.shown is None:
            # The tick of "Allow it" is not shown again, so its question must be.
            return "" if ALLOW_TWINS in self.data else str(self.data.get(CONFIRM, ""))
        return replace(question_in(self.request), key=self.shown.warnings).digest

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        """Return the change that valid fields ask for."""
        raise NotImplementedError

    def proposed(self) -> Change | None:
        """Return the change that the dialog would make if nothing were typed; None if it needs input."""
        return KeepTimes()

    def facts(self) -> Iterable[object]:
        """Return what to show above the consequences, a line each."""
        return ()

    def standing(self, typed: Mapping[str, Any]) -> Iterable[str]:
        """Return facts that follow what is typed. They are fetched again with the consequences."""
        return ()

    def _offer_counting(self) -> None:
        if not store.has_late_submissions(self.contest):
            return
        self.fields["count_late"] = switch(
            "Count late submissions that lie before the new deadline", "Each counts at the time it was sent, even if no tries were left."
        )

    def offer_to_keep_extensions(self, parts: QuerySet[Round], *, after: str) -> None:
        """Ask, below the field `after`, if a team has extra time in these parts. In a class, an extension is a date."""
        without_windows = parts.filter(window_length=None)
        if not self.contest.personal_times.filter(round__in=without_windows, extra_minutes__gt=0).exists():
            return
        names = list(self.fields)
        self.fields["extensions_stay"] = switch(
            "Extensions keep their dates",
            "Otherwise they move by as much as the deadline.",
            initial=is_class(self.contest),
        )
        self.order_fields([*names[: names.index(after) + 1], "extensions_stay"])

    def __getitem__(self, name: str) -> forms.BoundField:
        """Let each field fetch the consequences again when it changes."""
        field = super().__getitem__(name)
        if name != "reason" and not field.is_hidden:
            field.field.widget.attrs.update(_preview_attributes(self.request.path))
        return field

    def visible_fields(self) -> list[forms.BoundField]:
        """Return the fields with the reason last, whichever were added."""
        return sorted(super().visible_fields(), key=lambda field: field.name == "reason")

    def clean(self) -> dict[str, Any]:
        """Describe the change. A missing reason does not keep its consequences from being shown."""
        cleaned_data = super().clean() or {}
        if not set(self.errors) - {"reason"}:
            self.described = self.describe(cleaned_data)
        if refusal_of(self.request) and (plan := self._plan_or_none(self.described)):
            self._ask_again(plan)
        return cleaned_data

    def _stamp(self, schedule: Schedule, moment: Moment) -> str:
        """Return the value of the field `opened` for a dialog that shows this schedule."""
        offered = {field.name: str(field.label) for field in self.visible_fields()}
        shown = without_other_teams(schedule, self.team)
        return OpenedDialog(self.request.path, moment, shown, offered).signed()

    @cached_property
    def _is_stamped(self) -> bool:
        """Return True if the request sends back a dialog that was opened. A program's own call has opened none."""
        return self.request.method == "POST" and bool(self.data.get("opened"))

    @cached_property
    def _opened(self) -> OpenedDialog | None:
        opened = read_opened(self.data["opened"]) if self._is_stamped else None
        return opened if opened and opened.address == self.request.path else None

    def full_clean(self) -> None:
        """Compare with the dialog as it was opened. The caller holds the contest's turn, so no colleague can save meanwhile."""
        super().full_clean()
        if not self._is_stamped:
            return
        moment = present_moment(self.contest)
        schedule = self._present_schedule(moment.last_record)
        if self._opened:
            news = self._news(self._opened, without_other_teams(schedule, self.team), moment.at)
        elif read_opened(self.data["opened"]):
            # A program has taken the hidden fields of another dialog.
            return
        else:
            news = [UNREADABLE]
        if not news:
            return
        plan, attempt = self._plan_or_none(self.described), current_attempt()
        if plan and attempt.can_ask and not self.errors:
            # It is written all the same, and rolled back, so that one question has the news and the effects.
            attempt.must_ask = True
            return
        if isinstance(refusal_of(self.request), Unconfirmed):
            # The news says more than the general request to confirm.
            self.errors.pop(NON_FIELD_ERRORS, None)
        if plan:
            self._ask_again(plan)
            news.append(READ_AGAIN)
        for sentence in news:
            self.add_error(None, sentence)
        self.data = self.data.copy()
        self.data["opened"] = self._stamp(schedule, moment)

    def parts_shown(self) -> list[UUID] | None:
        """Return the parts that the contest had when the dialog was opened; None for a program's own call."""
        return [part.id for part in self._opened.schedule.parts] if self._opened else None

    def _present_schedule(self, last_record: int) -> Schedule:
        """Every change of times has a record in the ledger. Without a new one, the schedule need not be read."""
        if self._opened is None or self._opened.moment.last_record != last_record:
            return store.schedule_of(self.contest)
        # The dialog had read the contest's row before the ledger, so that row can be newer than it knew.
        return replace(self._opened.schedule, **{name: getattr(self.contest, name) for name in store.CONTEST_COLUMNS})

    def _news(self, opened: OpenedDialog, present: Schedule, now: datetime) -> list[str]:
        """Return a sentence for each reason why the dialog would not save what it showed."""
        news: list[str] = []
        # The team's own start is not a colleague's change.
        earlier = replace(opened.schedule, starts=present.starts)
        if not self._has_same_result(earlier, present, now):
            if changed := who_changed_what(self.contest, opened, present, team=self.team):
                news.append(format_html("Nothing was saved. {}", changed))
                news += self._refusal_of_change()
        elif self._has_time_passed(earlier, since=opened.moment.at, now=now):
            news.append(f"Nothing was saved. {TIME_HAS_PASSED}")
        if not self.shows_stored_values:
            # A form that merges reports such fields itself.
            dropped = [label for name, label in opened.offered.items() if name not in self.fields and self.data.get(name)]
            news += [GONE_MEANWHILE.format(label) for label in dropped]
        return news

    def _has_same_result(self, earlier: Schedule, present: Schedule, now: datetime) -> bool:
        if self.described is None or set(self.errors) - {"reason", NON_FIELD_ERRORS}:
            # A colleague's change can be the cause of a field's error.
            return False
        if self.shows_stored_values:
            return ends_alike(self.described, earlier, present, now=now)
        shown, result = (outcome_of(self.described, one, team=self.team, now=now) for one in (earlier, present))
        return result is not None and result == shown

    def _has_time_passed(self, schedule: Schedule, *, since: datetime, now: datetime) -> bool:
        """Return True if the change alters other times than when the dialog was opened, such as a freeze that has begun."""
        if self.described is None or self.shows_stored_values:
            return False
        shown, result = (outcome_of(self.described, schedule, team=self.team, now=at) for at in (since, now))
        return shown is not None and result is not None and shown.keys() != result.keys()

    def _refusal_of_change(self) -> list[str]:
        """Return why the change cannot be made any more, if it cannot."""
        try:
            if self.described:
                store.preview(self.contest, self.described)
        except Refusal as refusal:
            return [refusal_text(refusal, self.contest)]
        return []

    def save(self, write: Callable[[], Plan] | None = None) -> SavedChange:
        """Save the change, or `write` it where more belongs into its transaction. Raises a Refusal, which the dialog shows."""
        assert self.described is not None
        try:
            plan = write() if write else store.change_times(self.contest.id, self.described)
        except TimesRefused as refusal:
            if refusal.field not in self.fields:
                raise
            self.add_error(refusal.field, refusal_text(refusal, self.contest))
            raise Refusal("Nothing was saved.") from refusal
        warn_of(plan)
        secret = hidden_letters(self.contest) if plan.opened else ()
        if not self.counts_late():
            return SavedChange(plan, secret=secret)
        reason = self.cleaned_data.get("reason") or COUNT_REASON
        counted = store.count_late(self.contest, plan, by=actor(self.request), reason=reason, tell_newer=self._tell_newer)
        return SavedChange(plan, counted, secret)

    def _tell_newer(self, counted: int) -> None:
        messages.success(self.request, f"Also counted: {many(counted, 'late submission')} that came in while this was saved.")

    def _ask_again(self, plan: Plan) -> None:
        """Show this plan, so that the same form, sent again, is saved."""
        note_question(self.request)
        self.shown = plan
        self.submit = "Save anyway" if plan.stop_counting or plan.has_side_effects else "Confirm"

    def get_summary(self) -> Iterator[object]:
        """Yield the facts, and the consequences of what was typed."""
        yield from self.facts()
        typed = self.data if self.is_bound else self.request.GET
        yield html.part("shared/consequences", sentences=[*self.standing(typed), *self._sentences()])

    def _sentences(self) -> list[str]:
        if not self.is_bound and "preview" in self.request.GET:
            return self._previewed()
        plan = self.shown or self._plan_or_none(self.described)
        effects = getattr(self.request, "shown_effects", None)
        secret = effects.hidden_in(self.contest) if effects else ()
        return self._in_words(plan, secret=secret) if plan else []

    def _in_words(self, plan: Plan, *, secret: Collection[str] = ()) -> list[str]:
        return list(consequences_of(plan, contest=self.contest, secret=secret, counts_late=self.counts_late()))

    def counts_late(self) -> bool:
        """Return True if this change counts the late submissions that then lie before the deadline."""
        return "count_late" in self.fields and bool(self["count_late"].value())

    def _previewed(self) -> list[str]:
        """Return the consequences of the values in the address, or why they would be refused. A GET saves nothing."""
        typed = type(self)(self.request.GET, request=self.request, obj=self.obj)
        if not typed.is_valid() and typed.described is None:
            return [str(error) for error in typed.errors.get(NON_FIELD_ERRORS, ())]
        assert typed.described is not None
        try:
            return typed._in_words(store.preview(self.contest, typed.described))
        except Refusal as refusal:
            return [refusal_text(refusal, self.contest)]

    def _plan_or_none(self, change: Change | None) -> Plan | None:
        """Return the plan of a change; None if it is refused, which saving will say."""
        try:
            return store.preview(self.contest, change) if change else None
        except Refusal:
            return None


def _preview_attributes(address: str) -> dict[str, str]:
    """Return what HTMX needs to show the consequences while somebody types."""
    return {
        "hx-get": f"{address}?preview=1",
        "hx-trigger": "input delay:400ms",
        # The values go into the address, where the token and the reason do not belong.
        "hx-include": "form:has(#consequences) [name]:not(button, [name=csrfmiddlewaretoken], [name=reason], [name=opened])",
        "hx-target": "#consequences",
        "hx-select": "#consequences > *",
        # In turn, so that an older answer cannot replace a newer one.
        "hx-sync": "#consequences:queue last",
    }
