"""The pictures of docs/operate/pools.md: a hall on Health, and lists that stay up to date."""

from datetime import timedelta
from statistics import median_low

import pytest
from playwright.sync_api import expect

from config.shared.admin.html import spoken
from contests.models import Activity
from judging import queue
from judging.alerts.watch import watch
from judging.capacity.backlogs import backlogs
from judging.models import LedgerRecord
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.browser import PHONE
from tests.system.tutorials.screenshots import box_of, save_picture

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]
SCREEN = {"width": 1366, "height": 768}


@pytest.fixture
def site(transactional_db, clock):
    return ThreePools(clock)


def play(site, steps, **options):
    site.play(steps, **options)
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

    page.get_by_role("button", name="Add 6 runners to lab").first.click()
    with page.expect_navigation():
        page.get_by_role("button", name="Retag these runners").click()
    play(site, 5)
    page.get_by_text("It catches up in about").wait_for()
    play(site, 65)
    expect(page.get_by_text("is behind")).to_have_count(0, timeout=60_000)
    assert "lab" not in backlogs(site.clock.now())


def press(page, button, confirm):
    page.get_by_role("button", name=button).first.click()
    with page.expect_navigation():
        page.locator("#dialog").get_by_role("button", name=confirm).click()


def look_at_the_panel(page, path):
    page.set_viewport_size(PHONE)
    page.emulate_media(color_scheme="dark")
    page.reload()
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    page.emulate_media(color_scheme="light")
    page.set_viewport_size(SCREEN | {"height": 1500})
    page.reload()
    save_picture(path, page.locator("#judging"))


def test_a_contest_borrows_twice_and_gives_all_back(site, visit, log_in, pictures):
    first_pools = dict(Runner.objects.values_list("name", "tags"))
    site.send("lab")
    site.play(7, sending=[])
    queue.sweep()
    watch()
    factories.ParticipantFactory.create_batch(10, activity=site.juniors)
    juniors, tomorrow = Activity.objects.filter(slug="juniors"), site.clock.now() + timedelta(days=1)
    juniors.update(opens_at=tomorrow, closes_at=tomorrow + timedelta(hours=5))
    page = visit(SCREEN)
    log_in(page, "/admin/contest/juniors/")
    look_at_the_panel(page, pictures / "forecast.png")
    press(page, "Add 3 runners to lab", "Retag these runners")
    expect(page.locator("#judging")).to_contain_text("enough runners")

    page.goto("about:blank")
    start = site.clock.now()
    juniors.update(opens_at=start)
    for _ in range(3):
        play(site, 10, sending=["lab"])
    site.cut_power("lab")
    for _ in range(4):
        site.clock.forward(minutes=2.5)
        play(site, 1, sending=["lab"])
    page.goto("/admin/health/")
    press(page, "Add 3 runners to lab", "Retag these runners")
    page.goto("about:blank")
    for steps, sending in ((18, []), (8, ["lab"]), (14, [])):
        play(site, steps, sending=sending)
    juniors.update(closes_at=site.clock.now())

    page.goto("/admin/contest/juniors/")
    look_at_the_panel(page, pictures / "account.png")
    records = LedgerRecord.objects.filter(at__gte=start)
    sent, judged = (dict(records.filter(type=kind).values_list("job", "at")) for kind in ("submitted", "reported"))
    waits = [(judged[job] - at).total_seconds() for job, at in sent.items()]
    count, median, _, longest = page.locator("#judging .az-figure b").all_inner_texts()
    assert (int(count), median, longest) == (len(waits), spoken(median_low(waits)), spoken(max(waits)))
    expect(page.locator("#judging")).to_contain_text("Juniors cannot be judged.")
    press(page, "Give runners back", "Give them back")
    assert dict(Runner.objects.values_list("name", "tags")) == first_pools
    page.get_by_role("link", name="Open leases").click()
    expect(page.locator("tr.data-row")).to_have_count(records.filter(type="expired").count())
    page.go_back()
    page.get_by_role("link", name="Jobs of that time").first.click()
    expect(page.locator("tr.data-row").first).to_contain_text("juniors / A")


def test_a_fallback_judges_through_a_power_cut_and_the_account_says_so(site, visit, log_in, pictures):
    Runner.objects.update(versions={"python3": "Python 3.11"})
    lab = f"/admin/runners/pool/{Pool.objects.get(name='lab').id}/change/"
    page = visit(SCREEN | {"height": 1100})
    log_in(page, lab)
    page.get_by_text("Choose a fallback").click()
    choice = page.get_by_label("Fallback pool")
    choice.wait_for()
    choice.select_option("spare")
    expect(page.locator("#dialog")).to_contain_text("If lab fails, spare has 6 runners.")
    with page.expect_navigation():
        page.get_by_role("button", name="Save the fallback").click()

    page.goto("about:blank")
    site.cut_power("lab")
    for _ in range(4):
        play(site, 6, sending=["lab"])
    page.goto(lab)
    expect(page.locator("#pool-fallback")).to_contain_text("If lab fails, spare has 6 runners, and 3 would be enough.")
    save_picture(pictures / "fallback.png", page.locator("#pool-state"), page.locator("#pool-fallback"))

    page.goto("about:blank")
    play(site, 14, sending=[])
    Activity.objects.filter(slug="juniors").update(closes_at=site.clock.now())
    page.goto("/admin/contest/juniors/")
    for words in ("2 of 2 runners in lab are away", "The fallback pool spare keeps up", "24 verdicts came from the fallback"):
        expect(page.locator("#judging")).to_contain_text(words)
    expect(page.locator("#judging")).not_to_contain_text("cannot be judged")


def test_the_first_pool_stays_in_sight_in_a_crisis(site, visit, log_in):
    site.cut_power("lab")
    site.dead.add(Runner.objects.get(name="spare-6").id)
    site.clock.forward(minutes=10)
    play(site, 3)
    for runner in Runner.objects.filter(tags=["hall"]):
        queue.pause_runner(runner.id, reason="closing", by="user:1")
    page = visit(SCREEN)
    log_in(page, "/admin/health/")

    expect(page.locator(".az-pools tbody tr").first).to_be_in_viewport(ratio=0.99)
    Runner.objects.filter(name__in=["spare-1", "spare-2"]).update(fault="No disk.")
    expect(page.locator("#mark-health")).to_have_text("4 alerts", timeout=60_000)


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
