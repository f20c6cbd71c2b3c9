"""Whose time a change alters, by the timetable that the pages use."""

from collections.abc import Iterator
from datetime import datetime, timedelta
from itertools import product
from typing import NamedTuple

from contests.changes.setup import Setup
from contests.standings.timetable import Part, Timetable


class Deadline(NamedTuple):
    """Until when a team works in a part, until when its late work counts, and how long its window is."""

    at: datetime | None
    late_until: datetime | None
    window: timedelta | None


class DeadlineChange(NamedTuple):
    """The `team` None stands for all teams without extra time."""

    team: str | None
    part: Part
    after: Deadline


class Reopening(NamedTuple):
    """A part that was over for everybody opens again, because a team with time left is reinstated."""

    team: str
    part: Part
    until: datetime | None


class ReachedByExtraTime(NamedTuple):
    """A team's extra time, which was given earlier, holds for a new part, or for the problem `letter` that moves into a part."""

    team: str
    part: Part
    extra: timedelta
    letter: str = ""


def changed_deadlines(before: Setup, after: Setup) -> Iterator[DeadlineChange]:
    """Yield the deadlines that differ in the parts that were there before."""
    old, new = before.timetable, after.timetable
    old_parts = {part.id: part for part in old.parts}
    teams = sorted({*_with_extra_time(old), *_with_extra_time(new)})
    staying = [part for part in new.parts if part.id in old_parts]
    for part in staying:
        for team in (None, *teams):
            has_own = old.extra(old_parts[part.id], team) or new.extra(part, team)
            deadline = _deadline(new, part, team)
            if (team is None or has_own) and deadline != _deadline(old, old_parts[part.id], team):
                yield DeadlineChange(team, part, deadline)


def reopenings(before: Setup, after: Setup, *, now: datetime) -> Iterator[Reopening]:
    """Yield what a reinstatement opens again. The team may have read the results meanwhile."""
    old, new = before.timetable, after.timetable
    over = {part.id for part in old.parts if not part.is_cancelled and old.is_over(part, at=now)}
    reinstated = sorted(old.disqualified - new.disqualified)
    for team, part in product(reinstated, new.parts):
        window = new.counting_window(part, team)
        if part.id in over and new.extra(part, team) and not window.has_ended(now):
            yield Reopening(team, part, window.end)


def reached_by_extra_time(before: Setup, after: Setup) -> Iterator[ReachedByExtraTime]:
    """Yield where extra time begins to hold that the jury gave earlier."""
    old, new = before.timetable, after.timetable
    old_parts = {part.id for part in old.parts}
    for team in sorted(_with_extra_time(new)):
        for part in new.parts:
            if part.id not in old_parts and (extra := new.extra(part, team)):
                yield ReachedByExtraTime(team, part, extra)
        for lane, problem in after.problems.items():
            part = new.part(problem.round_id)
            former = old.part(before.problems[lane].round_id) if lane in before.problems else part
            extra = new.extra(part, team)
            if former.id != part.id and extra and extra != old.extra(former, team):
                yield ReachedByExtraTime(team, part, extra, problem.slug)


def _with_extra_time(times: Timetable) -> set[str]:
    return {team for team, _ in times.extras if team}


def _deadline(times: Timetable, part: Part, team: str | None) -> Deadline:
    late_until = times.counting_window(part, team).end if part.late else None
    return Deadline(times.window(part, team).end, late_until, part.length)
