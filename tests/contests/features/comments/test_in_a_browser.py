"""A teacher clicks a line and comments, and a pupil on a phone answers."""

import pytest
from playwright.sync_api import expect

from contests.models import ContestOptions
from tests.support.pages import browser
from tests.support.pages.browser import PHONE, contest

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
PROGRAM = b"s = 0\n\ns += input()  # " + b"a long line " * 20 + b"\nprint(s)\n"


@pytest.mark.exhaustive
def test_a_teacher_comments_on_a_line_and_the_pupil_answers(visit, log_in, shoot, contest):
    contest.at("running")
    ContestOptions.objects.update_or_create(activity=contest.activity, defaults={"kind": "class"})
    sent = contest.sent(contest.ravens, PROGRAM)
    contest.judge("Wrong answer")
    teacher = visit()
    log_in(teacher, f"/admin/contest/cup/submissions/{sent.id}/")
    teacher.locator("#L1").click(position={"x": 100, "y": 8})
    teacher.keyboard.type("input() gives a text.")
    teacher.locator("#L3 a").click()
    expect(teacher.locator("#L3 + li textarea")).to_be_focused()
    teacher.get_by_role("button", name="Send comment").click()
    teacher.get_by_text("not read yet").wait_for()

    pupil = visit(PHONE)
    browser.log_in(pupil)
    pupil.get_by_text("The teacher has commented on your program for A.").wait_for()
    pupil.get_by_role("link", name="Read the comment").click()
    expect(pupil.get_by_text("input() gives a text.")).to_be_in_viewport()
    assert pupil.evaluate("document.documentElement.scrollWidth <= innerWidth")
    shoot(pupil, "comment-pupil")
    pupil.get_by_label("Your answer").fill("So I need int()?")
    pupil.get_by_role("button", name="Send answer").click()
    pupil.get_by_role("button", name="Mark as read").wait_for(state="detached")

    teacher.reload()
    teacher.get_by_text("The pupil has answered a comment:").wait_for()
    teacher.locator("#L1").click(position={"x": 100, "y": 8})
    shoot(teacher, "comment-teacher")
    teacher.set_viewport_size(PHONE)
    shoot(teacher, "comment-teacher-phone")
    teacher.get_by_label("Reply at line 3").fill("Yes.")
    teacher.keyboard.press("Control+Enter")
    teacher.get_by_text("The pupil has answered a comment:").wait_for(state="detached")
