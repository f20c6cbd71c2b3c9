"""Add the prepared problems of a contest package to a contest."""

from collections.abc import Iterable, Iterator

from contests.importing.contest_problems.entries import PreparedProblem
from contests.importing.problems.adding import PreparedPackage, typed_work_lost
from contests.importing.problems.limits import set_limits
from contests.models import Activity, Assignment, Round
from contests.models.external_ids import keep_problem_id
from contests.models.problems import HANDOUT, PyPyByDefault
from contests.pools.routing import configure
from contests.problems import hidden_output, letters, packages
from contests.problems.own_types import is_own_type
from contests.problems.statements import statement_of
from contests.problems.statements.contents import extracted
from contests.problems.trials import prove_later
from contests.schedule.part_changes import MoveProblem
from contests.schedule.store import save_change
from judging.models import StoredFile, present_version


def typed_work_in_danger(contest: Activity, problems: Iterable[PreparedProblem]) -> Iterator[str]:
    """Yield in words what was typed on the site and would be replaced by these problems."""
    for problem in problems:
        known = packages.namesake(contest, problem.package, problem.file)
        if known is None or packages.was_edited_since(known, problem.package, problem.file):
            continue
        if loss := typed_work_lost(known, PreparedPackage(problem.package, problem.file, problem.limits, problem.external_id)):
            yield loss


def use_problem(contest: Activity, problem: PreparedProblem, *, part: Round | None = None) -> None:
    """Add a problem, or update the one that came from the same file. The caller has a transaction."""
    # The same import may just have moved the contest's start into the past.
    assignment = packages.use(contest, problem.package, problem.file, after_start=True, part=part)
    if part and assignment.round_id != part.id:
        save_change(contest, MoveProblem(assignment.id, part.id))
    _set_columns(contest, assignment, problem)
    keep_problem_id(assignment, problem.external_id)
    prove_later.defer(assignment=str(assignment.id))
    _set_limits_and_config(assignment, problem)
    if problem.hides_output:
        hidden_output.mark(assignment)
    if problem.prefers_pypy:
        PyPyByDefault.objects.get_or_create(assignment=assignment)
    if problem.hides_messages:
        packages.hide_messages(assignment)
    _attach_statements(assignment, problem.statements)


def _set_columns(contest: Activity, assignment: Assignment, problem: PreparedProblem) -> None:
    """Give a problem its listed letter, unless another problem has that, its colour and points."""
    letter = problem.package.letter
    if not letter or letters.with_letter(contest, letter, but=assignment.id):
        letter = assignment.slug
    Assignment.objects.filter(id=assignment.id).update(
        slug=letter,
        color=problem.package.color or assignment.color,
        points=assignment.points if problem.points is None else problem.points,
        **problem.settings,
    )


def _set_limits_and_config(assignment: Assignment, problem: PreparedProblem) -> None:
    # A problem that was edited on the site keeps that version, which the listed limits may not fit.
    is_edited = packages.was_edited_since(assignment, problem.package, problem.file)
    takes_config = is_own_type(problem.package.problem_type) or not is_edited
    if problem.config is not None and takes_config:
        # The next steps read the configuration from this row.
        assignment.lane.config = problem.config
        configure(assignment, config=problem.config)
    if not is_edited:
        set_limits(assignment, problem.limits)


def _attach_statements(assignment: Assignment, statements: dict[str, StoredFile]) -> None:
    if not statements:
        return
    version = present_version(assignment)
    inside = statement_of(version, assignment.lane.config).pdfs if version else {}
    if HANDOUT in statements:
        inside = extracted(statements[HANDOUT].sha256, HANDOUT).pdfs
    for language, file in statements.items():
        # A copy of the package's own PDF would hide the statement as a page, also a later one.
        is_copy = language in inside and inside[language].path.endswith(file.sha256)
        if not is_copy:
            assignment.statement_pdfs.update_or_create(language=language, defaults={"file": file})
