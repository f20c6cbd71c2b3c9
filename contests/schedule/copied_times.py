"""The times of one contest, moved to the start of another. Pure: no clock and no database."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from contests.errors import TimesRefused
from contests.schedule.contest_changes import SetTimes
from contests.schedule.part_changes import AddProblems, ends_too_late
from contests.schedule.values import Change, PartTimes, PlacedProblem, Schedule
from contests.visibility.access import clock_start, window_of

DAY = timedelta(days=1)
WEEK = timedelta(days=7)


@dataclass(frozen=True)
class Shift:
    """Moves the moments of `source` to a contest that begins at `start`. `zone` is the one in which its teams read times."""

    source: Schedule
    start: datetime
    zone: ZoneInfo
    is_class: bool

    def moved(self, moment: datetime | None) -> datetime | None:
        """Return a moment of the source in the copy. An empty one stays empty."""
        if moment is None:
            return None
        old_start, length = clock_start(self.source), self._length()
        if moment <= old_start:
            return self.start
        if length <= DAY:
            # A sitting of five hours lasts five hours, also in the night when clocks change.
            return self.start + (moment - old_start)
        # Python adds to a local time by the wall clock, so summer time moves no deadline.
        old_local, new_local = old_start.astimezone(self.zone), self.start.astimezone(self.zone)
        distance = new_local - old_local
        if self.is_class or length > WEEK:
            # Homework is due at 23:59, at whatever hour the term begins.
            distance = new_local.date() - old_local.date()
        return (moment.astimezone(self.zone) + distance).astimezone(UTC)

    def moved_part(self, part: PartTimes) -> PartTimes:
        """Return a part of the source with its new times. Raises TimesRefused."""
        opens_at, closes_at = self.moved(part.opens_at), self.moved(part.closes_at)
        if opens_at and opens_at <= self.start:
            opens_at = None
        if closes_at and closes_at <= (opens_at or self.start):
            raise TimesRefused(f"{part.title} would end before it starts. Choose an earlier time of day for the start.")
        return replace(part, opens_at=opens_at, closes_at=closes_at)

    def _length(self) -> timedelta:
        """Return the time from the source's start to the last moment that it names."""
        start = clock_start(self.source)
        moments = [start, self.source.closes_at]
        for part in self.source.parts:
            moments += [part.opens_at, part.closes_at]
        return max(filter(None, moments)) - start


@dataclass(frozen=True)
class CopyTimes(Change):
    """Give a new contest the start, end and freeze of the source."""

    shift: Shift
    title: str

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        source, start = self.shift.source, self.shift.start
        end = self.shift.moved(source.closes_at)
        freeze_at = thaw_at = None
        if end and source.closes_at and source.freeze_at:
            freeze_at = max(end - (source.closes_at - source.freeze_at), start)
            # A reveal that has happened may have been the jury's click, which the copy must not repeat by itself.
            if source.thaw_at and source.thaw_at > now:
                thaw_at = end + (source.thaw_at - source.closes_at)
        return replace(schedule, title=self.title, opens_at=start, closes_at=end, freeze_at=freeze_at, thaw_at=thaw_at)


@dataclass(frozen=True)
class AddParts(Change):
    """Parts that come from another contest, and their problems, which the caller adds under the same lock."""

    parts: Sequence[PartTimes]
    problems: tuple[PlacedProblem, ...] = ()

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        for part in self.parts:
            period = window_of(schedule, part)
            starts_too_late = period.start is not None and period.has_ended(period.start)
            if starts_too_late or ends_too_late(part, schedule):
                raise TimesRefused(f"{part.title} would not fit before the end. Change the times first, or copy without the parts.")
        return AddProblems(self.problems).apply(schedule.with_parts(self.parts), now)

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        return after.part(problem.part).opens_at is None


@dataclass(frozen=True)
class CopyParts(Change):
    """Give a new contest these parts. One that was called off in the source is called off here too."""

    parts: Sequence[PartTimes]
    is_dictated = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        return schedule.with_parts(self.parts)


@dataclass(frozen=True)
class SetTimesAndParts(SetTimes):
    """Also give the contest these parts. They take the places of its own in their order, and further own parts stay."""

    parts: Sequence[PartTimes] = ()

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        last = max((part.position for part in schedule.parts), default=0)
        taken = [replace(new, id=old.id, position=old.position) for new, old in zip(self.parts, schedule.parts, strict=False)]
        added = [replace(new, position=position) for position, new in enumerate(self.parts[len(taken) :], start=last + 1)]
        return super().apply(schedule, now).with_parts([*taken, *added])
