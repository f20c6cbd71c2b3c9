"""A team's points of its possible points at one problem."""

from typing import NamedTuple
from uuid import UUID

from contests.scoreboard.board import Board
from contests.standings.compute import EMPTY, MINUTE, POINTS, Cell, Rules, Scoring, Team, row_from_cells
from contests.standings.points import Problem


class Score(NamedTuple):
    """`possible` is None for a problem without a highest score. Where time decides too, a solved problem has `minutes`."""

    points: float
    possible: float | None
    minutes: int | None = None
    is_excused: bool = False
    counts_solved: bool = False
    """True by ICPC rules, where a solved problem is one point."""

    @property
    def is_nothing(self) -> bool:
        """Return True if the team has neither points, nor a solution, nor an excuse."""
        return not self.points and self.minutes is None and not self.is_excused

    @property
    def is_out_of_range(self) -> bool:
        """Return True for a bonus or for negative points, which an own judge can give."""
        return self.within_range() != self

    def within_range(self) -> Score:
        highest = self.points if self.possible is None else self.possible
        return self._replace(points=max(0, min(self.points, highest)))


class Record(NamedTuple):
    """A team's result at a problem. The gradebook, the API and webhooks all read this."""

    team: str
    lane: str
    letter: str
    score: Score
    is_graded: bool
    is_disqualified: bool

    @property
    def is_blank(self) -> bool:
        """Return True if a team that has sent nothing would have the same."""
        return self.score.is_nothing and not self.is_graded and not self.is_disqualified


def records_of(board: Board, team: UUID) -> dict[str, Record]:
    """Return a team's records by lane. The team must be older than the board."""
    row = board.row_of(team)
    records = {}
    for problem in board.balloons:
        cell = row.cells[problem.id] if row else EMPTY
        records[problem.id] = Record(
            team=str(team),
            lane=problem.id,
            letter=problem.letter,
            score=score_of(cell, board.problems[problem.id], board.rules),
            is_graded=cell.is_graded,
            is_disqualified=row is None,
        )
    return records


def possible_of(problem: Problem, scoring: Scoring) -> float | None:
    """Return the most that a team can have for a problem."""
    if scoring is Scoring.ICPC:
        return 1
    return problem.worth if scoring in POINTS else problem.points


def score_of(cell: Cell, problem: Problem, rules: Rules) -> Score:
    """Return what a cell of the ranking means for its team."""
    counts_solved = rules.scoring is Scoring.ICPC
    if cell.is_excused:
        return Score(0, 0, is_excused=True)
    minutes = None
    if cell.solved and rules.scoring not in POINTS:
        minutes = row_from_cells(rules, Team(""), {problem.id: cell}).time // MINUTE
    points = int(cell.solved) if counts_solved else cell.score
    return Score(points, possible_of(problem, rules.scoring), minutes, counts_solved=counts_solved)
