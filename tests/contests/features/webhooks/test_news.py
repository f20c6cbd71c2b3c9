"""What a webhook is told, and what it is not."""

import pytest
from django.db import connections

from contests.features.webhooks import following, managing
from contests.features.webhooks.following import Position
from contests.models import Assignment, Webhook, WebhookMessage
from contests.submissions import rulings
from contests.submissions.erase import erase_participant
from judging import queue, rejudging
from judging.models import Job, present_version
from judging.queue import NewSubmission, Report
from judging.queue.exclude import exclude, include
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.queue import report

JURY = {"by": "user:1", "reason": "An appeal"}
SET, REMOVED, GIVEN_UP = "verdict.set", "verdict.removed", "submission.given_up"


def told(receiver):
    return [(payload["type"], payload["data"].get("verdict")) for payload in receiver.news()]


def on_hold(cup, sent, verdict):
    held = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted("New tests", aside=True))
    queue.sweep()
    cup.judge(verdict)
    return held


@pytest.fixture(params=["told before", "older than the webhook"])
def accepted(request, cup, receiver):
    sent = cup.judged(cup.otters, "Accepted")
    if request.param == "told before":
        assert told(receiver) == [(SET, "Accepted")]
    else:
        managing.delete_webhook(receiver.webhook.id)
        receiver.register()
        assert told(receiver) == []
    return sent


@pytest.mark.quick
def test_a_verdict_arrives_once_signed_and_with_only_ids(cup, receiver):
    sent = cup.sent(cup.otters)
    assert receiver.news() == []

    cup.judge("Accepted", score=40, most=100)

    [payload] = receiver.news()
    ids = {"submissionId": str(sent.id), "teamId": str(cup.otters.id), "activity": "cup", "problem": "A"}
    result = {"verdict": "Accepted", "score": 40, "maxScore": 100, "byHand": False, "practice": False}
    assert payload == {"type": SET, "timestamp": payload["timestamp"], "data": ids | result}
    assert receiver.news() == []


def test_a_result_on_hold_is_told_when_it_is_applied_and_when_that_is_undone(cup, receiver, accepted):
    held = on_hold(cup, accepted, "Wrong answer")
    assert told(receiver) == []

    rejudging.apply(held, by="user:1")
    assert told(receiver) == [(SET, "Wrong answer")]

    rejudging.undo(held, by="user:1")
    assert told(receiver) == [(SET, "Accepted")]


def test_a_discarded_rejudging_is_never_told(cup, receiver, accepted):
    rejudging.cancel(on_hold(cup, accepted, "Wrong answer"), by="user:1")

    assert told(receiver) == []


def test_a_verdict_by_hand_is_told_and_hides_the_runners_until_it_is_taken_back(cup, receiver, accepted):
    rulings.set_verdict(accepted.id, verdict="Wrong answer", points=[0], max_score=None, **JURY)
    assert [payload["data"]["byHand"] for payload in receiver.news()] == [True]

    queue.rejudge(accepted.id, **JURY)
    cup.judge("Time limit exceeded")
    assert told(receiver) == []

    rulings.restore_verdict(accepted.id, by="user:1")
    assert told(receiver) == [(SET, "Time limit exceeded")]


@first_in_gate("how", ["void", "exclude", "delete"])
def test_a_removed_verdict_is_told(receiver, accepted, how):
    if how == "void":
        queue.void(Job.objects.get().id, **JURY)
    else:
        {"exclude": exclude, "delete": queue.delete_submission}[how](accepted.id, **JURY)

    assert told(receiver) == [(REMOVED, None)]


def test_a_verdict_that_does_not_count_is_told_when_it_begins_to(cup, receiver):
    sent = cup.sent(cup.otters)
    cup.judge("Accepted")
    exclude(sent.id, **JURY)
    assert told(receiver) == []

    include(sent.id, **JURY)
    assert told(receiver) == [(SET, "Accepted")]


def test_a_rejudge_with_the_same_result_is_no_news(cup, receiver):
    sent = cup.judged(cup.otters, "Accepted")
    receiver.news()

    queue.rejudge(sent.id, **JURY)
    cup.judge("Accepted")

    assert told(receiver) == []


def test_each_attempt_that_ends_without_a_verdict_is_told(cup, receiver):
    sent = cup.sent(cup.otters)
    report(factories.claimed(factories.box()), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="No disk"))
    assert [(payload["type"], payload["data"]["state"]) for payload in receiver.news()] == [(GIVEN_UP, "failed")]

    queue.rejudge(sent.id, **JURY)
    assert told(receiver) == []
    report(factories.claimed(factories.box()), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="No disk"))
    assert told(receiver) == [(GIVEN_UP, None)]

    queue.cancel(Job.objects.get(submission=cup.sent(cup.ravens)).id, **JURY)
    assert [payload["data"]["state"] for payload in receiver.news()] == ["cancelled"]


def test_work_without_a_team_and_other_contests_are_not_told(cup, receiver):
    problem = Assignment.objects.get()
    queue.submit(NewSubmission(lane=problem.lane_id, version=present_version(problem).id, files=()), actor="user:1")
    cup.judge("Accepted")
    assert told(receiver) == []

    receiver.register(factories.ActivityFactory())
    cup.judged(cup.otters, "Accepted")
    assert told(receiver) == []


def test_an_erased_team_leaves_no_message(cup, receiver, accepted):
    cup.judged(cup.otters, "Wrong answer")

    erase_participant(cup.otters.id, **JURY)

    assert told(receiver) == []
    assert not WebhookMessage.objects.exists()


def test_an_older_open_transaction_delays_nothing_and_loses_nothing(cup, receiver):
    early = cup.judged(cup.otters, "Accepted")
    receiver.news()
    other = connections.create_connection("default")
    with other.cursor() as cursor:
        cursor.execute("BEGIN")
        cursor.execute(
            "INSERT INTO contests_manualverdict (id, activity_id, submission_id, verdict, score, subtasks, reason, by, at)"
            " VALUES (gen_random_uuid(), %s, %s, 'Wrong answer', 0, '{}', 'An appeal', 'user:1', now())",
            [cup.activity.id, early.id],
        )
        cursor.execute("SET CONSTRAINTS ALL IMMEDIATE")
        cup.judged(cup.ravens, "Accepted")
        assert told(receiver) == [(SET, "Accepted")]
        cursor.execute("COMMIT")
    other.close()

    assert told(receiver) == [(SET, "Wrong answer")]


def test_a_position_from_a_server_with_higher_numbers_misses_nothing(cup, receiver):
    position = Position(*receiver.webhook.position)._replace(snapshot="9000000000:9000000000:", server="another")
    Webhook.objects.update(position=list(position))

    cup.judged(cup.otters, "Accepted")

    assert told(receiver) == [(SET, "Accepted")]


def test_a_long_way_behind_is_caught_up_in_steps(cup, receiver, monkeypatch):
    monkeypatch.setattr(following, "MOST_RECORDS", 2)
    for team in (cup.otters, cup.ravens):
        cup.judged(team, "Accepted")

    steps = [len(receiver.news()) for _ in range(5)]

    assert (max(steps), sum(steps)) == (1, 2)


def test_records_that_are_read_twice_give_one_message(cup, receiver):
    cup.judged(cup.otters, "Accepted")
    receiver.news()

    Webhook.objects.update(position=receiver.webhook.position)

    assert told(receiver) == []
