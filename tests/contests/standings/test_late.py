"""What late work costs, in each kind of scoring."""

from dataclasses import replace
from datetime import timedelta

import pytest

from contests.standings.compute import LAST_MOMENT, NO_TIME, Rules, Scoring, Submission, Team, TeamClock, standings
from contests.standings.late import DAY, Lateness, LatePenalty, LateWork
from contests.standings.points import Problem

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


@pytest.mark.parametrize(
    ("stopped", "resumed", "sent", "left"),
    [
        pytest.param(-3, 1, 24, 90, id="across the deadline, 23 hours late"),
        pytest.param(-3, 1, 26, 80, id="across the deadline, 25 hours late"),
        pytest.param(-3, 1, 72, 70, id="across the deadline, in the last hour"),
        pytest.param(-3, 1, 73, 0, id="across the deadline, after the last day"),
        pytest.param(-5, -2, 23, 90, id="before the deadline, 23 hours late"),
        pytest.param(-5, -2, 71, 70, id="before the deadline, in the last hour"),
        pytest.param(23, 30, 26, 90, id="sent during it, 23 hours late"),
        pytest.param(25, 30, 26, 80, id="sent during it, 25 hours late"),
        pytest.param(30, 40, 23, 90, id="after the submission"),
        pytest.param(72, 80, 73, 0, id="after the last day"),
    ],
)
def test_only_the_hours_stopped_between_deadline_and_work_are_spared(stopped, resumed, sent, left):
    interruption = (DEADLINE + stopped * HOUR, DEADLINE + resumed * HOUR)
    rules = replace(RULES, removed=(interruption,))

    assert points(rules, work(sent * HOUR, 40, 60)) == left


def test_an_interruption_in_the_time_that_another_added_moves_the_last_day_too():
    stops = [(25 * HOUR, 28 * HOUR), (HOUR, 3 * HOUR)]

    assert LatePenalty(percent_per_day=10, days=1).end(NO_TIME, stops) == 29 * HOUR


def test_work_that_the_jury_counts_after_the_last_day_loses_as_much_as_on_that_day():
    at = DEADLINE + 9 * DAY
    counted_at = RULES.late_at("ada", "A", at)

    assert RULES.lateness("ada", "A", at) == Lateness(days=3, percent=30)
    assert points(RULES, work(counted_at - DEADLINE, 40, 60)) == 70


def test_work_that_the_jury_counts_keeps_its_moment_if_that_is_in_time():
    assert RULES.late_at("ada", "A", DEADLINE + HOUR) == DEADLINE + HOUR


def test_late_work_that_adds_nothing_leaves_the_cell_without_a_deduction():
    sent = [work(-HOUR, 40, 60), work(DAY, 40, 60)]

    table = standings(RULES, [Problem("A", 100, 100)], [Team("ada")], sent)

    assert table.rows[0].cells["A"].lateness is None


def test_being_late_does_not_improve_negative_points():
    assert Lateness(days=1, percent=10).deduct(-50) == -50


@pytest.mark.parametrize(
    ("scoring", "percent_per_day", "percent"),
    [
        (Scoring.BEST, 10, 20),
        (Scoring.BEST, 60, 100),
        (Scoring.POINTS_AND_TIME, 10, 20),
        (Scoring.ICPC, 10, 0),
    ],
)
def test_a_cell_tells_its_deduction(scoring, percent_per_day, percent):
    terms = LateWork(DEADLINE, LatePenalty(percent_per_day, days=3))
    rules = replace(RULES, scoring=scoring, late_work={"A": terms})

    table = standings(rules, [Problem("A", 100, 100)], [Team("ada")], [work(DAY, 40, 60)])

    assert table.rows[0].cells["A"].lateness == Lateness(days=2, percent=percent)


def test_a_problem_with_a_deduction_is_not_solved():
    rules = replace(RULES, first_by_points=True)

    table = standings(rules, [Problem("A", 100, 100)], [Team("ada")], [work(HOUR, 40, 60)])

    assert table.first == {}
