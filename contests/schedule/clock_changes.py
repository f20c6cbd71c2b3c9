"""Changes to interruptions, such as a power cut, in which a contest's clock stands still. Pure: no clock and no database."""

from dataclasses import dataclass, field, replace
from datetime import datetime
from uuid import UUID

from contests.access import has_ended, has_started
from contests.errors import ClockRuns, InterruptionsOverlap, TimesRefused
from contests.schedule.contest_changes import end_later, require_started
from contests.schedule.values import Change, Schedule, Stop
from judging.errors import NotFound
from runners.keys import new_id


@dataclass(frozen=True)
class Interrupt(Change):
    """Take a stretch out of the contest's clock, and give the time back at its end if `ends_later`."""

    starts_at: datetime
    ends_at: datetime
    reason: str
    ends_later: bool
    id: UUID = field(default_factory=new_id)

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        require_started(schedule, now)
        if self.ends_at <= self.starts_at:
            raise TimesRefused("This must be later than the first time.", field="ends_at")
        if not has_started(schedule, at=self.starts_at):
            raise TimesRefused("The $contest had not started then.", field="starts_at")
        if has_ended(schedule, at=self.starts_at):
            raise TimesRefused("The $contest has ended by then.", field="starts_at")
        stopped = _with_stop(schedule, Stop(self.id, self.starts_at, self.ends_at, self.reason))
        if not self.ends_later:
            return stopped
        return end_later(stopped, by=self.ends_at - self.starts_at, now=now)


@dataclass(frozen=True)
class GoOn(Change):
    """Another time at which the stopped clock goes on."""

    at: datetime
    moves_end: bool

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        stop = next((stop for stop in schedule.stops if stop.starts_at <= now < stop.ends_at), None)
        if stop is None:
            raise ClockRuns
        if self.at <= stop.starts_at:
            raise TimesRefused("This must be later than the time at which the clock stopped.", field="ends_at")
        resumed = _with_stop(schedule, replace(stop, ends_at=self.at))
        if not self.moves_end:
            return resumed
        return end_later(resumed, by=self.at - stop.ends_at, now=now)


@dataclass(frozen=True)
class TakeBack(Change):
    """Let an interruption's time count again. The contest ends that much sooner if `ends_sooner`; personal windows always do."""

    id: UUID
    ends_sooner: bool

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        stop = next((stop for stop in schedule.stops if stop.id == self.id), None)
        if stop is None:
            raise NotFound("Somebody has taken this interruption back already.")
        without = replace(schedule, stops=tuple(other for other in schedule.stops if other is not stop))
        if not self.ends_sooner:
            return without
        return end_later(without, by=stop.starts_at - stop.ends_at, now=now)


def _with_stop(schedule: Schedule, stop: Stop) -> Schedule:
    """Return the schedule with this interruption, in place of one with its id. Raises InterruptionsOverlap."""
    others = [other for other in schedule.stops if other.id != stop.id]
    if any(other.starts_at < stop.ends_at and other.ends_at > stop.starts_at for other in others):
        raise InterruptionsOverlap
    return replace(schedule, stops=(*others, stop))
