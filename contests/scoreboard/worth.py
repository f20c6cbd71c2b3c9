"""Tell a page without a scoreboard what a contest's problems are worth."""

from collections.abc import Iterable
from uuid import UUID

from contests.models import Activity, Assignment
from contests.scoreboard.facts import present_points
from contests.scoreboard.live import live_contest
from contests.standings.points import Problem
from contests.visibility.access import Access


def problems_of(assignments: Iterable[Assignment]) -> dict[UUID, Problem]:
    """Return each problem as the rule for points takes it, by the id of its lane. To show its worth, ask `as_shown` too."""
    assignments = list(assignments)
    versions = present_points(assignments)
    return {one.lane_id: versions[str(one.lane_id)].problem(one) for one in assignments}


def as_shown(problems: dict[UUID, Problem], contest: Activity, access: Access, team: UUID | None = None) -> dict[UUID, Problem]:
    """Return these problems with the maxima that a reader is shown. Only those without facts need the contest's results."""
    if all(problem.has_facts for problem in problems.values()):
        return problems
    live = live_contest(contest)
    with live.lock:
        live.refresh()
        shown = {problem.id: problem for problem in live.problems_for(access, str(team) if team else None)}
    return {lane: shown.get(problem.id, problem) for lane, problem in problems.items()}
