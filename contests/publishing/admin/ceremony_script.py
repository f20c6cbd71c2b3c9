"""Everything that a ceremony shows, as one JSON document. The browser only plays it, and needs no server for a step."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from contests.models import Activity
from contests.publishing import medals_of
from contests.scoreboard.affiliations import Affiliation, affiliations_of
from contests.scoreboard.board import Balloon, Board, board_of
from contests.site.cells import Line, reached, shown_cell
from contests.standings.awards import HONORS, MEDALS, Kind, awards
from contests.standings.compute import EMPTY, Row, merit
from contests.standings.resolver import Step, resolve
from contests.visibility.access import EVERYTHING, clock_start

Json = dict[str, Any]
TeamAwards = dict[Kind, list[str]]


def script_of(contest: Activity, board: Board, *, now: datetime) -> Json:
    """Return the teams as they stood in the freeze, and the steps that lead to `board`. A step names its team by its index."""
    frozen = board_of(contest, replace(EVERYTHING.to_standings(), frozen_since=_hidden_since(contest)), now=now)
    way = resolve(board.rules, frozen=frozen.rows, final=list(board.rows), tie_order=lambda team: board.rows.entries[team.id].alphabetical)
    numbers = {row.team.id: number for number, row in enumerate(way.start)}
    affiliations, won = affiliations_of(contest, numbers), _awards_by_team(contest, board)
    return {
        "teams": [_team(board, row, affiliations.get(row.team.id, Affiliation())) for row in way.start],
        "steps": list(_steps(board, way.steps, numbers, won)),
    }


def _hidden_since(contest: Activity) -> datetime | None:
    """A hidden scoreboard without a freeze is resolved from the start."""
    return contest.freeze_at or (clock_start(contest) if contest.scoreboard_hidden else None)


def _awards_by_team(contest: Activity, board: Board) -> dict[str, TeamAwards]:
    """Return the awards of the teams that are called to the stage. Honors alone are not enough: half of all teams have them."""
    letters = {balloon.id: balloon.letter for balloon in board.balloons}
    won: dict[str, TeamAwards] = defaultdict(dict)
    for award in awards(board.table, medals_of(contest), scoring=board.scoring):
        if award.kind not in (Kind.RANK, Kind.HONORABLE_MENTION):
            for team in award.teams:
                won[team].setdefault(award.kind, []).append(letters.get(award.subject, award.subject))
    return {team: kinds for team, kinds in won.items() if kinds.keys() - HONORS}


def _team(board: Board, row: Row, affiliation: Affiliation) -> Json:
    about = {
        "name": row.team.name,
        "affiliation": ", ".join(part for part in affiliation.text.split(" · ") if part != row.team.name),
        "logo": affiliation.logo,
        "isGuest": not row.team.ranked,
    }
    return about | _results(board, row, [one for one in board.balloons if row.cells[one.id] != EMPTY])


def _results(board: Board, row: Row, balloons: Sequence[Balloon]) -> Json:
    """Return a row's totals, and its cells of these problems by column. Rows with the same `merit` are tied."""
    first = frozenset(problem for problem, team in board.table.first.items() if team == row.team.id)
    line = Line(row, row, tuple(balloons), board.scoring, first, is_blank=False, decimals=0)
    cells = {
        str(board.balloons.index(cell.balloon)): [cell.classes, cell.main, f"?{cell.pending}" if cell.pending else cell.more]
        for cell in (shown_cell(line, balloon) for balloon in balloons)
    }
    points, time, last = merit(board.rules, row)
    return {"total": line.total, "time": line.time, "merit": [points, time.total_seconds(), last.total_seconds()], "cells": cells}


def _steps(board: Board, steps: Sequence[Step], numbers: Mapping[str, int], won: Mapping[str, TeamAwards]) -> Iterator[Json]:
    """Yield one entry for each key press. `unplaced` counts the teams that had no final place before it."""
    unplaced = len(numbers)
    for step in steps:
        row, team = step.row, step.row.team.id
        entry: Json = {"team": numbers[team], "from": step.position, "to": step.target, "unplaced": unplaced}
        opened = [one for one in board.balloons if one.id == step.problem]
        yield entry | ({"results": _results(board, row, opened)} if opened else {}) | ({"place": row.rank} if step.is_final else {})
        if step.is_final and team in won:
            yield entry | {"from": step.target, "award": _award(board, row, won[team])}
        unplaced -= step.is_final


def _award(board: Board, row: Row, won: TeamAwards) -> Json:
    place = _("Place %(place)s of %(teams)s") % {"place": row.rank, "teams": board.teams}
    medal = next((kind for kind in MEDALS if kind in won), "")
    return {"id": row.team.id, "kinds": won, "medal": medal, "result": f"{place}: {reached(row, board)}"}
