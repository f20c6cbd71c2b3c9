"""Each value that a cell of the scoreboard shows."""

from datetime import timedelta

import pytest

from contests.scoreboard.board import Balloon
from contests.site import cells
from contests.standings.compute import MINUTE, Cell, Row, Scoring, Team

pytestmark = pytest.mark.quick

BALLOON = Balloon("lane", "A", "Sum", "#ff0000")


def line_of(known, scoring, *, public=None, first=()):
    rows = [Row(Team("owls"), {"lane": cell}) for cell in (public or known, known)]
    return cells.Line(*rows, (BALLOON,), scoring, frozenset(first), is_blank=False, decimals=0)


@pytest.mark.parametrize(
    ("cell", "scoring", "expected"),
    [
        (Cell(), Scoring.ICPC, ("empty", "", "")),
        (Cell(1, at=7.9 * MINUTE, solved=True), Scoring.ICPC, ("solved", "7", "")),
        (Cell(2, at=0 * MINUTE, solved=True), Scoring.ICPC, ("solved", "0", "+1")),
        (Cell(2, 3), Scoring.ICPC, ("waiting", "?3", "\N{MINUS SIGN}2")),
        (Cell(2), Scoring.ICPC, ("tried", "\N{MINUS SIGN}2", "")),
        (Cell(), Scoring.BEST, ("empty", "", "")),
        (Cell(0, 2), Scoring.BEST, ("waiting", "?2", "")),
        (Cell(1), Scoring.BEST, ("points", "0", "")),
        (Cell(1, 1, score=12.5), Scoring.BEST, ("points", "12.5", "")),
        (Cell(score=30, is_graded=True), Scoring.BEST, ("points", "30", "")),
        (Cell(is_graded=True, is_excused=True), Scoring.BEST, ("empty", "", "")),
    ],
)
def test_what_a_cell_shows(cell, scoring, expected):
    [shown] = line_of(cell, scoring).cells
    assert (shown.kind, shown.main, shown.more) == expected
    assert (shown.first, shown.own) == (False, False)


@pytest.mark.parametrize(
    ("score", "solved", "tenths"),
    [(0, False, 0), (1, False, 1), (59, False, 5), (100, False, 9), (100, True, 10)],
)
def test_a_part_of_the_points_looks_like_neither_none_nor_all(score, solved, tenths):
    [shown] = line_of(Cell(1, score=score, solved=solved), Scoring.BEST).cells
    assert shown.tenths == tenths


def test_a_team_sees_its_own_result_in_the_freeze_and_it_is_marked():
    solved = Cell(1, at=MINUTE, solved=True)
    [shown] = line_of(solved, Scoring.ICPC, public=Cell(pending=1), first=["lane"]).cells
    assert (shown.kind, shown.own, shown.first) == ("solved", True, True)


@pytest.mark.parametrize(
    ("scoring", "sign", "decimals", "text"),
    [
        (Scoring.ICPC, 1, 0, "101"),
        (Scoring.POINTS_AND_TIME, 1, 0, "1:41:47"),
        (Scoring.POINTS_AND_TIME, -1, 3, "-1:41:47.012"),
        (Scoring.POINTS_AND_TIME, 1, 6, "1:41:47.012999"),
    ],
)
def test_a_time_is_as_exact_as_it_decides(scoring, sign, decimals, text):
    time = sign * timedelta(minutes=101, seconds=47, microseconds=12_999)
    row = Row(Team("owls"), {}, time=time)
    assert cells.penalty_time(row, scoring, decimals=decimals) == text
