"""Running a program beside the editor, in a real browser."""

import pytest
from django.conf import settings
from playwright.sync_api import expect

from contests.models import ContestOptions
from tests.support.pages.browser import PHONE

pytestmark = [pytest.mark.browser, pytest.mark.sandbox]


@pytest.mark.exhaustive
def test_a_pupil_runs_reads_the_difference_and_is_led_to_the_line_of_an_error(visit, shoot, live_server, lesson, tools):
    from axe_playwright_python.sync_playwright import Axe

    def run(button, code):
        page.evaluate("code => codeEditor.setText(document.getElementById('id_code'), code)", code)
        page.get_by_role("button", name=button).click()
        page.locator("[data-again]").wait_for()
        lesson.work(tools)

    ContestOptions.objects.update(kind="class")
    page = visit({"width": 1366, "height": 768}, refused="422")
    session = lesson.browser.cookies[settings.SESSION_COOKIE_NAME]
    page.context.add_cookies([{"name": session.key, "value": session.value, "url": live_server.url}])
    page.goto("/contests/school/problems/A")
    page.locator(".cm-content").wait_for()
    result = page.locator("#run-result")

    page.get_by_role("button", name="Run on the samples").click()
    expect(result).to_contain_text("Choose a file or")

    expect(page.get_by_label("Language", exact=True)).to_have_value("python3")
    expect(page.get_by_label("Problem", exact=True)).to_be_hidden()
    run("Run on the samples", "print(sum(abs(int(word)) for word in input().split()))")
    expect(result).to_contain_text("Expected 7, found 15")
    expect(page.locator("[data-run-status]")).to_have_text("Samples passed: 1 of 2")
    assert Axe().run(page, context="[data-run]").response["violations"] == []
    shoot(page, "run-desktop")
    assert page.evaluate("scrollY") == 0
    for part in (page.locator("h1"), page.locator(".editor"), page.locator(".go"), result.locator("[data-output]:visible")):
        expect(part).to_be_in_viewport(ratio=1)

    page.get_by_text("Try your own input").click()
    page.get_by_label("Your input").evaluate("field => { field.value = '1 '.repeat(33_000); }")
    page.get_by_role("button", name="Run on your input").click()
    expect(result).to_have_text("An input can have 64 kB.")

    page.set_viewport_size(PHONE)
    page.get_by_label("Your input").fill("5")
    run("Run on your input", "s = 0\nprint('Sum?')\ns += input()\nprint(s)")
    expect(result).to_contain_text("unsupported operand type(s) for +=: 'int' and 'str'")
    assert page.evaluate("document.documentElement.scrollWidth") == PHONE["width"]
    shoot(page, "run-phone")
    page.get_by_text("Try your own input").click()
    code = page.locator(".editor").bounding_box()
    assert result.bounding_box()["y"] - code["y"] - code["height"] < 150
    result.get_by_role("link", name="line 3").click()
    assert page.evaluate("String(getSelection())") == "s += input()"
    assert not lesson.contest.submissions.exists()
