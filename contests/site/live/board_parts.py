"""The parts of an open scoreboard around its rows: the table's frame, and the time line."""

from collections.abc import Hashable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from contests.models import Publication
from contests.scoreboard.board import Board
from contests.site import scoreboard
from contests.site.board_pages import BoardPage, HallPage, hall_page, page_for
from contests.site.board_rows import affiliations_at, own_results
from contests.site.cells import decimals_at, rank_cells, row_key
from contests.site.live.part_renderer import PartRenderer
from contests.site.live.subscription import PageKind, parsed
from contests.site.timeline import timeline_of
from contests.standings.compute import Row

ANY_ROWS = [""]
"""The rows come by themselves, so a table's frame is told only whether it has any."""


class BoardParts(NamedTuple):
    """`final` is the publication that the board agrees with, if any."""

    parts: dict[str, str]
    facts: dict[str, Any]
    final: Publication | None


def board_parts(page: PartRenderer) -> BoardParts:
    """Return the parts of a scoreboard, or of the hall's screen. Raises Http404."""
    viewer, team = page.viewer, page.wanted.reader.team
    query = parsed(page.wanted.query)
    group = query.get("group") if viewer.access.scoreboard else None
    board = page.snapshot.board(page.audience.standings, group)
    final = page.once_a_poll(("final", group), lambda: scoreboard.final_of(viewer, board))
    parts = timeline_part(page, board, group)
    # During the freeze, a team knows more about its own row than the board shows.
    known = unfrozen_row(page) if team and viewer.access.frozen_since else None

    paging: HallPage | BoardPage
    if page.wanted.kind is PageKind.HALL:
        template = "site/hall_standings.html"
        paging = hall_page(query, board)
        paging_key: Hashable = paging
        columns = [ANY_ROWS] * len(paging.columns)
    else:
        template = "site/standings.html"
        paging = page_for(query, board, own=team or None)
        pages = paging.page.paginator
        paging_key = paging.page.number, pages.count, paging.own_number, paging.own is None
        columns = []

    around = scoreboard.surroundings(viewer, board, paging.positions, known=known, final=final)
    context = {
        "board": board,
        "paging": paging,
        "group": group,
        **around,
        "without_rows": True,
        "rows": ANY_ROWS if paging.positions else [],
        "columns": columns,
    }
    # A dictionary cannot be a key, but its text can.
    shown = repr(around), board.has_results, bool(board.rows)
    key = page.wanted.query, paging_key, page.wanted.reader.role, shown
    parts["standings"] = page.part(template, key, context)

    facts = {"row": _marked_row(page, board, known, paging.positions)} if team else {}
    return BoardParts(parts, facts, final)


def _marked_row(
    page: PartRenderer,
    board: Board,
    known: Row | None,
    shown: Sequence[int],
) -> dict[str, Any] | None:
    """Return the team's row as only the team sees it, with its place among the shown rows."""
    team = page.wanted.reader.team
    is_hall = page.wanted.kind is PageKind.HALL
    position = board.rows.position_of(team)
    if position is None or not scoreboard.has_table(page.viewer, is_hall=is_hall):
        return None

    def render() -> str:
        affiliations = affiliations_at(page.snapshot.contest, board, [position])
        return own_results(board, position, affiliations, known=known)

    row = board.rows.unplaced(position)
    key = team, row, known, board.table.first, board.has_results, decimals_at(board, position)
    (rank,) = rank_cells(board, [position])
    return {
        "key": row_key(team),
        "rank": rank,
        "results": page.remembered(repr(key), render),
        "place": None if is_hall else shown.index(position),
    }


def unfrozen_row(page: PartRenderer) -> Row | None:
    """Return the team's row with the results that only the team sees."""
    access = page.viewer.access
    board = page.snapshot.board(access if access.ranking else access.to_own_results())
    return board.row_of(page.wanted.reader.team)


def timeline_part(page: PartRenderer, board: Board | None, group: str | None) -> dict[str, str]:
    """Return the line that shows how much of the contest has passed, if it has one."""

    def render() -> str:
        timeline = timeline_of(page.audience.viewer, board)
        if timeline is None:
            return ""
        # The line grows all the time. It is sent again when it has grown by about five pixels.
        key = replace(timeline, played=round(timeline.played * 2))
        return page.part("site/timeline.html", key, {"timeline": timeline})

    html = page.once_a_poll(("timeline", board is None, group), render)
    return {"timeline": html} if html else {}
