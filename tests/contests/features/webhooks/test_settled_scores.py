"""A webhook with points says whether they are settled, and is sent again when that changes."""

import pytest

from contests.features.webhooks import managing
from contests.features.webhooks.scores import QUIET_AT_ONCE, contests_to_recheck
from contests.features.webhooks.sender import Sender
from contests.models import Activity, WebhookMessage
from tests import factories
from tests.support.harness.patience import until
from tests.support.scenes.grading import Teacher


@pytest.fixture
def teacher(cup, receiver):
    managing.delete_webhook(receiver.webhook.id)
    receiver.register(scores=True)
    return Teacher(cup)


def scores_in(payloads):
    return [(one["data"]["points"], one["data"]["settled"]) for one in payloads if one["type"] == "score.set"]


def told(receiver):
    return scores_in(receiver.news())


def judged(cup, receiver, points):
    cup.sent(cup.otters)
    cup.judge("Accepted" if points else "Wrong answer", score=points, most=100)
    return told(receiver)


@pytest.mark.parametrize(("answer", "points"), [("apply", 100), ("cancel", 0)])
def test_a_pupil_who_failed_on_a_replaced_test_has_no_settled_zero(cup, teacher, receiver, answer, points):
    assert judged(cup, receiver, 0) == []

    teacher.correct_tests()
    assert told(receiver) == [(0, False)]
    teacher.wait()
    cup.judge("Accepted", score=100, most=100)
    assert told(receiver) == []

    teacher.answer(answer)
    teacher.wait()
    assert told(receiver) == [(points, True)]


def test_the_same_points_are_sent_again_when_a_rejudging_applies_itself(cup, teacher, receiver):
    assert judged(cup, receiver, 100) == [(100, True)]
    teacher.set_limit(9)
    assert told(receiver) == [(100, False)]

    teacher.wait()
    cup.judge("Accepted", score=100, most=100)
    teacher.wait()

    assert told(receiver) == [(100, True)]


def test_points_are_not_settled_while_a_submission_waits(cup, teacher, receiver):
    cup.sent(cup.otters)
    assert told(receiver) == [(0, False)]

    cup.judge("Wrong answer", score=0, most=100)

    assert told(receiver) == [(0, True)]


def test_settled_points_that_an_earlier_release_has_told_are_not_sent_again(cup, teacher, receiver):
    judged(cup, receiver, 100)
    message = WebhookMessage.objects.get(type="score.set")
    del message.data["settled"]
    message.save()

    assert judged(cup, receiver, 0) == []
    teacher.correct_tests()
    assert told(receiver) == [(100, False)]


def test_of_many_ended_contests_a_round_takes_the_changed_one_and_a_few_others(cup, teacher, receiver):
    for _ in range(QUIET_AT_ONCE + 3):
        factories.ActivityFactory()
    cup.at("results shown")
    Activity.objects.update(opens_at=cup.activity.opens_at, closes_at=cup.activity.closes_at)
    teacher.correct_tests()

    first, *others = contests_to_recheck(receiver.webhook)

    assert (first, len(others)) == (cup.activity.id, QUIET_AT_ONCE)


def test_a_server_finds_a_change_of_which_the_ledger_has_no_record(cup, teacher, receiver):
    judged(cup, receiver, 100)
    teacher.correct_tests()
    sender = Sender()

    sender.start()
    try:
        until(lambda: scores_in(payload for _, payload in receiver.got) == [(100, True), (100, False)])
    finally:
        sender.stop()
