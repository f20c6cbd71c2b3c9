"""Decide in which Python a problem judges a program whose sender has chosen none.

It is Python 3, unless one of the jury's accepted solutions passes only in PyPy.
"""

import json
from collections.abc import Sequence
from uuid import UUID

from django.db.models import Exists, OuterRef

from contests.models import Assignment
from contests.models.problems import PyPyByDefault, has_verdict
from contests.problems import trials
from contests.problems.evidence import MEASURING, Evidence, evidence_of, pythons_of
from judging import queue
from judging.json_documents import read_object
from judging.models import Job, VerificationItem
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction
from runners.agent.rules.findings import Finding, listed
from runners.agent.rules.languages import Language
from runners.agent.rules.pythons import BY_DEFAULT, CPYTHON, PYPY, PYTHONS

FAILS_BY_DEFAULT = (
    "A correct solution fails in the Python that teams get by default, and passes in the other: {detail}. "
    "Check that the limits suit both Pythons."
)


def settle_default_pythons() -> None:
    """Follow the trials that have just judged something."""
    with one_read():
        active = trials.lately_active().exclude(reason=MEASURING)
        tried = Assignment.objects.filter(Exists(active.filter(version__problem=OuterRef("problem"))))
        found = evidence_of(tried.select_related("lane", "pypy_by_default", "round__activity__options"))
    for evidence in found:
        give_default_python(evidence)


@one_transaction()
def settle_default_python(evidence: Evidence) -> None:
    """Store the default that the jury's solutions have shown, if it may still change."""
    assignment = evidence.task
    if not evidence.is_listed or evidence.statement.needs_limit:
        return
    needs_pypy = any(item.passed_in == [PYPY] for item in _passed_in_one(evidence))
    is_decided = needs_pypy or not any(item.language in PYTHONS for item in evidence.untried)
    if not is_decided or needs_pypy == assignment.prefers_pypy or has_verdict(assignment):
        return
    if needs_pypy:
        PyPyByDefault.objects.get_or_create(assignment=assignment)
    else:
        PyPyByDefault.objects.filter(assignment=assignment).delete()


def _passed_in_one(evidence: Evidence) -> list[VerificationItem]:
    """Return the solutions that pass in only one of two Pythons that teams can get."""
    found = [item for item in evidence.verdicts if item.first_job and len(item.passed_in) == 1]
    return found if found and len(pythons_of(evidence.task, evidence.version)) > 1 else []


def unchosen_language(guess: Language, *, among: Sequence[Language]) -> dict[str, str | bool]:
    """Return the members of `props` that give the language, if the sender has named none.

    `guess` is the language that the file's ending suggests.
    """
    offered = {language.id for language in among}
    if guess.id not in PYTHONS or not offered.issuperset(PYTHONS):
        return {"language": guess.id}
    return {"language": CPYTHON, BY_DEFAULT: True}


def with_default_python(props: str, *, prefers_pypy: bool) -> str:
    """Return the props with the problem's present default, if they ask for that."""
    members = read_object(props) if BY_DEFAULT in props else {}
    if members.get(BY_DEFAULT) is not True or members.get("language") not in PYTHONS:
        return props
    members["language"] = PYPY if prefers_pypy else CPYTHON
    return json.dumps(members, separators=(",", ":"))


def give_default_python(evidence: Evidence) -> None:
    """Decide a problem's default, and give it to the waiting programs that were sent before that."""
    queue.amend(waiting_with_other_python(evidence), reason="the problem's default Python has changed")


def waiting_with_other_python(evidence: Evidence) -> dict[UUID, str]:
    """Decide a problem's default. Return the waiting programs that lack it, each with its new props."""
    assignment = evidence.task
    settle_default_python(evidence)
    with one_read():
        waiting = Job.objects.filter(lane=assignment.lane_id, state=JobState.QUEUED, fence=0)
        unchosen = waiting.filter(submission__props__contains=BY_DEFAULT)
        sent = dict(unchosen.values_list("submission", "submission__props"))
        prefers_pypy = bool(sent) and PyPyByDefault.objects.filter(assignment=assignment).exists()
        due = {props: with_default_python(props, prefers_pypy=prefers_pypy) for props in set(sent.values())}
    return {submission: due[props] for submission, props in sent.items() if due[props] != props}


def failing_by_default(evidence: Evidence) -> list[Finding]:
    """Return a warning if no default could be right: solutions need different Pythons, or teams have verdicts already."""
    assignment, in_one = evidence.task, _passed_in_one(evidence)
    if not in_one:
        return []
    # The sweep follows a verdict a moment later, so the default may be about to change.
    will_be_pypy = any(item.passed_in == [PYPY] for item in in_one) and not has_verdict(assignment)
    default = PYPY if assignment.prefers_pypy or will_be_pypy else CPYTHON
    failing = [item.name for item in in_one if item.passed_in != [default]]
    return [Finding("other Python", FAILS_BY_DEFAULT, detail=listed(failing))] if failing else []
