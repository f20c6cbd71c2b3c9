"""Show a cell's grade on the page of each of its submissions."""

from typing import Any

from django.template import Context

from config.shared.database import database_now
from contests.scoreboard.board import board_of
from contests.standings.compute import POINTS
from contests.standings.points import format_points
from contests.visibility.access import EVERYTHING


def grade_facts(page: Context) -> dict[str, Any]:
    """Return the cell, if it can be graded."""
    contest, sent = page.get("contest"), page.get("sent")
    if not (contest and sent and sent.team_id and contest.scoring in POINTS):
        return {}
    row = board_of(contest, EVERYTHING, now=database_now()).row_of(sent.team_id)
    cell = row.cells.get(str(sent.lane_id)) if row else None
    if cell is None:
        return {}
    return {"cell": cell, "cell_points": format_points(cell.score)}
