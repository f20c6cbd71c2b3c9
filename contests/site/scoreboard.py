"""The scoreboard, live, and in a form for the wall of a hall."""

import hashlib
from typing import Any
from uuid import UUID

from django.conf import settings
from django.http import FileResponse, Http404, HttpRequest, HttpResponse, HttpResponseNotModified
from django.shortcuts import render
from django.utils.translation import get_language
from django.views.decorators.http import require_safe

from contests import publishing
from contests.models import Participant, Publication, TeamProfile
from contests.scoreboard.board import Board, board_of
from contests.site import colors as balloon_colors
from contests.site.cells import reached, rows_of
from contests.site.clarifications import unread
from contests.site.ranking_rules import ranking_rules
from contests.site.timeline import timeline_of
from contests.site.viewer import Viewer, own_board, viewer_of
from judging.files import open_file
from judging.text import storable

HALL_COLUMN = 30
HALL_WIDE = 12
"""From this many problems on, two columns would leave no room for names."""


@require_safe
def page(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the scoreboard; htmx asks for the same address every few seconds and gets 304 while nothing has changed."""
    viewer = viewer_of(request, slug)
    group = storable(request.GET.get("group", "")) or None
    if group and not Participant.objects.filter(activity=viewer.contest, groups__contains=[group]).exists():
        raise Http404
    context = _context(viewer, group)
    tag = _tag(request, context)
    if request.headers.get("If-None-Match", "").removeprefix("W/") == tag:
        return HttpResponseNotModified()
    return _answer(render(request, "site/scoreboard.html", context | {"rows": context["rendered"].rows, "tag": tag}), tag)


@require_safe
def hall(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the scoreboard for a projector or an LED wall: two columns of thirty teams a page, or one."""
    context = _context(viewer_of(request, slug), None)
    rows = context["rendered"].rows
    most = HALL_COLUMN if len(context["board"].balloons) >= HALL_WIDE else 2 * HALL_COLUMN
    first = _first_row(request, len(rows))
    last = min(first + most, len(rows))
    columns = [rows[start : start + HALL_COLUMN] for start in range(first, last, HALL_COLUMN)]
    following = last if last < len(rows) else 0
    shown = {"columns": columns, "first": first + 1, "last": last, "total": len(rows)}
    shown |= {"following": following, "previous": max(0, first - most)}
    return _answer(render(request, "site/hall.html", context | shown), _tag(request, context))


@require_safe
def results(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the final results that the jury published, as they are in their file. Raises Http404 while there are none to see."""
    viewer = viewer_of(request, slug)
    board = board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now)
    final = final_of(viewer, board)
    if final is None:
        raise Http404
    context = {
        "viewer": viewer,
        "contest": viewer.contest,
        "final": final,
        "ranking": publishing.ranking_of(final.id),
        "tab": "scoreboard",
        **unread(viewer),
    }
    return render(request, "site/results.html", context)


@require_safe
def colors(request: HttpRequest, slug: str) -> HttpResponse:
    """Return the colours of the problems. Whoever may not see the problems yet gets an empty sheet, and no browser keeps that one."""
    viewer = viewer_of(request, slug)
    if not viewer.access.statements:
        return HttpResponse(content_type="text/css", headers={"Cache-Control": "no-store"})
    board = board_of(viewer.contest, viewer.access, now=viewer.now)
    return HttpResponse(
        balloon_colors.stylesheet(board.balloons), content_type="text/css", headers={"Cache-Control": "private, max-age=60"}
    )


@require_safe
def logo(request: HttpRequest, slug: str, file: UUID) -> FileResponse:
    """Return a team's logo to those who may see the contest."""
    found = TeamProfile.objects.filter(team__activity=viewer_of(request, slug).contest, logo=file).select_related("logo").first()
    if found is None or found.logo is None:
        raise Http404
    return FileResponse(open_file(found.logo), content_type="image/png", headers={"Cache-Control": "private, max-age=86400, immutable"})


def _context(viewer: Viewer, group: str | None) -> dict[str, Any]:
    board = board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now, group=group)
    own = viewer.team.id if viewer.team else None
    known = own_board(viewer, board).row_of(own) if own and viewer.access.frozen_since else None
    shown = board.row_of(own) if own and known else None
    return {
        "viewer": viewer,
        "contest": viewer.contest,
        "board": board,
        # The others see less of a team that got further after the freeze.
        "others_see": reached(shown, board) if shown and known and shown.cells != known.cells else "",
        "rendered": rows_of(board, own=own, known=known),
        "groups": board.groups,
        "group": group,
        "timeline": timeline_of(viewer, board),
        "final": final_of(viewer, board),
        "rules": ranking_rules(viewer.contest),
        "tab": "scoreboard",
        **unread(viewer),
    }


def final_of(viewer: Viewer, board: Board) -> Publication | None:
    """Return the final results that the jury published.

    None before that, while any result is hidden from this reader, and while the scoreboard shows others than the published ones.
    """
    if viewer.phase != "ended" or not viewer.access.ranking:
        return None
    return publishing.confirmed(viewer.contest, facts=board.facts)


def _tag(request: HttpRequest, context: dict[str, Any]) -> str:
    """Return an ETag that changes with everything that this reader's page shows, and with nothing else.

    In the freeze it must not even tell that something was judged: how long that took says a lot about the verdict.
    """
    viewer, board, final = context["viewer"], context["board"], context["final"]
    shown = [context["rendered"].digest, board.balloons, board.groups, board.penalties, final and final.number, len(context["unread"])]
    shown += [getattr(viewer.contest, field.attname) for field in viewer.contest._meta.concrete_fields]
    # The line of the contest's time grows every minute.
    shown += [viewer.phase, viewer.access, viewer.now.replace(second=0, microsecond=0)]
    shown += [get_language(), request.COOKIES.get("theme")]
    if request.user.is_authenticated:
        # A form's token is good only with the cookie that the browser got at its last login.
        shown += [request.user.pk, request.COOKIES.get(settings.CSRF_COOKIE_NAME)]
    return f'"{hashlib.sha256(repr(shown).encode()).hexdigest()[:16]}"'


def _answer(response: HttpResponse, tag: str) -> HttpResponse:
    response["ETag"] = tag
    response["Cache-Control"] = "private, no-cache"
    return response


def _first_row(request: HttpRequest, count: int) -> int:
    """Return the first row of the page asked for. Raises Http404 for none."""
    try:
        first = int(request.GET.get("from", "0"))
    except ValueError:
        raise Http404 from None
    if not 0 <= first < max(count, 1):
        raise Http404
    return first
