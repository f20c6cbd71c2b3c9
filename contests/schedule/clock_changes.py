"""Changes to interruptions, such as a power cut, in which a contest's clock stands still. Pure: no clock and no database."""

from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from uuid import UUID

from contests.errors import ClockRuns, InterruptionsOverlap, TimesRefused
from contests.schedule.contest_changes import end_later, require_started
from contests.schedule.values import Change, Schedule, Stop
from contests.standings.compute import NO_TIME
from contests.visibility.access import has_ended, has_started, is_frozen
from judging.errors import NotFound
from runners.keys import new_id

OTHER_WAYS = (
    "The interruption itself can be saved with this switch off. To let $teams work again, choose Change times and enter a longer Length."
)
NOTHING_TO_MOVE = (
    "No deadline can move, because the new ones have passed as well. The interruption itself can be saved with this switch off. "
    "To let $teams work again, give their $part a new deadline."
)


class StopChange(Change):
    """A change to an interruption, whose time can be given back at the end."""

    def given_back(self, schedule: Schedule, stop: Stop, *, by: timedelta, now: datetime, switch: str) -> Schedule:
        """Return the schedule with its end and its deadlines so much later. Raises TimesRefused for the field `switch`."""
        if by == NO_TIME:
            return end_later(schedule, by=by, now=now)
        running_at = now
        if schedule.closes_at and has_ended(schedule, at=now):
            if reason := self._why_end_stays(schedule, by=by, now=now):
                raise TimesRefused(f"The end cannot move, because {reason}. {OTHER_WAYS}", field=switch)
            running_at = schedule.closes_at - timedelta.resolution
        moved = []
        for part in schedule.parts:
            deadline = part.closes_at
            if by < NO_TIME or deadline is None or not stop.starts_at < deadline <= running_at:
                continue
            # A deadline that came after the interruption stays over, unless teams get some of the time.
            if deadline <= stop.ends_at or deadline + by > now:
                moved.append(replace(part, closes_at=deadline + by))
        later = end_later(schedule, by=by, now=running_at).with_parts(moved)
        if later == schedule:
            raise TimesRefused(NOTHING_TO_MOVE, field=switch)
        return later

    def _why_end_stays(self, schedule: Schedule, *, by: timedelta, now: datetime) -> str:
        """Return why a contest that has ended cannot run again; empty if it can."""
        if schedule.is_published:
            return "the results are published"
        if schedule.freeze_at and schedule.freeze_at <= now and not is_frozen(schedule, at=now):
            return "the results of the freeze are revealed"
        if has_ended(schedule, at=now - by):
            return "the new end has passed as well"
        return ""


@dataclass(frozen=True)
class Interrupt(StopChange):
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
        stop = Stop(self.id, self.starts_at, self.ends_at, self.reason)
        stopped = _with_stop(schedule, stop)
        if not self.ends_later:
            return stopped
        by = self.ends_at - self.starts_at
        later = self.given_back(stopped, stop, by=by, now=now, switch="ends_later")
        freeze_at = schedule.freeze_at
        if freeze_at and self.starts_at < freeze_at <= self.ends_at and is_frozen(schedule, at=now):
            # The freeze began while the clock stood, so the clock had not reached it yet.
            return replace(later, freeze_at=freeze_at + by)
        return later


@dataclass(frozen=True)
class GoOn(StopChange):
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
        return self.given_back(resumed, stop, by=self.at - stop.ends_at, now=now, switch="moves_end")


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
