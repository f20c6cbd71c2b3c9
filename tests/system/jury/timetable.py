"""The model of times: who may work when, and who may see what. It follows the manual, and shares no code with the product."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple

MINUTE = timedelta(minutes=1)
DAY = timedelta(days=1)
NO_TIME = timedelta()


class LateTerms(NamedTuple):
    """Each begun day after the deadline costs so many `percent`, for so many `days`."""

    percent: int
    days: int


@dataclass(frozen=True)
class Part:
    """Without a `start` or `deadline` it has the contest's. `window` is the length of a personal window."""

    title: str
    start: datetime | None = None
    deadline: datetime | None = None
    window: timedelta | None = None
    late: LateTerms | None = None


@dataclass
class Timetable:
    """`started` and `extra` are keyed by team and part. Extra time for the part None holds in each part without its own."""

    start: datetime
    end: datetime
    freeze: datetime | None = None
    reveal: datetime | None = None
    parts: dict[str, Part] = field(default_factory=dict)
    stops: list[tuple[datetime, datetime]] = field(default_factory=list)
    started: dict[tuple[str, str], datetime] = field(default_factory=dict)
    extra: dict[tuple[str, str | None], timedelta] = field(default_factory=dict)
    disqualified: set[str] = field(default_factory=set)

    def opening(self, part: str) -> datetime:
        return max(self.parts[part].start or self.start, self.start)

    def deadline(self, part: str) -> datetime:
        return min(self.parts[part].deadline or self.end, self.end)

    def is_called_off(self, part: str) -> bool:
        """Return True for a part that never opens, because the contest ends first."""
        return self.opening(part) >= self.end

    def extra_of(self, team: str | None, part: str) -> timedelta:
        return self.extra.get((team, part)) or self.extra.get((team, None), NO_TIME)

    def keep_extensions(self, before: Timetable) -> None:
        """Let each extension end when it did before. Minutes for each part, or for a window, keep their length."""
        only_part = next(iter(before.parts)) if len(before.parts) == 1 else None
        for team, key in before.extra:
            part = key or only_part
            if part is None or self.deadline(part) == before.deadline(part):
                continue
            if any(times.parts[part].window or times.is_called_off(part) for times in (before, self)):
                continue
            extra = before.end_of(team, part) - self.deadline(part)
            if extra > NO_TIME:
                self.extra[team, key] = extra
            else:
                del self.extra[team, key]

    def start_of(self, team: str | None, part: str) -> datetime | None:
        """Return when a team started its window, if the part has windows."""
        return self.started.get((team, part)) if self.parts[part].window else None

    def end_of(self, team: str | None, part: str) -> datetime:
        """Return a team's deadline. Its window stands still in an interruption."""
        extra, started = self.extra_of(team, part), self.start_of(team, part)
        latest = self.deadline(part) + extra
        if started is None:
            return latest
        end = started + self.parts[part].window + extra
        for stopped, resumed in sorted(self.stops):
            if stopped < end and resumed > started:
                end += resumed - max(stopped, started)
        return min(end, latest)

    def late_days(self, team: str | None, part: str) -> list[datetime]:
        """Return a team's deadline and the end of each day of late work. Interruptions make a day longer."""
        edges, terms = [self.end_of(team, part)], self.parts[part].late
        if terms is None or self.is_called_off(part):
            return edges
        for _ in range(terms.days):
            edge = edges[-1] + DAY
            while missing := DAY - (self.played(edge) - self.played(edges[-1])):
                edge += missing
            edges.append(edge)
        return edges

    def closing(self, team: str | None, part: str) -> datetime:
        """Return from when on a team is too late, even for late work."""
        return self.late_days(team, part)[-1]

    def deduction(self, team: str, part: str, moment: datetime) -> int:
        """Return the percent that work loses. After the last day it loses as much as on that day."""
        begun = sum(edge <= moment for edge in self.late_days(team, part)[:-1])
        return min(100, begun * self.parts[part].late.percent) if begun else 0

    def last_end(self, part: str) -> datetime:
        """Return when a part is over for everybody."""
        return max([self.closing(None, part), *(self.closing(team, part) for team, _ in self.extra if team not in self.disqualified)])

    def shows(self, part: str, team: str | None, now: datetime) -> bool:
        """Return True if a team, or the public, may read a part's problems."""
        if now < self.opening(part) or self.is_called_off(part):
            return False
        return not self.parts[part].window or self.start_of(team, part) is not None or now >= self.last_end(part)

    def is_frozen(self, now: datetime) -> bool:
        """A reveal after the end waits for the last team with extra time."""
        if self.freeze is None or now < self.freeze:
            return False
        if self.reveal is None or now < self.reveal:
            return True
        return self.reveal >= self.end and any(now < self.last_end(part) for part in self.parts if not self.is_called_off(part))

    def played(self, moment: datetime) -> timedelta:
        """Return the contest's time, in which interruptions do not count."""
        stopped = sum((min(moment, end) - begin for begin, end in self.stops if begin < moment), NO_TIME)
        return moment - self.start - stopped

    def moments(self) -> set[datetime]:
        """Return each moment at which something begins or ends for somebody."""
        teams = {None, *(team for team, _ in (*self.started, *self.extra))}
        found = {self.start, self.end, self.freeze, self.reveal, *(moment for stop in self.stops for moment in stop)}
        found |= {self.opening(part) for part in self.parts}
        found |= {edge for team in teams for part in self.parts for edge in self.late_days(team, part)}
        return found - {None}
