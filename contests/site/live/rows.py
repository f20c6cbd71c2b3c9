"""The rows of a watched page of the scoreboard, as everybody with the same access sees them."""

import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from django.template.loader import render_to_string

from contests.models import Activity
from contests.models.options import is_class
from contests.scoreboard.affiliations import affiliations_of
from contests.scoreboard.board import Board
from contests.site.cells import decimals_at, rank_cell, result_cells
from contests.site.live.memo import end_of_life
from contests.standings.compute import Row


@dataclass(frozen=True, slots=True)
class RowsState:
    """The HTML of the table's head, and of each row's place and results. One verdict changes many places, but few results."""

    head: str
    ranks: list[str]
    results: list[str]

    def whole(self) -> dict[str, Any]:
        return {"head": self.head, "ranks": self.ranks, "results": self.results}

    def changes_since(self, earlier: "RowsState") -> dict[str, Any]:
        """Return what differs. In a list, a number stands for the text that the earlier list has at that position."""
        changes: dict[str, Any] = {}
        if self.head != earlier.head:
            changes["head"] = self.head
        if self.ranks != earlier.ranks:
            changes["ranks"] = _by_position(self.ranks, earlier.ranks)
        if self.results != earlier.results:
            changes["results"] = _by_position(self.results, earlier.results)
        return changes


def _by_position(texts: list[str], earlier: list[str]) -> list[str | int]:
    positions = {text: position for position, text in enumerate(earlier)}
    return [positions.get(text, text) for text in texts]


class _Rendered(NamedTuple):
    """A team's results, and what they were rendered from."""

    row: Row
    decimals: int
    usable_until: float
    html: str


class RenderedRows:
    """The rows of one scoreboard in one language. A row is rendered when it is first watched, and again when it has changed."""

    def __init__(self) -> None:
        self._looks: object = None
        self._teams: dict[str, _Rendered] = {}
        self._solvers: object = None
        self._head = ""

    def update(self, contest: Activity, board: Board) -> None:
        """Go on to a newer state of the scoreboard."""
        looks = board.balloons, board.scoring, board.has_results, board.table.first, is_class(contest)
        if looks != self._looks:
            self._teams.clear()
        if looks != self._looks or board.solvers != self._solvers:
            self._head = render_to_string("site/board_head.html", {"board": board, "contest": contest})
        self._looks, self._solvers = looks, board.solvers

    def state(self, contest: Activity, board: Board, positions: Sequence[int], *, language: str) -> RowsState:
        """Return these rows of the board that `update` was given."""
        now = time.monotonic()
        rows = [board.rows.unplaced(position) for position in positions]
        outdated = {}
        for position, row in zip(positions, rows, strict=True):
            kept = self._teams.get(row.team.id)
            # A ranking keeps the same object for a row until its team changes.
            if not kept or kept.row is not row or kept.usable_until < now or kept.decimals != decimals_at(board, position):
                outdated[row.team.id] = position
        affiliations = affiliations_of(contest, outdated) if outdated else {}
        for team, position in outdated.items():
            html = result_cells(board, position, affiliation=affiliations.get(team))
            self._teams[team] = _Rendered(board.rows.unplaced(position), decimals_at(board, position), end_of_life(), html)
        ranks = [rank_cell(board, position, language) for position in positions]
        return RowsState(self._head, ranks, [self._teams[row.team.id].html for row in rows])
