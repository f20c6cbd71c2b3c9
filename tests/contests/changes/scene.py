"""The class of these tests, its dialogs, and what its pupils do."""

from datetime import timedelta

from config.shared.database import database_now
from contests.models import Activity, Assignment, Round
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING
from judging import queue
from judging.queue import Report
from tests import factories
from tests.support.problems.zip_files import zip_file

SETTINGS = "/admin/contest/cup/settings/"
HOUR = timedelta(hours=1)


def echo_package(*, samples=("1",), secret=("2", "3"), points=None) -> bytes:
    kind = "scoring" if points else "pass-fail"
    files = {
        "problem.yaml": f"problem_format_version: 2025-09\nname: Echo\ntype: {kind}\nlimits: {{time_limit: 1}}\n",
        "statement/problem.en.md": "Print the line.\n",
    }
    if points:
        files["data/secret/test_group.yaml"] = f"max_score: {points}\n"
    for folder, tests in {"sample": samples, "secret": secret}.items():
        files |= {f"data/{folder}/{test}.{ending}": f"{test}\n" for test in tests for ending in ("in", "ans")}
    return zip_file(files)


def dialog(row, name: str) -> str:
    return f"/admin/{row._meta.app_label}/{row._meta.model_name}/{row.id}/{name}/"


def problem() -> Assignment:
    return Assignment.objects.get(slug="A")


def week(position=1) -> Round:
    return Round.objects.get(position=position)


def typed(moment) -> str:
    return f"{moment:%Y-%m-%dT%H:%M}"


def judged(cup, team, verdict="Accepted"):
    sent, box = cup.sent(team), factories.box(problem_types=("icpc@1",))
    job = factories.claimed(box).row
    queue.report(job.id, Report(verdict=verdict, score=float(verdict == "Accepted"), max_score=1), token=job.token, runner=box.id)
    return sent


def points_of(team) -> float:
    contest = Activity.objects.get(id=team.activity_id)
    return board_of(contest, EVERYTHING, now=database_now()).row_of(team.id).score
