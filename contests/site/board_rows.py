"""The rendered rows of a scoreboard, for pages and for streams. A team's results are rendered again only when they have changed."""

from collections.abc import Hashable, Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple
from uuid import UUID

from django.utils.safestring import SafeString
from django.utils.translation import get_language

from contests.models import Activity
from contests.scoreboard.affiliations import Affiliation, affiliations_of
from contests.scoreboard.board import Board
from contests.site.cells import decimals_in, rank_cells, result_cells, table_row
from contests.standings.compute import Row

MOST_BOARDS = 8
MOST_TEAMS = 6000
"""Pages keep the results of so many teams, for so many contests and languages. contests/site/cells.py has a slower memory behind it."""


class _Rendered(NamedTuple):
    """A team's results, and what they were rendered from."""

    row: Row
    looks: Hashable
    decimals: int
    affiliation: Affiliation | None
    html: str


class RenderedResults:
    """The cells after the rank, for the teams of one contest in one language. Threads may share it."""

    def __init__(self) -> None:
        self._teams: dict[str, _Rendered] = {}

    def __len__(self) -> int:
        return len(self._teams)

    def clear(self) -> None:
        self._teams.clear()

    def at(self, board: Board, positions: Sequence[int], affiliations: Mapping[str, Affiliation]) -> list[str]:
        """Return the results in these rows."""
        looks = looks_of(board)
        results = []
        for position, entry, decimals in zip(positions, board.rows.entries_at(positions), decimals_in(board, positions), strict=True):
            kept, affiliation = self._teams.get(entry.team), affiliations.get(entry.team)
            # A ranking keeps the same object for a row until its team changes.
            is_same_row = kept is not None and kept.row is entry.row and kept.looks is looks
            if not (kept and is_same_row and kept.decimals == decimals and kept.affiliation == affiliation):
                html = result_cells(board, position, affiliation=affiliation)
                kept = self._teams[entry.team] = _Rendered(entry.row, looks, decimals, affiliation, html)
            results.append(kept.html)
        return results


def looks_of(board: Board) -> Hashable:
    """Return what all results of a board depend on. It is the same object for as long as they are equal."""
    return _interned((board.balloons, board.scoring, board.has_results, frozenset(board.table.first.items())))


def affiliations_at(contest: Activity, board: Board, positions: Sequence[int]) -> dict[str, Affiliation]:
    """Read the affiliations of the teams in these rows."""
    return affiliations_of(contest, (entry.team for entry in board.rows.entries_at(positions)))


def rows_of(
    contest: Activity, board: Board, positions: Sequence[int], *, own: int | None = None, known: Row | None = None
) -> list[SafeString]:
    """Return the rendered rows at these positions. `own` is that of the reader's team, and `known` its row as the jury sees it."""
    rendered = _results_of_pages(contest.id, get_language())
    if len(rendered) > MOST_TEAMS:
        rendered.clear()
    affiliations = affiliations_at(contest, board, positions)
    others = [position for position in positions if position != own]
    results = rendered.at(board, others, affiliations)
    own_place = positions.index(own) if own is not None and own in positions else None
    if own_place is not None:
        results.insert(own_place, own_results(board, positions[own_place], affiliations, known=known))
    cells = zip(rank_cells(board, positions), results, strict=True)
    return [table_row(rank, html, is_own=place == own_place) for place, (rank, html) in enumerate(cells)]


def own_results(board: Board, position: int, affiliations: Mapping[str, Affiliation], *, known: Row | None) -> str:
    """Return a team's results as only that team sees them."""
    team = board.rows.unplaced(position).team.id
    return result_cells(board, position, known=known, affiliation=affiliations.get(team), is_own=True)


@lru_cache(maxsize=MOST_BOARDS)
def _results_of_pages(_contest: UUID, _language: str | None) -> RenderedResults:
    return RenderedResults()


@lru_cache(maxsize=256)
def _interned(value: Hashable) -> Hashable:
    """Return the same object for equal values, which is then quick to compare."""
    return value
