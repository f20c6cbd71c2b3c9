"""Changes to the parts of a contest, to their problems, and to a team's own time. Pure: no clock and no database."""

from bisect import bisect_left
from dataclasses import dataclass, replace
from datetime import datetime
from uuid import UUID

from contests.errors import TimesRefused
from contests.schedule.values import KEEP, Change, Keep, PartTimes, PlacedProblem, Schedule, SentSubmission, TeamInPart
from contests.standings.compute import MINUTE
from contests.standings.late import LatePenalty
from contests.visibility.access import Window, window_of
from judging.errors import NotFound

MOST_EXTRA_MINUTES = 365 * 24 * 60


@dataclass(frozen=True)
class SavePart(Change):
    """Add a part as the last one, or change it. `minutes` is the length of each team's window."""

    id: UUID
    title: str
    period: Window
    minutes: int | None = None
    position: int | None = None
    """The place of a new part that is not to be the last."""
    first_title: str = ""
    """A name for the part that was the only one until this was added."""
    late: LatePenalty | Keep | None = KEEP
    late_in_all_parts: bool = False
    """True if every other part without personal windows gets the same terms of late work."""
    extensions_stay: bool = False
    first_end: datetime | None = None
    """A deadline for the part that was the only one until this was added."""

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        old = next((part for part in schedule.parts if part.id == self.id), None)
        last = max((part.position for part in schedule.parts), default=0)
        position = last + 1 if self.position is None else self.position
        if old:
            position = old.position
        kept = old.late if old else None
        late = kept if self.late is KEEP else self.late
        new = PartTimes(self.id, position, self.title, self.period.start, self.period.end, self.minutes, late)
        # A part that the end of the contest has cut short or called off can still be renamed.
        if old is None or replace(old, title=self.title) != new:
            _check_part(new, schedule)
        if self.late_in_all_parts:
            schedule = schedule.with_parts([replace(part, late=late) for part in schedule.parts if not part.minutes])
        if old is None:
            schedule = _with_minutes_in_only_part(schedule)
        if old is None and len(schedule.parts) == 1:
            return schedule.with_parts([self._first_part(schedule), new])
        return schedule.with_parts([new])

    def _first_part(self, schedule: Schedule) -> PartTimes:
        """Return the part that was the only one, with its new name and deadline."""
        first = replace(schedule.parts[0], title=self.first_title or schedule.parts[0].title)
        if self.first_end is None:
            return first
        first = replace(first, closes_at=self.first_end)
        try:
            _check_part(first, schedule)
        except TimesRefused as refusal:
            raise TimesRefused(refusal.text, field="first_closes_at", at=refusal.at) from refusal
        return first

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        return problem.part == self.id

    def concerns(self, sent: SentSubmission, part: UUID) -> bool:
        return part == self.id or self.late_in_all_parts


@dataclass(frozen=True)
class MoveProblem(Change):
    """Make a problem the last one of another part. It keeps its letter and its submissions."""

    id: UUID
    to: UUID

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        target = schedule.part(self.to)
        if not any(problem.id == self.id for problem in schedule.problems):
            raise NotFound
        problems = [replace(problem, part=target.id) if problem.id == self.id else problem for problem in schedule.problems]
        return replace(schedule, problems=tuple(problems))

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        return problem.id == self.id

    def concerns(self, sent: SentSubmission, part: UUID) -> bool:
        return sent.problem == self.id


@dataclass(frozen=True)
class AddProblems(Change):
    """Problems that the caller adds under the same lock. Those in `secret` are still hidden where they come from."""

    problems: tuple[PlacedProblem, ...]
    secret: frozenset[UUID] = frozenset()

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        parts = {part.id for part in schedule.parts}
        if any(problem.part not in parts for problem in self.problems):
            raise NotFound("This part was deleted.")
        return replace(schedule, problems=(*schedule.problems, *self.problems))

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        return problem.id not in self.secret

    def concerns(self, sent: SentSubmission, part: UUID) -> bool:
        return False


