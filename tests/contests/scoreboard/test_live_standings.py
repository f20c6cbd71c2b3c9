"""Standings that are updated from what changed are those that the pure function computes from everything."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from random import Random

import psycopg
import pytest
from django.db import OperationalError, connection, connections, transaction

from config.shared.database import database_now
from contests.models import Activity, ManualGrade, ManualVerdict, Participant
from contests.scoreboard import changes, live
from contests.scoreboard.board import RECENTLY, assignments_of, board_of, rules_of
from contests.scoreboard.submissions import points_of
from contests.standings import compute
from contests.standings.compute import MINUTE, Scoring
from contests.standings.points import identify_subtasks
from contests.standings.without_facts import ProblemWithoutFacts
from contests.visibility.access import EVERYTHING
from judging.models import LedgerRecord, Problem, Result, Submission
from judging.models.counting import Counting
from tests.factories import ActivityFactory
from tests.support.jobs.ledger import damage
from tests.support.scenes.changing_contest import ChangingContest


def whole_contest(activity):
    """Return the arguments of the pure function, read without the scoreboard's own queries."""
    rules, sent = rules_of(activity, activity.opens_at), []
    props, manual = dict(Result.objects.values_list("job", "props")), {one.submission_id: one for one in ManualVerdict.objects.all()}
    for one in Submission.objects.filter(deleted_at=None, excluded_at=None).annotate(told=Counting("id")).order_by("created_at", "id"):
        team, lane, at, told = str(one.author), str(one.lane_id), one.created_at - activity.opens_at, one.told
        verdict, score, scores, max_score = told.verdict, told.score, points_of(props.get(told.job, "")), told.max_score
        if ruling := manual.get(one.id):
            verdict, score, scores, max_score = ruling.verdict, ruling.score, ruling.subtasks, ruling.max_score
        subtasks = identify_subtasks(scores, score, version=str(one.version_id), facts=None)
        judged = verdict, score, tuple(subtasks.values()), max_score, ruling is not None, tuple(subtasks)
        sent.append(compute.Submission(team, lane, rules.late_at(team, lane, at) if one.late else at, *judged))
    found = Participant.objects.filter(disqualification=None)
    teams = [compute.Team(str(one.id), one.name, frozenset(one.groups), one.ranked, one.penalty_minutes * MINUTE) for one in found]
    return rules, list(assignments_of(activity)), teams, sent


def with_problems(whole):
    rules, tasks, teams, sent = whole
    return rules, [ProblemWithoutFacts(str(task.lane_id), task.points) for task in tasks], teams, sent


def marked(row, whole, *, hidden_from, grades, **_):
    """Return a row with its solved problems."""
    rules, problems, _, sent = whole
    tries = compute.counted(rules, sent, {row.team.id}, None)
    judged = [one for one in tries if not compute.is_pending(one, hidden_from)]
    solving = set(compute.solutions(rules, problems, tries, hidden_from))
    return compute.with_solved(rules, problems, row, judged, solving=solving, grades=[one for one in grades if one.team == row.team.id])


def check(activity, whole, *, now, frozen, group):
    board = board_of(activity, replace(EVERYTHING, frozen_since=frozen), now=now, group=group)
    view = {"hidden_from": frozen and frozen - activity.opens_at, "group": group}
    whole = with_problems(whole)
    graded = ManualGrade.objects.values_list("team", "assignment__lane", "at", "points", "max_score")
    view["grades"] = [compute.Grade(str(team), str(lane), at - activity.opens_at, *points) for team, lane, at, *points in graded]
    table = compute.standings(*whole, **view)
    until = now.replace(second=0, microsecond=0) - RECENTLY - activity.opens_at
    before = {row.team.id: row.rank for row in compute.standings(*whole, **view, until=until).rows}
    schools = {str(team): name for team, name in Participant.objects.values_list("id", "affiliation")}
    rows = sorted(table.rows, key=lambda row: (compute.merit(whole[0], row), schools[row.team.id]))
    if board.has_points:
        rows = [marked(row, whole, **view) for row in rows]

    assert list(board.rows) == [board.row_of(row.team.id) for row in rows] == rows
    assert board.table.first == table.first
    places = [(one.rank, max(0, (before[one.team.id] or 0) - (one.rank or 0))) for one in rows]
    for some in (slice(None), slice(1, None), slice(1, None, 2)):
        assert board.rows.ranks_and_gains(range(len(rows))[some]) == places[some]
    assert board.head == [(one, sum(row.cells[one.id].solved for row in rows if row.rank)) for one in board.balloons]
    assert board.has_results == any(row.solved or row.score for row in rows)


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.exhaustive) for seed in range(1, 5))])
def test_after_any_changes_every_process_has_the_ranking_of_the_pure_function(transactional_db, monkeypatch, seed):
    random = Random(seed)
    contest, memories = ChangingContest(random, list(Scoring)[seed % len(Scoring)]), [{}, {}]
    for _ in range(60):
        contest.step()
        monkeypatch.setattr(live, "_contests", memories[random.random() < 0.2])
        activity = Activity.objects.get()
        whole, freeze = whole_contest(activity), contest.start + 60 * MINUTE
        for frozen, group in random.sample([(None, None), (freeze, None), (None, "north")], 2):
            check(activity, whole, now=contest.moment(), frozen=frozen, group=group)


