"""Seeded properties: no team's result changes another team's points, and none from the freeze changes what another team reads."""

import io
import random
import re
from datetime import timedelta

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Activity, Assignment
from contests.problems import packages
from contests.scoreboard.board import board_of
from contests.standings import Scoring
from contests.standings.published import VERSION, table_of
from contests.submissions import rulings
from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from contests.visibility.access import EVERYTHING
from judging import queue
from judging.queue import Report
from tests import factories
from tests.contests.changes.scene import echo_package
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import words
from tests.support.problems.own_types import API, GOLF, Course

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
        self.own_problem = Assignment.objects.get()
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


@first_in_gate("scoring", Scoring)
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


def by_hand(play, rng, sent):
    """Let the teacher give the rival a grade or a verdict, which can be a bonus. Return what was posted."""
    typed = {"points": str(rng.choice([0, 7, 20, 25, 130, 900]))}
    if rng.random() < 0.5:
        address = reverse("jury_grade", args=["course", play.rival.id, play.own_problem.lane_id])
    else:
        address = reverse("admin:judging_submission_set_verdict", args=[rng.choice(sent)])
        typed = rng.choice([typed, {}]) | {"verdict": rng.choice(["Accepted", "Wrong answer"]), "reason": "Read again"}
    # Chance decides whether this changes any points, so it says yes in advance.
    answer = play.course.jury.post(address, typed | {"anyway": "on"})
    assert answer.status_code == 302, words(answer)
    return typed


def as_others_are_graded(play, own):
    """Return the reader's cells, scores, submissions and rows of the exports, with their headings."""
    course = play.course
    tables = [course.jury.get(f"/admin/contest/course/grades.csv{query}").getvalue().decode() for query in ("", "?layout=canvas")]
    rows = [row for table in tables for row in table.splitlines() if play.rival.name not in row]
    scores = course.script.get(f"{API}/teams/{play.reader.id}/scores").json()["scores"]
    told = course.team.get(f"{API}/submissions/{own}").json()
    return play.cells(), rows, scores, told.get("points"), told.get("maxPoints")


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(12))
def test_while_the_judges_maxima_agree_points_by_hand_change_nothing_for_others(transactional_db, seed):
    rng = random.Random(seed)
    play = Play(rng.choice([Scoring.BEST, Scoring.SUBTASKS]))
    most = [20, None, 1, 400][seed % 4]
    full = most or 100
    nothing = [("Compilation error", 0, 1), ("Wrong answer", None, None), ("Wrong answer", 0, None)]
    scored = [("Accepted", full, most), ("Wrong answer", full / 2, most)]
    own = play.send(play.reader, play.own_problem, rng.choice(scored if seed < 8 else nothing))
    sent = [play.send(play.rival, play.own_problem, rng.choice(results)) for results in (scored, nothing)]
    before = as_others_are_graded(play, own)

    for _ in range(6):
        typed = by_hand(play, rng, sent)
        assert as_others_are_graded(play, own) == before, typed
    play.send(play.rival, play.own_problem, ("Accepted", full + 30, None))
    # Until the jury has answered the question about those points, nobody's cell is exported.
    play.course.act("fit_points", answer="leave")
    assert as_others_are_graded(play, own) == before


def test_a_bonus_leaves_the_exported_maximum_and_lets_full_points_solve(transactional_db):
    play = Play(Scoring.BEST)
    third = factories.ParticipantFactory(activity=play.contest)
    for team in (play.reader, play.rival):
        play.send(team, play.own_problem, ("Accepted", 20, 20))

    for team, points in ((play.rival, 25), (third, 20)):
        play.course.jury.post(reverse("jury_grade", args=["course", team.id, play.own_problem.lane_id]), {"points": points}, confirms=True)

    board = board_of(play.contest, EVERYTHING, now=database_now())
    cells = [board.row_of(team.id).cells[str(play.own_problem.lane_id)] for team in (play.reader, play.rival, third)]
    assert [(cell.score, cell.solved) for cell in cells] == [(20, True), (25, True), (20, True)]
    assert "Golf (20)" in play.course.jury.get("/admin/contest/course/grades.csv").getvalue().decode()
