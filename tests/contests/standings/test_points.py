"""The rule for points, on its own."""

from datetime import timedelta
from random import Random

import pytest

from contests.standings import Problem, Rules, Scoring, Submission, Team, standings
from contests.standings.earlier_rule import ReportedScore, highest_score
from contests.standings.points import PASS_FAIL, Subtask, VersionPoints, as_configured, format_points, identify_subtasks

pytestmark = pytest.mark.quick


def version(**points):
    return VersionPoints(sum(points.values()), tuple(Subtask(name, each) for name, each in points.items()))


def sent(facts, *scores, team="otters", minute=1, score=None, by_hand=False):
    score = sum(scores) if score is None else score
    verdict = "Accepted" if score == facts.max_score else "Partial"
    subtasks = identify_subtasks(scores, score, version="v", facts=facts)
    at = timedelta(minutes=minute)
    return Submission(team, "A", at, verdict, score, tuple(subtasks.values()), facts.max_score, by_hand, tuple(subtasks))


def table(present, *submissions, scoring=Scoring.SUBTASKS, **view):
    rules = Rules(scoring=scoring, first_by_points=True)
    return standings(rules, [Problem.of("A", 100, present)], [Team("otters"), Team("voles")], submissions, **view)


def best(present, *submissions):
    return table(present, *submissions).rows[0].score


TWO = version(sample=0, small=40, large=60)
THREE = version(sample=0, tiny=20, medium=20, large=60)


def test_subtasks_of_two_versions_combine_only_where_they_are_the_same():
    assert best(THREE, sent(TWO, 0, 40, 60), sent(THREE, 0, 20, 20, 60)) == 100
    assert best(THREE, sent(TWO, 0, 40, 0), sent(THREE, 0, 20, 0, 0)) == 40
    assert best(THREE, sent(TWO, 0, 0, 60), sent(THREE, 0, 20, 0, 0)) == 80


def test_a_team_keeps_the_subtasks_that_are_left_without_sending_again():
    before, after = version(small=25, medium=25, large=50), version(small=25, medium=25)

    assert best(after, sent(before, 25, 25, 0)) == 50


def test_results_under_other_configured_points_do_not_combine():
    groups = [{"group": number, "points": points} for number, points in enumerate((80, 10, 10), start=1)]
    now = as_configured(TWO, {"groups": groups}, version="v")

    assert best(now, sent(now, 0, 0, 80), sent(now, 80, 0, 0)) == 80
    assert best(now, sent(now, 0, 0, 10), sent(now, 80, 0, 0)) == 90


@pytest.mark.parametrize("groups", [None, [], [1], [{"group": 1}], [{"group": 1, "points": "inf"}], [{"group": 1, "points": 10**400}]])
def test_groups_that_no_runner_takes_change_no_facts(groups):
    assert as_configured(TWO, {"groups": groups}, version="v") == TWO


def test_subtasks_that_changed_places_are_still_the_same():
    before, after = version(small=50, large=50), version(large=50, small=50)

    assert best(after, sent(before, 50, 0), sent(after, 0, 50)) == 50
    assert best(after, sent(before, 50, 0), sent(after, 50, 0)) == 100


@pytest.mark.parametrize(
    ("scores", "score"),
    [((0, 40, 60, 60), 100), ((1, 40, 60), 100), ((0, 40, 0), 0), ((0, 60, 0), 60), ((0, 20, 20, 0), 40), ((), 40)],
)
def test_a_report_that_does_not_add_up_or_fit_counts_as_a_whole(scores, score):
    assert identify_subtasks(scores, score, version="v", facts=TWO) == {}
    assert best(TWO, sent(TWO, 0, 0, 30), sent(TWO, *scores, score=score)) == max(30, score)


def test_what_gives_no_points_may_be_left_out():
    assert identify_subtasks((40, 0), 40, version="v", facts=TWO) == {"small": 40, "large": 0}


def test_without_facts_subtasks_are_the_same_only_within_a_version():
    first, again, other = (identify_subtasks((40, 0), 40, version=name, facts=None) for name in ("1", "1", "2"))

    assert first == again
    assert not first.keys() & other.keys()


@pytest.mark.parametrize(
    ("problem", "score", "max_score", "by_hand", "points"),
    [
        (Problem("A", 10, PASS_FAIL), 1, 1, False, 10),
        (Problem("A", 10, PASS_FAIL), 100, 100, True, 10),
        (Problem("A", 200, PASS_FAIL), 25, 100, True, 50),
        (Problem("A", 100, 50), 40, 100, False, 20),
        (Problem("A", 100, 150), 100, 100, False, 100),
        (Problem("A", 100, 150), 100, 100, True, 150),
        (Problem("A", 100, 60), 1, 1, False, 60),
        (Problem("A", 30, 60), 1, 1, False, 30),
        (Problem("A", 100, 60), 0.5, 1, False, 30),
        (Problem("A", 100, None), 1, 1, False, 100),
        (Problem("A", 100, 150), 120, 100, False, 100),
        (Problem("A", 100, 60), 75, 60, False, 60),
        (Problem("A", 100, 60), 75, None, False, 60),
        (Problem("A", 100, None), 1234, None, False, 1234),
        (Problem("A", 100, None), 70, 100, True, 70),
    ],
)
def test_a_result_follows_what_the_problem_is_worth(problem, score, max_score, by_hand, points):
    assert problem.points_for(score, max_score, by_hand=by_hand) == points


