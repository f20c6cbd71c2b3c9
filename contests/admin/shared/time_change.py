"""The base of every dialog that changes times: it describes a change, shows its plan, and saves what was confirmed."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.core.exceptions import NON_FIELD_ERRORS
from django.db.models import QuerySet
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from unfold.widgets import UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.forms import ActionForm
from config.shared.admin.merging import refusal_of
from config.shared.pages.not_done import note_question
from config.shared.signing import actor
from contests.admin.shared.consequences import consequences_of, late_but_in_time, topics_of
from contests.changes.path import current_attempt
from contests.errors import TimesRefused
from contests.models import Activity, Round
from contests.models.options import is_class
from contests.schedule import store
from contests.schedule.part_changes import KeepTimes
from contests.schedule.plan import Consent, Plan
from contests.schedule.values import Change
from contests.site.wording import worded
from judging.errors import Refusal
from judging.text import many

COUNT_PERMISSION = "judging.exclude_submission"
COUNT_REASON = "The deadline was extended."
NO_PLAN = "none"
"""The mark of a dialog that has shown no consequences."""


@dataclass(frozen=True, slots=True)
class SavedChange:
    """A change that was saved, and how many late submissions began to count with it."""

    plan: Plan
    counted: int = 0

    def message(self, headline: str) -> SafeString:
        """Return the dialog's own sentence, followed by the consequences."""
        sentences = [headline, *consequences_of(self.plan, is_saved=True)]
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
    """

    seen = forms.CharField(required=False, max_length=100, widget=forms.HiddenInput)
    """The mark of the plan whose warnings the dialog has shown."""
    offers_counting = False
    """True if the change can extend a deadline past submissions that were late."""
    data: Any

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.described: Change | None = None
        self.shown: Plan | None = None
        if not self.is_bound:
            self.shown = self._plan_or_none(self.proposed())
            self.initial["seen"] = self.shown.mark if self.shown else NO_PLAN
        if self.offers_counting and self.request.user.has_perm(COUNT_PERMISSION):
            self._offer_counting()

    @property
    def contest(self) -> Activity:
        """Return the contest whose times change."""
        contest: Activity = self.obj
        return contest

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        """Return the change that valid fields ask for."""
        raise NotImplementedError

    def proposed(self) -> Change | None:
        """Return the change that the dialog would make if nothing were typed; None if it needs input."""
        return KeepTimes()

    def facts(self) -> Iterable[object]:
        """Return what to show above the consequences, a line each."""
        return ()

    def _offer_counting(self) -> None:
        if not store.has_late_submissions(self.contest):
            return
        self.fields["count_late"] = switch(
            "Count late submissions that lie before the new deadline", "Each counts at the time it was sent, even beyond a limit of tries."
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

    def save(self, write: Callable[[Consent], Plan] | None = None) -> SavedChange:
        """Save the change, or `write` it where more belongs into its transaction. Raises a Refusal, which the dialog shows."""
        assert self.described is not None
        consent = Consent(self.cleaned_data["seen"], self.cleaned_data.get("accepted_loss"))
        try:
            plan = self._write(write or partial(store.change_times, self.contest.id, self.described), consent)
        except TimesRefused as refusal:
            if refusal.field not in self.fields:
                raise
            self.add_error(refusal.field, refusal_text(refusal, self.contest))
            raise Refusal("Nothing was saved.") from refusal
        if not self.cleaned_data.get("count_late"):
            return SavedChange(plan)
        reason = self.cleaned_data.get("reason") or COUNT_REASON
        counted = store.count_late(self.contest, plan, by=actor(self.request), reason=reason, tell_newer=self._tell_newer)
        return SavedChange(plan, counted)

    def _tell_newer(self, counted: int) -> None:
        messages.success(self.request, f"Also counted: {many(counted, 'late submission')} that came in while this was saved.")

    def _write(self, write: Callable[[Consent], Plan], consent: Consent) -> Plan:
        attempt = current_attempt()
        try:
            plan = write(consent)
        except store.Unconfirmed as refusal:
            if not attempt.can_ask:
                self._ask_again(refusal.plan)
                raise
            # It is written all the same, and rolled back, so that one question has the plan's warnings and the effects.
            plan = write(Consent(refusal.plan.mark))
            attempt.must_ask = True
        attempt.said |= topics_of(plan)
        return plan

    def _ask_again(self, plan: Plan) -> None:
        """Show this plan, so that the same form, sent again, is saved."""
        note_question(self.request)
        self.shown = plan
        self.data = self.data.copy()
        self.data["seen"] = plan.mark
        self.data["accepted_loss"] = len(plan.stop_counting) or ""
        self.submit = "Save anyway" if plan.stop_counting or plan.has_side_effects else "Confirm"

    def get_summary(self) -> Iterator[object]:
        """Yield the facts, and the consequences of what was typed."""
        yield from self.facts()
        yield html.part("shared/consequences", sentences=self._sentences())

    def _sentences(self) -> list[str]:
        if not self.is_bound and "preview" in self.request.GET:
            return self._previewed()
        plan = self.shown or self._plan_or_none(self.described)
        return list(consequences_of(plan, contest=self.contest)) if plan else []

    def _previewed(self) -> list[str]:
        """Return the consequences of the values in the address, or why they would be refused. A GET saves nothing."""
        typed = type(self)(self.request.GET, request=self.request, obj=self.obj)
        if not typed.is_valid() and typed.described is None:
            return [str(error) for error in typed.errors.get(NON_FIELD_ERRORS, ())]
        assert typed.described is not None
        try:
            return list(consequences_of(store.preview(self.contest, typed.described), contest=self.contest))
        except Refusal as refusal:
            return [refusal_text(refusal, self.contest)]

    def _plan_or_none(self, change: Change | None) -> Plan | None:
        """Return the plan of a change; None if it is refused, which saving will say."""
        try:
            return store.preview(self.contest, change) if change else None
        except Refusal:
            return None


def _preview_attributes(address: str) -> dict[str, str]:
    """Return what HTMX needs. A field would otherwise inherit the form's target, and replace the whole dialog."""
    return {
        "hx-get": f"{address}?preview=1",
        "hx-trigger": "input delay:400ms",
        "hx-include": "closest form",
        "hx-params": "not csrfmiddlewaretoken,reason",
        "hx-target": "#consequences",
        "hx-select": "#consequences > *",
        "hx-swap": "innerHTML",
        # In turn, so that an older answer cannot replace a newer one.
        "hx-sync": "#consequences:queue last",
        "hx-disabled-elt": "unset",
    }
