"""docs/tutorials/operate-runners.md, followed from start to end."""

import re

import pytest
from playwright.sync_api import expect

from runners.agent.errors import EXIT_REVOKED
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import free_port
from tests.system.browser.asking import told
from tests.system.tutorials.reader import Reader

pytestmark = [pytest.mark.browser, pytest.mark.sandbox, pytest.mark.exhaustive]
PASSWORD = "admin-development-only"


def open_page(reader, page, title):
    reader.press(page.locator("#nav-sidebar"), title)
    page.get_by_role("heading", level=1, name=title).wait_for()
    page.wait_for_load_state()


def row_of(place, words):
    return place.get_by_role("row").filter(has_text=words)


def start_site(reader, terminal, page):
    terminal.serve(reader.code("sh")).wait_for("Serving until Ctrl-C")
    page.goto("/admin/")
    page.get_by_label("Username").fill("admin")
    page.get_by_label("Password").fill(PASSWORD)
    reader.press(page, "Log in")


def approve_key(reader, terminal, page):
    runner = terminal.start(reader.code("sh"))
    runner.wait_for("waiting for approval of key")
    fingerprint = re.search(r"waiting for approval of key ([0-9a-f ]+)", runner.output)[1]

    open_page(reader, page, "Runners")
    assert "".join(fingerprint.split()) in "".join(row_of(page, "hall-1").inner_text().split())
    reader.picture("approve", page.locator("#result_list"))

    dialog = reader.open_dialog(page, "Approve", of="hall-1")
    reader.field(dialog, "I have compared the fingerprint with the one that the runner shows").check()
    reader.press(dialog, "Approve this runner")
    runner.wait_for("approved")
    return runner


def reserve_pool(reader, page):
    reader.press(page, "All contests")
    reader.press(page.locator("#result_list"), "Northern Lakes Collegiate")
    page.wait_for_url("**/admin/contest/lakes-1/")
    open_page(reader, page, "Settings")

    dialog = reader.open_dialog(page, "Reserve runners")
    reader.field(dialog, "Name of the pool").fill("hall")
    reader.field(dialog, "hall-1").check()
    reader.press(dialog, "Reserve them")
    told(dialog, "No runner would be left to judge Assize demo")
    reader.field(dialog, "Do it anyway").check()
    with page.expect_navigation():
        reader.press(dialog, "Reserve them")


def find_waiting_work(reader, terminal, page):
    assert '"queued"' in terminal.run(reader.code("sh"))
    open_page(reader, page, "Pools")
    expect(row_of(page, "default")).to_have_text(re.compile(r"cannot be judged.*\s+no runner\s+1\s"), use_inner_text=True)
    reader.picture("pools", page.locator("#result_list"))


def retag_contest(reader, terminal, page):
    reader.press(page.locator("#result_list"), "default")
    dialog = reader.open_dialog(row_of(page.locator("#pool-contests"), "Assize demo"), "Retag")
    reader.field(dialog, "default", exact=True).uncheck()
    reader.field(dialog, "hall", exact=True).check()
    reader.press(dialog, "Retag this contest")
    told(dialog, "hall is reserved for Northern Lakes Collegiate")
    reader.field(dialog, "Do it anyway").check()
    with page.expect_navigation():
        reader.press(dialog, "Retag this contest")

    terminal.run(reader.code("sh"))
    open_page(reader, page, "Jobs")
    row_of(page, "hall-1").wait_for()
    reader.picture("jobs", page.locator("#result_list"))


def reap_job(reader, terminal, page):
    until(lambda: "1 expired lease" in page.request.get("/admin/reaper/").text(), pause=0.5)
    assert terminal.run(reader.code("sh")) == reader.code("console")
    open_page(reader, page, "Reaper")
    expect(row_of(page, "attempt 1")).to_contain_text("hall-1")
    panels = page.locator("#live .az-panel")
    reader.picture("reaper", panels.nth(0), panels.nth(1))


def judge_again(reader, terminal, page):
    runner = terminal.start(reader.code("sh"))
    runner.wait_for("Accepted")
    open_page(reader, page, "Leases")
    expect(row_of(page, "lease 1")).to_contain_text("expired", ignore_case=True)
    expect(row_of(page, "lease 2")).to_contain_text("reported")
    reader.picture("leases", page.locator("#result_list"))
    assert terminal.run(reader.code("sh")) == "Nothing to do\n"
    return runner


def shorten_home(terminal, part):
    """A picture shows no folder of the test's. The part also stops refreshing itself."""
    part.evaluate("(part, home) => { part.outerHTML = part.outerHTML.replaceAll(home, '~') }", str(terminal.home))


