"""The form shows a problem's default Python, and keeps the one that a team has chosen itself."""

import json

import pytest
from playwright.sync_api import expect

from contests.models import Assignment
from contests.models.problems import PyPyByDefault
from judging.models import Submission
from tests.support.pages.browser import PHONE, contest, log_in

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def choose_file(page, source):
    page.goto("/contests/cup/problems/A")
    page.locator("#id_file").set_input_files({"name": "a.py", "mimeType": "text/plain", "buffer": source})
    return page.locator("#id_language")


def sent_language(page):
    sent = Submission.objects.count()
    page.get_by_role("button", name="Submit to A").click()
    expect(page.get_by_text("Queued")).to_have_count(sent + 1)
    return json.loads(Submission.objects.latest("number").props)["language"]


def test_a_guessed_python_follows_the_problem_and_a_chosen_one_stays(visit, shoot, contest):
    contest.at("running")
    page = visit(PHONE)
    log_in(page)
    expect(choose_file(page, b"print(1)")).to_have_value("python3")

    PyPyByDefault.objects.create(assignment=Assignment.objects.get())
    expect(choose_file(page, b"print(2)")).to_have_value("pypy3")
    shoot(page, "default-python-phone")
    assert sent_language(page) == "pypy3"

    choose_file(page, b"import scipy").select_option("pypy3")
    assert sent_language(page) == "pypy3"

    choose_file(page, b"print(3)").select_option("python3")
    assert sent_language(page) == "python3"
    expect(choose_file(page, b"print(4)")).to_have_value("python3")
