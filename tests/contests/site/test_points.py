"""Points in a contest with real packages: no cell exceeds its problem, whatever is replaced, reported or set by hand."""

import csv
import io
import json
from importlib import import_module
from unittest.mock import Mock

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.test import Client

from config.shared.database import database_now
from config.shared.errors import StorageUnavailable
from contests import publishing
from contests.models import Activity, Assignment, ManualVerdict, PointsCorrection
from contests.pools.routing import configure
from contests.publishing.corrections import compare_points
from contests.publishing.results import results
from contests.publishing.standings import as_version_2, basis_of
from contests.scoreboard.board import board_of
from contests.scoreboard.worth import problems_of
from contests.situations.settled import Cause
from contests.standings.check import check
from contests.standings.compute import Scoring
from contests.standings.proved import read_ledger
from contests.standings.published import table_of
from contests.submissions.submit import submit
from contests.visibility.access import EVERYTHING
from judging import queue, rejudging
from judging.files.facts import fill_missing_facts
from judging.ledger.audit import audit
from judging.models import AuditResult, FactsSupplement, Submission, VersionFacts
from judging.queue import SourceFile
from tests import factories
from tests.support.harness.holds import leave_out_trials
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, drop
from tests.support.scenes.contests import logged_in

pytestmark = pytest.mark.django_db(transaction=True)

PASS_FAIL = {
    "problem.yaml": "problem_format_version: 2025-09\nname: Sum\nlimits: {time_limit: 1}\n",
    "data/secret/1.in": "1\n",
    "data/secret/1.ans": "1\n",
}


def with_subtasks(**points):
    """Return a package with a subtask for each keyword, whose one test is that word."""
    files = {"problem.yaml": PASS_FAIL["problem.yaml"] + "type: scoring\n"}
    files["data/secret/test_group.yaml"] = f"max_score: {sum(points.values())}\n"
    for number, (word, each) in enumerate(points.items(), start=1):
        files[f"data/secret/g{number}/test_group.yaml"] = f"max_score: {each}\nscore_aggregation: pass-fail\n"
        files[f"data/secret/g{number}/1.in"] = files[f"data/secret/g{number}/1.ans"] = f"{word}\n"
    return files


class Olympiad:
    def __init__(self, files):
        self.contest = factories.ActivityFactory(slug="olympiad", scoring=Scoring.SUBTASKS)
        self.jury = logged_in(factories.UserFactory(superuser=True))
        drop(self.jury, self.contest, sum=files)
        self.box = factories.box(problem_types=["icpc@1"])
        self.otters, self.voles = (factories.ParticipantFactory(activity=self.contest, name=name) for name in ("Otters", "Voles"))

    @property
    def problem(self):
        return Assignment.objects.get()

    def replace(self, files):
        fields = {"package": SimpleUploadedFile("sum.zip", archive(files)), "reason": "New tests", "anyway": "on"}
        assert self.jury.post(f"/admin/contests/assignment/{self.problem.id}/replace/", fields).status_code == 302

    def scores(self, team, *subtasks, score=None, most=100):
        file = factories.stored_file(b"print(1)\n")
        sent = submit(team, self.problem, files=(SourceFile("source", "a.py", file.id, file.sha256),), props="", key=None)
        self.report(*subtasks, score=score, most=most)
        return Submission.objects.get(id=sent.submission)

    def report(self, *subtasks, score=None, most=100):
        score = sum(subtasks) if score is None else score
        verdict = "Accepted" if score == most else "Partial"
        report = queue.Report(verdict=verdict, score=score, max_score=most, props=json.dumps({"groupScores": subtasks}))
        leave_out_trials()
        job = factories.claimed(self.box)
        queue.report(job.row.id, report, token=job.row.token, runner=self.box.id)

    def set_verdict(self, sent, verdict, points="", *, confirms=False):
        fields = {"verdict": verdict, "points": points, "reason": "Appeal"}
        return self.jury.post(f"/admin/judging/submission/{sent.id}/set-verdict/", fields, confirms=confirms)

    @property
    def board(self):
        return board_of(Activity.objects.get(), EVERYTHING, now=database_now())

    @property
    def points(self):
        """Return each team's points, which the live board, the table and a document must agree on."""
        live = {row.team.name: row.score for row in self.board.rows}
        contest = Activity.objects.get()
        assert {row["name"]: float(row["score"]) for row in table_of(basis_of(contest, results(contest)))} == live
        table = self.jury.get("/admin/contest/olympiad/results.csv").getvalue().decode("utf-8-sig")
        rows = list(csv.reader(io.StringIO(table)))
        for name, score in live.items():
            [row] = [row for row in rows if name in row]
            assert f"{score:g}" in row or any(cause in row[-1] for cause in Cause)
        return live

    @property
    def overview(self):
        return words(self.jury.get("/admin/contest/olympiad/"))


