"""The data of 0.4.0 and later opens whole: a fleet, grades by hand, a function, a colleague and practice."""

import hashlib

import pytest
from django.contrib.auth import get_user
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.core.management import call_command
from django.test import Client

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Publication
from contests.scoreboard.board import board_of
from contests.standings import __main__ as standings
from contests.visibility.access import EVERYTHING
from judging.files import open_file
from judging.ledger.audit import audit
from judging.ledger.replay.export_file import read_anchors
from judging.models import AuditResult, StoredFile
from tests.factories import logged_in
from tests.support.jobs.fleets import Fleet
from tests.support.pages.reading import texts, words
from tests.support.problems.writing import Form
from tests.support.servers.releases import FIFTH, only, schema, since

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("upgraded_site"),
]
of_0_4 = only(FIFTH)
since_0_4 = since(FIFTH)


def browser_of(login):
    return logged_in(User.objects.get(username=login))


@since_0_4
def test_the_schema_the_files_the_ledger_and_the_results_are_whole(release, fresh_schema, tmp_path):
    assert schema() == fresh_schema
    for stored in StoredFile.objects.all():
        with open_file(stored) as content:
            assert hashlib.sha256(content.read()).hexdigest() == stored.sha256
    with (release.folder / "anchor.jsonl").open(encoding="utf-8") as anchor:
        assert audit(anchors=read_anchors(anchor)).result == AuditResult.EQUAL
    published = Publication.objects.exclude(activity__slug__in=["puzzles", "workshop"])
    assert [publishing.superseded(one) for one in published] == [""] * 4

    call_command("audit", activity="term", export=tmp_path / "ledger")

    assert standings.main([str(release.folder / "term.json"), str(tmp_path / "ledger")]) == 0


@of_0_4
def test_the_operators_are_logged_out_and_a_team_is_not(release):
    keys = list(release.operators_sessions.values())
    before = (release.folder / "database.sql").read_text()
    team = Client()
    team.cookies["sessionid"] = release.session

    assert [key in before for key in keys] == [True, True]
    assert not Session.objects.filter(pk__in=keys).exists()
    assert get_user(team).username == "green"


@since_0_4
def test_the_grades_count_and_the_colleague_opens_the_exercise_but_no_other_class():
    colleague = browser_of("colleague")
    rows = board_of(Activity.objects.get(slug="term"), EVERYTHING, now=database_now()).table.rows
    form = Form(colleague, "/admin/contest/term/problems/A/edit?language=en")

    assert {row.team.name: row.score for row in rows} == {"Finn": 100, "Gus": 80.5, "Hana": 0}
    assert "Shown on paper." in words(browser_of("gus").get("/contests/term"))
    assert "Excused" in words(browser_of("hana").get("/contests/term"))
    assert form.fields["written"] == ["function"]
    assert form.rows("input", "output")[0] == ("warmest([3, 8, 5])", "8")
    assert colleague.get("/admin/contest/course/").status_code == 404


@since_0_4
def test_the_newcomer_practises_on_and_a_new_member_of_the_fleet_judges(release):
    newcomer = browser_of("newt")
    code = "def warmest(days):\n    return min(days)\n"
    form = {"problem": "A", "language": "python3", "code": code, "key": "again"}
    assert texts(newcomer.get("/practice"), ".rows li") == ["A Warmest day Solved"]

    assert newcomer.post(f"/contests/{release.practice}/submit", form).status_code == 302
    member = Fleet(release.fleet, release.fleet_token).join()
    answer = member.about(member.claim(), "report", verdict="Wrong answer", score=0, maxScore=100)

    assert answer.status_code == 200
    assert "Wrong answer" in words(newcomer.get(f"/contests/{release.practice}/problems/A"))
