"""A rejudging that Assize began applies itself if it changes no verdict and no points."""

import pytest

from contests.models import Activity
from judging import queue, rejudging
from judging.files.facts import fill_missing_facts
from judging.models import Problem, Rejudging
from judging.queue import Report
from tests import factories
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import report
from tests.support.problems.dropping import archive
from tests.support.scenes.grading import Teacher


@pytest.fixture
def teacher(cup):
    """The Otters have 100 points and the Ravens 0. Then the tests were corrected, and both wait to be judged again."""
    teacher = Teacher(cup)
    for team in (cup.otters, cup.ravens):
        cup.sent(team)
    judge_both(cup)
    teacher.correct_tests()
    teacher.wait()
    return teacher


def judge_both(cup, ravens=("Wrong answer", 0)):
    for verdict, score in (("Accepted", 100), ravens):
        cup.judge(verdict, score=score, most=100)


def state():
    queue.sweep()
    return Rejudging.objects.values_list("state", "settled_by").get()


def test_it_applies_itself_once_all_have_the_same_verdicts_again(cup, teacher):
    cup.judge("Accepted", score=100, most=100)
    assert state() == ("open", "")
    assert teacher.points() == {"Otters": "", "Ravens": ""}

    cup.judge("Wrong answer", score=0, most=100)

    assert state() == ("applied", "system")
    assert teacher.points() == {"Otters": "100", "Ravens": "0"}
    equal()


@pytest.mark.parametrize("ravens", [("Time limit exceeded", 0), ("Wrong answer", 10)], ids=["verdict", "points"])
def test_one_difference_leaves_it_to_the_jury(cup, teacher, ravens):
    judge_both(cup, ravens)

    assert state() == ("open", "")


def test_an_attempt_that_was_given_up_leaves_it_to_the_jury(cup, teacher):
    cup.judge("Accepted", score=100, most=100)
    report(factories.claimed(factories.box()), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="Broken."))

    assert state() == ("open", "")


def test_it_is_compared_again_after_a_second_correction(cup, teacher):
    judge_both(cup, ("Accepted", 100))
    assert state() == ("open", "")
    teacher.correct_tests()
    teacher.wait()

    judge_both(cup)

    assert state() == ("applied", "system")


def test_equal_verdicts_from_tests_that_were_replaced_meanwhile_are_not_enough(cup, teacher):
    judge_both(cup)
    teacher.correct_tests()

    teacher.wait()

    assert state() == ("open", "")
    assert teacher.points() == {"Otters": "", "Ravens": ""}


def test_it_stays_undone(cup, teacher):
    judge_both(cup)
    assert state() == ("applied", "system")

    rejudging.undo(Rejudging.objects.get().id, by="user:1")

    assert state() == ("open", "user:1")


@pytest.mark.parametrize(("by", "after"), [("user:1", "open"), ("system", "applied")])
def test_an_operator_s_rejudging_waits_for_the_operator(cup, by, after):
    sent = cup.judged(cup.otters, "Accepted")
    rejudging.begin([sent.id], by=by, wanted=rejudging.Wanted("A runner is unsound.", aside=True))
    queue.sweep()

    cup.judge("Accepted")

    assert state()[0] == after


def test_equal_scores_that_add_up_to_other_points_leave_it_to_the_jury(cup):
    def new_tests(first):
        settings = "limits: {timeMs: 1000, memoryBytes: 100000000}\ngroups: [{group: 1, points: 50}, {group: 2, points: 50}]"
        tests = {"tests/1a.in": "1", "tests/1a.out": first, "tests/2a.in": "2", "tests/2a.out": "2"}
        problem, package = Problem.objects.get(), factories.package(archive({"config.yml": settings, **tests}))
        factories.ProblemVersionFactory(problem=problem, number=problem.versions.count() + 1, package=package)
        fill_missing_facts()

    def judge(*subtasks):
        for scores in subtasks:
            cup.judge("Partial", score=50, most=100, props={"groupScores": scores})

    teacher = Teacher(cup)
    Activity.objects.update(scoring="subtasks")
    new_tests("0")
    for _ in range(2):
        cup.sent(cup.otters)
    judge([0, 50], [0, 50])
    new_tests("1")
    teacher.wait()

    judge([50, 0], [0, 50])

    assert state() == ("open", "")
    teacher.answer("apply")
    assert teacher.points()["Otters"] == "100"
