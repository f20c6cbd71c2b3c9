"""Whose excuse a change leaves behind. An excuse belongs to one problem, also if a whole week was excused at once."""

from collections.abc import Iterator
from typing import NamedTuple

from contests.changes.setup import Setup
from contests.standings.compute import POINTS


class NotExcused(NamedTuple):
    """The problem `letter` comes into the part with the title `part`, in which the team of this `name` has an excuse."""

    name: str
    part: str
    letter: str


def not_excused(before: Setup, after: Setup) -> Iterator[NotExcused]:
    """Yield the teams for which a new or moved problem counts, although others of its part do not."""
    if after.contest.scoring not in POINTS:
        return
    for lane, problem in after.problems.items():
        former = before.problems.get(lane)
        if former and former.round_id == problem.round_id:
            continue
        excused = after.contest.participants.filter(
            grades__assignment__round=problem.round_id,
            grades__points=None,
        )
        for team in excused.exclude(grades__assignment=problem.id).distinct().order_by("name"):
            yield NotExcused(team.name, after.timetable.part(problem.round_id).title, problem.slug)
