"""A form that was not saved comes back with the reason in view."""

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import LAPTOP, PHONE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


@pytest.mark.parametrize("size", [LAPTOP, PHONE], ids=["laptop", "phone"])
def test_a_missing_reason_is_seen_at_once(cup, visit, log_in, size):
    cup.at("running")
    page = visit(size)
    log_in(page, "/admin/contest/cup/settings/")

    page.get_by_label("Everybody sees the contest").click()
    page.get_by_role("button", name="Save", exact=True).click()
    expect(page.get_by_text("Nothing was saved. Reason: This field is required.")).to_be_in_viewport(timeout=60_000)

    page.get_by_role("button", name="Change times").click()
    dialog = page.get_by_role("dialog")
    dialog.locator("[name=length]:focus").wait_for()
    dialog.get_by_role("button", name="Save").click()
    expect(dialog.get_by_text("This field is required.")).to_be_in_viewport(timeout=60_000)
