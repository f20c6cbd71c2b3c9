"""Retries, alerts, and what a receiver cannot do to the site."""

import json
from datetime import timedelta

import pytest
from django.core import serializers
from django.db.models import F

from config.shared.database import database_now
from contests.models import Webhook, WebhookMessage
from contests.webhooks import managing, posting
from contests.webhooks import sender as senders
from contests.webhooks.upkeep import alerts_of_webhooks, delete_old_messages
from judging import queue
from judging.health.current_alerts import current_alerts
from tests.support.patience import until
from tests.support.webhooks import receiving

pytestmark = pytest.mark.slow


def let_pass(time):
    WebhookMessage.objects.update(due_at=F("due_at") - time, failing_since=F("failing_since") - time, created_at=F("created_at") - time)
    Webhook.objects.update(failing_since=F("failing_since") - time)


def alerts():
    return [alert.kind for alert in alerts_of_webhooks(database_now())]


def stored():
    return serializers.serialize("json", [*Webhook.objects.all(), *WebhookMessage.objects.all()])


def test_a_message_is_retried_for_a_day_with_one_id_and_can_be_sent_again(cup, receiver):
    receiver.status = 500
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    assert (receiver.news(), alerts()) == ([], [])

    waited = timedelta()
    while (message := WebhookMessage.objects.get()).state == "waiting":
        pause = message.due_at - database_now()
        waited += pause
        let_pass(pause)
        receiver.news()
    assert timedelta(hours=23.9) < waited < timedelta(hours=25)
    assert {id_ for id_, _ in receiver.got} == {str(message.id)}
    assert [attempt["status"] for attempt in message.attempts] == [500] * len(receiver.got)
    [alert] = [alert for alert in current_alerts() if alert.kind == "webhook-failing"]
    assert alert.red
    assert "secret-path" not in alert.words

    receiver.status = 204
    cup.judged(cup.ravens, "Accepted")
    receiver.news()
    assert alerts() == ["webhook-missed"]

    managing.send_again(receiver.webhook.id, WebhookMessage.objects.filter(state="failed"))
    assert (len(receiver.news()), alerts()) == (1, [])


def test_a_receiver_that_is_back_gets_all_that_waits(cup, receiver):
    receiver.status = 503
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    let_pass(timedelta(hours=2))
    receiver.news()

    receiver.status = 204
    cup.judged(cup.ravens, "Accepted")

    assert len(receiver.news()) == 2


def test_no_redirect_is_followed_and_neither_answer_nor_secret_is_stored(cup, receiver):
    receiver.status = 307
    cup.judged(cup.otters, "Accepted")

    receiver.news()

    assert len(receiver.requests) == 1
    assert "A redirect is not followed" in Webhook.objects.get().last_failure
    assert "private words" not in stored()
    assert receiver.secret.removeprefix("whsec_") not in stored()


def test_another_secret_key_sends_nothing_until_there_is_a_new_secret(cup, receiver, settings):
    settings.SECRET_KEY = "another" * 8
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    assert receiver.requests == []
    assert "New secret" in Webhook.objects.get().last_failure

    receiver.secret = managing.replace_secret(receiver.webhook.id)
    let_pass(timedelta(seconds=5))

    assert len(receiver.news()) == 1


def test_a_silent_receiver_is_a_failed_attempt(cup, receiver, monkeypatch):
    monkeypatch.setattr(posting, "ANSWER_SECONDS", 0.2)
    receiver.answering.clear()
    cup.judged(cup.otters, "Accepted")

    receiver.news()

    assert Webhook.objects.get().last_failure == "No answer came within 0.2 seconds."


def test_a_receiver_that_hangs_delays_no_other(cup, receiver, monkeypatch):
    monkeypatch.setattr(senders, "SEARCH_SECONDS", 0.05)
    monkeypatch.setattr(posting, "ANSWER_SECONDS", 600)
    receiver.answering.clear()
    sender = senders.Sender()
    with receiving() as other:
        other.register()
        sender.start()
        try:
            cup.judged(cup.otters, "Accepted")
            until(lambda: receiver.requests)
            cup.judged(cup.ravens, "Accepted")
            until(lambda: len(other.got) == 2)
            assert receiver.got == []
            receiver.answering.set()
            until(lambda: len(receiver.got) == 2)
        finally:
            sender.stop()
    until(lambda: not Webhook.objects.exclude(sender=None).exists())


def test_a_webhook_that_no_server_follows_is_an_alert(receiver):
    Webhook.objects.update(followed_at=F("followed_at") - timedelta(minutes=6))

    assert alerts() == ["webhook-unsent"]


def test_pruning_keeps_the_last_message_about_a_submission(cup, receiver):
    sent = cup.judged(cup.otters, "Accepted")
    receiver.news()
    queue.rejudge(sent.id, by="user:1", reason="New tests")
    cup.judge("Wrong answer")
    receiver.news()
    let_pass(timedelta(days=31))

    delete_old_messages()

    assert "Wrong answer" in json.dumps(WebhookMessage.objects.get().data)
