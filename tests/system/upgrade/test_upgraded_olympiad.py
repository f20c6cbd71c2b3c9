"""The olympiad of 0.3.0 opens whole: subtasks, windows, a verdict by hand, a disqualification and awards."""

import hashlib

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.test import Client

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Publication, VersionOrigin
from contests.scoreboard.board import board_of
from contests.standings import __main__ as standings
from contests.visibility.access import EVERYTHING
from judging.files import open_file
from judging.models import StoredFile
from tests.support.apis.contest_api import Tool
from tests.support.pages.reading import words
from tests.support.scenes.contests import API, logged_in
from tests.support.servers.releases import THIRD, THIRD_BACKUP

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("upgraded_site"),
    pytest.mark.parametrize("release", [THIRD, THIRD_BACKUP], indirect=True),
]


@pytest.fixture
def olympiad(upgraded_site):
    return Activity.objects.get(slug="olympiad")


def test_the_scoreboard_adds_subtasks_and_keeps_the_jurys_rulings(olympiad):
    rows = board_of(olympiad, EVERYTHING, now=database_now()).table.rows

    assert [(row.team.name, row.score) for row in rows] == [("Otters", 200), ("Voles", 90), ("Herons", 40)]


def test_windows_and_extra_minutes_stay(olympiad):
    voles = logged_in(User.objects.get(username="Anna7"))

    window = voles.get(f"{API}/activities/olympiad").json()["rounds"][1]["window"]

    assert (window["minutes"], window["extraMinutes"]) == (120, 30)
    assert window["startedAt"].startswith("2024-03-06T01:00")
    assert window["endsAt"].startswith("2024-03-06T03:30")


def test_the_published_results_still_count_and_check_against_the_old_and_a_new_export(olympiad, release, tmp_path):
    published, file = Publication.objects.get(activity=olympiad), release.folder / "olympiad.json"
    call_command("audit", activity="olympiad", export=tmp_path / "ledger")

    assert published.document == file.read_text()
    assert publishing.superseded(published) == ""
    assert [standings.main([str(file), str(ledger)]) for ledger in (release.folder / "ledger.jsonl", tmp_path / "ledger")] == [0, 0]


def test_a_tool_keeps_its_key_and_reads_the_awards(olympiad, release):
    tool = Tool(olympiad, "resolver", release.api_key)

    names = {team["id"]: team["name"] for team in tool.get("teams")}
    awards = {award["id"]: [names[team] for team in award["team_ids"]] for award in tool.get("awards")}

    assert [awards[f"{metal}-medal"] for metal in ("gold", "silver", "bronze")] == [["Otters"], ["Voles"], ["Herons"]]


def test_a_tool_continues_its_feed(olympiad, release):
    answer = Tool(olympiad, "resolver", release.api_key).ask("event-feed", since_token=release.feed_token)

    assert answer.status_code == 200


def test_logins_that_differ_only_in_case_open_their_own_accounts(release):
    for login, team in (("Anna7", "Voles"), ("anna7", "Herons")):
        browser = Client()
        browser.post("/login", {"username": login, "password": f"{release.password}-{team}"})

        assert int(browser.session["_auth_user_id"]) == User.objects.get(participations__name=team).id


def test_the_converted_task_was_examined_and_is_judged_as_at_home(olympiad):
    overview = words(logged_in(User.objects.get(username="teacher")).get("/admin/contest/olympiad/", follow=True))

    origin = VersionOrigin.objects.get(original__name="total.zip")
    assert (origin.revision, origin.mistakes, origin.refusal) == (1, [], "")
    assert "converted wrongly" not in overview


def test_every_stored_file_is_whole():
    assert VersionOrigin.objects.filter(original__name="total.zip").exists()
    for stored in StoredFile.objects.all():
        with open_file(stored) as content:
            assert hashlib.sha256(content.read()).hexdigest() == stored.sha256


def test_the_pages_show_the_olympiad(olympiad):
    teacher, team = (logged_in(User.objects.get(username=name)) for name in ("teacher", "otters"))

    assert "Add two numbers." in words(team.get("/contests/olympiad/problems/A"))
    assert "Both numbers are positive." in words(team.get("/contests/olympiad"))
    assert "Gold medal" in words(teacher.get(f"/admin/contests/publication/{olympiad.publications.get().id}/", follow=True))
