"""What late work costs, in each kind of scoring."""

from dataclasses import replace
from datetime import timedelta

import pytest

from contests.standings.compute import LAST_MOMENT, NO_TIME, Problem, Rules, Scoring, Submission, Team, TeamClock, standings
from contests.standings.late import DAY, LatePenalty, LateWork

pytestmark = pytest.mark.quick

HOUR = timedelta(hours=1)
DEADLINE = 7 * DAY
RULES = Rules(duration=DEADLINE, scoring=Scoring.BEST, late_work={"A": LateWork(DEADLINE, LatePenalty(percent_per_day=10, days=3))})


def points(rules, *sent, hidden_from=None):
    table = standings(rules, [Problem("A", 100, 100, ("0", "1"))], [Team("ada")], sent, hidden_from=hidden_from)
    return table.rows[0].cells["A"].score


def work(after_deadline, *subtasks):
    score = sum(subtasks)
    return Submission("ada", "A", DEADLINE + after_deadline, "Accepted" if score == 100 else "Partial", score, subtasks, 100)


@pytest.mark.parametrize(
    ("after", "left"), [(-LAST_MOMENT, 100), (NO_TIME, 90), (DAY - LAST_MOMENT, 90), (DAY, 80), (3 * DAY - LAST_MOMENT, 70), (3 * DAY, 0)]
)
def test_each_begun_day_costs_its_share_until_the_last(after, left):
    assert points(RULES, work(after, 40, 60)) == left


@pytest.mark.parametrize(("scoring", "left"), [(Scoring.BEST, 48), (Scoring.SUBTASKS, 88), (Scoring.LAST, 48)])
def test_late_work_adds_to_what_was_sent_in_time(scoring, left):
    assert points(replace(RULES, scoring=scoring), work(-HOUR, 40, 0), work(DAY, 0, 60)) == left


@pytest.mark.parametrize(("scoring", "left"), [(Scoring.BEST, 100), (Scoring.SUBTASKS, 100), (Scoring.LAST, 80)])
def test_late_work_lowers_points_only_where_the_last_counts(scoring, left):
    assert points(replace(RULES, scoring=scoring), work(-HOUR, 40, 60), work(DAY, 40, 60)) == left


def test_a_solved_problem_loses_its_share_where_points_and_time_decide():
    assert points(replace(RULES, scoring=Scoring.POINTS_AND_TIME), work(DAY, 40, 60)) == 80


def test_no_deduction_is_above_all_points():
    rules = replace(RULES, late_work={"A": LateWork(DEADLINE, LatePenalty(percent_per_day=60, days=3))}, scoring=Scoring.LAST)
    assert points(rules, work(DAY, 40, 60)) == 0


def test_extra_time_moves_every_late_day():
    rules = replace(RULES, personal={("ada", "A"): TeamClock(NO_TIME, DEADLINE + DAY)})
    assert [points(rules, work(days * DAY, 40, 60)) for days in range(5)] == [100, 90, 80, 70, 0]


def test_an_interruption_is_no_part_of_a_late_day():
    rules = replace(RULES, removed=((DEADLINE + HOUR, DEADLINE + 3 * HOUR),))
    assert [points(rules, work(after, 40, 60)) for after in (DAY + HOUR, DAY + 2 * HOUR, 3 * DAY + HOUR)] == [90, 80, 70]
