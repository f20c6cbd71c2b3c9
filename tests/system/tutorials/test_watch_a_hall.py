"""The last step of docs/tutorials/operate-runners.md: a hall on Health, and lists that stay up to date."""

import pytest
from playwright.sync_api import expect

from judging import queue
from judging.health.backlogs import backlogs
from judging.health.watch import watch
from runners.models import Runner
from tests import factories
from tests.support.browser import PHONE
from tests.support.three_pools import ThreePools
from tests.system.tutorials.screenshots import box_of, save_picture

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]
SCREEN = {"width": 1366, "height": 768}


@pytest.fixture
def site(transactional_db, clock):
    return ThreePools(clock)


def play(site, steps):
    site.play(steps)
    queue.sweep()
    watch()


def test_two_clicks_mend_a_starved_pool(site, visit, log_in, pictures):
    site.play(10)
    while backlogs(site.clock.now())["lab"].estimate.wait <= 300:
        site.play(1)
    page = visit(SCREEN)
    log_in(page)
    expect(page.locator("tr.az-bad")).to_contain_text("lab")

    page.goto("about:blank")
    play(site, 45)
    page.goto("/admin/health/")
    charts = box_of(page.locator(".az-charts"))
    assert charts["y"] + charts["height"] <= SCREEN["height"]
    save_picture(pictures / "hall.png", page.locator("#live"), page.locator(".az-charts"))
    page.get_by_label("Pool", exact=True).select_option("lab")
    page.locator(".az-curve-2").first.wait_for(state="detached")

    page.set_viewport_size(PHONE)
    assert box_of(page.locator(".az-pools"))["width"] <= PHONE["width"]
    page.set_viewport_size(SCREEN)

    page.get_by_role("button", name="Add 6 runners to lab").click()
    with page.expect_navigation():
        page.get_by_role("button", name="Retag these runners").click()
    play(site, 5)
    page.get_by_text("It catches up in about").wait_for()
    play(site, 65)
    page.get_by_text("is behind").wait_for(state="detached")
    assert "lab" not in backlogs(site.clock.now())


def test_a_list_stays_fresh_and_keeps_selection_focus_and_dialog(site, visit, log_in):
    site.play(8)
    page = visit(SCREEN)
    log_in(page, "/admin/runners/runner/")
    assert page.locator("#result_list strong").all_inner_texts()[:12] == [f"hall-{number}" for number in range(1, 13)]
    factories.RunnerFactory(name="new")
    approve = page.get_by_role("button", name="Approve new")
    approve.wait_for()

    row = page.get_by_role("row").filter(has_text="spare-1")
    row.get_by_role("checkbox").check()
    Runner.objects.filter(name="spare-1").update(fault="No disk.")
    row.get_by_text("unwell").wait_for()
    expect(row.get_by_role("checkbox")).to_be_checked()
    expect(row.get_by_role("checkbox")).to_be_focused()
    expect(page.locator(".action-counter")).to_contain_text("1 of 21")
    expect(page.locator("#totals")).to_contain_text("1 unwell")
    # The bar of actions must not cover the last row for good.
    last = page.locator("tr.data-row").last
    last.evaluate("row => row.scrollIntoView()")
    box = box_of(last)
    assert box["y"] + box["height"] <= box_of(page.locator("#changelist-actions"))["y"]

    approve.click()
    page.get_by_label("I have compared").check()
    Runner.objects.update(fault="", last_seen_at=site.clock.now())
    row.get_by_text("idle").wait_for()
    expect(page.get_by_label("I have compared")).to_be_checked()

    page.goto("/admin/judging/job/")
    job = site.send("lab").job
    page.locator(f"input[value='{job}']").wait_for()
    page.goto("/admin/runners/pool/")
    Runner.objects.filter(tags=["spare"]).update(fault="No disk.")
    page.get_by_text("6 unwell").wait_for()