@dataclass(frozen=True)
class GiveExtraTime(Change):
    """A team's extra minutes in one part, or in each part, in place of those given before.

    With `from_now`, the team gets as many as it needs to have `minutes` left. With `until`, as many as make that its deadline.
    """

    team: UUID
    minutes: int
    part: UUID | None = None
    from_now: bool = False
    until: datetime | None = None

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        team = str(self.team)
        part = str(schedule.part(self.part).id) if self.part else None
        if part and (self.minutes or self.until) and schedule.timetable().part(part).is_cancelled:
            raise TimesRefused(f"{schedule.timetable().part(part).title} is called off. Give it new times first.")
        minutes = self.minutes
        if self.until:
            minutes = self._minutes_until(self.until, schedule)
        elif self.from_now:
            minutes = self._minutes_from(now, schedule)
        return with_extra_time(schedule, team, part, minutes)

    def concerns(self, sent: SentSubmission, part: UUID) -> bool:
        return sent.team == str(self.team) and self.part in (None, part)

    def _minutes_until(self, until: datetime, schedule: Schedule) -> int:
        if self.part is None and len(schedule.parts) != 1:
            raise TimesRefused("Choose the $part that gets this deadline.", field="part")
        team, times = str(self.team), replace(schedule.timetable(), extras={})
        part = times.part(self.part or schedule.parts[0].id)
        usual = times.window(part, team).end
        if usual is None:
            raise TimesRefused("This $part has no deadline that could be extended.", field="until")
        # Forms show whole minutes, so less than a minute is not earlier.
        if usual - until >= MINUTE:
            raise TimesRefused("Without extra time the deadline is {}. Enter that or a later one.", field="until", at=usual)
        needed = extra_minutes_until(schedule, team, part.id, until=until)
        if needed > MOST_EXTRA_MINUTES:
            raise TimesRefused("That is more than a year of extra time.", field="until")
        return needed

    def _minutes_from(self, now: datetime, schedule: Schedule) -> int:
        if self.part is None and len(schedule.parts) != 1:
            raise TimesRefused("Choose the part in which the minutes count from now.")
        if not self.minutes:
            raise TimesRefused("Enter how many minutes the team has from now.")
        part = str(self.part or schedule.parts[0].id)
        needed = extra_minutes_until(schedule, str(self.team), part, until=now + self.minutes * MINUTE)
        if not needed:
            raise TimesRefused("The team has that much time left without extra time. Do not count the minutes from now.")
        if needed > MOST_EXTRA_MINUTES:
            raise TimesRefused("That is more than a year of extra time.")
        return needed


class KeepTimes(Change):
    """No change. Its plan names the late submissions that could count."""

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        return schedule


def with_extra_time(schedule: Schedule, team: str, part: str | None, minutes: int) -> Schedule:
    """Return the schedule in which a team has exactly these minutes in this part, or in each part for None.

    Minutes that are given while there is one part belong to that part, and not to those that are added later.
    """
    parts = [str(one.id) for one in schedule.parts]
    if part is None and len(parts) == 1:
        [part] = parts
    changed: dict[TeamInPart, int] = {}
    if part is None:
        changed = {(team, other): 0 for other in parts}
    elif (in_each := schedule.extra_minutes.get((team, None))) and (not minutes or len(parts) == 1):
        # No entry can say "none in this part", so the other parts get entries of their own.
        changed = {(team, other): schedule.extra_minutes.get((team, other), in_each) for other in parts}
        changed[team, None] = 0
    return schedule.with_extra_minutes(changed | {(team, part): minutes})


def extra_minutes_until(schedule: Schedule, team: str, part_id: str, *, until: datetime) -> int:
    """Return the fewest extra minutes with which a team can work in a part until this moment."""
    times = schedule.timetable()
    part = times.part(part_id)

    def is_enough(minutes: int) -> bool:
        end = replace(times, extras={(team, part_id): minutes * MINUTE}).window(part, team).end
        return end is None or end >= until

    # A search, because the deadline and interruptions make a window's end jump.
    return bisect_left(range(MOST_EXTRA_MINUTES + 1), True, key=is_enough)


