"""What a scoreboard keeps from a reader."""

from dataclasses import replace

import pytest

from config.shared.database import database_now
from contests.models import Participant
from contests.scoreboard.board import board_of
from contests.visibility.access import Access

OPEN = Access(contest=True, problems=True, scoreboard=True, frozen_since=None)


@pytest.fixture
def problem(cup):
    """The Otters, of the group North, have solved it."""
    cup.at("running")
    Participant.objects.filter(id=cup.otters.id).update(groups=["North"])
    return cup.judged(cup.otters, "Accepted").lane.assignment


def board_for(cup, **hidden):
    return board_of(cup.activity, replace(OPEN, **hidden), now=database_now())


def test_a_hidden_scoreboard_tells_no_team_no_group_and_no_count_of_solvers(cup, problem):
    shown, hidden = board_for(cup), board_for(cup, scoreboard=False)

    assert (len(shown.rows), shown.groups, list(shown.solvers.values())) == (2, ("North",), [1])
    assert (len(hidden.rows), hidden.groups, list(hidden.solvers.values())) == (0, (), [None])


def test_an_exam_tells_no_result_and_no_count_of_solvers(cup, problem):
    board = board_for(cup, withheld=frozenset({str(problem.round_id)}))

    assert list(board.solvers.values()) == [None]
    assert not board.has_results


def test_a_problem_that_the_reader_may_not_see_is_not_on_the_board(cup, problem):
    sealed = board_for(cup, sealed=frozenset({str(problem.round_id)}))
    hidden = board_for(cup, hidden_lanes=frozenset({problem.lane_id}))

    for board in (sealed, hidden):
        assert (board.balloons, board.problems, board.has_results) == ((), {}, False)


def test_the_maximum_of_an_own_judge_comes_only_from_results_that_the_reader_sees(cup):
    cup.at("running")
    sent = cup.sent(cup.otters)
    cup.judge("Partial", score=5, most=70)

    def maximum(**hidden):
        return board_for(cup, **hidden).problems[str(sent.lane_id)].worth

    assert maximum() == 70
    assert maximum(scoreboard=False) == 100
    assert maximum(frozen_since=sent.created_at) == 100
    assert maximum(withheld=frozenset({str(sent.lane.assignment.round_id)})) == 100
