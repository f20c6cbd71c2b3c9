"""What the pages' scripts add to a new class and to the choice of a language."""

import pytest

from contests.demo.packages import package
from contests.models import Activity, ContestOptions
from contests.models.options import ContestKind
from contests.pools.routing import assign
from tests import factories
from tests.support.pages.browser import PHONE

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]


def test_a_pupil_joins_a_new_class_and_is_offered_each_problem_s_languages(visit, log_in, shoot):
    teacher, pupil = visit(), visit(PHONE)
    log_in(teacher, "/admin/contests/activity/add/")
    teacher.get_by_label("Name").fill("Course")
    teacher.get_by_label("Class:").check()
    shoot(teacher, "new-class")
    teacher.get_by_role("button", name="Continue").click()
    teacher.wait_for_url("**/course/")
    course = Activity.objects.get()
    assert (course.closes_at, course.freeze_at) == (None, None)
    Activity.objects.update(opens_at=None)
    for letter in "AC":
        assign(course.rounds.get(), factories.ProblemVersionFactory(package=factories.package(package(letter))).problem, slug=letter)
    teacher.goto("/admin/contest/course/teams/")

    pupil.goto(f"/join?code={teacher.inner_text('#joining-code')}")
    for name, value in {"name": "Heron", "username": "heron", "password1": "eight grey otters", "password2": "eight grey otters"}.items():
        pupil.fill(f"[name={name}]", value)
    shoot(pupil, "join")
    pupil.get_by_role("button", name="Create an account").click()
    pupil.wait_for_url("**/contests/course")
    pupil.get_by_text("Open a problem to write and submit").wait_for()

    # Only a contest's first page has one form for all problems.
    ContestOptions.objects.update(kind=ContestKind.UNSTATED)
    pupil.reload()
    for letter, count in (("C", 0), ("A", 1)):
        pupil.select_option("[name=problem]", letter)
        assert pupil.locator("option[value=python3]").count() == count


def test_the_long_names_of_roles_fit_a_phone(visit, log_in):
    page = visit(PHONE)
    log_in(page)

    page.goto("/admin/auth/user/add/")

    assert page.get_by_label("administrator: everything").is_visible()
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