def with_extensions_kept(before: Schedule, after: Schedule) -> Schedule:
    """Return the schedule in which each extension ends when it did before, or with its part if that is later now.

    Minutes for each part, or for a personal window, are a length, not a date. They stay as they are.
    """
    old_times, new_times = before.timetable(), after.timetable()
    for team, part_id in before.extra_minutes:
        if team is None or part_id is None:
            continue
        old, new = old_times.part(part_id), new_times.part(part_id)
        until = old_times.window(old, team).end
        if until is None or new.period.end in (None, old.period.end):
            continue
        if any(part.length or part.is_cancelled for part in (old, new)):
            continue
        minutes = extra_minutes_until(after, team, part_id, until=until)
        if minutes > MOST_EXTRA_MINUTES:
            raise TimesRefused("An extension would last more than a year.", field="extensions_stay")
        # Without an entry for this part, the team's minutes for each part hold again.
        in_each_part = after.extra_minutes.get((team, None), 0)
        is_passed = minutes <= in_each_part <= before.extra_minutes[team, part_id]
        after = after.with_extra_minutes({(team, part_id): 0 if is_passed else minutes})
    return after


def _with_minutes_in_only_part(schedule: Schedule) -> Schedule:
    """Before a second part is added, give the first one the minutes that earlier releases stored without a part."""
    if len(schedule.parts) != 1:
        return schedule
    times = schedule.timetable()
    for team in {team for team, part in schedule.extra_minutes if team and part is None}:
        schedule = with_extra_time(schedule, team, None, times.extra(times.parts[0], team) // MINUTE)
    return schedule


def new_long_windows(before: Schedule, after: Schedule, now: datetime) -> list[PartTimes]:
    """Return the parts that are not over, and to which new times of the contest leave less time than their windows."""
    known = {part.id for part in before.parts if _is_window_too_long(part, before)}
    ahead = {part.id for part in after.timetable().parts if not part.is_cancelled and not part.period.has_ended(now)}
    return [part for part in after.parts if str(part.id) in ahead and part.id not in known and _is_window_too_long(part, after)]


def starts_too_early(part: PartTimes, contest: Schedule) -> bool:
    """Return True if a part starts before the contest. Forms show whole minutes, so less than a minute is not a fault."""
    return bool(part.opens_at and contest.opens_at and contest.opens_at - part.opens_at >= MINUTE)


def ends_too_late(part: PartTimes, contest: Schedule) -> bool:
    """Return True if a part's deadline lies after the contest's end."""
    return bool(part.closes_at and contest.closes_at and part.closes_at > contest.closes_at)


def _check_part(part: PartTimes, contest: Schedule) -> None:
    """Raise TimesRefused for times that the contest's own would cut short."""
    period = window_of(contest, part)
    if starts_too_early(part, contest):
        raise TimesRefused("The $contest starts at {}. Change its times first.", field="opens_at", at=contest.opens_at)
    if ends_too_late(part, contest):
        raise TimesRefused("The $contest ends at {}. Change its times first.", field="closes_at", at=contest.closes_at)
    if period.start and period.has_ended(period.start):
        raise TimesRefused("This $part must start before it ends.", field="closes_at")
    if _is_window_too_long(part, contest):
        raise TimesRefused("The window is longer than the time from the start to the deadline.", field="length")
    if part.late and part.minutes:
        raise TimesRefused("A $part with personal windows takes no late work. Empty one of the two.", field="length")
    if part.late and period.end is None:
        raise TimesRefused("Late work needs a deadline.", field="closes_at")


def _is_window_too_long(part: PartTimes, contest: Schedule) -> bool:
    period = window_of(contest, part)
    if part.minutes is None or period.start is None or period.end is None:
        return False
    return part.minutes * MINUTE > period.end - period.start
