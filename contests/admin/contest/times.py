"""When a contest begins and ends, in the words of its director: the start, the length, and the freeze before the end."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from unfold.widgets import UnfoldAdminIntegerFieldWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.forms import ActionForm, ReasonForm
from config.shared.admin.time_fields import LengthField, MomentField
from config.shared.database import database_now
from contests.admin.problems.rows import rows_of
from contests.admin.shared.time_change import TimeChangeForm, switch
from contests.models import Activity, WindowLength, countdown_pause_of
from contests.models.options import is_class
from contests.problems.hold_alerts import in_brief
from contests.schedule.contest_changes import AddMinutes, EndNow, Reveal, SetTimes, StartNow
from contests.schedule.part_changes import KeepTimes
from contests.schedule.values import KEEP, Change, Keep
from contests.scoreboard.board import assignments_of
from contests.site.wording import worded
from contests.standings.compute import MINUTE
from contests.visibility.access import clock_start, has_ended, has_started, is_frozen, is_revealed_early, who_sees_the_scoreboard
from judging.errors import StorageUnavailable
from judging.text import many

MOST_MINUTES, MOST_ADDED, USUALLY_ADDED = 100_000, 1440, 15


class ContestTimesForm(ActionForm):
    """The fields for a contest's name, start, length and freeze."""

    title = forms.CharField(label="Name", max_length=200, widget=UnfoldAdminTextInputWidget)
    opens_at = MomentField(label="Start")
    length = LengthField(
        label="Length",
        required=False,
        help_text="Such as 5:00, 3 hours or 2 days. Empty: it never ends.",
    )
    freeze = forms.IntegerField(
        label="Scoreboard freezes, in minutes before the end",
        required=False,
        min_value=1,
        max_value=MOST_MINUTES,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="From then on it shows no new results. Empty: it never freezes.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["opens_at"].help_text = html.zone_name()

    def is_freeze_checked(self) -> bool:
        """Return True if a freeze that is longer than the contest is a typing mistake."""
        return True

    def clean_freeze(self) -> int | None:
        minutes: int | None = self.cleaned_data["freeze"]
        if not minutes or "length" in self.errors or not self.is_freeze_checked():
            return minutes
        # In every order of the fields, the length comes before the freeze.
        length = self.cleaned_data["length"]
        if length is None or minutes * MINUTE >= length:
            raise forms.ValidationError("The freeze must be shorter than the contest.")
        return minutes


class ChangeTimesForm(TimeChangeForm, ContestTimesForm, ReasonForm):
    """Other times for a contest. Before the start no reason is asked: nobody depends on them yet."""

    reveal = forms.IntegerField(
        label="Results of the freeze appear, in minutes after the end",
        required=False,
        min_value=0,
        max_value=MOST_MINUTES,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="For example, at the award ceremony. If this is empty, they appear when you press Reveal the scoreboard.",
    )
    parts_stay = switch("$Parts keep their dates", "Otherwise they move by as much as the start.")
    field_order = ("title", "opens_at", "parts_stay", "length", "freeze", "reveal")
    while_running = ("length", "freeze", "reveal", "title", "opens_at", "parts_stay")
    offers_counting = True
    shows_stored_values = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        contest, now = self.contest, database_now()
        self.initial.update(_typed_for(contest))
        if is_revealed_early(contest, at=now):
            self.initial.pop("freeze", None)
        self.is_postponed = countdown_pause_of(contest) is not None
        if self.is_postponed:
            del self.initial["opens_at"]
        if _has_dates_to_keep(contest):
            self.fields["parts_stay"].initial = is_class(contest)
        else:
            del self.fields["parts_stay"]
        if is_class(contest) and contest.freeze_at is None:
            self._hide_freeze()
        self.has_started = has_started(contest, at=now)
        if self.has_started:
            self.order_fields(self.while_running)
        else:
            del self.fields["reason"]
        self.has_frozen = contest.freeze_at is not None and contest.freeze_at <= now
        if is_frozen(contest, at=now):
            del self.fields["freeze"]
        if contest.thaw_at and contest.thaw_at <= now:
            del self.fields["reveal"]
        self.offer_to_keep_extensions(contest.rounds.all(), after="length")

    def _hide_freeze(self) -> None:
        """Programs can still post these fields, and then read their errors."""
        for name in ("freeze", "reveal"):
            if not self.data.get(name):
                self.fields[name].widget = forms.HiddenInput()

    def facts(self) -> Iterator[object]:
        """Yield the shorter ways, and the present end."""
        if ways := [(one,) for one in _shorter_ways(self.contest)]:
            yield format_html('<div class="az-buttons">{}</div>', format_html_join("", "{}", ways))
        if self.is_postponed:
            yield "The start is postponed. A new start resumes the countdown."
        elif self.contest.closes_at:
            yield format_html("At present it ends at {}.", html.minute(self.contest.closes_at))

    def is_freeze_checked(self) -> bool:
        """A running contest can be shortened below its freeze, which then begins at once."""
        if all(self.cleaned_data.get(name) == self.initial.get(name) for name in ("length", "freeze")):
            # An import can store a freeze that is as long as the contest.
            return False
        return not self.has_started or self.has_frozen or "freeze" in self.changed_data

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        contest, start = self.contest, cleaned_data["opens_at"]
        end = start + cleaned_data["length"] if cleaned_data["length"] else None
        is_start_kept, is_end_kept = start == clock_start(contest), end == contest.closes_at
        return SetTimes(
            # A contest without a start keeps having none.
            opens_at=contest.opens_at if is_start_kept else start,
            closes_at=end,
            freeze=self._minutes("freeze", cleaned_data, is_moved=not (is_start_kept and is_end_kept)),
            reveal=self._minutes("reveal", cleaned_data, is_moved=not is_end_kept),
            title=cleaned_data["title"],
            parts_stay=cleaned_data.get("parts_stay", False),
            extensions_stay=cleaned_data.get("extensions_stay", False),
        )

    def _minutes(self, name: str, cleaned_data: dict[str, Any], *, is_moved: bool) -> timedelta | Keep | None:
        """Return a field's minutes. It shows whole ones, so the exact time is kept while nothing about it changes."""
        if name not in self.fields:
            return KEEP
        if not is_moved and name not in self.changed_data:
            return KEEP
        return None if cleaned_data[name] is None else cleaned_data[name] * MINUTE


def _has_dates_to_keep(contest: Activity) -> bool:
    """Return True if a part has a date that could stay when the start moves."""
    if contest.opens_at is None or countdown_pause_of(contest) is not None:
        return False
    return contest.rounds.exclude(opens_at=None, closes_at=None).exists()


def _typed_for(contest: Activity) -> dict[str, Any]:
    """Return a contest's times as its director types them."""
    start, end = clock_start(contest), contest.closes_at
    typed: dict[str, str | datetime | timedelta | int] = {"title": contest.title, "opens_at": start}
    if end:
        typed["length"] = end - start
    if end and contest.freeze_at:
        typed["freeze"] = max((end - contest.freeze_at) // MINUTE, 1)
    if end and contest.thaw_at:
        typed["reveal"] = max((contest.thaw_at - end) // MINUTE, 0)
    return typed


class AddMinutesForm(TimeChangeForm, ReasonForm):
    """The dialog that gives teams more minutes."""

    minutes = forms.IntegerField(
        label="Minutes", initial=USUALLY_ADDED, min_value=1, max_value=MOST_ADDED, widget=UnfoldAdminIntegerFieldWidget
    )
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if WindowLength.objects.filter(activity=self.contest).exists():
            self.fields["windows_too"] = switch("Give running windows the minutes too", "This is extra time: End now does not cancel it.")

    def facts(self) -> Iterator[object]:
        yield format_html("At present it ends at {}.", html.minute(self.contest.closes_at))

    def proposed(self) -> Change:
        return AddMinutes(USUALLY_ADDED * MINUTE)

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return AddMinutes(cleaned_data["minutes"] * MINUTE, windows_too=cleaned_data.get("windows_too", False))


class FixedChangeForm(TimeChangeForm):
    """A dialog whose change depends on no field."""

    change: Change

    def proposed(self) -> Change:
        return self.change

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return self.change


class StartNowForm(FixedChangeForm):
    """The dialog that starts a contest now. A class keeps its deadlines, because homework is due on a date."""

    change: StartNow

    def __init__(self, *args: Any, obj: Activity, **kwargs: Any) -> None:
        self.change = StartNow(dates_stay=is_class(obj) and _has_dates_to_keep(obj))
        super().__init__(*args, obj=obj, **kwargs)

    def facts(self) -> Iterator[object]:
        problems = many(assignments_of(self.contest).count(), "problem")
        teams = many(self.contest.participants.count(), worded("$team", self.contest))
        yield f"{problems}, {teams}."
        # A package that cannot be opened now has its own alert, and must not stop the start.
        with suppress(OSError, StorageUnavailable):
            for row in rows_of(self.contest):
                if row.fault or row.open_findings:
                    why = f"{row.fault or row.warning}. {in_brief(row)}".strip()
                    yield format_html("<b>Problem {} is not ready:</b> {}", row.task.slug, why)
        if self.change.dates_stay:
            yield "All deadlines stay as they are."
        else:
            yield worded("The $contest keeps its length, and its $parts move by as much as the start.", self.contest)


class EndNowForm(FixedChangeForm, ReasonForm):
    """The dialog that ends a contest now."""

    change = EndNow()


class RevealForm(FixedChangeForm, ReasonForm):
    """The dialog that reveals the results of the freeze."""

    change = Reveal()

    def is_routine(self) -> bool:
        return True

    def facts(self) -> Iterator[object]:
        yield worded(f"{who_sees_the_scoreboard(self.contest, at=database_now())} the scoreboard.", self.contest)


class CountLateForm(FixedChangeForm, ReasonForm):
    """The dialog that counts the late submissions which lie before a deadline that was extended earlier."""

    change = KeepTimes()

    def counts_late(self) -> bool:
        return True


def _shorter_ways(obj: Activity) -> Iterator[SafeString]:
    """Yield the buttons for what needs no reckoning, such as to start or to end now."""
    now = database_now()
    begun, over = has_started(obj, at=now), has_ended(obj, at=now)
    ways = {
        "start_now": ("Start now", not begun),
        "extend": ("Add minutes", begun and not over and obj.closes_at is not None),
        "interrupt": ("Stop the clock", begun),
        "end_now": ("End now", begun and not over),
    }
    for name, (words, fits) in ways.items():
        if fits:
            yield html.ask(words, reverse(f"admin:contests_activity_{name}", args=[obj.id]))
