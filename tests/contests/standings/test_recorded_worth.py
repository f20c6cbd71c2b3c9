"""Test the points of a problem without facts, for results from before and after the upgrade."""

from datetime import UTC, datetime, timedelta

import pytest

from contests.standings.points import Judged, Measure
from contests.standings.without_facts import ProblemWithoutFacts, RecordedWorth

OK, WRONG = "Accepted", "Wrong answer"
UPGRADE = datetime(2026, 5, 1, tzinfo=UTC)
RECORDED = RecordedWorth(UPGRADE, max_score=20, points=100, ignores_scaling=False, is_for_accepted=True)


def problem(*, points=100, is_scaled=False, **recorded):
    return ProblemWithoutFacts("A", points, is_scaled=is_scaled, recorded=RECORDED._replace(**recorded))


def earlier(verdict, score, max_score):
    return Judged(verdict, score, max_score, own_verdict=verdict, measure=Measure.EARLIER)


@pytest.mark.parametrize(("microseconds", "points"), [(-1, 20), (0, 30)])
def test_only_a_report_from_before_the_upgrade_counts_against_the_recorded_worth(microseconds, points):
    at = UPGRADE + timedelta(microseconds=microseconds)

    result = problem().reported(Judged(OK, 30, 30), at)

    assert problem().points_of(result) == points


def test_a_problem_that_came_after_the_upgrade_has_no_earlier_results():
    later = ProblemWithoutFacts("A", 100)
    result = later.reported(Judged(OK, 30, 30), UPGRADE - timedelta(days=1))

    assert not result.measure
    assert not later.is_earlier(Judged.of_grade(2, 4, ""))


@pytest.mark.parametrize(("measure", "points"), [("", 10), (Measure.POINTS, 50), (Measure.OWN, 2)])
def test_a_grade_without_a_measure_is_from_before_the_upgrade(measure, points):
    assert problem().points_of(Judged.of_grade(2, 4, measure)) == points


@pytest.mark.parametrize(
    ("differences", "points"),
    [
        ({}, 20),
        ({"is_for_accepted": False}, 100),
        ({"is_scaled": True}, 100),
        ({"max_score": 1}, 100),
        ({"max_score": None}, 100),
    ],
    ids=str,
)
def test_a_new_accepted_without_numbers_gives_the_recorded_worth_until_points_are_set(differences, points):
    assert problem(**differences).points_of(Judged(OK, None, None)) == points


@pytest.mark.parametrize(("ignores_scaling", "points"), [(False, 50), (True, 10)])
def test_scaling_that_the_earlier_release_did_not_follow_changes_no_earlier_result(ignores_scaling, points):
    scaled = problem(is_scaled=True, ignores_scaling=ignores_scaling)

    assert scaled.points_of(earlier(WRONG, 10, 20)) == points


@pytest.mark.parametrize(
    ("points", "result", "given"),
    [
        (50, earlier(OK, 80, None), 80),
        (50, earlier(OK, 1, 1), 50),
        (50, earlier(OK, None, None), 50),
        (200, earlier(OK, 150, None), 150),
    ],
)
def test_new_points_change_an_earlier_share_and_cut_no_earlier_score(points, result, given):
    assert problem(points=points, max_score=1).points_of(result) == given


@pytest.mark.parametrize(
    ("max_score", "worth", "measure"),
    [(20, 20, Measure.OWN), (1, 100, Measure.POINTS), (None, None, Measure.POINTS)],
    ids=["own points", "pass or fail", "no highest score"],
)
def test_a_reader_of_an_earlier_result_is_shown_the_recorded_worth(max_score, worth, measure):
    recorded = problem(max_score=max_score)

    seen = recorded.seeing([earlier(WRONG, 0, None)])

    assert (seen.worth, seen.shown.measure) == (worth, measure)
    assert recorded.seeing([Judged(WRONG, 0, 7)]).worth == 7


@pytest.mark.parametrize(
    ("result", "team_points", "solves"),
    [
        (earlier(WRONG, 20, 20), 20, True),
        (earlier(OK, 10, 10), 10, False),
        (Judged(WRONG, 20, 20), 20, False),
        (Judged(OK, 10, 10), 10, True),
        (Judged(OK, 10, 10), 9, False),
        (Judged(OK, 9, 10), 10, False),
        (Judged(OK, 10, None), 9, False),
    ],
)
def test_points_solve_before_the_upgrade_and_a_whole_accepted_after_it(result, team_points, solves):
    assert problem().is_solved_by(result, team_points) is solves


def test_an_earlier_accepted_solves_a_problem_that_was_worth_nothing():
    assert problem(points=0, max_score=1).is_solved_by(earlier(OK, 1, 1), 0)


@pytest.mark.parametrize(
    ("result", "full"),
    [(earlier(WRONG, 3, 10), 10), (earlier(OK, None, None), 20), (earlier(WRONG, 1, 1), 1)],
    ids=["a score", "no numbers", "one test"],
)
def test_an_earlier_result_is_out_of_what_it_could_have_given(result, full):
    assert problem().full_points_of(result) == full


def combined(*results):
    """Each result comes with its subtasks' scores."""
    best = problem().best_subtasks()
    for result, scores in results:
        best.add(dict(zip("ab", scores, strict=True)), result)
    return best.total


def test_subtasks_from_before_and_after_the_upgrade_combine():
    assert combined((earlier(WRONG, 8, 20), (8, 0)), (earlier(WRONG, 12, 20), (0, 12))) == 20
    assert combined((earlier(WRONG, 8, 20), (8, 0)), (Judged(WRONG, 7, 20), (1, 6))) == 14


def test_earlier_subtasks_give_at_most_the_recorded_worth():
    assert combined((earlier(WRONG, 15, None), (15, 0)), (earlier(WRONG, 15, None), (0, 15))) == 20


def test_combined_subtasks_give_at_most_the_highest_maximum_of_their_results():
    assert combined((Judged(WRONG, 25, 30), (25, 0)), (Judged(WRONG, 9, 10), (0, 9))) == 30
    assert combined((Judged(WRONG, 25, None), (25, 0)), (Judged(WRONG, 9, None), (0, 9))) == 34
