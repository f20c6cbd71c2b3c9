"""One problem: how the teams fare with it, on which tests they fail, and the packages that it was judged with."""

from collections import Counter
from dataclasses import dataclass
from uuid import UUID

from django.http import FileResponse, Http404, HttpRequest, HttpResponse

from contests.admin.problems import rows as problems
from contests.admin.runners.pool_fields import ability
from contests.admin.shared.page import contest_page, shown, sight_of
from contests.admin.submissions.rows import rows_of, with_test_names
from contests.models import Assignment, ContestSubmission
from contests.models.letters import named
from contests.problems.failed_tests import NamedTest, ReportedTest, name_tests
from contests.problems.hidden_output import hides_output
from contests.problems.reported import failed_test_in
from contests.scoreboard.board import board_of
from contests.site.viewer import Viewer
from contests.submissions.evidence import names_of_tests
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import submissions_in
from judging.files.file_responses import saved
from judging.json_documents import read_object
from judging.markup.json_preview import document
from judging.models import Lane, ProblemVersion, present_versions

CHANGE_PACKAGES = "judging.add_problemversion"
LATEST = 20
MOST_VERSIONS = 20


@contest_page("contests.view_assignment")
def page(request: HttpRequest, viewer: Viewer, letter: str) -> HttpResponse:
    """Show a problem of this contest."""
    task = Assignment.objects.filter(named(letter), round__activity=viewer.contest).first()
    if task is None:
        raise Http404
    incoming = problems.incoming_of(request, viewer, replacing=task.id)
    row = next((row for row in problems.rows_of(viewer.contest) if row.task == task), None)
    if row is None:
        raise Http404
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    sent = submissions_in(viewer.contest).filter(lane=row.task.lane_id)
    cells = [line.cells[row.balloon.id] for line in board.table.rows]
    judged, failing = failing_tests(row.task.lane_id)
    facts = {
        **incoming.facts,
        "is_changing": incoming.is_busy,
        "row": row,
        "hides_output": hides_output(row.task.id, row.version),
        "problem": board.problems[row.balloon.id] if board.has_points else None,
        "judged_by": ability([row.task.lane]) if sight_of(request).sees_the_site else "",
        "config": document(row.task.lane.config),
        "tried": sum(cell.judged > 0 for cell in cells),
        "solved": sum(cell.solved for cell in cells),
        "judged": judged,
        "failing": failing,
        "current": row.version,
        "versions": ProblemVersion.objects.filter(problem=row.task.problem_id).select_related("package")[:MOST_VERSIONS],
        "rows": with_test_names(rows_of(sent.newest(LATEST), board, now=viewer.now)),
    }
    return shown(request, "operators/problems/detail.html", viewer, f"{row.balloon.letter} {row.balloon.title}", **facts)


@contest_page(CHANGE_PACKAGES)
def package(request: HttpRequest, viewer: Viewer, letter: str, number: int) -> FileResponse:
    """Return a version's ZIP, with all its tests: to mend one of them and replace the package."""
    version = ProblemVersion.objects.filter(
        problem__assignments__round__activity=viewer.contest, problem__assignments__slug=letter, number=number, package__isnull=False
    ).first()
    if version is None or version.package is None:
        raise Http404
    return saved(version.package, name=version.package.name or f"{letter}.zip")


MOST_TRIES = 500
MOST_TESTS = 5


@dataclass(frozen=True, slots=True)
class Failing:
    """A test, how many tries failed on it first, and the latest of them. `no` is the test's number for that try."""

    test: NamedTest
    tries: int
    example: UUID
    no: int
    name: str

    @property
    def title(self) -> str:
        return self.test.with_name(self.name)


def failing_tests(lane: UUID) -> tuple[int, list[Failing]]:
    """Return how many of a problem's latest tries have a verdict that counts, and the tests on which most of them fail."""
    tries = ContestSubmission.objects.counting().filter(lane=lane).newest(MOST_TRIES)
    columns = ("id", "verdict", "version", "result__props", "result__token")
    judged = [row for row in tries.values_list(*columns) if row[1]]
    failed, deliveries = {}, {}
    for sent, _, version, props, delivery in judged:
        number = failed_test_in(read_object(props))
        if type(number) is int:
            failed[sent] = ReportedTest(lane, version, number)
            deliveries[delivery] = failed[sent]
    names = name_tests(failed.values(), present_versions(Lane.objects.filter(id=lane)))
    latest = {names[test]: sent for sent, test in reversed(failed.items())}
    common = Counter(names[test] for test in failed.values()).most_common(MOST_TESTS)

    shown_tests = {failed[latest[test]] for test, _ in common}
    own_names = names_of_tests({one: test for one, test in deliveries.items() if test in shown_tests})
    failing = []
    for test, count in common:
        sent = latest[test]
        name = own_names.get(failed[sent], "")
        failing.append(Failing(test, count, sent, failed[sent].number, name))
    return len(judged), failing
