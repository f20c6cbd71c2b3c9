"""Everything that decides when teams may work in a contest, as values."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import Enum
from functools import cached_property
from typing import Self
from uuid import UUID

from contests.standings.compute import MINUTE
from contests.standings.late import LatePenalty
from contests.standings.timetable import Timetable
from contests.visibility.access import Feedback, part_of
from judging.errors import NotFound

TeamInPart = tuple[str | None, str | None]
"""A team's id and a part's id. The part None stands for each part."""


class Keep(Enum):
    """A value that a change leaves as it is. None would remove it."""

    KEEP = "keep"


KEEP = Keep.KEEP


@dataclass(frozen=True, slots=True)
class PartTimes:
    """A part as it is stored. An empty time is the contest's. `minutes` is the length of each team's window."""

    id: UUID
    position: int
    title: str
    opens_at: datetime | None = None
    closes_at: datetime | None = None
    minutes: int | None = None
    late: LatePenalty | None = None


@dataclass(frozen=True, slots=True)
class Stop:
    """An interruption."""

    id: UUID
    starts_at: datetime
    ends_at: datetime
    reason: str


@dataclass(frozen=True, slots=True)
class PlacedProblem:
    """A problem of the contest, and the part whose times it has."""

    id: UUID
    letter: str
    part: UUID


@dataclass(frozen=True, slots=True)
class Pause:
    """A paused countdown, with the time that it shows if a tool named one."""

    remaining: timedelta | None


@dataclass(frozen=True, slots=True)
class SentSubmission:
    """A team's submission that counts, or that is left out only because it was late."""

    id: UUID
    number: int
    team: str
    problem: UUID
    at: datetime
    was_late: bool
    counts: bool


@dataclass(frozen=True)
class Schedule:
    """A contest's times.

    The rules of access take it in place of a contest, so a plan sees what the pages will see.
    """

    id: UUID
    title: str
    created_at: datetime
    opens_at: datetime | None = None
    closes_at: datetime | None = None
    freeze_at: datetime | None = None
    thaw_at: datetime | None = None
    pause: Pause | None = None
    parts: tuple[PartTimes, ...] = ()
    problems: tuple[PlacedProblem, ...] = ()
    stops: tuple[Stop, ...] = ()
    starts: Mapping[TeamInPart, datetime] = field(default_factory=dict)
    extra_minutes: Mapping[TeamInPart, int] = field(default_factory=dict)
    feedback_level: str = Feedback.EVERYTHING
    """No change writes it. An exam's results appear when its time is over, so a plan must know it."""
    disqualified: frozenset[str] = frozenset()
    is_published: bool = False
    """True if the contest has published results."""

    def timetable(self, team: UUID | None = None) -> Timetable:
        """Return when teams may work. It holds every team, whichever one is named."""
        return self._timetable

    @cached_property
    def _timetable(self) -> Timetable:
        return Timetable(
            parts=tuple(part_of(self, part, minutes=part.minutes, late=part.late) for part in self.parts),
            stops=tuple((stop.starts_at, stop.ends_at) for stop in self.stops),
            starts=self.starts,
            extras={key: minutes * MINUTE for key, minutes in self.extra_minutes.items()},
            disqualified=self.disqualified,
        )

    def part(self, key: UUID) -> PartTimes:
        """Return the part with this id. Raises NotFound."""
        for part in self.parts:
            if part.id == key:
                return part
        raise NotFound("This part was deleted.")

    def with_parts(self, changed: Iterable[PartTimes]) -> Self:
        """Return the schedule with these parts, each in place of the one with its id or as a new one."""
        by_id = {part.id: part for part in (*self.parts, *changed)}
        return replace(self, parts=tuple(by_id.values()))

    def with_extra_minutes(self, changed: Mapping[TeamInPart, int]) -> Self:
        """Return the schedule with these extra minutes in place of those given before."""
        merged = {**self.extra_minutes, **changed}
        return replace(self, extra_minutes={key: minutes for key, minutes in merged.items() if minutes})


class Change:
    """A description of what somebody wants to change. The class attributes say which consequences that person asks for by it."""

    asks_to_reveal = False
    asks_to_cancel_parts = False
    may_drop_submissions = False
    """True if submissions may stop counting once that is confirmed. Any other change is refused then."""
    is_dictated = False
    """True if the times are copied from another contest, so the jury confirms nothing."""
    extensions_stay = False
    """True if a team's own deadline keeps its date when that of its part moves."""

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        """Return the new schedule. `plan_change` fits its parts into the contest afterwards. May raise a Refusal."""
        raise NotImplementedError

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        """Return True if opening this problem is the purpose of the change, and not a side effect."""
        return False

    def concerns(self, sent: SentSubmission, part: UUID) -> bool:
        """Return True if the change is about this submission's team and part."""
        return True


def shifted(moment: datetime | None, by: timedelta) -> datetime | None:
    """Return a moment so much later. An empty one stays empty."""
    return None if moment is None else moment + by
