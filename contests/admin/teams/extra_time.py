"""The dialog that gives one team more time."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminIntegerFieldWidget

from contests.admin.shared import html
from contests.admin.shared.actions import Reason, Said
from contests.admin.shared.part_field import PartField
from contests.admin.shared.time_change import TimeChange, switch
from contests.models import Activity, Participant
from contests.schedule.part_changes import MOST_EXTRA_MINUTES, GiveExtraTime
from contests.schedule.values import Change
from judging.text import many
from runners.database import database_now


class ExtraTimeForm(TimeChange, Reason):
    """Ask for the minutes, and for the part if there are several."""

    minutes = forms.IntegerField(
        label="Extra minutes",
        min_value=0,
        max_value=MOST_EXTRA_MINUTES,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="In place of those given before. 0 takes them back. A day has 1440.",
    )
    from_now = switch("Count the minutes from now", "For a team whose time is over: it can work again for so long.")
    offers_counting = True

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        parts = self.contest.rounds.all()
        if len(parts) > 1 or self.row.personal_times.filter(round__isnull=False, extra_minutes__gt=0):
            self.fields["part"] = PartField(parts, required=False, empty_label="Each part")
        self.order_fields(["minutes", "from_now", "part"])

    @property
    def contest(self) -> Activity:
        contest: Activity = self.row.activity
        return contest

    def proposed(self) -> Change | None:
        return None

    def facts(self) -> Iterator[str]:
        """Yield the extra time that the team has now, and its end in the part that concerns it most."""
        for own in self.row.personal_times.filter(extra_minutes__gt=0).select_related("round"):
            yield f"It has {many(own.extra_minutes, 'extra minute')}{f' in {own.round.title}' if own.round else ''} now."
        times, now = self.contest.timetable(self.row.id), database_now()
        ends = [(end, part) for part in times.parts if not part.is_cancelled and (end := times.window(part, str(self.row.id)).end)]
        if ends:
            end, part = min(ends, key=lambda one: abs(one[0] - now))
            where = f" in {part.title}" if len(times.parts) > 1 else ""
            yield format_html("Its time{} {} at {}.", where, "ends" if end > now else "ended", html.minute(end))

    def describe(self, said: Said) -> Change:
        part = said.get("part")
        return GiveExtraTime(self.row.id, said["minutes"], part.id if part else None, from_now=said["from_now"])


def save_extra_time(team: Participant, said: Said) -> str:
    """Save what a valid ExtraTimeForm gave, and return the message."""
    part = said.get("part")
    saved = said["save"]()
    minutes = saved.plan.after.extra_minutes.get((str(team.id), str(part.id) if part else None), 0)
    where = f" in {part.title}" if part else ""
    message: str = saved.message(f"{team.name} has {many(minutes, 'extra minute')}{where}.")
    return message
