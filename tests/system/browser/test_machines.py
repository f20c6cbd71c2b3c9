"""Machines and maintenance in a real browser."""

import re

import pytest

from judging import queue
from judging.models import Installation, Job
from judging.queue import Report
from runners.models import Runner
from tests.factories import PoolFactory
from tests.support.pages.browser import PHONE
from tests.system.browser.asking import answer, asked, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
RUNNERS = "/admin/runners/runner/"
MAINTENANCE = "/admin/judging/installation/"


def test_several_ticked_runners_get_other_pools_at_once(visit, log_in, shoot, scene):
    PoolFactory(name="hall-b")
    page = visit()
    log_in(page, RUNNERS)

    for name in ("judge-1", "judge-2"):
        page.get_by_role("row", name=re.compile(name)).get_by_role("checkbox").check()
    page.get_by_label("Select action to run").select_option("retag_many")
    page.get_by_role("button", name="Run", exact=True).click()
    told(page, "2 runners; 2 jobs being judged now, to be finished first.")
    assert page.get_by_text("With their present pools they can take").is_visible()
    assert page.get_by_label("hall-a", exact=True).is_checked()
    page.get_by_label("hall-b", exact=True).check()
    page.get_by_label("hall-a", exact=True).uncheck()
    shoot(page, "retag-many")
    answer(page, "Retag these runners", reason="new signs")

    told(page, re.compile("Retagged .*judge-1"))
    assert [Runner.objects.get(id=box.id).tags for box in scene.boxes] == [["hall-b"], ["hall-b"], ["hall-a"]]


def test_copy_puts_the_command_on_the_clipboard(visit, log_in, live_server):
    page = visit()
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    log_in(page, RUNNERS)

    page.get_by_role("link", name="Add a runner").click()
    page.get_by_role("button", name="Copy the line that starts the runner").click()
    told(page, "Copied")

    assert page.evaluate("navigator.clipboard.readText()") == f"assize-runner run --server {live_server.url} --state ~/runner"


def test_revoking_a_runner_says_which_jobs_go_back_and_asks_for_the_password(visit, log_in, shoot, scene):
    page = visit()
    log_in(page, f"{RUNNERS}{scene.boxes[0].id}/change/")

    dialog = asked(page, "Revoke")
    dialog.get_by_text(f"Goes back to the queue: s{scene.held.submission.number} {scene.held.lane.problem.slug}, attempt 1").wait_for()
    shoot(page, "revoke-a-runner")
    answer(dialog, "Revoke this runner", reason="stolen", password="wrong horse")
    dialog.get_by_text("This is not your password.").wait_for()
    assert Job.objects.get(id=scene.held.id).state == "running"
    answer(dialog, "Revoke this runner", reason="stolen", password="correct horse")

    told(page, "judge-1 is revoked; 1 job went back to the queue.")
    told(page, "stolen")
    assert (Job.objects.get(id=scene.held.id).state, Runner.objects.get(id=scene.boxes[0].id).state) == ("queued", "revoked")


def test_the_installation_is_drained_closed_and_reopened_with_what_still_runs_counted_live(visit, log_in, shoot, scene):
    page = visit()
    log_in(page, MAINTENANCE)
    told(page, "Runners are judging, and the site is open to everyone.")

    dialog = asked(page, "Finish, then stop")
    dialog.get_by_text("2 jobs still being judged.").wait_for()
    answer(dialog, "Finish, then stop", reason="moving the rack")
    told(page, "Runners finish what they judge; then judging stops.")
    told(page, "moving the rack")
    page.evaluate("window.same = true")
    queue.report(scene.held.id, Report(verdict="Accepted", score=100.0), token=scene.held.token, runner=scene.boxes[0].id)
    page.get_by_role("link", name="1 job", exact=True).wait_for()
    assert page.evaluate("window.same")
    shoot(page, "draining")
    answer(asked(page, "Close"), "Close now")
    told(page, "The site refuses requests from teams, the public and runners.")
    answer(asked(page, "Reopen"), "Reopen", reason="all is well")
    told(page, "Runners are judging, and the site is open to everyone.")

    assert Installation.read().level == "open"


def test_the_open_page_of_a_deleted_pool_says_that_it_is_gone(visit, log_in, shoot):
    pool = PoolFactory(name="attic")
    page = visit(refused="404")
    log_in(page, f"/admin/runners/pool/{pool.id}/change/")

    pool.delete()

    said = page.locator("#live.az-gone").evaluate("part => getComputedStyle(part, '::before').content")
    shoot(page, "deleted-pool")
    assert "no longer exists" in said


def test_lists_squeeze_no_words_on_a_phone_and_have_no_empty_bar(visit, log_in, scene):
    page = visit(PHONE)
    log_in(page, "/admin/runners/pool/")
    assert page.locator("#result_list .az-status").first.bounding_box()["width"] > 150

    page.goto("/admin/judging/delivery/")
    assert not page.locator("[class*=backdrop-blur]:has(.az-pages)").is_visible()


def test_a_dialog_without_an_answer_says_so_in_red_in_dark_mode(visit, log_in, scene):
    page = visit(dark=True, refused=".")
    log_in(page, f"{RUNNERS}{scene.boxes[0].id}/change/")
    dialog = asked(page, "Pause")
    page.route("**/pause/", lambda route: route.abort())

    dialog.get_by_role("button", name="Pause this runner").click()

    said = dialog.get_by_text("No answer from the server")
    assert said.evaluate("node => getComputedStyle(node).color") == "rgb(248, 113, 113)"
