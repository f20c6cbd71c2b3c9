"""Anybody checks a published ranking: python -m contests.standings."""

import json
import subprocess
import sys

import pytest
from django.conf import settings
from django.core.management import call_command
from django.test import Client

from contests import publishing
from contests.models import Activity, Participant
from contests.publishing import Override
from contests.standings import Scoring
from contests.standings.personal import recorded_timetable
from contests.standings.published import moment, table_of
from judging import queue
from judging.ledger.audit import audit
from judging.queue import Report
from tests import factories
from tests.factories import UserFactory
from tests.support.pages.reading import texts
from tests.support.scenes.contests import participant as client_of
from tests.support.scenes.contests import program

WITHOUT_DJANGO = "import runpy, sys; sys.modules['django'] = None; runpy.run_module('contests.standings', run_name='__main__')"


@pytest.fixture
def published(contest, tmp_path):
    """Two teams, three verdicts, published; the files that everybody gets."""
    box = factories.box()
    for team, verdicts in {"otters": ["Wrong answer", "Accepted"], "ravens": ["Accepted"]}.items():
        client = client_of(contest, team)
        for verdict in verdicts:
            assert client.post(contest.sending, **program()).status_code == 201
            held = factories.claimed(box)
            report = Report(verdict=verdict, score=float(verdict == "Accepted"), max_score=1.0)
            queue.report(held.row.id, report, token=held.row.token, runner=box.id)
    return write(contest, tmp_path / "results.json", tmp_path / "ledger.jsonl")


def write(contest, results, ledger):
    """Publish and write the files."""
    audit()
    made = publishing.publish(contest.activity.id, by="user:1", reason="over", despite=[Override.OPEN])
    results.write_text(made.document)
    call_command("audit", export=ledger)
    return results, ledger


def check(files) -> tuple[int, str]:
    ended = subprocess.run(
        [sys.executable, "-c", WITHOUT_DJANGO, *map(str, files)], cwd=settings.BASE_DIR, capture_output=True, text=True, check=False
    )
    return ended.returncode, ended.stdout + ended.stderr


def changed(files, change) -> tuple[int, str]:
    document = json.loads(files[0].read_text())
    change(document)
    files[0].write_text(json.dumps(document))
    return check(files)


def test_a_published_ranking_follows_from_the_ledger(published):
    document = json.loads(published[0].read_text())

    assert check(published) == (0, "equal: 2 teams, 3 submissions\n")
    assert [(row["place"], row["name"]) for row in document["standings"]] == [(1, "ravens"), (2, "otters")]


def teams_on_board(jury, contest):
    return texts(jury.get(f"/admin/contest/{contest.activity.slug}/scoreboard/"), 'tbody a[href*="/teams/"]')


def test_minutes_that_the_jury_adds_count_where_points_and_time_decide(contest, published):
    Activity.objects.update(scoring=Scoring.POINTS_AND_TIME)
    jury = Client()
    jury.force_login(UserFactory(username="chief", superuser=True))
    ravens = Participant.objects.get(name="ravens")
    assert teams_on_board(jury, contest) == ["ravens", "otters"]

    jury.post(
        f"/admin/contests/participant/{ravens.id}/adjust/",
        {"name": "ravens", "ranked": "on", "penalty_minutes": 60, "penalty_reason": "Noise"},
    )

    assert teams_on_board(jury, contest) == ["otters", "ravens"]
    write(contest, *published)
    assert [row["name"] for row in json.loads(published[0].read_text())["standings"]] == ["otters", "ravens"]
    assert check(published) == (0, "equal: 2 teams, 3 submissions\n")


