"""Decide in which Python a problem judges a program whose sender has chosen none.

It is Python 3, unless one of the jury's accepted solutions passes only in PyPy.
"""

from collections.abc import Iterable, Sequence

from django.db.models import Exists, OuterRef

from contests.models import Assignment
from contests.models.problems import PyPyByDefault
from contests.problems import trials
from judging.models import PromiseState, Result, Verification, VerificationItem, VerificationState, present_version
from judging.transactions import one_read, one_transaction
from judging.verification.expected import fallback_language, must_pass, tries_both_pythons
from judging.verification.languages import declared_languages, runners_for
from runners.agent.rules.findings import Finding, listed
from runners.agent.rules.languages import Language
from runners.agent.rules.pythons import CPYTHON, PYPY, PYTHONS, needs_cpython

FAILS_BY_DEFAULT = (
    "A correct solution fails in the Python that teams get by default, and passes in the other: {detail}. "
    "Check that the limits suit both Pythons."
)


def settle_default_pythons() -> None:
    """Follow the trials that have just judged something."""
    with one_read():
        active = trials.lately_active().exclude(reason=trials.MEASURING)
        tried = Assignment.objects.filter(Exists(active.filter(version__problem=OuterRef("problem"))))
        assignments = list(tried.select_related("lane", "pypy_by_default"))
    for assignment in assignments:
        settle_default_python(assignment)


@one_transaction()
def settle_default_python(assignment: Assignment) -> None:
    """Store the default that the problem's trial has shown, if it may still change."""
    version = present_version(assignment)
    if version is None:
        return
    trial, _ = trials.latest(assignment, version.verifications.select_related("lane"))
    if trial is None:
        return
    solutions = [item for item in trial.items.all() if tries_both_pythons(item.promise)]
    judged = [item for item in solutions if item.state in (PromiseState.KEPT, PromiseState.BROKEN)]
    needs_pypy = any(item.first_job and item.passed_in == [PYPY] for item in judged)
    is_decided = needs_pypy or len(judged) == len(solutions)
    if not is_decided or needs_pypy == assignment.prefers_pypy or _is_fixed(assignment, trial):
        return
    if needs_pypy:
        PyPyByDefault.objects.get_or_create(assignment=assignment)
    else:
        PyPyByDefault.objects.filter(assignment=assignment).delete()


def _is_fixed(assignment: Assignment, trial: Verification) -> bool:
    """Return True if a team has a verdict. One that has overtaken a problem's very first trial must not spoil the default for all."""
    verdicts = Result.objects.filter(job__lane=assignment.lane_id, job__submission__author__isnull=False).exclude(verdict="")
    earlier = Verification.objects.filter(version__problem=assignment.problem_id, created_at__lt=trial.created_at)
    if not earlier.exclude(reason=trials.MEASURING).exists():
        verdicts = verdicts.exclude(job__version=trial.version_id, created_at__gt=trial.created_at)
    return verdicts.exists()


def python_for(assignment: Assignment, sources: Iterable[bytes], guess: Language, *, among: Sequence[Language]) -> Language:
    """Return the language for a program whose sender has named none. `guess` is the problem's default for its ending."""
    pythons = {language.id: language for language in among if language.id in PYTHONS}
    if guess.id not in pythons or len(pythons) < len(PYTHONS):
        return guess
    if guess.id == CPYTHON and not _may_need_pypy(assignment):
        return guess
    return pythons[CPYTHON if any(map(needs_cpython, sources)) else PYPY]


def _may_need_pypy(assignment: Assignment) -> bool:
    """Return True while a new problem's solutions are meant for PyPy, and nothing shows yet that its limit suits Python 3.

    A submission keeps its language, so one that waits for this very trial must not get the slower Python.
    """
    is_tried = Verification.objects.filter(version__problem=assignment.problem_id, state=VerificationState.WORKING)
    version = present_version(assignment) if assignment.lane.hold or is_tried.exists() else None
    if version is None:
        return False
    trial, measurement = trials.latest(assignment, version.verifications.select_related("lane"))
    batch = trial or measurement
    if batch is None or _is_fixed(assignment, batch):
        return False
    for_pypy = [item for item in batch.items.all() if must_pass(item.promise) and fallback_language(item.promise)]
    # Another contest's trial has shown it, and this problem's default follows in a moment.
    if any(item.first_job and item.passed_in == [PYPY] for item in for_pypy):
        return True
    undecided = [item for item in for_pypy if trial is None or item.state in (PromiseState.WAITING, PromiseState.SENT)]
    return bool(undecided) and PYPY in declared_languages(runners_for(assignment.problem, assignment.lane.pools))


def failing_by_default(assignment: Assignment, items: Iterable[VerificationItem]) -> list[Finding]:
    """Return a warning if no default could be right: solutions need different Pythons, or teams have verdicts already."""
    in_one = [item for item in items if item.first_job and len(item.passed_in) == 1]
    if not in_one:
        return []
    # The sweep follows a verdict a moment later, so the default may be about to change.
    will_be_pypy = any(item.passed_in == [PYPY] for item in in_one) and not _is_fixed(assignment, in_one[0].verification)
    default = PYPY if assignment.prefers_pypy or will_be_pypy else CPYTHON
    failing = [item.name for item in in_one if item.passed_in != [default]]
    return [Finding("other Python", FAILS_BY_DEFAULT, detail=listed(failing))] if failing else []
