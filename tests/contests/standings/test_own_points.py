"""What the results of an own judge give, beside what release 0.7.0 gave for them."""

import pytest

from contests.models import Assignment
from contests.models.problems import OwnJudge
from contests.pools.routing import mark_stored_problems
from contests.standings.points import Problem, ReportedScore
from tests.support.checker import checked, publish, publish_altered
from tests.support.own_types import API, Course
from tests.support.reading import elements, words
from tests.support.tokens import post

OK, WRONG = "Accepted", "Wrong answer"


def points(results, *, is_new=True, **options):
    """Each result has a verdict, a score, a maximum and a version."""
    given = [(score, most, version, verdict if is_new else None) for verdict, score, most, version in results]
    problem = Problem.of("A", 100, None, filter(None, (ReportedScore.of(*one) for one in given)), **options)
    return [problem.points_of_result(score, most, own_verdict=own) or 0 for score, most, _, own in given]


@pytest.mark.quick
@pytest.mark.parametrize(
    ("results", "before", "now"),
    [
        ([(OK, 70, 70, "1"), (WRONG, 50, 70, "1")], [70, 50], None),
        ([(OK, 100, None, "1"), (WRONG, None, None, "1")], [100, 0], None),
        ([(OK, 6e7, None, "1"), (OK, 5, None, "1")], [6e7, 5], None),
        ([(OK, 1, 1, "1"), (WRONG, 0.5, 1, "1")], [100, 50], None),
        ([(OK, 0, 10, "1"), (OK, 5, 5, "1"), (WRONG, 2, 2, "1")], [0, 5, 2], None),
        ([(OK, 10, 10, "1"), (WRONG, 3, 4, "2")], [10, 3], None),
        ([(OK, 10, 10, "1"), (OK, 20, 20, "2")], [10, 20], None),
        ([(OK, None, None, "1")], [0], [100]),
        ([(OK, None, 20, "1")], [0], [20]),
        ([(OK, None, None, "1"), (WRONG, 3, 10, "1")], [0, 3], [10, 3]),
        ([(OK, None, None, "1"), (WRONG, 3, 4, "2")], [0, 3], [100, 3]),
        ([(OK, 1, 1, "1"), (WRONG, 3, 4, "2")], [4, 3], [100, 3]),
        ([(OK, 500, None, "1"), (WRONG, 3, 4, "2")], [4, 3], [500, 3]),
        ([(OK, 10, 10, "1"), (WRONG, 1, 1, "1")], [10, 10], [10, 1]),
        ([(WRONG, 9, 10, "1"), (OK, 8, 8, "2"), (WRONG, 1, 4, "3")], [9, 8, 1], [7.2, 8, 1]),
    ],
)
def test_only_the_guesses_give_other_points_than_before(results, before, now):
    assert points(results, is_new=False) == before
    assert points(results) == (now or before)


def test_only_a_score_with_a_maximum_is_scaled():
    results = [(OK, 70, 70, "1"), (WRONG, 1, 4, "1"), (OK, 7, None, "1"), (WRONG, 1, 1, "1")]
    assert points(results, is_scaled=True) == [100, 25, 7, 1]
    assert points([(OK, 500, None, "1")], is_scaled=True) == [500]


def test_a_pinned_version_tells_the_worth():
    assert points([(OK, 10, 10, "1"), (OK, 8, 8, "2")], version="1") == [10, 8]


@pytest.fixture
def course(transactional_db):
    course = Course(scoring="best")
    course.add()
    course.send()
    return course


@pytest.mark.exhaustive
def test_a_result_from_before_the_upgrade_keeps_its_points(course, tmp_path):
    OwnJudge.objects.all().delete()
    course.judge()
    earlier = publish(course.contest)

    mark_stored_problems()

    assert course.cell() == (0, False)
    assert checked(earlier, tmp_path).startswith("equal")
    course.send("b+")
    sent = course.judge()["submissionId"]
    assert course.cell() == (100, True)
    assert course.team.get(f"{API}/submissions/{sent}").json()["points"] == 100
    assert checked(publish(course.contest), tmp_path).startswith("equal")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("change", "named"),
    [
        (lambda it: it["results"][0].pop("ownJudge"), "whether an own judge gave it"),
        (lambda it: it["problems"][0].update(scaled=True), "is scaled"),
    ],
)
def test_the_ledger_proves_which_rule_holds(course, tmp_path, change, named):
    course.judge(score=7, maxScore=10)
    assert named in checked(publish_altered(course.contest, change), tmp_path)


@pytest.mark.exhaustive
def test_a_rejection_solves_nothing_and_an_accepted_result_lowers_the_worth(course, tmp_path):
    course.judge(verdict=WRONG, score=10, maxScore=10)
    assert course.cell() == (10, False)
    course.drop(b"fewer", replaces="A")
    course.send("b+")
    course.judge(score=8, maxScore=8)

    assert course.cell() == (8, True)
    published = publish(course.contest)
    assert published["standings"][0]["score"] == "8.0"
    assert checked(published, tmp_path).startswith("equal")


@pytest.mark.exhaustive
def test_the_dialog_scales_or_says_that_the_judge_decides(course, tmp_path):
    course.judge(score=70, maxScore=70)
    fields = {"letter": "A", "color": "#000000", "points": 10, "reason": "Less"}

    refused = course.act("adjust", **fields)
    assert "The judge gives its own points" in words(refused)
    assert elements(refused, "[name=seconds][type=hidden]")
    assert Assignment.objects.get().points == 100

    course.act("adjust", is_scaled="on", **fields)
    assert course.cell() == (10, True)
    published = publish(course.contest)
    assert checked(published, tmp_path).startswith("equal")
    course.act("adjust", **fields)
    assert course.cell() == (70, True)
    assert "have changed since" in checked(published, tmp_path)


@pytest.mark.exhaustive
def test_the_jury_is_warned_of_a_negative_score_while_it_counts(course):
    sent = course.judge(score=-0.76)["submissionId"]
    assert "The judge of A gives negative scores" in words(course.jury.get("/admin/contest/course/"))
    post(course.script, f"submissions/{sent}/rejudge")
    course.judge(score=9240)
    assert "negative" not in words(course.jury.get("/admin/contest/course/"))
