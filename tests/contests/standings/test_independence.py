"""Seeded properties: no team's result changes another team's points, and none from the freeze changes what another team reads."""

import io
import random
import re
from datetime import timedelta

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.access import EVERYTHING
from contests.models import Activity, Assignment
from contests.problems import packages
from contests.scoreboard.board import board_of
from contests.standings import Scoring
from contests.standings.published import VERSION, table_of
from contests.submissions import rulings
from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from judging import queue
from judging.queue import Report
from tests import factories
from tests.contests.changes.scene import echo_package
from tests.support.own_types import API, GOLF, Course
from tests.support.reading import words

START = "2026-01-01T10:00:00+00:00"
TEAMS = ("otters", "ravens", "voles")
VERDICTS = ("Accepted", "Accepted", "Wrong answer", "OK")


def any_result(rng):
    """Return a verdict, a score and a maximum, in any form that a judge can report."""
    most = rng.choice([None, 1, 3, 20, 70, 400])
    score = rng.choice([None, 0, most or 150, (most or 150) / 2])
    return rng.choice(VERDICTS), score, most


def text(number):
    return None if number is None else repr(float(number))


def any_document(rng, scoring):
    facts = {"maxScore": "70.0", "subtasks": [{"id": "all", "points": "70.0"}]}
    problems = [
        {"id": "1/A", "points": 100, "version": "2", "versions": {}, "scaled": rng.random() < 0.3},
        {"id": "1/B", "points": 100, "version": "2", "versions": {"2": facts}},
    ]
    teams = [{"id": team, "name": team, "groups": [], "ranked": True, "penaltyMinutes": 0} for team in TEAMS]
    if rng.random() < 0.3:
        teams[0]["grades"] = {"1/A": {"points": "3.0", "maxScore": "4.0", "at": START}}
    results, subtasks = [], {}
    for minute in range(10, 20):
        verdict, score, most = any_result(rng)
        result = {"participant": rng.choice(TEAMS), "round": 1, "problem": rng.choice("AAB"), "counts": True, "late": False}
        result |= {"sentAt": f"2026-01-01T10:{minute}:00+00:00", "job": str(minute), "version": rng.choice("12")}
        result |= {"verdict": verdict, "score": text(score), "maxScore": text(most), "ownJudge": result["problem"] == "A"}
        subtasks[str(minute)] = rng.sample([score, 0], 2) if score else []
        results.append(result)
    rules = {"scoring": scoring, "startsAt": START, "endsAt": None, "penaltyMinutes": 20, "compileErrorsCost": False, "removed": []}
    return {"version": VERSION, "rules": rules, "problems": problems, "teams": teams, "results": results, "subtasks": subtasks}


def cells_of(document):
    return {row["team"]: (row["score"], row["solved"], row["problems"]) for row in table_of(document) if row["team"] != "voles"}


@pytest.mark.parametrize("scoring", Scoring)
def test_published_points_do_not_depend_on_another_team(scoring):
    for seed in range(60):
        document = any_document(random.Random(seed), scoring)
        others = [result for result in document["results"] if result["participant"] != "voles"]
        disqualified = [team | {"disqualified": team["id"] == "voles"} for team in document["teams"]]

        assert cells_of(document | {"results": others}) == cells_of(document), seed
        assert cells_of(document | {"teams": disqualified}) == cells_of(document), seed


class Play:
    """A contest with a problem without facts and a package, a team that reads, and a rival."""

    def __init__(self, scoring):
        self.course = Course(scoring=scoring)
        self.course.add()
        self.contest = self.course.contest
        packages.add(self.contest, io.BytesIO(echo_package(points=70)), name="echo.zip")
        self.reader = self.contest.participants.get()
        self.rival = factories.ParticipantFactory(activity=self.contest)
        self.box = factories.box(problem_types=(GOLF, "icpc@1"))

    def send(self, team, problem, result):
        files = store_sources([Source("a.py", b"print(1)")], team=team.id)
        sent = submit(team, problem, files=files, props='{"language":"python3"}', key=None).submission
        self.judge(result)
        return sent

    def judge(self, result):
        verdict, score, most = result
        job = factories.claimed(self.box).row
        queue.report(job.id, Report(verdict=verdict, score=score, max_score=most), token=job.token, runner=self.box.id)

    def cells(self):
        return dict(board_of(self.contest, EVERYTHING, now=database_now()).row_of(self.reader.id).cells)

    def read(self, own):
        """Return what the reader's pages and documents say. Only their clocks may differ."""
        pages = [reverse(name, args=["course"]) for name in ("contest", "scoreboard")]
        pages += [reverse("submission_page", args=["course", sent]) for sent in own]
        answers = [self.course.team.get(page, follow=True) for page in pages]
        assert {answer.status_code for answer in answers} == {200}
        seen = [re.sub(r"\d+:\d\d(:\d\d)?", "", words(answer)) for answer in answers]
        return [*seen, self.course.team.get(f"{API}/submissions").json()]


@pytest.mark.parametrize("scoring", Scoring)
def test_a_rival_changes_neither_a_teams_cells_nor_what_it_reads_in_the_freeze(db, scoring):
    rng = random.Random(f"{scoring} 1")
    play = Play(scoring)
    problems = list(Assignment.objects.order_by("slug"))
    own = [play.send(play.reader, problem, ("Wrong answer", 0, None)) for problem in problems]
    own += [play.send(play.reader, problem, any_result(rng)) for problem in problems]
    cells = play.cells()

    Activity.objects.update(freeze_at=database_now(), closes_at=database_now() + timedelta(hours=1))
    frozen = [play.send(play.rival, problem, ("Wrong answer", 0, None)) for problem in problems]
    before = play.read(own[::2])
    for result in (("Accepted", 30, 30), any_result(rng), any_result(rng)):
        for sent in frozen:
            queue.rejudge(sent, by="user:1", reason="A doubt")
            play.judge(result)
        assert play.read(own[::2]) == before, result
        assert play.cells() == cells, result

    rulings.disqualify(play.rival.id, by="user:1", reason="Copied")
    assert play.cells() == cells
