"""The rendered rows of a scoreboard, for pages and for streams."""

from collections.abc import Hashable, Mapping, Sequence

from django.utils.safestring import SafeString

from contests.models import Activity
from contests.scoreboard.affiliations import Affiliation, affiliations_of
from contests.scoreboard.board import Board
from contests.site.cells import rank_cells, result_cells, table_row
from contests.standings.compute import Row


def results_at(board: Board, positions: Sequence[int], affiliations: Mapping[str, Affiliation]) -> list[str]:
    """Return the cells after the rank in these rows."""
    teams = (entry.team for entry in board.rows.entries_at(positions))
    return [result_cells(board, at, affiliation=affiliations.get(team)) for at, team in zip(positions, teams, strict=True)]


def looks_of(board: Board) -> Hashable:
    """Return what all results of a board depend on."""
    return board.balloons, board.scoring, board.has_results, frozenset(board.table.first.items())


def affiliations_at(contest: Activity, board: Board, positions: Sequence[int]) -> dict[str, Affiliation]:
    """Read the affiliations of the teams in these rows."""
    return affiliations_of(contest, (entry.team for entry in board.rows.entries_at(positions)))


def rows_of(
    contest: Activity, board: Board, positions: Sequence[int], *, own: int | None = None, known: Row | None = None
) -> list[SafeString]:
    """Return the rendered rows at these positions. `own` is that of the reader's team, and `known` its row as the jury sees it."""
    affiliations = affiliations_at(contest, board, positions)
    others = [position for position in positions if position != own]
    results = results_at(board, others, affiliations)
    own_place = positions.index(own) if own is not None and own in positions else None
    if own_place is not None:
        results.insert(own_place, own_results(board, positions[own_place], affiliations, known=known))
    cells = zip(rank_cells(board, positions), results, strict=True)
    return [table_row(rank, html, is_own=place == own_place) for place, (rank, html) in enumerate(cells)]


def own_results(board: Board, position: int, affiliations: Mapping[str, Affiliation], *, known: Row | None) -> str:
    """Return a team's results as only that team sees them."""
    team = board.rows.unplaced(position).team.id
    return result_cells(board, position, known=known, affiliation=affiliations.get(team), is_own=True)
