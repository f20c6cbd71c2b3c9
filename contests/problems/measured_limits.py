"""Give a problem the time limit that its jury's solutions leave no doubt about.

The package format derives a missing limit in this way, so the director is not asked.
In a class, a problem without such solutions gets a usual limit.
"""

from django.db.models import Exists, OuterRef

from contests.models import Assignment
from contests.models.options import is_class
from contests.problems import trials
from contests.problems.contest_settings import set_time_limit, time_limit
from contests.problems.evidence import MEASURING, evidence_of
from contests.problems.review import SUGGESTED_TIME, findings_on
from contests.problems.statements import statement_of
from judging.models import Lane, ProblemVersion, Verification, VerificationState, present_version
from judging.transactions import one_read, one_transaction
from runners.agent.rules.finding_kinds import Effect


def set_measured_limits() -> None:
    """Act on the measurements that have just judged something. Older ones are left to the list's button."""
    fresh = trials.lately_active().filter(reason=MEASURING)
    with one_read():
        if not fresh.exists():
            return
    measured = Assignment.objects.filter(problem__in=fresh.values("version__problem"))
    # One contest's measurement must not set a limit in another that shares the problem.
    others = Assignment.objects.filter(problem=OuterRef("problem")).exclude(id=OuterRef("id"))
    measured = measured.exclude(Exists(others))
    with one_read():
        assignments = list(measured.select_related("lane", "round__activity"))
    for assignment in assignments:
        seconds = _certain_limit(assignment)
        if seconds and _set_unless_changed(assignment, seconds):
            trials.prove(assignment, by="system")


def set_usual_limit(assignment: Assignment) -> None:
    """Pupils see a problem at once, so it gets a limit unless one can be measured or proposed."""
    version = present_version(assignment)
    if version is None or time_limit(assignment) or not is_class(assignment.round.activity):
        return
    own = statement_of(version)
    if own.needs_limit and not own.solutions and not _suggestions(version, assignment):
        set_time_limit(assignment, trials.USUAL_SECONDS)


def give_way_to_package(assignment: Assignment) -> None:
    """Drop a measured or usual limit if the new package names or suggests one. Others stay."""
    version, seconds = present_version(assignment), time_limit(assignment)
    if version is None or seconds is None:
        return
    earlier = version.problem.versions.filter(number=version.number - 1).first()
    if earlier is None:
        return
    # A suggestion that the earlier package had too was answered by setting the limit.
    is_suggested = _suggestions(version, assignment) - _suggestions(earlier, assignment)
    if statement_of(version).needs_limit and not is_suggested:
        return
    is_usual = seconds == trials.USUAL_SECONDS and is_class(assignment.round.activity)
    if (is_usual and statement_of(earlier).needs_limit) or seconds == _measured_limit(assignment):
        set_time_limit(assignment, None)


def _suggestions(version: ProblemVersion, assignment: Assignment) -> set[str]:
    return {one.detail for one in findings_on(version, assignment) if one.kind == SUGGESTED_TIME}


def _measured_limit(assignment: Assignment) -> float | None:
    measurements = Verification.objects.filter(
        version__problem=assignment.problem_id,
        reason=MEASURING,
    )
    newest = measurements.select_related("version").first()
    if newest is None:
        return None
    return trials.propose(trials.timings(newest), statement_of(newest.version)).seconds


def _certain_limit(assignment: Assignment) -> float | None:
    """Return None if the problem needs no limit, or if the director must choose it."""
    [evidence] = evidence_of([assignment])
    version, statement, measurement = evidence.version, evidence.statement, evidence.measurement
    if version is None or not statement.needs_limit or measurement is None:
        return None
    # A warning can be about the limit, or about the solutions that were timed. But a limit is
    # proposed only after an accepted solution, and that refutes some warnings.
    warnings = [one for one in findings_on(version, assignment) if one.gravity == "warning"]
    has_warning = any(one.effect not in (Effect.HIDES_STATEMENT, Effect.HOLDS_UNTIL_ACCEPTED) for one in warnings)
    if has_warning or measurement.state not in (VerificationState.WORKING, VerificationState.DONE):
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
