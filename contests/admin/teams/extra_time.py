"""The dialog that gives one team more time."""

from collections.abc import Iterator, Mapping
from typing import Any

from django import forms
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminIntegerFieldWidget

from config.shared.admin import html
from config.shared.admin.forms import ReasonForm
from config.shared.admin.time_fields import MomentField
from config.shared.database import database_now
from contests.admin.shared.part_field import PartField, asks_for_part
from contests.admin.shared.time_change import TimeChangeForm, switch
from contests.models import Activity, Participant
from contests.models.options import is_class
from contests.schedule.part_changes import MOST_EXTRA_MINUTES, GiveExtraTime
from contests.schedule.values import Change
from contests.site.parts import extension_in_words
from contests.site.wording import worded
from contests.standings.compute import MINUTE
from contests.standings.timetable import Part
from judging.text import many


class ExtraTimeForm(TimeChangeForm, ReasonForm):
    """Ask for a new deadline or for minutes, and for the part if there are several."""

    until = MomentField(label="New deadline", required=False)
    minutes = forms.IntegerField(
        label="Extra minutes",
        required=False,
        min_value=0,
        max_value=MOST_EXTRA_MINUTES,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="These replace any extra minutes given before. Enter 0 to remove the extra time.",
    )
    from_now = switch("Count the minutes from now", "A $team whose time is over can work again for that many minutes.")
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        parts = self.contest.rounds.all()
        self.has_parts = len(parts) > 1
        each_part = worded("Each $part, also those that are added later", self.contest)
        label = worded("$Part", self.contest)
        self.fields["part"] = PartField(parts, label=label, required=False, empty_label=each_part)
        if not asks_for_part(parts, self.data):
            # The minutes are for this part, even if another one is added while the dialog is open.
            self.fields["part"].widget = forms.HiddenInput()
            self.initial["part"] = parts[0].id if parts else None
        # A pupil was ill in one week. In a contest, extra time more often makes up for a disability.
        if self.has_parts and is_class(self.contest) and (nearest := self._nearest_part()):
            self.initial["part"] = nearest.id
        way_back = worded("To remove an extension, enter the $part's own deadline.", self.contest)
        self.fields["until"].help_text = f"{html.zone_name()}. {way_back}"
        if is_class(self.contest) and not parts.filter(window_length__isnull=False).exists():
            # Homework is due on a date. Programs can still post minutes.
            for name in ("minutes", "from_now"):
                self.fields[name].widget = forms.HiddenInput()
        self.order_fields(["part", "until", "minutes", "from_now"] if is_class(self.contest) else ["minutes", "from_now", "until", "part"])

    def clean(self) -> dict[str, Any]:
        """Ask for exactly one of the two ways to say it."""
        cleaned_data = self.cleaned_data
        if not {"until", "minutes"} & self.errors.keys():
            if cleaned_data["until"] and (cleaned_data["minutes"] is not None or cleaned_data["from_now"]):
                self.add_error("until", "Give either a new deadline or minutes.")
            elif not cleaned_data["until"] and cleaned_data["minutes"] is None:
                self.add_error("until" if self["minutes"].is_hidden else "minutes", "This field is required.")
        return super().clean()

    @property
    def contest(self) -> Activity:
        contest: Activity = self.obj.activity
        return contest

    @property
    def team(self) -> str | None:
        return str(self.obj.id)

    def proposed(self) -> Change | None:
        return None

    def _nearest_part(self) -> Part | None:
        """Return the part whose deadline is nearest for this team. The jury most likely means that one."""
        times, now = self.contest.timetable(self.obj.id), database_now()
        distances = {}
        for part in times.parts:
            end = times.window(part, str(self.obj.id)).end
            if end and not part.is_cancelled:
                distances[part] = abs(end - now)
        return min(distances, key=distances.__getitem__, default=None)

    def facts(self) -> Iterator[str]:
        """Yield the extra time that the team has now."""
        for own in self.obj.personal_times.filter(extra_minutes__gt=0).select_related("round"):
            where = f" in {own.round.title}" if own.round and self.has_parts else ""
            yield f"{self.obj.name} has {_in_words(own.extra_minutes)}{where} now."

    def standing(self, typed: Mapping[str, Any]) -> Iterator[str]:
        """Yield the team's present end in the chosen part, or else in the part that concerns it most."""
        parts = self.contest.timetable(self.obj.id).parts
        part = next((one for one in parts if one.id == typed.get("part")), None) or self._nearest_part()
        if part and (end := self.contest.timetable(self.obj.id).window(part, str(self.obj.id)).end):
            where = f" in {part.title}" if self.has_parts else ""
            verb = "ends" if end > database_now() else "ended"
            yield format_html("The time{} {} at {}.", where, verb, html.minute(end))

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        part = cleaned_data["part"].id if cleaned_data.get("part") else None
        minutes = cleaned_data["minutes"] or 0
        return GiveExtraTime(self.obj.id, minutes, part, from_now=cleaned_data["from_now"], until=cleaned_data["until"])


def _in_words(minutes: int) -> str:
    if days := extension_in_words(minutes):
        return f"{days} of extra time"
    return many(minutes, "extra minute")


def save_extra_time(team: Participant, form: ExtraTimeForm) -> str:
    """Save what a valid ExtraTimeForm gave, and return the message."""
    part = form.cleaned_data.get("part")
    saved = form.save()
    times = saved.plan.after.timetable()
    given_in = times.part(part.id) if part else next(iter(times.parts), None)
    minutes = times.extra(given_in, str(team.id)) // MINUTE if given_in else form.cleaned_data["minutes"] or 0
    where = ""
    if len(times.parts) > 1:
        where = f" in {part.title}" if part else worded(" in each $part", team.activity)
    message: str = saved.message(f"{team.name} has {_in_words(minutes)}{where}.")
    return message
