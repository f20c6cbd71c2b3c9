"""The parts of a contest as one reader has them: which are open, and until when."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum

from django.utils.timesince import TIME_STRINGS

from contests.standings.compute import MINUTE
from contests.standings.late import Lateness
from contests.standings.timetable import Part, Phase, Timetable, Window


class PartState(StrEnum):
    """Where a reader is in a part, the most urgent first. READY: the team can start its window."""

    OPEN = "open"
    READY = "ready"
    COMING = "coming"
    OVER = "over"


@dataclass(frozen=True, slots=True)
class PartView:
    """One part with the reader's own times. `minutes` is the length of the window, with the extra minutes.

    The `window` includes the time for late work, which begins at `due_at`. `lateness` is what work costs that is sent now.
    """

    part: Part
    state: PartState
    window: Window
    started_at: datetime | None
    extra_minutes: int
    minutes: int | None
    due_at: datetime | None = None
    lateness: Lateness | None = None
    next_deduction: datetime | None = None

    @property
    def extension(self) -> str:
        return extension_in_words(self.extra_minutes)

    @property
    def deadline(self) -> datetime | None:
        """Return the moment that the clock counts down to: the start, then the deadline, then the end of late work."""
        if self.state is PartState.COMING:
            return self.window.start
        return self.window.end if self.lateness else self.due_at


def extension_in_words(minutes: int) -> str:
    """Return extra time such as "7 days, 2 hours" in the reader's language. Empty for less than a day, which is told in minutes."""
    hours, minutes = divmod(minutes, 60)
    days, hours = divmod(hours, 24)
    if not days:
        return ""
    counts = {"day": days, "hour": hours, "minute": minutes}
    return ", ".join(TIME_STRINGS[unit] % {"num": number} for unit, number in counts.items() if number)


def part_view(times: Timetable, part: Part, team: str | None, *, at: datetime) -> PartView:
    """Return a part as a team has it at this moment; without a team, as spectators have it."""
    window, extra = times.counting_window(part, team), times.extra(part, team)
    state = {Phase.COMING: PartState.COMING, Phase.OPEN: PartState.OPEN, Phase.OVER: PartState.OVER}[window.phase(at)]
    if team and times.may_start(part, team, at=at):
        state = PartState.READY
    minutes = (part.length + extra) // MINUTE if part.length else None
    due_at, lateness = times.window(part, team).end, times.lateness(part, team, at=at)
    rises_at = times.next_deduction(part, team, at=at)
    return PartView(part, state, window, times.started_at(part, team), extra // MINUTE, minutes, due_at, lateness, rises_at)


def end_if_started(times: Timetable, part: Part, team: str, *, at: datetime) -> datetime:
    """Return when a team's window would end if it started at this moment."""
    end = replace(times, starts={(team, part.id): at}).window(part, team).end
    assert end is not None, "a window has a length"
    return end


def most_urgent(parts: Iterable[PartView], *, at: datetime) -> PartView:
    """Return the part that the clock shows: of those in the most urgent state, the one with the nearest deadline."""
    return min(parts, key=lambda one: (list(PartState).index(one.state), abs(one.deadline - at) if one.deadline else timedelta.max))
