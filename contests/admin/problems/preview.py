"""A problem as teams will see it, beside the notes on its package, and the original of a converted package."""

from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.views.decorators.clickjacking import xframe_options_sameorigin

from contests.admin.problems.open_warnings import open_warnings
from contests.admin.problems.rows import rows_of
from contests.admin.shared.page import contest_page, shown
from contests.models import VersionOrigin
from contests.scoreboard.board import assignments_of
from contests.site import problem
from contests.site.viewer import Viewer
from judging.files.file_responses import saved

FRAMED_POLICY = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'self'"


@contest_page("contests.view_assignment")
def page(request: HttpRequest, viewer: Viewer, letter: str) -> HttpResponse:
    row = next((row for row in rows_of(viewer.contest) if row.balloon.letter == letter), None)
    if row is None:
        raise Http404
    title = f"{letter} {row.balloon.title}"
    facts = {"row": row, "open_warnings": open_warnings([row])}
    return shown(request, "operators/problems/preview.html", viewer, title, **facts)


@xframe_options_sameorigin
@contest_page("contests.view_assignment")
def frame(request: HttpRequest, viewer: Viewer, letter: str) -> HttpResponse:
    """Return the teams' page for the preview. At its own address it may not be framed."""
    response = problem.page(request, viewer.contest.slug, letter)
    response["Content-Security-Policy"] = FRAMED_POLICY
    return response


@contest_page("judging.add_problemversion")
def original(request: HttpRequest, viewer: Viewer, letter: str, number: int) -> FileResponse:
    """Return the ZIP that a version was converted from."""
    problems = assignments_of(viewer.contest).filter(slug=letter).values("problem")[:1]
    file = get_object_or_404(VersionOrigin, version__problem__in=problems, version__number=number).original
    if file is None:
        raise Http404
    return saved(file, name=file.name)
