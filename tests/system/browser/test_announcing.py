"""The dialog Announce, in a real browser."""

import pytest
from playwright.sync_api import expect

from contests.models import Clarification, Participant
from contests.visibility.access import Role
from tests import factories
from tests.support.pages.browser import LAPTOP

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


def test_choosing_another_contest_offers_its_groups_and_keeps_the_text(chromium, live_server, cup, shoot):
    cup.at("running")
    Participant.objects.filter(id=cup.ravens.id).update(groups=["Lab 1"])
    other = factories.ParticipantFactory(groups=["Attic"])
    cookies = cup.browser(Role.JURY).cookies
    with chromium.new_context(base_url=live_server.url, viewport=LAPTOP) as context:
        context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in cookies.items()])
        page = context.new_page()
        page.goto("/admin/contest/cup/clarifications/")
        page.locator("[hx-get$='/announce/']").first.click()
        dialog = page.get_by_role("dialog")
        expect(dialog.locator("#id_group option")).to_have_text(["All teams", "Lab 1"], timeout=30_000)
        dialog.locator("#id_text").fill("Leave by the back door.")

        dialog.locator("#id_contest").select_option(str(other.activity_id))

        expect(dialog.locator("#id_group option")).to_have_text(["All teams", "Attic"], timeout=30_000)
        dialog.locator("#id_group").select_option("Attic")
        shoot(page, "announce-to-group")
        dialog.get_by_role("button", name="Announce").click()
        page.get_by_text("Announced to 1 team of Attic.").wait_for()

    assert list(Clarification.objects.values_list("team", "to_group", "answer")) == [(other.id, "Attic", "Leave by the back door.")]
