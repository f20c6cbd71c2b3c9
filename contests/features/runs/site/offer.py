"""Decide whether a reader can run programs at a problem."""

from contests.features.runs.runnable import Runnable, runnable
from contests.models import Assignment, disqualification_of, options_of
from contests.site.viewer import Viewer
from contests.visibility.access import Phase


def may_run(viewer: Viewer, assignment: Assignment) -> bool:
    """Return True if the contest lets this reader run programs now: while the team's time lasts, and afterwards as practice."""
    options = options_of(viewer.contest)
    if viewer.team is None or not options.runs or disqualification_of(viewer.team):
        return False
    if not viewer.access.shows_problem(assignment, at=viewer.now):
        return False
    times = viewer.timetable
    phase = times.phase(times.part(assignment.round_id), str(viewer.team.id), at=viewer.now)
    return phase is Phase.OPEN or (phase is Phase.OVER and viewer.may_practise)


def offer_for(viewer: Viewer, assignment: Assignment) -> Runnable | None:
    """Return the problem if this reader may run programs at it, and a runner would take them. One query, or none if runs are off."""
    if not may_run(viewer, assignment):
        return None
    return runnable(assignment, viewer.problem_set.versions.get(assignment.id))
