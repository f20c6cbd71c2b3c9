"""Which problems hide from teams what their programs print. A program can print the files that its problem includes."""

from uuid import UUID

from django.db.models import Q

from contests.models import Assignment
from contests.models.problems import CheckedWarnings, HiddenOutput, add_answers
from contests.problems.statements import statement_of
from judging.models import ProblemVersion, present_version, present_versions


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
    """Show the output with the present files. As an answered warning, that choice goes along with the problem."""
    HiddenOutput.objects.filter(assignment=assignment).delete()
    if version := present_version(assignment):
        add_answers(assignment, [digest for _, digest in statement_of(version).secret_files])


def unguarded_files(assignment: Assignment, version: ProblemVersion | None) -> tuple[str, ...]:
    """Return the secret files that a program could print, unless the jury has decided to hide or to show the output."""
    files = statement_of(version).secret_files if version else ()
    if not files or hides_output(assignment.id, version):
        return ()
    answers = CheckedWarnings.objects.filter(assignment=assignment).first()
    shown = answers.digests if answers else []
    return tuple(dict.fromkeys(name for name, digest in files if digest not in shown))


def guard(assignment: Assignment) -> None:
    """Hide the output of a problem that has just got secret files."""
    if unguarded_files(assignment, present_version(assignment)):
        mark(assignment)


def hiding_lanes(contest: UUID) -> frozenset[UUID]:
    """Return the lanes of a contest's problems that hide the output."""
    assignments = Assignment.objects.filter(round__activity=contest).select_related("problem")
    versions = present_versions(assignments)
    return frozenset(one.lane_id for one in assignments if hides_output(one.id, versions.get(one.id)))
