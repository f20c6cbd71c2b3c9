"""A teacher writes a problem in a browser, closes the tab halfway, and goes on with a phone."""

import io
from datetime import timedelta

import pytest
from django.utils import timezone
from PIL import Image

from contests.schedule.kinds import KINDS
from judging.files import open_file
from judging.models import ProblemVersion
from tests.factories import ActivityFactory
from tests.support.pages.browser import PHONE
from tests.support.problems.writing import unzipped
from tests.system.browser.asking import told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
LARGE = b"7 " * 5000 + b"\n"
DROP = """editor => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["a = int(input())"], "starter.py"));
    editor.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true, composed: true }));
}"""


def file(name, content):
    return {"name": name, "mimeType": "application/octet-stream", "buffer": content}


def type_test(page, number, given, expected):
    row = page.get_by_role("listitem", name=f"Test {number}")
    row.get_by_label("Input").fill(given)
    row.get_by_label("Expected output").fill(expected)


@pytest.mark.exhaustive
def test_a_problem_is_written_in_two_sittings(visit, log_in, shoot):
    KINDS["class"].create_options(ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(days=1)))
    png = io.BytesIO()
    Image.new("RGB", (160, 40), "teal").save(png, "PNG")
    page = visit({"width": 1366, "height": 900})
    log_in(page, "/admin/contest/cup/problems/")
    page.get_by_role("link", name="Write a problem").click()

    page.get_by_label("Title").fill("Sum")
    page.get_by_label("Text", exact=True).fill("Add $a_1 + \\frac{b}{2}$.\n\n## Input\n\n- two numbers")
    page.get_by_label("Add a picture").set_input_files(file("bar.png", png.getvalue()))
    page.wait_for_function("document.querySelector('[data-preview-page] img')?.naturalWidth === 160")
    assert page.locator("[data-preview-page] mfrac").count() == 1
    type_test(page, 1, "1\n2", "3")
    page.get_by_label("Add tests from files").set_input_files([file(f"{number}.in", b"1") for number in range(102)])
    told(page, "These are 102 files, and 100 can be sent at once. Make a ZIP")
    page.get_by_label("Add tests from files").set_input_files([file("big.in", LARGE), file("big.out", b"35000")])
    told(page, "big.in")
    page.get_by_role("button", name="Add a test", exact=True).click()
    page.get_by_label("Points", exact=True).last.select_option("Points for each passed test")
    page.get_by_text("Starter code").click()
    page.locator("summary:visible", has_text="Python 3").click()
    page.locator("details details[open] .cm-content").evaluate(DROP)
    page.get_by_text("a = int(input())").wait_for()
    shoot(page, "writing-filled")
    type_test(page, 3, "-1 1", "")
    # No pause follows the last key, so only the closing page itself can send it.
    page.goto("/admin/contest/cup/problems/")

    phone = visit(PHONE, dark=True)
    log_in(phone, "/admin/contest/cup/problems/write")
    told(phone, "This is your draft")
    phone.get_by_role("button", name="Save the problem").click()
    told(phone, "Type the expected output")
    assert phone.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    shoot(phone, "writing-phone")
    type_test(phone, 3, "-1 1", "0")
    phone.get_by_role("button", name="Save the problem").click()
    told(phone, "Problem A, Sum, was saved.")
    shoot(phone, "writing-saved")

    with open_file(ProblemVersion.objects.get().package) as content:
        files = unzipped(content.read())
    assert [text for name, text in files.items() if name.endswith(".in")] == [b"1\n2\n", LARGE, b"-1 1\n"]
    assert files["attachments/templates/python3/starter.py"] == b"a = int(input())\n"
    assert png.getvalue() in files.values()
    phone.get_by_role("link", name="Write a problem").click()
    assert phone.get_by_label("Title").input_value() == ""


@pytest.mark.exhaustive
def test_files_that_were_chosen_before_the_script_arrived_become_tests(visit, log_in):
    KINDS["class"].create_options(ActivityFactory(slug="cup"))
    page = visit()
    log_in(page, "/admin/contest/cup/problems/")
    held = []
    page.route("**/writing*.js", lambda route: held.append(route))  # noqa: PLW0108 - Playwright takes no builtin
    with page.expect_request("**/writing*.js"):
        page.goto("/admin/contest/cup/problems/write", wait_until="commit")

    page.get_by_label("Add tests from files").set_input_files([file("big.in", LARGE), file("big.out", b"35000")])
    while not held:
        page.wait_for_timeout(10)
    held[0].continue_()

    told(page, "big.in")
