"""The rows of a watched page of the scoreboard, as everybody with the same access sees them."""

import time
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from itertools import chain, islice
from typing import Any

from django.template.loader import render_to_string

from contests.models import Activity
from contests.models.options import kind_of
from contests.scoreboard.board import Board
from contests.scoreboard.ranking import Entry
from contests.site.board_rows import affiliations_at, looks_of, results_at
from contests.site.cells import decimals_in, rank_cells

AFFILIATION_SECONDS = 45
"""An open scoreboard shows a new logo or country after this long: no ranking notices their changes."""


@dataclass(frozen=True, slots=True)
class RowsState:
    """The HTML of the table's head, and of each row's place and results. One verdict changes many places, but few results."""

    head: str
    ranks: list[str]
    results: list[str]

    def whole(self) -> dict[str, Any]:
        return {"head": self.head, "ranks": self.ranks, "results": self.results}

    def changes_since(self, earlier: RowsState) -> dict[str, Any]:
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


class RenderedRows:
    """The watched pages of one scoreboard in one language, which must be the active one."""

    def __init__(self) -> None:
        self._head_key: object = None
        self._head = ""
        self._looks: object = None
        self._read_at = 0.0
        self._results: dict[Hashable, str] = {}
        """By the `id` of a ranking's entry, with its decimals if it has any. That finds thousands of rows without reading them."""
        self._entries: list[Entry] = []
        """Those of `_results`. While they are kept, no other entry gets their `id`."""

    def states(self, contest: Activity, board: Board, pages: Sequence[Sequence[int]]) -> list[RowsState]:
        """Return each page, given by the positions of its rows."""
        head_key = board.head, board.scoring, kind_of(contest)
        if head_key != self._head_key:
            self._head = render_to_string("site/board_head.html", {"board": board, "contest": contest})
            self._head_key = head_key
        # One query reads the affiliations for all pages.
        results = iter(self._results_in(contest, board, pages))
        return [RowsState(self._head, rank_cells(board, page), list(islice(results, len(page)))) for page in pages]

    def _results_in(self, contest: Activity, board: Board, pages: Sequence[Sequence[int]]) -> list[str]:
        looks, now = looks_of(board), time.monotonic()
        if looks != self._looks or now - self._read_at > AFFILIATION_SECONDS:
            self._looks, self._read_at = looks, now
            self._results, self._entries = {}, []
        positions = list(chain.from_iterable(pages))
        entries = list(chain.from_iterable(map(board.rows.entries_at, pages)))
        keys: list[Hashable] = list(map(id, entries))
        if any(decimals := decimals_in(board, positions)):
            keys = [(key, count) if count else key for key, count in zip(keys, decimals, strict=True)]
        new = [place for place, key in enumerate(keys) if key not in self._results]
        if new:
            new_positions = [positions[place] for place in new]
            rendered = results_at(board, new_positions, affiliations_at(contest, board, new_positions))
            self._results.update(zip((keys[place] for place in new), rendered, strict=True))
            self._entries += [entries[place] for place in new]
        return list(map(self._results.__getitem__, keys))
