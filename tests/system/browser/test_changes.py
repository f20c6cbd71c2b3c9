"""A teacher reads what a change does, and confirms it."""

import io

import pytest

from contests.models import Assignment, ContestOptions
from contests.problems import packages, removal
from tests.contests.changes.scene import SETTINGS, echo_package, judged, points_of, problem
from tests.support.pages.browser import PHONE
from tests.support.scenes.classes import as_class
from tests.system.browser.asking import answer, asked, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def test_a_dialog_and_a_page_ask_and_keep_what_was_typed_or_chosen(cup, visit, log_in, shoot):
    removal.remove(Assignment.objects.get())
    packages.add(as_class(cup).activity, io.BytesIO(echo_package()), name="echo.zip")
    ContestOptions.objects.update(feedback="exam")
    judged(cup, cup.otters)
    page = visit()
    logged = []
    page.on("console", lambda message: logged.append(message.text))
    log_in(page, f"/admin/judging/problem/{problem().problem_id}/change/")

    dialog = asked(page, "New version")
    dialog.locator("input[type=file]").set_input_files(
        {"name": "echo.zip", "mimeType": "application/zip", "buffer": echo_package(points=60)}
    )
    answer(dialog, "Publish it")
    told(page, "Otters: A from 100 points to 60 points.")
    shoot(page, "question-in-a-dialog")
    assert dialog.locator("input[type=text][disabled]").input_value() == "echo.zip"
    answer(dialog, "Publish it")
    told(page, "has version 2 now.")
    assert points_of(cup.otters) == 60

    page.set_viewport_size(PHONE)
    page.goto(SETTINGS)
    page.get_by_label("Pupils learn about a submission").select_option("failed test")
    page.get_by_role("button", name="Save").click()
    told(page, "Pupils can then see their verdicts and points in problem A.")
    shoot(page, "question-on-a-page")
    page.get_by_role("button", name="Confirm this change").click()
    told(page, "Saved.")
    assert ContestOptions.objects.get().feedback == "failed test"
    assert logged == []
