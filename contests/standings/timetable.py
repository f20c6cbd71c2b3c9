"""When each team may work in each part of a contest. Standard library only: the site and the checker of results share it."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import IntEnum
from typing import NamedTuple, Self

from contests.standings.compute import NO_TIME, TeamClock
from contests.standings.late import DAY, Lateness, LatePenalty, LateWork, clock_end


class Phase(IntEnum):
    """A window's state at one moment. When several problems have the same name, teams mean the one with the greatest phase."""

    COMING, OVER, OPEN = range(3)


@dataclass(frozen=True, slots=True)
class Window:
    """The time in which a team may work. Without a start it has always been open; without an end it stays open."""

    start: datetime | None
    end: datetime | None

    @classmethod
    def shared_by(cls, *windows: "Window") -> Self:
        """Return the time that lies in all of these."""
        starts, ends = [one.start for one in windows if one.start], [one.end for one in windows if one.end]
        return cls(max(starts, default=None), min(ends, default=None))

    def phase(self, at: datetime) -> Phase:
        """Return where the window is at this moment. The end itself is too late."""
        if self.start is not None and at < self.start:
            return Phase.COMING
        return Phase.OVER if self.has_ended(at) else Phase.OPEN

    def has_ended(self, at: datetime) -> bool:
        """Return True from the end on."""
        return self.end is not None and self.end <= at


@dataclass(frozen=True, slots=True)
class Part:
    """A part of a contest. With a `length`, each team starts a window of its own within the `period`."""

    id: str
    position: int
    title: str
    period: Window
    length: timedelta | None = None
    is_cancelled: bool = False
    """True if the contest ends before this part begins. It never opens, not even in extra time."""
    late: LatePenalty | None = None
    """The terms on which work counts after the end of the `period`."""

    @classmethod
    def within(
        cls, contest: Window, own: Window, *, id_: str, position: int, title: str, length: timedelta | None, late: LatePenalty | None = None
    ) -> Self:
        """Return a part that has its `own` start and end in a contest. Late work needs a deadline, and no personal windows."""
        is_cancelled = own.start is not None and contest.has_ended(own.start)
        period = Window.shared_by(contest, own)
        if is_cancelled or length or period.end is None:
            late = None
        return cls(id_, position, title, period, length, is_cancelled, late)


class PersonalWindow(NamedTuple):
    """A team's own time in a part. `started_at` is None where all teams start together."""

    team: str
    part: Part
    started_at: datetime | None
    ends_at: datetime | None


def team_clock(started_at: datetime | None, ends_at: datetime | None, *, since: datetime) -> TeamClock:
    """Return a team's own time, counted from the start of the contest."""
    return TeamClock(started_at - since if started_at else NO_TIME, ends_at - since if ends_at else None)


