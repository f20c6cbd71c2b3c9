"""What a grade by hand does to the standings."""

import pytest

from contests.standings.compute import MINUTE, Grade, Rules, Scoring, Submission, Team, standings
from contests.standings.late import LatePenalty, LateWork
from contests.standings.points import ACCEPTED, Problem

pytestmark = pytest.mark.quick

PROBLEMS = [Problem("A", 100, 100), Problem("B", 50, 50)]
BEST = Rules(scoring=Scoring.BEST)
SOLUTION = Submission("ada", "A", 10 * MINUTE, ACCEPTED, 100, max_score=100)


def graded(points, *, out_of=100, rules=BEST, **view):
    """Ada solves A at minute 10, and gets this grade for it at minute 30."""
    grade = Grade("ada", "A", 30 * MINUTE, points, out_of)
    return standings(rules, PROBLEMS, [Team("ada")], [SOLUTION], grades=[grade], **view)


@pytest.mark.parametrize(("points", "out_of", "score"), [(80, 100, 80), (0, 100, 0), (20, 50, 40)])
def test_a_grade_replaces_the_submissions_and_keeps_its_share(points, out_of, score):
    [row] = graded(points, out_of=out_of).rows

    assert row.score == score
    assert not row.cells["A"].is_excused


def test_an_excused_problem_gives_no_points():
    [row] = graded(None).rows

    assert row.score == 0
    assert row.cells["A"].is_excused


def test_nothing_is_deducted_from_a_grade():
    terms = LateWork(5 * MINUTE, LatePenalty(percent_per_day=10, days=3))

    [row] = graded(80, rules=Rules(scoring=Scoring.BEST, late_work={"A": terms})).rows

    assert (row.score, row.cells["A"].lateness) == (80, None)


@pytest.mark.parametrize(("minute", "score"), [(30, 100), (31, 80)])
def test_a_freeze_hides_a_grade_that_was_given_since_it_began(minute, score):
    assert graded(80, hidden_from=minute * MINUTE).rows[0].score == score


@pytest.mark.parametrize(("minute", "score"), [(29, 100), (30, 80)])
def test_an_earlier_table_has_no_later_grade(minute, score):
    assert graded(80, until=minute * MINUTE).rows[0].score == score


@pytest.mark.parametrize("scoring", [Scoring.ICPC, Scoring.POINTS_AND_TIME])
def test_grades_do_not_count_where_time_decides(scoring):
    [row] = graded(0, rules=Rules(scoring=scoring)).rows

    assert row.solved == 1


def test_a_graded_cell_is_never_the_first_solution():
    assert graded(100).first == {}
