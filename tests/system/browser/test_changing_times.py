"""A director changes the times of a two-day olympiad, and reads first what follows."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Assignment, Round
from contests.pools.routing import assign
from tests.factories import RoundFactory
from tests.support.pages import browser
from tests.support.pages.browser import PHONE, contest
from tests.system.browser.asking import told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
HOUR = timedelta(hours=1)
__all__ = ["contest"]


def typed(moment):
    return f"{moment:%Y-%m-%dT%H:%M}"


def ask(page, *acts):
    """Open a dialog through the buttons of these acts, each in the dialog before it."""
    for act in acts:
        page.locator(f"a[hx-get$='/{act}/']:visible").last.click()
        page.locator(f"#dialog form[action$='/{act}/']").wait_for()
    return page.get_by_role("dialog")


def says(dialog, text):
    dialog.locator("#consequences").get_by_text(text).wait_for()


def save(page, name):
    dialog = page.get_by_role("dialog")
    for reason in dialog.locator("[name=reason]").all():
        reason.fill("A test")
    with page.expect_navigation():
        dialog.locator("button[type=submit]", has_text=name).click()


def test_the_dialogs_follow_what_is_typed_and_ask_before_harm(contest, visit, log_in, shoot):
    start = database_now().replace(second=0, microsecond=0) + HOUR
    Activity.objects.update(opens_at=start, closes_at=start + 29 * HOUR, freeze_at=None, thaw_at=None)
    Round.objects.update(title="Day 1", closes_at=start + 5 * HOUR)
    day_2 = RoundFactory(activity=contest.activity, position=2, title="Day 2", opens_at=start + 24 * HOUR)
    assign(day_2, Assignment.objects.get().problem, slug="B")
    page = visit(PHONE, zone="UTC")
    log_in(page, "/admin/contest/cup/")

    dialog = ask(page, "change-times")
    dialog.locator("[name=opens_at]").fill(typed(start + 168 * HOUR))
    says(dialog, "Day 2 runs from")
    shoot(page, "times-postponed")
    save(page, "Save")
    told(page, "Day 2 runs from")

    says(ask(page, "change-times", "start-now"), "Problem A opens now.")
    save(page, "Start now")

    page.goto("/admin/contest/cup/problems/")
    page.locator("#parts").get_by_role("button", name="Change").last.click()
    dialog = page.get_by_role("dialog")
    dialog.locator("[name=title]:focus").wait_for()
    dialog.locator("[name=opens_at]").fill("")
    dialog.get_by_label("Personal window").fill("2:00")
    dialog.get_by_role("button", name="Save").click()
    told(page, "Nothing is saved yet.")
    says(dialog, "Problem B opens now for each team that starts its window.")
    shoot(page, "times-confirm")
    save(page, "Confirm")

    team = visit(PHONE, zone="UTC")
    browser.log_in(team)
    team.goto("/contests/cup")
    team.get_by_role("button", name="Start my time").click()
    team.locator("#start-window").get_by_text("You have 120 min").wait_for()
    shoot(team, "times-start-window")
    team.get_by_role("button", name="Start my time").click()
    team.wait_for_url("**/contests/cup")

    page.goto("/admin/contest/cup/")
    dialog = ask(page, "change-times", "extend")
    says(dialog, "The window of Ravens does not change.")
    dialog.locator("[name=windows_too]").check()
    says(dialog, "The time of Ravens in Day 2 ends at")
    shoot(page, "times-add-minutes")
    save(page, "Add them")
    told(page, "The time of Ravens in Day 2 ends at")
