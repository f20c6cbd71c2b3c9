"""The owner's pages and the mark for alerts need no scrolling."""

import pytest
from playwright.sync_api import expect

from config.shared.database import database_now
from judging.models import Incident
from tests.support.pages.browser import PHONE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
SMALL_LAPTOP = {"width": 1366, "height": 657}


def raise_alert():
    Incident.objects.create(key="stopped", words="Judging has stopped.", red=True, began_at=database_now())


def test_a_small_laptop_shows_the_pages_of_judging_during_a_contest(visit, scene, log_in, shoot):
    page = visit(size=SMALL_LAPTOP)
    log_in(page, f"/admin/contest/{scene.activity.slug}/submissions/")
    raise_alert()

    # The open page learns of it by itself.
    expect(page.locator("#mark-alerts a")).to_be_in_viewport(ratio=1, timeout=60_000)
    for name in ("Runners", "Pools", "Jobs", "Health"):
        expect(page.locator("#nav-sidebar-apps").get_by_text(name, exact=True)).to_be_in_viewport(ratio=1)
    shoot(page, "small-laptop")


def test_a_phone_shows_the_mark_which_leads_to_health(visit, scene, log_in, shoot):
    raise_alert()
    page = visit(size=PHONE)
    log_in(page, "/admin/judging/job/")

    expect(page.locator("#mark-alerts a")).to_be_in_viewport(ratio=1)
    shoot(page, "alerts-on-a-phone")
    page.locator("#mark-alerts a").click()
    page.wait_for_url("**/admin/health/")
