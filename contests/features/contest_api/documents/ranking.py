"""The scoreboard and the awards."""

from unicodedata import normalize
from uuid import UUID

from contests.features.contest_api.documents.contest import state
from contests.features.contest_api.formats import Document, abstime, digest, reltime
from contests.features.contest_api.view import View
from contests.models.external_ids import MAIN_GROUP_ID, VALID_ID
from contests.publishing.medals import medals_of
from contests.scoreboard.board import board_of
from contests.standings.awards import Award, Kind
from contests.standings.awards import awards as compute_awards
from contests.standings.compute import MINUTE, NO_TIME, Cell, Row, Scoring
from contests.standings.points import DIGITS
from judging.errors import MalformedRequest


def scoreboard(view: View, group_id: str = "") -> Document:
    """Guests are only on a group's board, and tied teams go by name. Raises MalformedRequest for an unknown group."""
    names = {"": None, MAIN_GROUP_ID: None} | {code: name for name, code in view.group_ids.items()}
    if group_id not in names:
        raise MalformedRequest("group_id: This contest has no such group.")
    board = board_of(view.contest, view.access, now=view.now, group=names[group_id])
    in_order = sorted(board.table.rows, key=lambda row: (row.rank or 0, normalize("NFKD", row.team.name).casefold()))
    rows = [_row(view, row) for row in in_order if row.rank and UUID(row.team.id) in view.setup.team_ids]
    return {"time": abstime(view.now), "contest_time": view.setup.contest_time(view.now), "state": state(view), "rows": rows}


def _row(view: View, row: Row) -> Document:
    score = {"num_solved": row.solved, "total_time": reltime(row.time)} if view.setup.is_pass_fail else {"score": row.score}
    last = max(row.time, NO_TIME) if row.solved and view.setup.rules.scoring is Scoring.POINTS_AND_TIME else row.last
    cells = [(problem.id, row.cells.get(str(lane), Cell())) for lane, problem in view.problems.items()]
    return {
        "rank": row.rank,
        "team_id": view.setup.team_ids[UUID(row.team.id)],
        "score": {**score, "time": None if last is None else reltime(last)},
        "problems": [
            {"problem_id": code, "num_judged": cell.judged, "num_pending": cell.pending, **_result(view, cell)} for code, cell in cells
        ],
    }


def _result(view: View, cell: Cell) -> Document:
    at = cell.at or NO_TIME
    if view.setup.is_pass_fail:
        return {"solved": True, "time": reltime(at - at % MINUTE)} if cell.solved else {"solved": False}
    score = round(cell.score, DIGITS)
    return {"score": score, "time": reltime(at)} if score > 0 else {"score": 0}


def awards(view: View) -> list[Document]:
    """Return the awards as the audience's scoreboard gives them."""
    found = compute_awards(view.board.table, medals_of(view.contest), scoring=view.board.scoring) if view.access.scoreboard else []
    return [_award(view, award) for award in found]


def _award(view: View, award: Award) -> Document:
    subject, label = award.subject, ""
    if award.kind is Kind.FIRST_TO_SOLVE and (problem := view.problems.get(UUID(subject))):
        subject, label = problem.id, problem.task.slug
    elif award.kind is Kind.GROUP_WINNER:
        subject = view.setup.group_ids.get(subject, subject)
    code = f"{award.kind}-{subject}" if subject else str(award.kind)
    return {
        "id": code if VALID_ID.fullmatch(code) else f"{award.kind}-{digest(subject)}",
        "citation": award.citation(label),
        "team_ids": [team_id for team in award.teams if (team_id := view.setup.team_ids.get(UUID(team)))],
    }
