"""Give a problem the time limit that its jury's solutions leave no doubt about.

The package format derives a missing limit in this way, so the director is not asked.
"""

from datetime import timedelta

from django.db.models.functions import Now

from contests.models import Assignment
from contests.problems import trials
from contests.problems.packages import set_time_limit
from contests.problems.statements import statement_of
from judging.models import Lane, Verification, VerificationState, present_version
from judging.transactions import one_read, one_transaction

FRESH_FOR = timedelta(minutes=1)
"""The sweep that ends a measurement acts on it. Older ones are left to the list's button."""


def set_measured_limits() -> None:
    """Act on the measurements that have just ended."""
    fresh = Verification.objects.filter(
        reason=trials.MEASURING,
        state=VerificationState.DONE,
        settled_at__gt=Now() - FRESH_FOR,
    )
    measured = Assignment.objects.filter(problem__in=fresh.values("version__problem"))
    with one_read():
        assignments = list(measured.select_related("lane", "round__activity"))
    for assignment in assignments:
        seconds = _certain_limit(assignment)
        if seconds and _set_unless_changed(assignment, seconds):
            trials.prove(assignment, by="system")


def _certain_limit(assignment: Assignment) -> float | None:
    """Return None if the problem needs no limit, or if the director must choose it."""
    version = present_version(assignment)
    if version is None:
        return None
    statement = statement_of(version, assignment.lane.config)
    _, measurement = trials.latest(assignment, version.verifications.select_related("lane"))
    if not statement.needs_limit or measurement is None:
        return None
    if measurement.state != VerificationState.DONE:
        return None
    proposal = trials.propose(trials.timings(measurement), statement)
    return proposal.seconds if proposal.is_certain else None


def _set_unless_changed(assignment: Assignment, seconds: float) -> bool:
    """Return False if a director or another sweep has changed the limits meanwhile."""
    as_read = Lane.objects.filter(id=assignment.lane_id, config=assignment.lane.config)
    with one_transaction():
        if as_read.select_for_update(no_key=True).first() is None:
            return False
        set_time_limit(assignment, seconds)
    return True
