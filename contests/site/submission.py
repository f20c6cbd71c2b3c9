"""One submission of a team with what the judging machine said about it, and the list of all."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_safe

from config.shared.pages.refusals import LoginNeeded
from contests.lines import notes_on
from contests.models import ContestSubmission
from contests.problems.offered import ANSWERS
from contests.registry import TEAM_LINE_NOTES
from contests.scoreboard.board import Board, board_of
from contests.site.feedback import feedback_of
from contests.site.listing import listing_of
from contests.site.submissions import entries
from contests.site.viewer import Viewer, own_board, viewer_of
from contests.visibility.lookups import PAGE
from judging import files
from judging.files.file_responses import saved
from judging.files.source_text import is_binary
from judging.models import SubmissionFile
from runners.agent.rules.source_text import decode

MOST = 256 * 1024


@dataclass(frozen=True, slots=True)
class Program:
    """A file that a team sent. `can_edit`: the form would give the whole program back with the same text."""

    name: str
    text: str
    is_cut: bool
    can_edit: bool
    is_binary: bool = False


@require_safe
def listed(request: HttpRequest, slug: str) -> HttpResponse:
    """List everything the team sent, newest first."""
    viewer = _team(request, slug)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    context = page_of_submissions(viewer, board, before=request.GET.get("before"))
    return render(request, "site/all_submissions.html", {**context, "tab": "contest", **viewer.page_facts})


def page_of_submissions(viewer: Viewer, board: Board, *, before: str | None) -> dict[str, Any]:
    """Return one page of the team's submissions, and where the next one begins."""
    rows = viewer.submissions.page(_id(before))
    return {
        "submissions": entries(viewer, rows, board),
        "before": rows[-1].id if len(rows) == PAGE else None,
    }


@require_safe
def page(request: HttpRequest, slug: str, submission: UUID) -> HttpResponse:
    """Show one submission: the compiler's words, the tests, the source. Raises Http404 while its problem is locked."""
    viewer = _team(request, slug)
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    found = viewer.submissions.one(submission)
    shown = entries(viewer, [found], board)
    if not shown:
        raise Http404
    problem = own_board(viewer, board).problems[str(found.lane_id)] if board.has_points else None
    feedback = feedback_of(viewer, found, problem)
    notes = notes_on(request, found, TEAM_LINE_NOTES)
    programs = _programs(found)
    listings = [
        listing_of(program.text, notes.places, file=number, files=len(programs)) for number, program in enumerate(programs, start=1)
    ]
    context = {
        "entry": shown[0],
        "number": str(found),
        "programs": list(zip(programs, listings, strict=True)),
        **notes.facts,
        "tab": "contest",
    }
    return render(request, "site/submission.html", context | feedback | viewer.page_facts)


@require_safe
def by_number(request: HttpRequest, number: int) -> HttpResponse:
    """Lead from the link that DOMjudge's submit client prints to the team's own submission. Raises LoginNeeded, Http404."""
    if not request.user.is_authenticated:
        raise LoginNeeded
    own = ContestSubmission.objects.filter(team__user=request.user.pk).select_related("contest").only("contest__slug")
    found = get_object_or_404(own, number=number)
    return redirect("submission_page", found.contest.slug, found.id)


@require_safe
def download(request: HttpRequest, slug: str, submission: UUID) -> HttpResponseBase:
    """Return a whole file as the team sent it, by default the main one. Raises Http404 for another team's."""
    sent = _team(request, slug).submissions.one(submission).submission.files.select_related("file")
    kept = next((file for file in sent if request.GET.get("file") in {None, file.file_name}), None)
    if kept is None:
        raise Http404
    return saved(kept.file, name=kept.file_name)


def program_of(viewer: Viewer, submission: str) -> tuple[UUID, tuple[str, str], str]:
    """Return the lane of a program that the team has sent, its text and language, and its name. Raises Http404 unless it can be edited."""
    asked = _id(submission)
    found = viewer.submissions.one(asked) if asked else None
    program = next(iter(_programs(found)), None) if found else None
    if found is None or program is None or not program.can_edit:
        raise Http404
    return found.lane_id, (program.text, found.language), program.name


def _programs(found: ContestSubmission) -> list[Program]:
    """Return the files as far as a page shows them. An archive of answers has no text."""
    sources = [] if found.language == ANSWERS.id else list(found.submission.files.select_related("file"))
    return [_program(source, is_alone=len(sources) == 1) for source in sources]


def _program(source: SubmissionFile, *, is_alone: bool) -> Program:
    with files.open_file(source.file) as stream:
        content = stream.read(MOST + 1)
    if is_binary(content):
        return Program(source.file_name, "", is_cut=True, can_edit=False, is_binary=True)
    is_cut = len(content) > MOST
    text, encoding, replaced = decode(content[:MOST], whole=not is_cut)
    is_exact = (encoding.startswith("utf") or text.isascii()) and not (is_cut or replaced or "\0" in text)
    return Program(source.file_name, text, is_cut, can_edit=is_alone and is_exact)


def _team(request: HttpRequest, slug: str) -> Viewer:
    viewer = viewer_of(request, slug)
    if viewer.team is None:
        raise Http404
    return viewer


def _id(text: str | None) -> UUID | None:
    try:
        return UUID(text) if text else None
    except ValueError:
        raise Http404 from None