def solved(cup):
    return {row.team.name: row.solved for row in board_of(cup.activity, EVERYTHING, now=database_now()).rows}


@pytest.fixture
def watched(cup):
    """A running contest whose ranking this process has in memory."""
    cup.at("running")
    assert solved(cup) == {"Otters": 0, "Ravens": 0}
    return cup


def test_a_verdict_reads_and_computes_one_team_and_leaves_an_earlier_board_as_it_was(watched):
    now, otters = database_now(), str(watched.otters.id)
    before = board_of(watched.activity, EVERYTHING, now=now)

    watched.judged(watched.ravens, "Accepted")

    after = board_of(watched.activity, EVERYTHING, now=now)
    assert after.rows.entries[otters] is before.rows.entries[otters]
    assert [[row.solved for row in board.rows] for board in (before, after)] == [[0, 0], [1, 0]]
    assert before.table.first == {}


def test_an_open_transaction_delays_no_later_one_and_is_not_missed(watched):
    with psycopg.connect(**connection.get_connection_params()) as slow:
        slow.execute("SET CONSTRAINTS ALL IMMEDIATE; UPDATE contests_participant SET name = 'Voles' WHERE name = 'Otters'")
        watched.judged(watched.ravens, "Accepted")
        assert solved(watched) == {"Otters": 0, "Ravens": 1}

    assert solved(watched) == {"Voles": 0, "Ravens": 1}


def test_what_is_rolled_back_was_seen_by_its_own_transaction_alone(watched):
    with transaction.atomic():
        Participant.objects.filter(name="Otters").update(name="Voles")
        assert "Voles" in solved(watched)
        transaction.set_rollback(True)

    assert solved(watched) == {"Otters": 0, "Ravens": 0}


def test_a_transaction_with_an_old_snapshot_gets_the_ranking_of_that_moment(watched):
    with transaction.atomic(), connection.cursor() as cursor, ThreadPoolExecutor(1) as other:
        cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        other.submit(lambda: (watched.judged(watched.ravens, "Accepted"), solved(watched), connections.close_all())).result()
        assert solved(watched)["Ravens"] == 0

    assert solved(watched)["Ravens"] == 1


def test_what_a_restore_takes_away_leaves_the_scoreboard(watched):
    backup = LedgerRecord.objects.latest("id").id
    Participant.objects.filter(name="Otters").update(name="Voles")
    assert "Voles" in solved(watched)

    damage("UPDATE contests_participant SET name = 'Otters' WHERE name = 'Voles'")
    damage("DELETE FROM judging_ledgerrecord WHERE id > %s", backup)
    damage("SELECT setval(pg_get_serial_sequence('judging_ledgerrecord', 'id'), %s)", backup)
    watched.judged(watched.ravens, "Accepted")

    assert solved(watched) == {"Otters": 0, "Ravens": 1}


def test_a_look_that_fails_halfway_loses_no_change(watched, monkeypatch):
    def fail(*_):
        raise OperationalError

    watched.judged(watched.ravens, "Accepted")
    with monkeypatch.context() as patch:
        patch.setattr(live, "read_teams", fail)
        with pytest.raises(OperationalError):
            solved(watched)

    assert solved(watched)["Ravens"] == 1


def test_more_records_than_one_look_reads_lose_no_change(watched, monkeypatch):
    monkeypatch.setattr(changes, "MOST_RECORDS", 2)
    for team in (watched.otters, watched.ravens):
        watched.judged(team, "Accepted")

    assert solved(watched) == {"Otters": 1, "Ravens": 1}


def test_a_problem_that_is_renamed_in_the_library_has_its_new_title(watched):
    Problem.objects.update(title="Level crossing")

    assert board_of(watched.activity, EVERYTHING, now=database_now()).balloons[0].title == "Level crossing"


def test_a_process_forgets_the_contest_that_was_read_longest_ago(transactional_db, monkeypatch):
    monkeypatch.setattr(live, "MOST_CONTESTS", 2)
    first, second, third = ActivityFactory.create_batch(3)

    for contest in (first, second, first, third):
        board_of(contest, EVERYTHING, now=database_now())

    assert set(live._contests) == {first.id, third.id}
