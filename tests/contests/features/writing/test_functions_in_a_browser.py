"""A teacher sets a function exercise, and a pupil runs a function on the samples and on a call of their own."""

import pytest
from django.conf import settings
from playwright.sync_api import expect

from contests.models import ContestOptions
from tests.support.pages.browser import PHONE
from tests.system.browser.asking import told

pytestmark = [pytest.mark.browser, pytest.mark.sandbox]
LAPTOP = {"width": 1366, "height": 768}


@pytest.mark.exhaustive
def test_a_function_is_set_and_tried(visit, log_in, shoot, *, live_server, lesson, tools):
    def run(button, code):
        page.evaluate("code => codeEditor.setText(document.getElementById('id_code'), code)", code)
        page.locator(f"button[name=run][value={button}]").click()
        page.locator("[data-again]").wait_for()
        lesson.work(tools)

    ContestOptions.objects.update(kind="class", languages=["python3", "cpp", "java"])
    form = visit(LAPTOP)
    log_in(form, "/admin/contest/school/problems/write")
    form.get_by_label("Title").fill("Warmest day")
    form.get_by_label("Text", exact=True).fill("Write the function `warmest`.")
    form.get_by_label("What is written").select_option("part")
    form.locator("[data-only=part] summary", has_text="Java").click()
    shoot(form, "functions-hidden-code")
    form.get_by_label("What is written").select_option("A function in Python")
    row = form.get_by_role("listitem", name="Test 1")
    row.get_by_label("Call").fill("warmest([3, 8, 5])")
    row.get_by_label("Expected value").fill("8")
    shoot(form, "functions-form")
    form.set_viewport_size(PHONE)
    assert form.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    shoot(form, "functions-form-phone")
    form.get_by_role("button", name="Save the problem").click()
    told(form, "Warmest day, was saved.")

    page = visit(LAPTOP)
    session = lesson.browser.cookies[settings.SESSION_COOKIE_NAME]
    page.context.add_cookies([{"name": session.key, "value": session.value, "url": live_server.url}])
    page.goto("/contests/school/problems/B")
    page.locator(".cm-content").wait_for()
    page.locator("#id_language").select_option("python3", force=True)
    result = page.locator("#run-result")
    run("samples", "def warmest(days):\n    print(max(days))")
    expect(result).to_contain_text("Your function printed but returned nothing.")
    expect(result.locator("[data-returned] pre")).to_have_text("None")
    expect(result.locator("[data-printed] pre")).to_have_text("8")
    shoot(page, "functions-run")

    page.set_viewport_size(PHONE)
    page.get_by_text("Try your own call").click()
    page.get_by_label("Call", exact=True).fill("warmest([])")
    run("input", "def warmest(days):\n    return max(days)")
    expect(result).to_contain_text("ValueError")
    shoot(page, "functions-run-phone")
    result.get_by_role("link", name="line 2").click()
    assert page.evaluate("String(getSelection())").strip() == "return max(days)"
