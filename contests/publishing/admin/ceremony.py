"""The award ceremony for a projector. Only the jury gets the page, and only its last button changes what others see."""

import hashlib
import json
from collections.abc import Iterator
from http import HTTPStatus

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.template.response import TemplateResponse
from django.utils import timezone
from django.views.decorators.http import require_POST, require_safe

from contests.admin.shared.consequences import revealed_in_words, without_verdict
from contests.admin.shared.page import contest_page, note
from contests.publishing.admin.ceremony_script import Json, script_of
from contests.schedule import prepare
from contests.scoreboard.board import Board, board_of
from contests.site.viewer import Viewer
from contests.site.wording import worded
from contests.submissions.rejudgings import held_rejudgings
from contests.visibility.access import EVERYTHING, is_frozen, is_over
from judging.errors import Refusal
from judging.models import Job
from judging.rules.states import OPEN
from judging.text import many


@contest_page("judging.view_submission")
@require_safe
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the ceremony. An open page learns from the header whether the results have changed."""
    board, script, digest = _read(viewer)
    facts = {
        "contest": viewer.contest,
        "board": board,
        "script": script,
        "digest": digest,
        "awards": [{"id": step["award"]["id"], "awards": step["award"]["kinds"]} for step in script["steps"] if "award" in step],
        "warnings": [*_unfinished(viewer, board), *_spoilers(viewer)],
        "without_verdict": without_verdict(viewer.contest.id),
        "can_reveal": _is_over(viewer) and is_frozen(viewer.contest, at=viewer.now),
    }
    return TemplateResponse(request, "publishing/operators/ceremony.html", facts, headers={"Results-Digest": digest})


@contest_page("judging.view_submission")
@require_POST
def reveal(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """End the freeze, if the results are still those that the hall saw."""
    if not request.user.has_perm("contests.change_activity"):
        raise PermissionDenied
    if not _is_over(viewer):
        return _refused("The contest is not over.")
    if request.POST.get("digest") != _read(viewer)[2]:
        return _refused("The results have changed since this page was loaded. Reload it and check them first.")
    try:
        prepare.reveal(viewer.contest.id)
    except Refusal as refusal:
        return _refused(refusal.detail)
    words = revealed_in_words(viewer.contest, at=viewer.now)
    note(request, viewer.contest, f"{words} Revealed at the end of the ceremony.")
    return JsonResponse({"message": words})


def _refused(message: str) -> HttpResponse:
    return JsonResponse({"message": message}, status=HTTPStatus.CONFLICT)


def _read(viewer: Viewer) -> tuple[Board, Json, str]:
    board = board_of(viewer.contest, EVERYTHING.to_standings(), now=viewer.now)
    script = script_of(viewer.contest, board, now=viewer.now)
    return board, script, hashlib.sha256(json.dumps(script).encode()).hexdigest()


def _is_over(viewer: Viewer) -> bool:
    return is_over(viewer.contest, at=viewer.now)


def _unfinished(viewer: Viewer, board: Board) -> Iterator[str]:
    """Yield why places and awards can still change."""
    if not _is_over(viewer):
        yield worded("The $contest is not over. This page shows the $jury's results: keep it away from the $teams.", viewer.contest)
    in_contest = Job.objects.filter(submission__lane__assignment__round__activity=viewer.contest, submission__excluded_at=None)
    if unjudged := sum(cell.pending for row in board.rows for cell in row.cells.values()):
        yield f"{many(unjudged, 'submission')} without a verdict: places and awards can still change."
    elif in_contest.filter(state__in=OPEN).exists():
        yield "Submissions are still being judged: places and awards can still change."
    if held := held_rejudgings(viewer.contest).count():
        yield f"{many(held, 'rejudging')} on hold: the ceremony shows the old verdicts."


def _spoilers(viewer: Viewer) -> Iterator[str]:
    """Yield when others see the results, unless the ceremony's last button decides that."""
    contest = viewer.contest
    if contest.scoreboard_hidden:
        yield "The scoreboard stays hidden after the ceremony, until you change that in Settings."
    elif not is_frozen(contest, at=viewer.now):
        yield "The scoreboard is not frozen: it shows these results already."
    elif contest.thaw_at:
        yield f"The scoreboard reveals itself on {timezone.localtime(contest.thaw_at):%d %B at %H:%M %Z}, even during the ceremony."
