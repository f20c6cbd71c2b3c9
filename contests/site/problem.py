"""A problem as a team reads it, with the form beside it."""

from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import get_language
from django.utils.translation import gettext as _
from django.views.decorators.http import require_safe

from contests.clarifications import seen_by
from contests.models import Assignment
from contests.problems.joined_pdf import joined
from contests.problems.statements import Statement, Text, statement_of
from contests.scoreboard.board import assignments_of, board_of
from contests.site.clarifications import unread
from contests.site.contest import SHOWN, tasks
from contests.site.submission import program_of
from contests.site.submissions import entries, refresh_every
from contests.site.submit import SubmitForm
from contests.site.viewer import Viewer, own_board, viewer_of
from contests.visibility import submissions_in
from judging.models import ProblemVersion


@require_safe
def listed(request: HttpRequest, slug: str) -> HttpResponse:
    """List the problems for readers who take no part."""
    viewer = _viewer(request, slug)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    context = {"viewer": viewer, "contest": viewer.contest, "board": board, "tasks": tasks(board, None), "tab": "problems"}
    return render(request, "site/problems.html", context)


@require_safe
def page(request: HttpRequest, slug: str, letter: str) -> HttpResponse:
    """Show a problem. Nobody but the jury sees it before the start, at any address."""
    viewer = _viewer(request, slug)
    task = _task(viewer, letter)
    statement = _statement(task)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    text, in_pdf = _forms(statement)
    context: dict[str, Any] = {
        "viewer": viewer,
        "contest": viewer.contest,
        "balloon": next(balloon for balloon in board.balloons if balloon.id == str(task.lane_id)),
        "solvers": board.solvers[str(task.lane_id)],
        "teams": board.teams,
        "statement": statement,
        "text": text,
        "pdf": in_pdf,
        "tab": "contest" if viewer.team else "problems",
    }
    # A team that edits an old program finds it in the form.
    edited = request.GET.get("edit")
    program = program_of(viewer, edited) if edited and viewer.team else ("", "")
    return render(request, "site/problem.html", context | _own(viewer, task, board, program))


@require_safe
def statements(request: HttpRequest, slug: str) -> HttpResponse:
    """Return all statements in one: as a PDF if each problem has one, else as a page that can be printed."""
    viewer = _viewer(request, slug)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    balloons = {balloon.id: balloon for balloon in board.balloons}
    readable = [task for task in assignments_of(viewer.contest) if viewer.access.shows(task.round, at=viewer.now)]
    found = [(balloons[str(task.lane_id)], _statement(task)) for task in readable]
    pdfs = [(balloon, in_pdf.content) for balloon, one in found if (in_pdf := _forms(one)[1])]
    if found and len(pdfs) == len(found):
        instead = _("The PDF of problem %(letter)s cannot be joined to the others. Open it on the page of the problem.")
        parts = [(f"{balloon.letter} {balloon.title}", content, instead % {"letter": balloon.letter}) for balloon, content in pdfs]
        return _as_pdf(joined(tuple(parts)))
    shown = [(balloon, one, *_forms(one)) for balloon, one in found]
    context = {"viewer": viewer, "contest": viewer.contest, "shown": shown, "tab": "contest" if viewer.team else "problems"}
    return render(request, "site/statements.html", context | unread(viewer))


@require_safe
def pdf(request: HttpRequest, slug: str, letter: str) -> HttpResponse:
    """Return the statement as the package has it."""
    _text, in_pdf = _forms(_statement(_task(_viewer(request, slug), letter)))
    if in_pdf is None:
        raise Http404
    return _as_pdf(in_pdf.content)


def _as_pdf(content: bytes) -> HttpResponse:
    response = HttpResponse(content, content_type="application/pdf")
    # The problem's page shows its statement in a frame.
    response["Content-Security-Policy"] = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'self'"
    response["X-Frame-Options"] = "SAMEORIGIN"
    return response


def _viewer(request: HttpRequest, slug: str) -> Viewer:
    viewer = viewer_of(request, slug)
    if not viewer.access.statements:
        raise Http404
    return viewer


def _task(viewer: Viewer, letter: str) -> Assignment:
    found = assignments_of(viewer.contest).filter(slug=letter).first()
    if found is None or not viewer.access.shows(found.round, at=viewer.now):
        raise Http404
    return found


def _statement(task: Assignment) -> Statement:
    newest = ProblemVersion.objects.filter(problem=task.problem_id).order_by("-number").select_related("problem")
    version = ProblemVersion.objects.select_related("problem").get(id=task.version_id) if task.version_id else newest.first()
    return statement_of(version, task.lane.config) if version else Statement()


def _forms(statement: Statement) -> tuple[Text | None, Text | None]:
    """Return the statement as text for a page, and as PDF. The source of a PDF is shown only where the PDF is missing."""
    language = get_language() or "en"
    in_pdf = statement.text(language, kinds=("pdf",))
    return statement.text(language, kinds=("html", "htm", "md") if in_pdf else ("html", "htm", "md", "txt", "tex")), in_pdf


def _own(viewer: Viewer, task: Assignment, board: Any, program: tuple[str, str]) -> dict[str, Any]:
    """Return what only a team sees: its state in the strip of letters, its tries, the form."""
    if viewer.team is None:
        return {"tasks": tasks(board, None)}
    sent = submissions_in(viewer.contest, author=viewer.team.id, evidence=False).filter(lane=task.lane_id)[:SHOWN]
    latest = entries(viewer, sent, board)
    return {
        "tasks": tasks(board, own_board(viewer, board).row_of(viewer.team.id)),
        "submissions": latest,
        "refresh": refresh_every(latest),
        "form": SubmitForm(viewer, problem=task.slug, program=program),
        "clarifications": seen_by(viewer.team).filter(about=task)[:SHOWN],
        **unread(viewer),
    }
