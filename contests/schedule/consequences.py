"""Compare two schedules of a contest: what the difference means for problems, teams, submissions and results. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import IntEnum
from functools import cache

from contests.schedule.values import PlacedProblem, Schedule, SentSubmission
from contests.standings.compute import Rules, Submission
from contests.standings.timetable import Part, team_clock
from contests.visibility.access import Phase, Window, clock_start, is_frozen, withheld_parts


class Exposure(IntEnum):
    """Which teams can read a problem."""

    HIDDEN, IN_WINDOW, OPEN = range(3)


@dataclass(frozen=True, slots=True)
class ProblemChange:
    """A problem that other teams can read than before."""

    problem: PlacedProblem
    exposure: Exposure


@dataclass(frozen=True, slots=True)
class PartChange:
    """A part whose times differ. `before` is None for a new one."""

    before: Part | None
    after: Part


@dataclass(frozen=True, slots=True)
class WindowChange:
    """A team's own time in a part, before and after."""

    team: str
    part: Part
    before: Window
    after: Window


def exposure_of(part: Part, schedule: Schedule, now: datetime) -> Exposure:
    """Return which teams can read the problems of a part now."""
    if part.is_cancelled or part.period.phase(now) is Phase.COMING:
        return Exposure.HIDDEN
    return Exposure.IN_WINDOW if schedule.timetable().is_sealed(part, None, at=now) else Exposure.OPEN


def problem_changes(before: Schedule, after: Schedule, now: datetime) -> tuple[list[ProblemChange], list[ProblemChange]]:
    """Return the problems that open now, and those that are hidden again."""
    old = {part.id: exposure_of(part, before, now) for part in before.timetable().parts}
    new = {part.id: exposure_of(part, after, now) for part in after.timetable().parts}
    old_parts = {problem.id: problem.part for problem in before.problems}
    opened, hidden = [], []
    for problem in after.problems:
        old_part = old_parts.get(problem.id)
        was = old[str(old_part)] if old_part else Exposure.HIDDEN
        change = ProblemChange(problem, new[str(problem.part)])
        # In another part, other teams have started their windows.
        has_other_readers = was is change.exposure is Exposure.IN_WINDOW and old_part != problem.part
        if change.exposure > was or has_other_readers:
            opened.append(change)
        elif change.exposure < was:
            hidden.append(change)
    return opened, hidden


def part_changes(before: Schedule, after: Schedule) -> Iterator[PartChange]:
    """Yield the parts that are new, or have another period, window or terms of late work."""
    old = {part.id: part for part in before.timetable().parts}
    for part in after.timetable().parts:
        was = old.get(part.id)
        if was is None or (was.period, was.length, was.late) != (part.period, part.length, part.late):
            yield PartChange(was, part)


def window_changes(before: Schedule, after: Schedule) -> Iterator[WindowChange]:
    """Yield the time of each team and part where it is the team's own, before or after. It may be unchanged."""
    old, new = before.timetable(), after.timetable()
    old_parts = {part.id: part for part in old.parts}
    personal = {(own.team, own.part.id) for times in (old, new) for own in times.personal()}
    teams = sorted({team for team, _ in personal})
    for part in new.parts:
        if part.id not in old_parts or part.is_cancelled:
            continue
        for team in teams:
            if (team, part.id) in personal:
                yield WindowChange(team, part, old.window(old_parts[part.id], team), new.window(part, team))


def outside_ranking(schedule: Schedule, submissions: Sequence[SentSubmission]) -> set[SentSubmission]:
    """Return the submissions that the ranking leaves out because of their time. The ranking's own rule decides."""
    start = clock_start(schedule)
    times = schedule.timetable()
    clocks = {(own.team, own.part.id): team_clock(own.started_at, own.ends_at, since=start) for own in times.personal()}
    duration = schedule.closes_at - start if schedule.closes_at else None
    removed = tuple((stopped - start, resumed - start) for stopped, resumed in times.stops)
    rules = Rules(duration=duration, removed=removed, personal=clocks, late_work=times.late_work(since=start))
    part_ids = {problem.id: str(problem.part) for problem in schedule.problems}
    outside = set()
    for sent in submissions:
        part, at = part_ids[sent.problem], sent.at - start
        if sent.was_late:
            at = rules.late_at(sent.team, part, at)
        if not rules.is_in_time(Submission(sent.team, part, at)):
            outside.add(sent)
    return outside


def outside_team_time(schedule: Schedule, submissions: Sequence[SentSubmission]) -> set[SentSubmission]:
    """Return the submissions that lie after their team's end in their part, or outside of its personal window."""
    times = schedule.timetable()
    parts = {problem.id: times.part(problem.part) for problem in schedule.problems}
    window = cache(times.counting_window)
    outside = set()
    for sent in submissions:
        part = parts[sent.problem]
        phase = window(part, sent.team).phase(sent.at)
        is_in_window = phase is Phase.OPEN and times.started_at(part, sent.team) is not None
        if phase is Phase.OVER or (part.length and not is_in_window):
            outside.add(sent)
    return outside


def could_count(schedule: Schedule, submissions: Sequence[SentSubmission]) -> list[SentSubmission]:
    """Return the submissions that were left out as late, but lie within their team's time. A part that is called off has none."""
    called_off = {part.id for part in schedule.timetable().parts if part.is_cancelled}
    hidden = {problem.id for problem in schedule.problems if str(problem.part) in called_off}
    late = [sent for sent in submissions if not sent.counts and sent.problem not in hidden]
    outside = outside_team_time(schedule, late) | outside_ranking(schedule, late)
    return [sent for sent in late if sent not in outside]


def deductions(schedule: Schedule, submissions: Sequence[SentSubmission]) -> dict[SentSubmission, int]:
    """Return how many percent each submission loses as late work."""
    times = schedule.timetable()
    parts = {problem.id: times.part(problem.part) for problem in schedule.problems}
    found = {}
    for sent in submissions:
        lateness = times.lateness(parts[sent.problem], sent.team, at=sent.at)
        found[sent] = lateness.percent if lateness else 0
    return found


def withheld_results(schedule: Schedule, submissions: Sequence[SentSubmission], now: datetime) -> set[SentSubmission]:
    """Return the submissions whose results an exam hides now."""
    parts = withheld_parts(schedule.feedback_level, schedule.timetable(), at=now)
    problems = {problem.id for problem in schedule.problems if str(problem.part) in parts}
    return {sent for sent in submissions if sent.problem in problems}


def frozen_since(schedule: Schedule, now: datetime) -> datetime | None:
    """Return from when results are hidden now; None if none are."""
    return schedule.freeze_at if is_frozen(schedule, at=now) else None


def hidden_results(schedule: Schedule, submissions: Sequence[SentSubmission], now: datetime) -> set[SentSubmission]:
    """Return the submissions whose results the freeze hides now."""
    since = frozen_since(schedule, now)
    return {sent for sent in submissions if since and sent.counts and sent.at >= since}


def freeze_meets_windows(schedule: Schedule, now: datetime) -> bool:
    """Return True if the contest has a freeze, and a part with personal windows that is not over."""
    if schedule.freeze_at is None or (schedule.freeze_at <= now and not is_frozen(schedule, at=now)):
        return False
    times = schedule.timetable()
    return any(part.length and not part.is_cancelled and not times.is_over(part, at=now) for part in times.parts)