@dataclass(frozen=True, slots=True)
class Timetable:
    """A contest's parts, interruptions and personal times. A `team` of None is one without any personal time.

    `starts` and `extras` are keyed by team and part. Extra time for the part None applies to each part that has none of its own.
    A team that is `disqualified` keeps its times, but nothing waits for them.
    """

    parts: tuple[Part, ...] = ()
    stops: tuple[tuple[datetime, datetime], ...] = ()
    starts: Mapping[tuple[str | None, str | None], datetime] = field(default_factory=dict)
    extras: Mapping[tuple[str | None, str | None], timedelta] = field(default_factory=dict)
    disqualified: frozenset[str] = frozenset()

    @property
    def takes_late_work(self) -> bool:
        """Return True if work counts after the deadline of any part."""
        return any(part.late for part in self.parts)

    def part(self, key: object) -> Part:
        """Return the part with this id."""
        return {part.id: part for part in self.parts}[str(key)]

    def extra(self, part: Part, team: str | None) -> timedelta:
        """Return how much longer a team may work than the others."""
        return self.extras.get((team, part.id)) or self.extras.get((team, None), NO_TIME)

    def started_at(self, part: Part, team: str | None) -> datetime | None:
        """Return when a team started its window; None if it has not, or if all start together."""
        return self.starts.get((team, part.id)) if part.length else None

    def window(self, part: Part, team: str | None) -> Window:
        """Return when a team may work, up to its deadline, or, until it starts its window, when it may start.

        A window stands still in an interruption. It ends with the period at the latest, and extra time moves that end too.
        """
        extra, started = self.extra(part, team), self.started_at(part, team)
        period = Window(part.period.start, part.period.end and part.period.end + extra)
        if started is None or part.length is None:
            return period
        end = clock_end(started, part.length + extra, self.stops)
        return Window.shared_by(period, Window(started, end))

    def counting_window(self, part: Part, team: str | None) -> Window:
        """Return when a team's submissions count: in its window, and as late work after that."""
        window = self.window(part, team)
        if part.late is None or window.end is None:
            return window
        return Window(window.start, part.late.end(window.end, self.stops))

    def lateness(self, part: Part, team: str | None, *, at: datetime) -> Lateness | None:
        """Return what a team's work costs at this moment; None if it is not late work."""
        deadline = self.window(part, team).end
        if part.late is None or deadline is None:
            return None
        return part.late.lateness(deadline, at, self.stops)

    def next_deduction(self, part: Part, team: str | None, *, at: datetime) -> datetime | None:
        """Return when a team's late work begins to cost more than at this moment; None if it never does.

        A late day has 24 hours, so this is another time of day than the deadline once the clocks have changed.
        """
        deadline, now = self.window(part, team).end, self.lateness(part, team, at=at)
        if part.late is None or deadline is None or now is None:
            return None
        begins = clock_end(deadline, now.days * DAY, self.stops)
        then = self.lateness(part, team, at=begins)
        return begins if then and then.percent > now.percent else None

    def late_work(self, *, since: datetime) -> dict[str, LateWork]:
        """Return the terms of the parts that take late work, by their ids. Deadlines count from the start of the contest."""
        return {part.id: LateWork(part.period.end - since, part.late) for part in self.parts if part.late and part.period.end}

    def whole(self, part: Part) -> Window:
        """Return the time in which any team may work."""
        if part.is_cancelled:
            return part.period
        if part.period.end is None:
            return part.period
        teams = {None, *(team for team, _ in self.extras if team not in self.disqualified)}
        ends = [self.counting_window(part, team).end for team in teams]
        return Window(part.period.start, max(filter(None, ends)))

    def is_over(self, part: Part | None = None, *, at: datetime) -> bool:
        """Return True once no team can work any more in this part, or in any part. All that waits for the last team asks this."""
        return all(self.whole(one).has_ended(at) for one in ([part] if part else self.parts))

    def is_sealed(self, part: Part, team: str | None, *, at: datetime) -> bool:
        """Return True while a team may know nothing of a part: it has not started its window, and somebody still has time."""
        return part.length is not None and self.started_at(part, team) is None and not self.is_over(part, at=at)

    def may_start(self, part: Part, team: str | None, *, at: datetime) -> bool:
        """Return True if a team can start its window at this moment."""
        if part.is_cancelled:
            return False
        return self.is_sealed(part, team, at=at) and self.window(part, team).phase(at) is Phase.OPEN

    def phase(self, part: Part, team: str | None, *, at: datetime) -> Phase:
        """Return where a team is in a part."""
        if part.is_cancelled or self.is_sealed(part, team, at=at):
            return Phase.COMING
        return self.counting_window(part, team).phase(at)

    def overtime_until(self, at: datetime) -> datetime | None:
        """Return when the last extra time or time for late work ends, if nothing else is left of the contest at this moment."""
        if not all(part.period.has_ended(at) for part in self.parts):
            return None
        return max((end for part in self.parts if (end := self.whole(part).end) and end > at), default=None)

    def personal(self) -> Iterator[PersonalWindow]:
        """Yield every window that differs from its part's period, by team and part."""
        for team in sorted({team for team, _ in (*self.starts, *self.extras) if team}):
            for part in self.parts:
                if (started := self.started_at(part, team)) or self.extra(part, team):
                    yield PersonalWindow(team, part, started, self.window(part, team).end)