def test_subtasks_of_a_replaced_package_add_up_only_where_they_are_the_same():
    olympiad = Olympiad(with_subtasks(small=40, large=60))
    olympiad.scores(olympiad.otters, 40, 60)
    olympiad.scores(olympiad.voles, 0, 60)

    olympiad.replace(with_subtasks(tiny=20, medium=20, large=60))
    olympiad.scores(olympiad.otters, 20, 20, 60)
    olympiad.scores(olympiad.voles, 20, 0, 0)

    assert olympiad.points == {"Otters": 100, "Voles": 80}


def test_corrected_tests_keep_their_subtasks_and_swapped_ones_follow_their_tests():
    olympiad = Olympiad(with_subtasks(small=50, large=50))
    olympiad.scores(olympiad.otters, 50, 0)
    olympiad.scores(olympiad.voles, 50, 0)

    olympiad.replace(with_subtasks(large=50, small=50))
    olympiad.scores(olympiad.otters, 0, 50)
    olympiad.replace(with_subtasks(larger=50, smaller=50))
    olympiad.scores(olympiad.voles, 50, 0)

    assert olympiad.points == {"Otters": 50, "Voles": 100}


def test_results_shrink_with_a_problem_before_anything_is_rejudged():
    olympiad = Olympiad(with_subtasks(small=40, large=60))
    olympiad.scores(olympiad.otters, 40, 60)
    olympiad.scores(olympiad.voles, 40, 0)
    assert olympiad.points == {"Otters": 100, "Voles": 40}

    olympiad.replace(with_subtasks(small=4, large=6))

    assert olympiad.points == {"Otters": 10, "Voles": 4}
    assert [problem.worth for problem in problems_of([olympiad.problem]).values()] == [10]


def test_a_problem_of_one_point_gives_one_point_also_after_it_has_grown():
    olympiad = Olympiad(with_subtasks(small=1))
    sent = olympiad.scores(olympiad.otters, 1, most=1)
    assert olympiad.points == {"Otters": 1, "Voles": 0}
    assert [problem.worth for problem in problems_of([olympiad.problem]).values()] == [1]

    olympiad.replace(with_subtasks(small=1, large=1))

    assert olympiad.points == {"Otters": 1, "Voles": 0}
    assert "1 of 2" in words(olympiad.jury.get(f"/admin/judging/submission/{sent.id}/change/", follow=True))

    olympiad.replace(PASS_FAIL)
    assert olympiad.points == {"Otters": 100, "Voles": 0}


def test_an_upgrade_names_who_had_a_hundred_points_for_one_and_published_results_still_check(settings, tmp_path):
    settings.PUBLISH_PROVED = False
    olympiad = Olympiad(with_subtasks(small=1))
    FactsSupplement.objects.all().delete()
    olympiad.scores(olympiad.otters, 1, most=1)
    olympiad.scores(olympiad.voles, 0, most=1)
    Activity.objects.update(public=True, closes_at=database_now())
    old = publishing.publish(olympiad.contest.id, by="user:1", reason="Final", despite=[publishing.Override.OPEN])
    PointsCorrection.objects.create(assignment=olympiad.problem, changes=[{"team": str(olympiad.voles.id), "before": 7, "after": 0}])
    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0036_one_point").MARK_PROBLEMS)
    assert olympiad.points["Otters"] == 100

    fill_missing_facts()

    assert compare_points() == [olympiad.contest]
    assert "The upgrade corrected points on A. Otters from 100 to 1, Voles from 7 to 0. Its package gives 1 point" in olympiad.overview
    assert publishing.superseded(old) == ""
    new = publishing.publish(olympiad.contest.id, by="user:1", reason="Corrected", despite=[publishing.Override.OPEN])
    export = tmp_path / "ledger.jsonl"
    export.write_bytes(Client().get("/contests/olympiad/results/ledger.jsonl").getvalue())
    for publication, points in ((old, "100.0"), (new, "1.0")):
        document = json.loads(publication.document)
        assert document["standings"][0]["score"] == points
        check(document, read_ledger(export), {})
    assert audit().result == AuditResult.EQUAL


