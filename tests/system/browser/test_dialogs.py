"""The operators' dialogs on pages that refresh themselves."""

import pytest
from playwright.sync_api import expect

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def test_a_dialog_opens_although_a_refresh_replaced_its_button(cup, visit, log_in):
    cup.at("running")
    page, held = visit(), []
    log_in(page, "/admin/contest/cup/")
    page.route("**/change-times/", lambda route, _: held.append(route))
    button = page.get_by_role("button", name="Change times").first
    with page.expect_request("**/change-times/"):
        button.click()

    button.evaluate("button => button.replaceWith(button.cloneNode(true))")
    held[0].continue_()

    expect(page.locator("#modal-content #dialog")).to_be_visible(timeout=30_000)
