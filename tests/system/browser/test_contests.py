"""A contest from its first form to its final results, in a real browser."""

from datetime import timedelta
from pathlib import Path

import pytest
from django.db.models.functions import Now

from contests.models import Activity, Participant, Publication
from judging import queue
from judging.models import Job
from judging.queue import Report
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory
from tests.support.scenes.scene import WAITING_TYPE
from tests.system.browser.asking import answer, asked, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
FAULTY = "login,name,password\nada,Ada,analytical-engine\n,,nameless\noperator,Root\nbad name!,Bad\nshort,Short,123\ntwice,One\ntwice,Two\n"
FAULTS = ("no name of a team", "an operator's account", "Enter a valid username", "too short", "more than once")
TEAMS = "login,name,password\nteam-1,Blue Team,analytical-engine\nteam-2,Red Team,difference-engine\n"


def page_of(activity):
    return f"/admin/contests/activity/{activity.id}/change/"


def csv(text):
    return {"name": "teams.csv", "mimeType": "text/csv", "buffer": text.encode()}


@pytest.fixture
def finals(transactional_db):
    """An activity without anybody in it."""
    return ActivityFactory(slug="finals")


def test_a_table_with_faults_shows_them_all_and_takes_nobody_in(visit, log_in, shoot, finals):
    page = visit()
    log_in(page, "/admin/contest/finals/teams/")
    page.get_by_role("button", name="Paste a table or choose a file").click()
    dialog = page.get_by_role("dialog")

    dialog.locator("input[type=file]").set_input_files(csv(FAULTY))
    answer(dialog, "Go on", reason="registration closed")

    dialog.get_by_text("6 of 7 lines cannot be imported. Nothing was saved.").wait_for()
    for fault in FAULTS:
        assert dialog.get_by_text(fault).first.is_visible(), fault
    assert not Participant.objects.exists()
    shoot(page, "participants-with-faults")


def test_a_table_is_mended_in_its_dialog_seen_and_taken_in(visit, log_in, shoot, finals):
    page = visit()
    log_in(page, "/admin/contest/finals/teams/")
    page.get_by_role("button", name="Paste a table or choose a file").click()
    dialog = page.get_by_role("dialog")
    dialog.locator("input[type=file]").set_input_files(csv(FAULTY))
    answer(dialog, "Go on", reason="registration closed")
    dialog.get_by_text("Nothing was saved.").wait_for()

    dialog.get_by_label("Table").fill(TEAMS)
    dialog.get_by_role("button", name="Go on").click()
    dialog.get_by_text("Nothing is saved yet.").wait_for()
    shoot(page, "participants-to-be-seen")
    dialog.get_by_role("button", name="Save 2 teams").click()

    told(page, "2 teams joined Finals.")
    assert set(Participant.objects.values_list("user__username", "name")) == {("team-1", "Blue Team"), ("team-2", "Red Team")}


def test_a_room_is_reserved_for_one_activity_and_given_back(visit, log_in, shoot, scene):
    page = visit()
    log_in(page, page_of(scene.activity))

    dialog = asked(page, "Reserve runners")
    dialog.get_by_label("Name of the pool").fill("aula")
    dialog.get_by_label("judge-1: hall-a").check()
    dialog.get_by_label("judge-2: hall-a").check()
    shoot(page, "reserve-a-room")
    answer(dialog, "Reserve them")
    dialog.get_by_text("No runner would be left to judge").first.wait_for()
    dialog.get_by_label("Do it anyway").check()
    dialog.get_by_role("button", name="Reserve them").click()
    told(page, "2 runners judge only Finals 2026 now, as aula.")
    reserved = tags(scene)

    dialog = asked(page, "Give runners back")
    dialog.get_by_text("Back to hall-a: judge-1 and judge-2").wait_for()
    dialog.get_by_text("No runner would be left to judge C").wait_for()
    dialog.get_by_label("Do it anyway").check()
    answer(dialog, "Give them back")
    told(page, "The runners of aula are back in their pools.")

    assert reserved == [["aula"], ["aula"], ["hall-a"]]
    assert tags(scene) == [["hall-a"]] * 3


def tags(scene):
    return [Runner.objects.get(id=box.id).tags for box in scene.boxes]


def judge_everything(scene):
    """Give each running and waiting job a verdict."""
    said = Report(verdict="Accepted", score=100.0)
    for box in (*scene.boxes, factories.box(problem_types=(WAITING_TYPE,), tags=("hall-a",))):
        for held in Job.objects.filter(state="running", runner=box.id):
            queue.report(held.id, said, token=held.token, runner=box.id)
        while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
            queue.report(job.row.id, said, token=job.row.token, runner=box.id)


def publish(page):
    answer(asked(page, "Publish final results"), "Publish them", reason="the contest is over")


def test_results_are_published_once_nothing_is_open_and_an_audit_proved_them(visit, log_in, shoot, scene):
    page = visit()
    log_in(page, page_of(scene.activity))

    publish(page)
    told(page, "Publish although the contest still takes submissions")
    told(page, "Tick this, or publish later.")
    shoot(page, "results-not-final")
    judge_everything(scene)
    Activity.objects.filter(id=scene.activity.id).update(closes_at=Now() - timedelta(minutes=1))
    page.reload()
    publish(page)
    told(page, "are published as number 1")
    page.get_by_role("link", name="number 1").click()
    told(page, "the contest is over")
    shoot(page, "results-published")

    made = Publication.objects.get()
    assert saved(page, 0) == made.document
    assert saved(page, 1) == made.anchor


def saved(page, place):
    """The content of a file that the page offers."""
    with page.expect_download() as download:
        page.get_by_role("link", name="Download").nth(place).click()
    return Path(download.value.path()).read_text(encoding="utf-8")
