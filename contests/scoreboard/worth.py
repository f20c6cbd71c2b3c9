"""Tell a page without a scoreboard what a contest's problems are worth."""

from collections.abc import Iterable
from uuid import UUID

from contests.models import Assignment
from contests.scoreboard.facts import present_points
from contests.scoreboard.live import live_contest
from contests.standings.points import Problem


def problems_of(assignments: Iterable[Assignment]) -> dict[UUID, Problem]:
    """Return what each problem is worth now, by the id of its lane. Whoever has a Board finds the same in its `problems`."""
    assignments = list(assignments)
    versions = present_points(assignments)
    found: dict[UUID, Problem] = {}
    for assignment in assignments:
        version = versions[str(assignment.lane_id)]
        if version.facts is not None:
            found[assignment.lane_id] = version.problem(assignment)
        elif assignment.lane_id not in found:
            found = _as_reported(assignment) | found
    return found


def _as_reported(assignment: Assignment) -> dict[UUID, Problem]:
    """Return all problems of the assignment's contest. Without facts, only the reports in its ranking tell a highest score."""
    live = live_contest(assignment.round.activity)
    with live.lock:
        live.refresh()
        return {UUID(problem.id): problem for problem in live.problems(before=None)}
