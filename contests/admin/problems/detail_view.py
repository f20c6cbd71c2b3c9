"""One problem: how the teams fare with it, on which tests they fail, and the packages that it was judged with."""

from django.http import FileResponse, Http404, HttpRequest, HttpResponse

from contests.access import EVERYTHING
from contests.admin.overview.attention import failing_tests
from contests.admin.problems import list_view as problems
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.rows import rows_of
from contests.problems.packages import newest_version
from contests.scoreboard.board import board_of
from contests.site.viewer import Viewer
from contests.visibility import submissions_in
from judging.files.file_responses import saved
from judging.models import ProblemVersion

CHANGE_PACKAGES = "judging.add_problemversion"
LATEST = 20
MOST_VERSIONS = 20


@contest_page("contests.view_assignment")
def page(request: HttpRequest, viewer: Viewer, letter: str) -> HttpResponse:
    """Show a problem of this contest."""
    row = next((row for row in problems.rows_of(viewer.contest) if row.balloon.letter == letter), None)
    if row is None:
        raise Http404
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    sent = submissions_in(viewer.contest, author=None, evidence=True).filter(lane=row.task.lane_id)
    cells = [line.cells[row.balloon.id] for line in board.table.rows]
    judged, failing = failing_tests(row.task.lane_id)
    facts = {
        "row": row,
        "tried": sum(cell.judged > 0 for cell in cells),
        "solved": sum(cell.solved for cell in cells),
        "judged": judged,
        "failing": failing,
        "current": newest_version(row.task),
        "versions": ProblemVersion.objects.filter(problem=row.task.problem_id).select_related("package")[:MOST_VERSIONS],
        "rows": rows_of(viewer.contest, sent[:LATEST], board.balloons, now=viewer.now),
    }
    return shown(request, "jury/problem.html", viewer, f"{row.balloon.letter} {row.balloon.title}", **facts)


@contest_page(CHANGE_PACKAGES)
def package(request: HttpRequest, viewer: Viewer, letter: str, number: int) -> FileResponse:
    """Return a version's ZIP, with all its tests: to mend one of them and replace the package."""
    version = ProblemVersion.objects.filter(
        problem__assignments__round__activity=viewer.contest, problem__assignments__slug=letter, number=number, package__isnull=False
    ).first()
    if version is None or version.package is None:
        raise Http404
    return saved(version.package, name=version.package.name or f"{letter}.zip")
