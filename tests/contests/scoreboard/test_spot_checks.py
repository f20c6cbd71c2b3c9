"""A process compares its ranking with the database now and then, so that no missed change can last."""

from dataclasses import replace
from itertools import count
from random import Random

import pytest
from django.test import Client
from structlog.testing import capture_logs

from config.shared.database import database_now
from contests.models import Activity, Participant
from contests.scoreboard import live, spot_check
from contests.scoreboard.board import board_of
from contests.standings.compute import MINUTE, Scoring
from contests.visibility.access import EVERYTHING
from tests.factories import ParticipantFactory
from tests.support.jobs.ledger import damage
from tests.support.scenes.changing_contest import ChangingContest


class Timer:
    now = 0.0

    def pass_a_round(self):
        self.now += spot_check.ROUND_SECONDS


@pytest.fixture
def timer(monkeypatch):
    made = Timer()
    monkeypatch.setattr(spot_check, "monotonic", lambda: made.now)
    return made


@pytest.fixture
def logged(monkeypatch):
    with capture_logs() as lines:
        monkeypatch.setattr(live, "log", live.structlog.get_logger())
        yield lines


@pytest.fixture
def watched(timer, cup):
    cup.at("running")
    cup.judged(cup.ravens, "Wrong answer")
    shown(cup)
    return cup


def shown(cup):
    board = board_of(cup.activity, EVERYTHING, now=database_now())
    return list(board.rows), board.balloons, board.rules


def repairs(logged):
    return [line["differing"] for line in logged if line["event"] == "scoreboard_repaired"]


@pytest.mark.parametrize(
    "unrecorded",
    [
        "UPDATE judging_result SET verdict = 'Accepted'",
        "UPDATE judging_submission SET excluded_at = now()",
        "UPDATE contests_participant SET name = 'Voles' WHERE name = 'Otters'",
        "DELETE FROM contests_participant WHERE name = 'Otters'",
        "UPDATE contests_activity SET penalty_minutes = 7",
        "UPDATE contests_assignment SET points = 7",
    ],
)
def test_a_change_without_a_record_is_repaired_and_logged_once(watched, timer, logged, unrecorded):
    before = shown(watched)
    damage(unrecorded)
    assert shown(watched) == before

    timer.pass_a_round()
    repaired = shown(watched)
    timer.pass_a_round()
    shown(watched)

    live.forget()
    assert repaired == shown(watched) != before
    assert len(repairs(logged)) == 1


def test_the_page_shows_a_team_that_the_process_had_missed(watched, timer, logged):
    live.live_contest(watched.activity)._replace(str(watched.otters.id), None)
    assert "Otters" not in Client().get("/contests/cup/scoreboard").text

    timer.pass_a_round()

    assert "Otters" in Client().get("/contests/cup/scoreboard").text
    assert repairs(logged) == [[str(watched.otters.id)]]


def test_a_row_that_was_not_computed_again_is_repaired(watched, timer, logged):
    watched.judged(watched.ravens, "Accepted")
    contest = live.live_contest(watched.activity)
    contest.refresh()
    for kept in contest._views.values():
        kept.stale.clear()
    assert shown(watched)[0][0].solved == 0

    timer.pass_a_round()

    assert shown(watched)[0][0].solved == 1
    assert repairs(logged) == [[str(watched.ravens.id)]]


def test_one_look_reads_a_few_teams_and_a_round_reads_all(watched, timer, monkeypatch):
    ParticipantFactory.create_batch(3, activity=watched.activity)
    shown(watched)
    read, asked = spot_check.read_teams, []
    monkeypatch.setattr(spot_check, "TEAMS", 2)
    monkeypatch.setattr(spot_check, "read_teams", lambda contest, teams, *more: asked.append(teams) or read(contest, teams, *more))

    timer.pass_a_round()
    for _ in range(5):
        shown(watched)
        shown(watched)
        timer.now += spot_check.STEP_SECONDS

    assert [len(teams) for teams in asked] == [2, 2, 1]
    assert {team for teams in asked for team in teams} == {str(team.id) for team in Participant.objects.all()}


def test_a_verdict_that_arrives_during_the_comparison_is_no_fault(watched, timer, logged, monkeypatch):
    read = spot_check.read_teams

    def read_then_judge(*arguments):
        found = read(*arguments)
        watched.judged(watched.ravens, "Accepted")
        return found

    monkeypatch.setattr(spot_check, "read_teams", read_then_judge)
    timer.pass_a_round()

    assert shown(watched)[0][0].solved == 1
    assert repairs(logged) == []


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(4))
def test_recorded_changes_never_need_a_repair(transactional_db, monkeypatch, logged, seed):
    seconds = count(step=spot_check.ROUND_SECONDS)
    monkeypatch.setattr(spot_check, "monotonic", lambda: next(seconds))
    contest = ChangingContest(Random(seed), list(Scoring)[seed % len(Scoring)])
    for _ in range(60):
        contest.step()
        for frozen, group in [(None, None), (contest.start + 60 * MINUTE, None), (None, "north")]:
            board_of(Activity.objects.get(), replace(EVERYTHING, frozen_since=frozen), now=contest.moment(), group=group)

    assert repairs(logged) == []