def break_machine(reader, terminal, page, runner):
    terminal.run(reader.code("sh"))
    until(lambda: "cannot be written" in page.request.get("/admin/runners/runner/").text(), pause=0.5)
    open_page(reader, page, "Runners")
    expect(row_of(page, "hall-1")).to_contain_text("unwell")
    shorten_home(terminal, page.locator("#result_list"))
    reader.picture("unwell", page.locator("#result_list"))

    heard = terminal.run(reader.code("sh").replace("9000", str(free_port())))
    assert "cannot be judged" not in heard
    assert "hall-1 is unwell, and claims nothing. The folder" in heard
    open_page(reader, page, "Health")
    expect(page.locator("#mark-health")).to_have_text("1 alert")
    expect(page.locator(".az-alarms")).not_to_contain_text("cannot be judged")
    shorten_home(terminal, page.locator("#live"))
    reader.picture("health", page.locator(".az-alarms"), page.locator(".az-pools"))

    terminal.run(reader.code("sh"))
    runner.wait_for("well again")
    until(lambda: "cannot be written" not in page.request.get("/admin/runners/runner/").text(), pause=0.5)
    terminal.run(reader.code("sh"))
    page.reload()
    expect(page.get_by_text("1 alert")).to_have_count(0)


def join_reserved_pool(reader, page):
    open_page(reader, page, "Runners")
    with page.expect_navigation():
        page.locator("#result_list").get_by_role("link", name=reader.label("hall-2")).click()

    dialog = reader.open_dialog(page, "Retag")
    reader.field(dialog, "default", exact=True).uncheck()
    reader.field(dialog, "hall", exact=True).check()
    with page.expect_navigation():
        reader.press(dialog, "Retag this runner")
    # In another pool it would give no opinion, and the wait for the alert would not say why.
    expect(page.get_by_text("hall-2 serves hall now.").first).to_be_visible()


def catch_disagreement(reader, terminal, page, runner):
    terminal.run(reader.code("sh"))
    runner.wait_for("Runtime error")
    careless = terminal.start(reader.code("sh"))
    careless.wait_for("waiting for approval of key")
    page.goto("/admin/runners/runner/")
    page.get_by_role("button", name="Approve hall-2").click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("I have compared the fingerprint").check()
    with page.expect_navigation():
        dialog.get_by_role("button", name="Approve this runner").click()
    join_reserved_pool(reader, page)

    until(lambda: "hall-1 and hall-2 disagree" in page.request.get("/api/v1/alerts").text(), 300, pause=2)
    open_page(reader, page, "Health")
    alert = page.locator(".az-alarm").filter(has_text="hall-1 and hall-2 disagree about 1 verdict")
    alert.get_by_text(reader.label("Open the submission")).click()
    expect(row_of(page.locator("#opinions"), "hall-2")).to_have_text(re.compile(r"Accepted\s.*\s\d\d$"), use_inner_text=True)
    reader.picture("disagreement", page.locator("#opinions"))

    dialog = reader.open_dialog(page, "Pause hall-2 and rejudge its work")
    with page.expect_navigation():
        reader.press(dialog, "Pause and rejudge")
    expect(page.get_by_text("hall-2 is paused.").first).to_be_visible()
    careless.stop()


def revoke_key(reader, page):
    open_page(reader, page, "Runners")
    page.locator("#result_list").get_by_role("link", name=reader.label("hall-1")).click()
    dialog = reader.open_dialog(page, "Revoke")
    reader.field(dialog, "Reason").fill("The machine is retired")
    reader.field(dialog, "Your password").fill(PASSWORD)
    reader.field(dialog, "Do it anyway").check()
    reader.press(dialog, "Revoke this runner")


@pytest.mark.timeout(900)
def test_a_new_operator_approves_retags_reaps_and_revokes(terminal, open_window, pictures):
    needs.programs("curl", install="curl")
    reader = Reader("operate-runners.md", pictures=pictures)
    page = open_window()

    start_site(reader, terminal, page)
    runner = approve_key(reader, terminal, page)
    reserve_pool(reader, page)
    find_waiting_work(reader, terminal, page)
    retag_contest(reader, terminal, page)
    runner.process.kill()
    reap_job(reader, terminal, page)
    runner = judge_again(reader, terminal, page)
    break_machine(reader, terminal, page, runner)
    catch_disagreement(reader, terminal, page, runner)
    revoke_key(reader, page)

    assert runner.process.wait(120) == EXIT_REVOKED
    assert reader.steps_left == []
