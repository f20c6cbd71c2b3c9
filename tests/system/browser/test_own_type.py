"""A problem of an own type in a browser, from its dialog to its metrics."""

import json

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from contests.models import Activity, ContestOptions
from contests.visibility.access import Feedback
from judging import queue
from judging.channel import messages
from judging.rules.run_output import Iteration
from tests import factories
from tests.support.jobs.channel import claimed_by, outcome_of
from tests.support.pages import browser
from tests.support.pages.browser import LAPTOP, PHONE, contest
from tests.support.problems.dropping import finish_import

__all__ = ["contest"]
pytestmark = [pytest.mark.exhaustive, pytest.mark.browser, pytest.mark.django_db(transaction=True)]
TESTS = [
    {"name": "morning", "verdict": "Accepted", "sample": True, "score": 1, "maxScore": 1},
    {"name": "test_walks_on_three_legs_in_the_evening", "verdict": "Wrong answer", "message": "Expected:\n" + "leg" * 60},
]
METRICS = {"length": 93, "seconds": 0.25}
RESULT = json.dumps({"verdict": "Accepted", "extra": {"seed": 7}, "metrics": METRICS, "tests": TESTS, "message": "Close enough"})


@pytest.mark.parametrize("size", [LAPTOP, PHONE], ids=["desktop", "phone"])
def test_a_riddle_is_added_answered_without_a_language_and_measured(visit, log_in, shoot, contest, size):
    def look(page, name):
        assert page.evaluate("document.documentElement.scrollWidth") <= size["width"]
        shoot(page, f"own-type-{size['width']}-{name}")

    contest.at("running")
    Activity.objects.update(scoring="best")
    ContestOptions.objects.update_or_create(activity=contest.activity, defaults={"feedback": Feedback.FAILED_TEST})
    jury = visit(size)
    log_in(jury, reverse("jury_problems", args=["cup"]))
    jury.get_by_role("button", name="Add a problem of your own type").click()
    dialog = jury.get_by_role("dialog")
    dialog.get_by_label("Problem type").fill("a riddle")
    dialog.locator("[type=file]").set_input_files({"name": "sphinx.txt", "mimeType": "text/plain", "buffer": b"man"})
    dialog.get_by_label("Configuration").fill('{"metricBounds": {"length": {"max": 80}}}')
    dialog.get_by_role("button", name="Add it").click()
    dialog.get_by_text("Use letters, digits").wait_for()
    look(jury, "dialog")
    dialog.get_by_label("Problem type").fill("riddle@1")
    dialog.get_by_role("button", name="Add it").click()
    finish_import(jury)
    jury.get_by_role("link", name="Sphinx").wait_for()
    look(jury, "problems")
    jury.goto(reverse("jury_problem", args=["cup", "B"]))
    look(jury, "problem")

    team = visit(size)
    browser.log_in(team)
    team.locator("#id_problem").select_option("B")
    expect(team.locator("#id_language")).to_be_hidden()
    team.locator("#id_problem").select_option("A")
    expect(team.locator("#id_language")).to_be_visible()
    team.goto("/contests/cup/problems/B")
    team.locator("#id_file").set_input_files({"name": "answer.txt", "mimeType": "text/plain", "buffer": b"a man"})
    look(team, "form")
    team.get_by_role("button", name="Submit to B").click()
    team.get_by_text("Queued").first.wait_for()

    box = factories.box(problem_types=("riddle@1",))
    job = claimed_by(box.id)
    queue.process(outcome_of(job.id, box.id, messages.document([Iteration(0, RESULT, "thinking")])))
    for page, name, address, text in (
        (team, "result", reverse("submission_page", args=["cup", job.submission]), "0.25"),
        (jury, "list", reverse("jury_submissions", args=["cup"]) + "?kind=beyond", "length above 80"),
        (jury, "submission", reverse("jury_submission", args=["cup", job.submission]), "length above 80"),
        (jury, "job", reverse("admin:judging_job_change", args=[job.id]), "thinking"),
    ):
        page.goto(address)
        expect(page.get_by_text(text, exact=True)).to_be_visible()
        look(page, name)

    jury.goto(reverse("jury_problem", args=["cup", "B"]))
    jury.get_by_role("button", name="Limits, letter and points").click()
    expect(dialog.get_by_label("Scale the judge's scores")).to_be_visible()
    look(jury, "points")
    jury.reload()
    jury.get_by_role("button", name="Try a solution").click()
    dialog.locator("[type=file]").set_input_files([{"name": name, "mimeType": "text/plain", "buffer": b"man"} for name in "ab"])
    look(jury, "try")
    dialog.get_by_role("button", name="Send").click()
    jury.get_by_text("The files were sent.").wait_for()
    look(jury, "tried")