def test_points_by_hand_follow_the_points_of_a_pass_fail_problem():
    olympiad = Olympiad(PASS_FAIL)
    olympiad.set_verdict(olympiad.scores(olympiad.otters, 0, most=1), "Partial", "25", confirms=True)
    olympiad.set_verdict(olympiad.scores(olympiad.voles, 0, most=1), "Accepted", confirms=True)

    for points in (10, 400):
        Assignment.objects.update(points=points)
        assert olympiad.points == {"Voles": points, "Otters": points / 4}


def test_points_by_hand_are_checked_against_the_subtasks_before_anything_is_judged():
    olympiad = Olympiad(with_subtasks(small=20, large=40))
    sent = olympiad.scores(olympiad.otters, score=0, most=60)

    assert "Subtask 1 gives at most 20 points" in words(olympiad.set_verdict(sent, "Partial", "40+0"))
    assert "This problem gives at most 60 points" in words(olympiad.set_verdict(sent, "Partial", "61"))
    assert not ManualVerdict.objects.exists()
    olympiad.set_verdict(sent, "Partial", "20+0", confirms=True)
    olympiad.scores(olympiad.otters, 0, 40, most=60)
    olympiad.scores(olympiad.voles, 20, 40, most=60)

    assert olympiad.points == {"Otters": 60, "Voles": 60}
    assert list(olympiad.board.table.first.values()) == [str(olympiad.otters.id)]


def test_a_problem_without_a_highest_score_says_so_and_bounds_nothing():
    settings = {"problem.yaml": PASS_FAIL["problem.yaml"] + "type: scoring\n", "data/secret/test_group.yaml": "max_score: unbounded\n"}
    olympiad = Olympiad(PASS_FAIL | settings | {"output_validator/check.py": "raise SystemExit(42)\n"})
    olympiad.scores(olympiad.otters, 1234, most=None)
    sent = olympiad.scores(olympiad.voles, 5, most=None)

    assert "no highest score. Say how many" in words(olympiad.set_verdict(sent, "Accepted"))
    olympiad.set_verdict(sent, "Accepted", "5000", confirms=True)

    assert olympiad.points == {"Voles": 5000, "Otters": 1234}
    assert [balloon.points for balloon in olympiad.board.balloons] == [None]
    assert olympiad.board.table.first == {}


def test_a_contests_own_groups_replace_the_facts():
    olympiad = Olympiad(with_subtasks(small=40, large=60))
    olympiad.scores(olympiad.otters, 100, 0, most=200)
    olympiad.scores(olympiad.otters, 0, 100, most=200)
    assert olympiad.points["Otters"] == 50

    configure(olympiad.problem, config='{"groups":[{"group":1,"points":100},{"group":2,"points":100}]}')

    assert olympiad.points["Otters"] == 200


def test_the_overview_names_points_that_an_upgrade_changed_until_they_are_rejudged():
    olympiad = Olympiad(with_subtasks(small=30, large=70))
    sent = olympiad.scores(olympiad.otters, 30, 70, 70, score=100)
    unaffected = olympiad.scores(olympiad.voles, 30, 0)
    PointsCorrection.objects.create(assignment=olympiad.problem)

    assert compare_points() == [olympiad.contest]
    assert "The upgrade corrected points on A. Otters from 170 to 100. Rejudge" in olympiad.overview

    for submission, is_named in ((unaffected, True), (sent, False)):
        rejudging.begin([submission.id], by="user:1", wanted=rejudging.Wanted(reason="Upgrade", aside=False))
        while queue.work_off():
            pass
        olympiad.report(30, 70)
        assert ("The upgrade corrected" in olympiad.overview) == is_named
    assert compare_points() == []