def test_a_pass_fail_problem_is_published_with_its_points_and_cannot_pass_for_an_older_document(contest, published):
    Activity.objects.update(scoring=Scoring.BEST)
    write(contest, *published)

    honest = published[0].read_text()

    def as_version_1(document):
        assert [row["score"] for row in document["standings"]] == ["100.0", "100.0"]
        del document["awards"], document["medals"]
        document.update(version=1, standings=json.loads(json.dumps(document["standings"]).replace('"100.0"', '"1.0"')))

    assert check(published) == (0, "equal: 2 teams, 3 submissions\n")
    assert changed(published, as_version_1) == (1, "different: this is not the file that was published as number 2\n")
    published[0].write_text(honest)
    assert changed(published, lambda document: document.update(number=3)) == (1, "different: the ledger has no publication number 3\n")
    code, said = changed(published, lambda document: document.update(at="2999-01-01T00:00:00.000000Z"))
    assert (code, "the ledger is older than these results" in said, "partly equal" in said) == (0, True, True), said
    assert "the maximum score is published as 2.0" in changed(published, lambda document: document["results"][0].update(maxScore="2.0"))[1]


def test_another_place_is_named(published):
    code, said = changed(published, lambda document: document["standings"].reverse())

    assert code == 1
    assert "different: place 2: published is otters with 1 solved" in said


@pytest.mark.quick
def test_a_verdict_that_the_ledger_does_not_have_is_named(published):
    code, said = changed(published, lambda document: document["results"][0].update(verdict="Accepted"))

    assert code == 1
    assert "the verdict is published as Accepted; the ledger has Wrong answer" in said


def test_a_verdict_without_a_job_is_named(published):
    def forge(document):
        del document["results"][0]["job"]
        document["results"][0]["verdict"] = "Accepted"
        document["standings"] = table_of(document)

    code, said = changed(published, forge)

    assert (code, "the verdict is published as Accepted" in said) == (1, True), said


def test_results_cannot_pass_for_the_first_releases_to_be_checked_less(published):
    def forge(document):
        del document["rules"], document["standings"], document["results"][0]

    code, said = changed(published, forge)

    assert (code, "no rules and no ranking" in said) == (1, True), said


def test_an_earlier_time_of_sending_is_named(published):
    code, said = changed(published, lambda document: document["results"][1].update(sentAt="2026-01-01T00:00:00.000000Z"))

    assert code == 1
    assert "the time of sending is published as 2026-01-01" in said


def test_a_submission_that_was_left_out_is_named(published):
    code, said = changed(published, lambda document: document["results"].pop(0))

    assert code == 1
    assert "is missing from the results" in said


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda document: document["rules"].update(startsAt="2026-01-01T00:00:00.000000Z"), "the rule startsAt is published as 2026-01-01"),
        (lambda document: document["rules"].update(penaltyMinutes=5), "the rule penaltyMinutes is published as 5; the ledger has 20"),
        (lambda document: document["problems"][0].update(points=7), "the table of points is published as {'1/A': 7.0}"),
        (lambda document: document["teams"].pop(), "the list of teams is published as"),
        (lambda document: document["teams"][0].update(name="otter"), "the name of otter is published as"),
        (lambda document: document["teams"][0].update(penaltyMinutes=-20), "the jury's penalty of"),
        (lambda document: document["results"][0].update(problem="B"), "the problem is published as 1/B; the ledger has 1/A"),
        (lambda document: document.update(activity="AUTUMN"), "the contest AUTUMN is not in the ledger"),
    ],
)
def test_other_rules_teams_and_problems_than_the_ledgers_are_named(published, change, words):
    code, said = changed(published, change)

    assert (code, words in said) == (1, True), said


def test_a_file_of_another_kind_is_no_proof(published):
    results, ledger = published

    code, said = check((ledger, results))

    assert code == 2
    assert "The first file must be the published results, the second the exported ledger" in said
    assert Participant.objects.count() == 2


@pytest.mark.quick
def test_extra_time_in_a_part_that_was_called_off_keeps_no_contest_open():
    end = "2030-01-01T12:00:00+00:00"
    rows = {
        "activity": {"cup": {"opens_at": None, "closes_at": end}},
        "round": {"day": {"position": "2", "title": "Day 2", "opens_at": end, "closes_at": None}},
        "personal_time": {"1": {"team_id": "otters", "round_id": "day", "started_at": None, "extra_minutes": "20"}},
    }

    times = recorded_timetable(rows)

    assert times.whole(times.parts[0]).has_ended(moment(end))
