"""Test how a ranking reads submissions, also when it previews another attempt."""

from datetime import timedelta

import pytest

from contests.models import Assignment
from contests.models.problems import EarlierWorth, OwnJudge
from contests.scoreboard.submissions import Reading, as_judged_by, read_submissions
from contests.standings.points import Measure
from judging import queue
from judging.models import Result

BY = {"by": "user:1", "reason": "the jury's decision"}


@pytest.fixture
def reading(cup):
    cup.at("running")
    lane = str(Assignment.objects.get().lane_id)
    return Reading((lane,), {lane: None}, combines_subtasks=True)


def read(team, reading):
    return read_submissions([str(team.id)], reading)[str(team.id)]


def test_a_team_has_its_own_submissions_to_the_contests_problems_the_oldest_first(cup, reading):
    cup.judged(cup.ravens, "Wrong answer", score=40, props={"groupScores": [40, 0]})
    cup.judged(cup.otters, "Runtime error")
    cup.sent(cup.ravens)

    found = [(sent.verdict, sent.subtasks) for sent in read(cup.ravens, reading)]

    assert found == [("Wrong answer", (40, 0)), (None, ())]
    assert read(cup.ravens, reading._replace(combines_subtasks=False))[0].subtasks == ()
    assert read(cup.ravens, reading._replace(lanes=())) == []


def test_another_attempt_replaces_a_runners_result_and_no_verdict_by_hand(cup, reading):
    submission = cup.judged(cup.ravens, "Wrong answer", score=40, props={"groupScores": [40, 0]})
    (at_first,) = read(cup.ravens, reading)
    first_job = Result.objects.get().job_id
    queue.rejudge(submission.id, **BY)
    cup.judge("Accepted", score=100, most=100)
    (now,) = read(cup.ravens, reading)
    by_hand = now._replace(by_hand=True)

    assert as_judged_by([now], {now.id: first_job}, reading) == [at_first]
    assert as_judged_by([now], {now.id: None}, reading) == [now.unjudged()]
    assert as_judged_by([now], {}, reading) == [now]
    assert as_judged_by([by_hand], {now.id: first_job}, reading) == [by_hand]


@pytest.mark.parametrize(
    ("microseconds", "own_verdict", "measure"),
    [(0, "Accepted", ""), (1, None, Measure.EARLIER)],
    ids=["reported since", "reported before"],
)
def test_another_attempt_follows_the_rule_of_its_own_time(cup, reading, microseconds, own_verdict, measure):
    cup.judged(cup.ravens, "Accepted")
    result = Result.objects.get()
    since = result.created_at + timedelta(microseconds=microseconds)
    of_problem = {"activity": cup.activity, "lane_id": reading.lanes[0], "since": since}
    OwnJudge.objects.create(**of_problem)
    EarlierWorth.objects.create(**of_problem, max_score=20, points=100, ignores_scaling=False)
    (stored,) = read(cup.ravens, reading)

    (replaced,) = as_judged_by([stored], {stored.id: result.job_id}, reading)

    assert (stored.own_verdict, stored.measure) == (own_verdict, measure)
    assert replaced == stored
