"""Retries, alerts, and what a receiver cannot do to the site."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from django.core import serializers
from django.db.models import F
from django.urls import reverse
from django.utils.http import http_date

from config.shared.database import database_now
from contests.features.webhooks import managing, posting
from contests.features.webhooks import sender as senders
from contests.features.webhooks.upkeep import alerts_of_webhooks, delete_old_messages
from contests.models import Webhook, WebhookMessage
from judging import queue
from judging.alerts.current import current_alerts
from judging.alerts.news import news_for
from judging.capacity.survey import Survey
from judging.models import AlertFacts
from tests.factories import StaffFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.pages.reading import words
from tests.support.services.webhooks import receiving


def let_pass(time):
    WebhookMessage.objects.update(due_at=F("due_at") - time, failing_since=F("failing_since") - time, created_at=F("created_at") - time)
    Webhook.objects.update(
        failing_since=F("failing_since") - time,
        quiet_until=F("quiet_until") - time,
        previous_until=F("previous_until") - time,
    )


def alerts():
    return [alert.kind.name for alert in alerts_of_webhooks.find(Survey())]


def stored():
    return serializers.serialize("json", [*Webhook.objects.all(), *WebhookMessage.objects.all()])


@pytest.mark.exhaustive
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
    [alert] = [alert for alert in current_alerts() if alert.kind.name == "webhook-failing"]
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


@pytest.fixture
def administrator():
    return logged_in(StaffFactory(role="administrator"))


def listed(administrator):
    [webhook] = administrator.get("/api/v1/webhooks").json()["webhooks"]
    return webhook


@pytest.mark.parametrize(
    ("status", "header", "seconds"),
    [(429, "120", 120), (503, "date", 600), (429, "9" * 500, 3600), (429, "soon", 60), (429, None, 60)],
    ids=["seconds", "date", "for ever", "nonsense", "none"],
)
def test_all_messages_wait_as_long_as_the_receiver_asks(cup, receiver, status, header, seconds):
    cup.judged(cup.otters, "Accepted")
    date = http_date(datetime.now(UTC).timestamp() + seconds)
    receiver.status, receiver.retry_after = status, date if header == "date" else header
    receiver.news()
    receiver.status = 204
    cup.judged(cup.ravens, "Accepted")

    let_pass(timedelta(seconds=seconds - 30))
    assert receiver.news() == []

    let_pass(timedelta(seconds=30))
    assert len(receiver.news()) == 2


def test_after_410_nothing_is_sent_or_lost_until_it_is_resumed(cup, receiver, administrator):
    receiver.status = 410
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    receiver.status = 204
    cup.judged(cup.ravens, "Accepted")
    let_pass(timedelta(days=2))

    assert (receiver.news(), alerts()) == ([], ["webhook-paused"])
    assert listed(administrator)["pausedBecause"] == "gone"
    page = administrator.get(reverse("admin:contests_webhook_change", args=[receiver.webhook.id]))
    assert "answered 410, which asks" in words(page)

    administrator.post(reverse("admin:contests_webhook_resume", args=[receiver.webhook.id]))
    assert (len(receiver.news()), alerts()) == (2, [])


@pytest.mark.parametrize("page", ["webhook", "webhookmessage"])
def test_one_message_that_keeps_failing_shows_until_it_is_given_up(cup, receiver, administrator, page):
    receiver.status = 500
    cup.judged(cup.otters, "Wrong answer")
    receiver.news()
    refused = WebhookMessage.objects.get()
    WebhookMessage.objects.update(failing_since=F("failing_since") - timedelta(minutes=6))
    WebhookMessage.objects.update(due_at=F("due_at") + timedelta(minutes=6))
    receiver.status = 204
    cup.judged(cup.ravens, "Accepted")
    assert len(receiver.news()) == 1

    assert alerts() == ["webhook-failing"]
    assert listed(administrator)["lastFailure"] == "The receiver answered 500."
    assert datetime.fromisoformat(listed(administrator)["failingSince"]) < refused.created_at

    row = receiver.webhook if page == "webhook" else refused
    administrator.post(reverse(f"admin:contests_{page}_give_up", args=[row.id]))
    let_pass(timedelta(days=40))
    assert (receiver.news(), alerts()) == ([], [])
    assert "failingSince" not in listed(administrator)


@first_in_gate("changes", [1, 2])
def test_both_secrets_sign_for_a_day(cup, receiver, changes):
    old = receiver.secret
    for _ in range(changes):
        new = managing.replace_secret(receiver.webhook.id)

    def is_accepted_with(secret):
        receiver.secret = secret
        cup.judged(cup.otters, "Accepted")
        return bool(receiver.news())

    let_pass(timedelta(hours=23))
    assert [is_accepted_with(old), is_accepted_with(new)] == [True, True]
    let_pass(timedelta(hours=1))
    assert [is_accepted_with(new), is_accepted_with(old)] == [True, False]


@pytest.mark.parametrize(
    ("status", "why"), [(204, ""), (410, "Its messages still do not arrive."), (None, "Its messages still do not arrive.")]
)
def test_a_failing_webhook_is_resolved_only_when_its_messages_arrive(cup, receiver, status, why):
    receiver.status = 500
    cup.judged(cup.otters, "Accepted")
    receiver.news()
    let_pass(timedelta(minutes=9))

    if status:
        receiver.status = status
        receiver.news()
    else:
        Webhook.objects.update(followed_at=F("followed_at") - timedelta(minutes=9))

    subject = str(receiver.webhook.id)
    told = AlertFacts(f"webhook-failing {subject}", "It keeps failing.", "webhook-failing", subject)
    [ending] = news_for({told.key: told}, {}).ended
    assert ending.why_not_fixed == why
