"""Making and revoking an API token, in a real browser."""

import pytest

from tests.support.apis.tokens import showing
from tests.support.pages.browser import LAPTOP, PHONE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def test_an_operator_finds_the_page_makes_a_token_and_revokes_it(visit, shoot, log_in):
    page = visit(LAPTOP)
    log_in(page)
    page.goto(page.locator("a", has_text="API tokens").get_attribute("href"))

    page.get_by_label("Name").fill("the jury's CI")
    page.get_by_label("Your password").fill("correct horse")
    page.get_by_role("button", name="Make a token").click()
    script = showing(page.locator("#secret").inner_text())
    assert script.get("/api/v1/alerts").status_code == 200

    page.set_viewport_size(PHONE)
    shoot(page, "token-made")
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    page.set_viewport_size(LAPTOP)
    page.get_by_role("link", name="I have copied it").click()
    page.get_by_text("Last used").wait_for()
    shoot(page, "tokens")

    page.get_by_role("button", name="Revoke the jury's CI").click()
    page.get_by_text("Revoked.").wait_for()
    assert script.get("/api/v1/alerts").status_code == 401