def test_results_of_version_2_stay_and_say_that_points_were_corrected(monkeypatch, settings):
    settings.PUBLISH_PROVED = False
    olympiad = Olympiad(with_subtasks(small=30, large=70))
    olympiad.scores(olympiad.otters, 30, 70, 70, score=100)
    olympiad.scores(olympiad.voles, 30, 70)
    Activity.objects.update(public=True, closes_at=database_now())
    with monkeypatch.context() as patch:
        patch.setitem(publishing.publish.__globals__, "basis_of", lambda *given: as_version_2(basis_of(*given)))
        published = publishing.publish(olympiad.contest.id, by="user:1", reason="Final", despite=[publishing.Override.OPEN])
    PointsCorrection.objects.create(assignment=olympiad.problem)
    compare_points()

    page = words(Client().get("/contests/olympiad/results"))

    assert publishing.superseded(published) == ""
    assert "170" in page
    assert "Some points were corrected since." in page
    assert "The published results have the old points: publish them again." in olympiad.overview

    olympiad.replace(with_subtasks(small=3, large=7))
    assert publishing.superseded(published) == "superseded by changes since"

    publishing.publish(olympiad.contest.id, by="user:1", reason="Corrected", despite=list(publishing.Override))
    assert "corrected since" not in words(Client().get("/contests/olympiad/results"))
    assert "The upgrade corrected" not in olympiad.overview


def test_another_version_supersedes_results_only_if_it_changes_points(settings):
    settings.PUBLISH_PROVED = False
    olympiad = Olympiad(with_subtasks(small=30, large=70))
    olympiad.scores(olympiad.otters, 30, 70)
    published = publishing.publish(olympiad.contest.id, by="user:1", reason="Final", despite=[publishing.Override.OPEN])

    olympiad.replace(with_subtasks(small=30, large=70) | {"statement/problem.en.md": "Add the numbers.\n"})
    assert publishing.superseded(published) == ""
    olympiad.replace(with_subtasks(small=3, large=7))
    assert publishing.superseded(published) == "superseded by changes since"


def test_points_are_compared_only_when_the_packages_have_been_read(monkeypatch):
    olympiad = Olympiad(with_subtasks(small=30, large=70))
    olympiad.scores(olympiad.otters, 30, 70)
    olympiad.replace(with_subtasks(small=3, large=7))
    PointsCorrection.objects.create(assignment=olympiad.problem)
    VersionFacts.objects.all().delete()
    with monkeypatch.context() as while_away:
        while_away.setattr("judging.files.facts._read_stored", Mock(side_effect=StorageUnavailable("away")))
        assert compare_points() == []

    assert compare_points() == [olympiad.contest]
    assert "Otters from 100 to 10." in olympiad.overview


def test_an_older_verdict_by_hand_gets_the_subtasks_that_its_dialog_showed():
    olympiad = Olympiad(with_subtasks(small=50, large=50))
    sent = olympiad.scores(olympiad.otters, 0, 0)
    olympiad.replace(with_subtasks(large=50, small=50))
    olympiad.scores(olympiad.otters, 50, 0)
    olympiad.set_verdict(sent, "Partial", "50+0")
    ManualVerdict.objects.update(version=None)
    PointsCorrection.objects.create(assignment=olympiad.problem)

    assert compare_points() == []
    assert olympiad.points["Otters"] == 50


def test_the_dialogs_for_a_verdict_and_for_publishing_name_a_replaced_package():
    olympiad = Olympiad(with_subtasks(small=40, large=60) | {"data/sample/1.in": "1\n", "data/sample/1.ans": "1\n"})
    sent = olympiad.scores(olympiad.otters, 0, 0, 60)
    dialog = f"/admin/judging/submission/{sent.id}/set-verdict/"
    assert "subtasks: 0 + 60" in words(olympiad.jury.get(f"/admin/contest/olympiad/submissions/{sent.id}/"))
    assert "earlier package" not in words(olympiad.jury.get(dialog))

    olympiad.replace(with_subtasks(tiny=20, medium=20, large=60))

    assert "It was judged by an earlier package with other subtasks." in words(olympiad.jury.get(dialog))
    publish = words(olympiad.jury.get(f"/admin/contests/activity/{olympiad.contest.id}/publish/"))
    assert "Not settled: 1 result of A: the verdicts are from replaced tests" in publish
