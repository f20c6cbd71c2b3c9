"""What pages and exports say of submissions after an edit of their problem."""

import json

import pytest

from contests.models import Assignment
from contests.schedule.kinds import KINDS
from contests.submissions.submit import submit
from judging import queue, rejudging
from judging.queue import SourceFile
from tests import factories
from tests.support.pages.reading import texts, words
from tests.support.problems.writing import Form

pytestmark = pytest.mark.django_db(transaction=True)
JURY = "/admin/contest/cup/"
EDIT = f"{JURY}problems/A/edit?language=en"


class Course:
    def __init__(self, scoring="best"):
        self.contest = factories.ActivityFactory(slug="cup", scoring=scoring)
        KINDS["class"].create_options(self.contest)
        self.teacher = factories.logged_in(factories.UserFactory(superuser=True))
        self.box = factories.box(problem_types=["icpc@1"])
        self.otters, self.voles = (factories.ParticipantFactory(activity=self.contest, name=name) for name in ("Otters", "Voles"))
        self.form = Form(self.teacher, f"{JURY}problems/write").fill(title="Echo", text="Print it.", points_rule="tests")
        for number in (1, 2, 3):
            self.form.row(number, input=str(number), output=str(number))

    def send(self, pupil):
        file = factories.stored_file(b"print(1)\n")
        source = SourceFile("source", "a.py", file.id, file.sha256)
        return submit(pupil, Assignment.objects.get(), files=(source,), props="", key=None).submission

    def judge(self, verdict, score, **props):
        job = factories.claimed(self.box)
        report = queue.Report(verdict=verdict, score=score, max_score=100, props=json.dumps(props))
        queue.report(job.row.id, report, token=job.row.token, runner=self.box.id)

    def marked(self):
        """Return whether each page and export marks a verdict as old."""
        pages = [words(self.teacher.get(JURY + page)) for page in ("progress/", "scoreboard/", "submissions/")]
        table = self.teacher.get(f"{JURY}results.csv").content.decode()
        own = words(factories.logged_in(self.otters.user).get("/contests/cup"))
        return {*("replaced tests" in page for page in pages), "verdict from replaced tests: A" in table, "earlier tests" in own}


@pytest.mark.exhaustive
def test_a_verdict_from_replaced_tests_is_marked_until_a_rejudging_counts():
    course = Course()
    course.form.save()
    sent = course.send(course.otters)
    course.judge("Accepted", 100)
    Form(course.teacher, EDIT).fill(text="Print the line.").save()
    assert course.marked() == {False}

    Form(course.teacher, EDIT).row(4, input="4", output="4").save()
    assert course.marked() == {True}

    held = rejudging.begin([sent], by="user:1", wanted=rejudging.Wanted(reason="New test", aside=True))
    while queue.work_off():
        pass
    course.judge("Partial", 67)
    assert course.marked() == {True}

    rejudging.apply(held, by="user:1")
    while queue.work_off():
        pass
    assert course.marked() == {False}


@pytest.mark.exhaustive
def test_stuck_pupils_are_grouped_by_the_test_itself():
    course = Course()
    course.form.save()
    course.send(course.otters)
    course.judge("Wrong answer", 0, failedTest=3)
    Form(course.teacher, EDIT).row(4, input="0", output="0", sample="on").save()
    course.send(course.voles)
    course.judge("Wrong answer", 0, failedTest=3)

    assert texts(course.teacher.get(f"{JURY}progress/"), "#stuck p") == [
        "A Wrong answer on test 3: Voles",
        "A Wrong answer on test 4: Otters",
    ]
    assert texts(course.teacher.get(f"{JURY}problems/A/"), "a[href*='?test=']") == ["Test 3", "Test 4"]

    Form(course.teacher, EDIT).row(4, input="9").save()
    assert "A Wrong answer on test 3 of an earlier version: Otters" in texts(course.teacher.get(f"{JURY}progress/"), "#stuck p")


@pytest.mark.exhaustive
def test_subtasks_that_change_places_and_grow_do_not_count_twice():
    course = Course("subtasks")
    course.form.fill(points_rule="subtasks", subtask_points="50 50").row(2, subtask="1").row(3, subtask="2").save()
    course.send(course.otters)
    course.judge("Partial", 50, groupScores=[0, 50, 0])
    swapped = Form(course.teacher, EDIT).row(2, subtask="2").row(3, subtask="1")
    swapped.row(4, input="22", output="22", subtask="2").row(5, input="33", output="33", subtask="1").save()
    course.send(course.otters)
    course.judge("Partial", 50, groupScores=[0, 0, 50])

    assert texts(course.teacher.get(f"{JURY}progress/"), ".az-progress-total") == ["50", "0"]


def test_all_points_without_acceptance_are_explained():
    course = Course()
    course.form.save()
    course.send(course.otters)
    course.judge("Partial", 100, failedTest=1)

    page = words(factories.logged_in(course.otters.user).get("/contests/cup"))

    assert "100 of 100 points, not accepted, because a sample or another test without points fails" in page
