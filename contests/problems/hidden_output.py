"""Which problems hide from teams what their programs print. A program can print the files that its problem includes."""

import hashlib
from uuid import UUID

from django.db.models import Q

from contests.models import Assignment
from contests.models.problems import CheckedWarnings, HiddenOutput, add_answers
from contests.problems.statements import statement_of
from judging.models import ProblemVersion, present_version, present_versions

SHOWN = hashlib.sha256(b"shows output").hexdigest()
"""Among a problem's answered warnings once the jury has chosen Show output. So the answer goes along with the problem."""


def hides_output(assignment: UUID, version: ProblemVersion | None) -> bool:
    """Return True if the jury has marked the problem, or if the grader in its present version has a token."""
    if version and statement_of(version).has_token:
        return True
    return is_marked(assignment)


def is_marked(assignment: UUID) -> bool:
    """A copy for practice has the mark of its original too."""
    return HiddenOutput.objects.filter(Q(assignment=assignment) | Q(assignment__practice_copy__copy=assignment)).exists()


def mark(assignment: Assignment) -> None:
    HiddenOutput.objects.get_or_create(assignment=assignment)


def unmark(assignment: Assignment) -> None:
    HiddenOutput.objects.filter(assignment=assignment).delete()
    add_answers(assignment, [SHOWN])


def unguarded_files(assignment: Assignment, version: ProblemVersion | None) -> tuple[str, ...]:
    """Return the secret files that a program could print, unless the jury has decided to hide or to show the output."""
    files = statement_of(version).secret_files if version else ()
    if not files or hides_output(assignment.id, version):
        return ()
    is_answered = CheckedWarnings.objects.filter(assignment=assignment, digests__contains=[SHOWN]).exists()
    return () if is_answered else files


def guard(assignment: Assignment) -> None:
    """Hide the output of a problem that has just got secret files."""
    if unguarded_files(assignment, present_version(assignment)):
        mark(assignment)


def hiding_lanes(contest: UUID) -> frozenset[UUID]:
    """Return the lanes of a contest's problems that hide the output."""
    assignments = Assignment.objects.filter(round__activity=contest).select_related("problem")
    versions = present_versions(assignments)
    return frozenset(one.lane_id for one in assignments if hides_output(one.id, versions.get(one.id)))
