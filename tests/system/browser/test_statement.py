"""A statement in a real browser, under the site's security policy."""

import pytest

from tests.support.harness.tasks import run_tasks
from tests.support.pages.site import pdf
from tests.support.problems.statements import MD, PAGE, SVG, image, status

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


@pytest.fixture(autouse=True)
def empty_storage(settings, tmp_path):
    settings.STORAGES = settings.STORAGES | {"default": settings.STORAGES["default"] | {"OPTIONS": {"location": tmp_path}}}


def test_a_statement_appears_with_its_pictures_when_it_is_converted(visit, drop, as_server):
    drop({MD: "![](a.svg) ![](b.png)\n\n| n |\n|--:|\n| $1$ |", "statement/a.svg": SVG, "statement/b.png": image()})
    page = visit()
    page.goto(PAGE)
    page.get_by_text("being prepared").wait_for()

    run_tasks()
    page.locator(".text math").wait_for()

    widths = "all => Promise.all(all.map(one => one.decode().then(() => one.naturalWidth)))"
    assert page.locator(".text img").evaluate_all(widths) == [9, 8]


def test_the_director_uploads_a_pdf(visit, drop, log_in, shoot):
    drop({})
    page = visit()
    log_in(page, "/admin/contest/cup/problems/B/")

    page.get_by_text("More", exact=True).click()
    page.get_by_text("Upload statement").click()
    page.locator("[name=pdf]").set_input_files({"name": "b.pdf", "mimeType": "application/pdf", "buffer": pdf("B")})
    shoot(page, "upload-statement")
    page.get_by_role("button", name="Save", exact=True).click()
    page.get_by_text("The statement of problem B was changed").wait_for()

    assert status()[0] == "readable"
