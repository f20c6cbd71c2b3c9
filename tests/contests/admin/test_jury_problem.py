"""A problem's own page for the jury: how teams fare, where they fail, and another package while the contest runs."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.demo.packages import package
from contests.models import Assignment
from contests.visibility.access import Role
from judging import queue
from judging.models import ProblemVersion
from judging.queue.exclude import exclude
from tests.support.pages.reading import links, told, words

PAGE = "/admin/contest/cup/problems/A/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def replace(jury, content):
    task = Assignment.objects.get()
    said = {"package": SimpleUploadedFile("zebra.zip", content), "reason": "Test 2 was wrong"}
    return jury.post(f"/admin/contests/assignment/{task.id}/replace/", said)


def test_a_problem_says_how_teams_fare_and_where_they_fail(cup, jury):
    cup.judged(cup.ravens, "Wrong answer", props={"failedTest": 2})
    last = cup.judged(cup.ravens, "Wrong answer", props={"failedTest": 2})
    cup.judged(cup.otters, "Accepted")

    page = jury.get(PAGE)

    assert "1 of 2 teams that tried" in words(page)
    assert "Test 2 2 of 3 tries" in words(page)
    assert f"/admin/contest/cup/submissions/{last.id}/?test=2" in links(page)


def test_each_try_is_counted_once_by_the_judging_that_counts(cup, jury):
    again, discarded, excluded = (
        cup.judged(team, "Wrong answer", props={"failedTest": 2}) for team in (cup.ravens, cup.otters, cup.otters)
    )
    queue.rejudge(again.id, by="system", reason="new tests")
    cup.judge("Wrong answer", props={"failedTest": 3})
    queue.void(discarded.jobs.get().id, by="system", reason="the machine was broken")
    exclude(excluded.id, by="system", reason="sent by the coach")

    assert "Where tries fail Test 3 1 of 1 tries Packages" in words(jury.get(PAGE))


def test_a_package_is_replaced_while_the_contest_runs(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")

    replace(jury, package("B"))

    assert told(jury) == ["Problem A has a new package."]
    assert "Version 2 in use" in words(jury.get(PAGE))


def test_no_rejudging_is_advised_where_no_verdict_is_from_the_replaced_package(cup, jury):
    replace(jury, package("B"))

    assert told(jury) == ["Problem A has a new package."]


def test_a_problem_that_keeps_to_a_version_is_judged_by_the_new_package_too(cup, jury):
    Assignment.objects.update(version=ProblemVersion.objects.get())

    replace(jury, package("B"))

    assert Assignment.objects.values_list("version__number", flat=True).get() == 2


def test_a_package_that_cannot_be_used_is_refused_in_the_dialog(cup, jury):
    assert "It is not a ZIP file." in words(replace(jury, b"nothing"))
    assert ProblemVersion.objects.count() == 1


def test_no_page_for_a_letter_without_a_problem(jury):
    assert jury.get("/admin/contest/cup/problems/Z/").status_code == 404