def test_points_by_hand_for_one_subtask_do_not_lift_other_results_to_a_higher_worth():
    longer = version(sample=0, small=40, large=60, huge=50)

    assert best(longer, sent(TWO, 0, 40, 0, by_hand=True), sent(longer, 0, 40, 60, 0)) == 100


@pytest.mark.parametrize(
    ("reported", "highest"),
    [([], PASS_FAIL), ([(1, 1)], PASS_FAIL), ([(1, 1), (5, 30), (5, 20)], 30), ([(100, None)], PASS_FAIL), ([(101, None)], None)],
)
def test_by_the_earlier_rule_the_reports_tell_the_highest_score(reported, highest):
    reported = [ReportedScore(*report) for report in reported]

    assert highest_score(reported, None, 100) == highest


def test_first_to_solve_is_who_first_had_all_points():
    halves = [sent(TWO, 0, 40, 0, minute=1), sent(TWO, 0, 0, 60, minute=2)]
    whole = sent(TWO, 0, 40, 60, team="voles", minute=3)

    assert table(TWO, *halves, whole).first == {"A": "otters"}
    assert table(TWO, *halves, whole, scoring=Scoring.BEST).first == {"A": "voles"}
    assert table(TWO, *halves, whole, hidden_from=timedelta(minutes=2)).first == {}


@pytest.mark.parametrize("scoring", [Scoring.SUBTASKS, Scoring.BEST, Scoring.LAST])
def test_no_cell_exceeds_its_problem_whatever_is_reported(scoring):
    random = Random(1)
    versions = [TWO, THREE, version(large=60), version(small=40, large=60, huge=50), version(all=PASS_FAIL)]
    for _ in range(300):
        tries = []
        for facts in random.choices(versions, k=4):
            scores = [random.choice([0, subtask.points, 70]) for subtask in facts.subtasks]
            tries.append(sent(facts, *scores, score=random.choice([None, None, 210]), by_hand=random.random() < 0.2))
        present = random.choice(versions)

        assert table(present, *tries, scoring=scoring).rows[0].score <= Problem("A", 100, present.max_score).worth


@pytest.mark.parametrize(
    ("points", "text"),
    [(1234567.0, "1234567"), (1e7, "10000000"), (100 / 3, "33.33"), (7 * (100 / 7), "100"), (12.5, "12.5"), (0, "0"), (-0.001, "0")],
)
def test_points_have_all_digits_and_at_most_two_decimals(points, text):
    assert format_points(points) == text


@pytest.mark.parametrize(
    ("worth", "points", "is_solved"),
    [(100, 100, True), (100, 99.996, True), (100, 99.99, False), (100 / 3, 33.33, True)],
)
def test_all_points_to_two_decimals_solve_a_problem(worth, points, is_solved):
    assert Problem("A", 100, worth).is_solved_with(points) is is_solved


def test_a_problem_without_a_highest_score_has_no_first_solver():
    unbounded = VersionPoints(None, ())

    assert table(unbounded, Submission("otters", "A", timedelta(), "Accepted", 500)).first == {}


def test_a_point_of_the_packages_own_is_one_point_also_after_the_problem_has_grown():
    one_point = Problem("A", 100, 1, is_one_point=True)
    grown = Problem("A", 100, 60, one_point_versions=frozenset({"first"}))

    assert (one_point.worth, one_point.points_for(1, 1)) == (1, 1)
    assert grown.points_for(1, 1, version="first") == 1


def test_a_result_that_counts_as_a_whole_stays_after_fewer_points_in_subtasks():
    assert best(TWO, sent(TWO, score=70), sent(TWO, 0, 40, 0)) == 70


def test_subtasks_that_a_runner_rounded_or_that_have_no_bound_still_combine():
    thirds = VersionPoints(None, (Subtask("third", 200 / 3), Subtask("open", None)))

    found = identify_subtasks((66.67, 500), 566.667, version="v", facts=thirds)

    assert found == {"third": 66.67, "open": 500}


def test_one_test_of_one_with_a_rejection_is_one_point_and_solves_nothing():
    result = {"score": 1, "subtasks": (1,), "max_score": 1, "own_verdict": "Wrong answer"}
    rejected = Submission("otters", "A", timedelta(), "Wrong answer", **result)

    assert best(version(all=PASS_FAIL), rejected) == 1
    assert table(VersionPoints(1, (), is_one_point=True), rejected).first == {}


def test_a_subtask_keeps_its_best_result_after_a_worse_one():
    assert best(TWO, sent(TWO, 0, 40, 0), sent(TWO, 0, 10, 0), sent(TWO, 0, 0, 60)) == 100
