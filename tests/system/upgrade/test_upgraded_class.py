"""The class of 0.3.1 opens whole: a written problem, late work, comments, runs, an exam and a drop that waits."""

import hashlib

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Assignment, Participant, Publication, VersionOrigin
from contests.scoreboard.board import board_of
from contests.standings import __main__ as standings
from contests.visibility.access import EVERYTHING
from judging.files import open_file
from judging.ledger.audit import audit
from judging.models import AuditResult, StoredFile
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import elements, words
from tests.support.problems.writing import Form
from tests.support.scenes.contests import API, logged_in
from tests.support.scenes.runs import connected
from tests.support.servers.releases import FOURTH, only

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("upgraded_site"),
    only(FOURTH),
]


def browser_of(login):
    return logged_in(User.objects.get(username=login))


def test_the_points_and_the_published_results_stay(release, tmp_path):
    course = Activity.objects.get(slug="course")
    published, file = Publication.objects.get(activity=course), release.folder / "course.json"
    call_command("audit", activity="course", export=tmp_path / "ledger")

    rows = board_of(course, EVERYTHING, now=database_now()).table.rows

    # Bob was two days late, Cleo was renamed, Dan disqualified and Eve erased.
    assert [(row.team.name, row.score) for row in rows] == [("Ada", 100), ("Bob", 80), ("Pupil 3", 0)]
    assert not Participant.objects.filter(id=release.erased).exists()
    assert published.document == file.read_text()
    assert publishing.superseded(published) == ""
    for ledger in (release.folder / "ledger.jsonl", tmp_path / "ledger"):
        assert standings.main([str(file), str(ledger)]) == 0


def test_a_pupil_reads_her_comments_and_runs_but_not_her_result_in_the_exam(release):
    ada = browser_of("ada")
    # A page offers runs only while a runner takes them.
    connected()

    commented = words(ada.get(f"/contests/course/submissions/{release.commented}"))
    own_run = ada.get(release.own_run)
    in_exam = ada.get(f"{API}/activities/exam/submissions").json()["submissions"]

    assert "Give the numbers names." in commented
    assert "I will call them a and b." in commented
    assert elements(own_run, "[name=input]")[0].get_text().strip() == "20 22"
    assert "42" in [text.get_text().strip() for text in elements(own_run, "#run-result pre")]
    assert "Sample 1" in words(ada.get(release.sample_run))
    assert [row.get("verdict") for row in in_exam if row["id"] == release.withheld] == [None]


def test_the_written_problem_opens_in_its_form_and_all_files_are_whole():
    form = Form(browser_of("teacher"), "/admin/contest/course/problems/A/edit?language=en")

    assert VersionOrigin.objects.get(version__problem__assignments__round__activity__slug="course", version__number=1).is_typed
    assert form.fields["text"][0].strip() == "Add $a$ and $b$."
    assert form.fields["starter-python"][0].strip() == "# Read a and b."
    assert [(given.strip(), answer.strip()) for given, answer in form.rows("input", "output")][:2] == [("1 2", "3"), ("2 2", "4")]
    for stored in StoredFile.objects.all():
        with open_file(stored) as content:
            assert hashlib.sha256(content.read()).hexdigest() == stored.sha256


def test_the_waiting_drop_is_worked_off():
    problems = Assignment.objects.filter(round__activity__slug="spring")
    assert not problems.exists()

    run_tasks()

    assert [assignment.problem.title for assignment in problems] == ["Waiting"]
    assert audit().result == AuditResult.EQUAL


def test_the_token_of_a_problem_that_the_release_converted_is_hidden(release):
    ada = browser_of("ada")
    connected()

    for address in (f"/contests/exam/submissions/{release.token_submission}", release.token_run):
        page = ada.get(address)

        assert "This problem hides what your program prints." in words(page)
        assert b"abc123" not in page.content
