"""A teacher adds weeks and a list, grades a cell, and takes the grade back."""

import re

import pytest
from playwright.sync_api import expect

from contests.models import Round
from contests.schedule.prepare import ONLY_PART
from tests.factories import ParticipantFactory
from tests.support.pages import browser
from tests.support.pages.browser import PASSWORD, PHONE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
LAPTOP = {"width": 1366, "height": 768}


@pytest.mark.exhaustive
def test_a_teacher_adds_weeks_and_grades_a_cell_and_the_pupil_reads_the_note(visit, log_in, shoot, course):
    Round.objects.update(title=ONLY_PART)
    course.ravens.user.set_password(PASSWORD)
    course.ravens.user.save()
    course.judged(course.ravens, "Wrong answer")
    course.judged(course.otters, "Wrong answer")
    for number in range(25):
        ParticipantFactory(activity=course.activity, name=f"Ants {number}")
    teacher, pupil = visit(LAPTOP), visit(LAPTOP)
    dialog = teacher.get_by_role("dialog")

    def look(page, name):
        for size in (PHONE, LAPTOP):
            page.set_viewport_size(size)
            shoot(page, f"gradebook-{name}-{size['width']}")
            assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")

    def save(label):
        with teacher.expect_navigation():
            dialog.get_by_role("button", name=label, exact=True).last.click()

    log_in(teacher, "/admin/contest/cup/problems/")
    for title in ("Week 1", "Week 2"):
        teacher.get_by_role("button", name="Add a week").click()
        expect(dialog.get_by_label("Name")).to_have_value(title)
        save("Add it")
    look(teacher, "weeks")

    teacher.goto("/admin/contest/cup/progress/?part=1")
    cell = teacher.get_by_role("link", name="Grade Ravens, Zebra crossing")
    cell.click()
    dialog.get_by_label("Points", exact=True).fill("80")
    dialog.get_by_label("Note (optional)").fill("Right, but for the last line.")
    dialog.get_by_role("button", name="Save").click()
    dialog.get_by_text("Ravens: A from 0 points to 80 points.").wait_for()
    look(teacher, "dialog")
    cell.scroll_into_view_if_needed()
    save("Save")
    assert teacher.url.endswith("?part=1")
    expect(cell).to_be_focused()
    expect(cell).to_have_accessible_name(re.compile(r"Zebra crossing.* 80 by hand"))
    expect(teacher.get_by_role("link", name="Ants 0", exact=True)).not_to_be_in_viewport()
    look(teacher, "progress")

    browser.log_in(pupil)
    pupil.get_by_text("Right, but for the last line.").wait_for()
    look(pupil, "contest")
    pupil.get_by_role("link", name="Zebra crossing").click()
    pupil.get_by_text("Right, but for the last line.").wait_for()
    look(pupil, "problem")

    cell.click()
    dialog.get_by_role("link", name="Open the latest program").click()
    teacher.get_by_text("Graded by hand: 80 points.").wait_for()
    look(teacher, "submission")
    teacher.get_by_role("button", name="Set verdict").click()
    dialog.get_by_role("button", name="Give a grade that stands instead").click()
    dialog.get_by_role("button", name="Take the grade back").click()
    dialog.get_by_text("Ravens: A from 80 points to 0 points.").wait_for()
    save("Take the grade back")
    browser.come_back_to(pupil)
    expect(pupil.get_by_text("Right, but for the last line.")).to_have_count(0)

    teacher.get_by_role("link", name="Ravens", exact=True).click()
    teacher.get_by_role("button", name="Extra time").click()
    dialog.get_by_label("New deadline").wait_for()
    look(teacher, "extension")
