"""The scoreboard, live, and in a form for the wall of a hall."""

import hashlib
import math
from collections.abc import Sequence
from typing import Any
from uuid import UUID

from django.conf import settings
from django.http import FileResponse, Http404, HttpRequest, HttpResponse, HttpResponseNotModified
from django.shortcuts import render
from django.utils.translation import get_language
from django.views.decorators.http import require_safe

from contests.models import Activity, Publication, TeamProfile
from contests.registry import FINAL_RESULTS, NEWS
from contests.scoreboard.board import Board, board_of
from contests.site import colors as balloon_colors
from contests.site.board_pages import group_of, hall_page, page_of
from contests.site.board_rows import rows_of
from contests.site.cells import reached
from contests.site.changed_results import changed_results
from contests.site.ranking_rules import ranking_rules
from contests.site.timeline import timeline_of
from contests.site.viewer import Viewer, own_board, viewer_of
from contests.standings.compute import MINUTE, Row
from judging.files import open_file


@require_safe
def page(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the scoreboard. A page without a stream asks for the same address again, and gets 304 while nothing has changed."""
    viewer = viewer_of(request, slug)
    group = group_of(request, viewer.contest)
    board = board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now, group=group)
    paging = page_of(request, board, own=str(viewer.team.id) if viewer.team else None)
    context = _context(viewer, board, paging.positions) | {"paging": paging, "group": group}
    context["changed_results"] = changed_results(viewer)
    tag = _tag(request, context, paging.page.paginator.count, paging.own_number)
    if request.headers.get("If-None-Match", "").removeprefix("W/") == tag:
        return HttpResponseNotModified()
    return _answer(render(request, "site/scoreboard.html", context), tag)


@require_safe
def hall(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the scoreboard for a projector or an LED wall: two columns of thirty teams a page, or one."""
    viewer = viewer_of(request, slug)
    group = group_of(request, viewer.contest)
    board = board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now, group=group)
    paging = hall_page(request.GET, board)
    context = _context(viewer, board, paging.positions)
    context.update(paging=paging, group=group)
    context["columns"] = [context["rows"][column] for column in paging.columns]
    return _answer(render(request, "site/hall.html", context), _tag(request, context, paging.total))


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


def _context(viewer: Viewer, board: Board, positions: Sequence[int]) -> dict[str, Any]:
    own = viewer.team.id if viewer.team else None
    known = own_board(viewer, board).row_of(own) if own and viewer.access.frozen_since else None
    return {
        "board": board,
        "rows": rows_of(viewer.contest, board, positions, own=board.rows.position_of(str(own)) if own else None, known=known),
        "timeline": timeline_of(viewer, board),
        "tab": "scoreboard",
        **surroundings(viewer, board, positions, known=known, final=final_of(viewer, board)),
        **viewer.page_facts,
    }


def surroundings(viewer: Viewer, board: Board, positions: Sequence[int], *, known: Row | None, final: Publication | None) -> dict[str, Any]:
    """Return what stands around the table. `known` is the row of the reader's team in a freeze, with its hidden results."""
    shown = board.row_of(known.team.id) if known else None
    return {
        # The others see less of a team that got further after the freeze.
        "others_see": reached(shown, board) if shown and known and shown.cells != known.cells else "",
        "penalties": board.penalties(positions),
        "frozen_minutes": _frozen_minutes(viewer, board),
        "groups": board.groups,
        "final": final,
        "is_provisional": is_provisional(viewer, final),
        "rules": ranking_rules(viewer.contest),
    }


def has_table(viewer: Viewer, *, is_hall: bool) -> bool:
    """Return True if the page shows any rows. Before the start, only the hall lists the teams."""
    return viewer.access.scoreboard and (is_hall or viewer.phase != "before")


def _frozen_minutes(viewer: Viewer, board: Board) -> int:
    """Return how many minutes of the contest remained at the freeze; 0 without a freeze or an end."""
    since, end = viewer.access.frozen_since, viewer.contest.closes_at
    return max(0, math.ceil((board.played(end) - board.played(since)) / MINUTE)) if since and end else 0


def final_of(viewer: Viewer, board: Board) -> Publication | None:
    """Return the final results that the jury published.

    None before that, while any result is hidden from this reader, and while the scoreboard shows others than the published ones.
    """
    if viewer.phase != "ended" or not viewer.access.ranking:
        return None
    return confirmed(viewer.contest, board)


def confirmed(contest: Activity, board: Board) -> Publication | None:
    """Return the publication that counts, if this board still agrees with it."""
    found = (results.confirmed(contest, board.facts) for results in FINAL_RESULTS)
    return next(filter(None, found), None)


def is_provisional(viewer: Viewer, final: Publication | None) -> bool:
    """Return True after the end, until the reader sees results that were published without an exception."""
    can_be_published = any(FINAL_RESULTS)
    return can_be_published and viewer.phase == "ended" and (final is None or bool(final.despite))


def _tag(request: HttpRequest, context: dict[str, Any], *paging: int | None) -> str:
    """Return an ETag that changes with everything that this reader's page shows, and with nothing else.

    In the freeze it must not even tell that something was judged: how long that took says a lot about the verdict.
    """
    viewer, board, final = context["viewer"], context["board"], context["final"]
    rows = hashlib.sha256("".join(context["rows"]).encode()).digest()
    shown = [rows, paging, board.head, board.groups, context["penalties"], context["frozen_minutes"]]
    shown += [context["timeline"] and context["timeline"].solves, final and final.number]
    shown += [news.shown(viewer) for news in NEWS]
    shown += [change.mark for change in context.get("changed_results", ())]
    shown += [getattr(viewer.contest, field.attname) for field in viewer.contest._meta.concrete_fields]
    # The line of the contest's time grows every minute.
    shown += [viewer.phase, viewer.parts, viewer.access, viewer.now.replace(second=0, microsecond=0)]
    shown += [get_language(), request.COOKIES.get("theme")]
    if request.user.is_authenticated:
        # A form's token is good only with the cookie that the browser got at its last login.
        shown += [request.user.pk, request.COOKIES.get(settings.CSRF_COOKIE_NAME)]
    return f'"{hashlib.sha256(repr(shown).encode()).hexdigest()[:16]}"'


def _answer(response: HttpResponse, tag: str) -> HttpResponse:
    response["ETag"] = tag
    response["Cache-Control"] = "private, no-cache"
    return response
