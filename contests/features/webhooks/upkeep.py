"""Say which webhooks need a person, and delete old messages. Every command imports this, so keep it light."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse_lazy

from config.shared.database import Clock
from config.shared.prepared import prepared
from contests.models import MessageState, Participant, Webhook, WebhookMessage
from judging.alerts import Alert, Kind, Link, source
from judging.capacity import Survey
from judging.models import AlertFacts, Maintenance
from judging.text import many

PATIENCE = timedelta(minutes=5)
"""A receiver that is only restarted raises no alert."""
KEPT_FOR = timedelta(days=30)
UNDELIVERED = Q(state__in=[MessageState.WAITING, MessageState.FAILED])
FAILING = UNDELIVERED & Q(failing_since__isnull=False)


class Failure(NamedTuple):
    since: datetime
    words: str


def failure_of(webhook: Webhook) -> Failure | None:
    """Return the failure of the message that has failed longest, even if others arrive."""
    oldest = webhook.messages.filter(FAILING).order_by("failing_since").first()
    if oldest is None or oldest.failing_since is None:
        return None
    return Failure(oldest.failing_since, webhook.last_failure or oldest.attempts[-1]["failure"])


def _still_undelivered(ended: AlertFacts, survey: Survey) -> str:
    webhook = Webhook.objects.filter(id=ended.subject).first()
    if webhook is None:
        return "The webhook was deleted."
    if webhook.paused_because or failure_of(webhook) or survey.now - webhook.followed_at > PATIENCE:
        return "Its messages still do not arrive."
    is_given_up = webhook.messages.filter(state=MessageState.GIVEN_UP, is_latest=True).exists()
    return "Some of its messages were given up." if is_given_up else ""


PAUSED = Kind("webhook-paused", Link("its page"), "a-webhook-fails", _still_undelivered)
UNSENT = replace(PAUSED, name="webhook-unsent", hidden_by_maintenance=True)
MISSED = replace(PAUSED, name="webhook-missed")
KEEPS_FAILING = replace(PAUSED, name="webhook-failing")


@prepared
def _all_webhooks() -> QuerySet[Webhook]:
    return Webhook.objects.all()


@source("webhooks", PAUSED, UNSENT, MISSED, KEEPS_FAILING)
def alerts_of_webhooks(survey: Survey) -> Iterator[Alert]:
    for webhook in _all_webhooks():
        failure = failure_of(webhook)
        is_unsent = survey.now - webhook.followed_at > PATIENCE
        if webhook.paused_because:
            words = f"The webhook {webhook} is paused. {webhook.get_paused_because_display()}"
            remedy = "If this site should send messages to that receiver, choose Resume. Otherwise delete the webhook."
            yield _alert(webhook, PAUSED, words, remedy)
        elif is_unsent and survey.installation.level != Maintenance.CLOSED:
            words = f"No server sends the messages of the webhook {webhook}."
            remedy = "Run a server whose ASSIZE_TICKER_SECONDS is not 0. If one is already running, look for the cause in its log."
            yield _alert(webhook, UNSENT, words, remedy, since=webhook.followed_at)
        elif failure and survey.now - failure.since > PATIENCE:
            yield _alert_of_failure(webhook, failure)


def _alert_of_failure(webhook: Webhook, failure: Failure) -> Alert:
    failed = webhook.messages.filter(state=MessageState.FAILED).count()
    if failed and not webhook.failing_since:
        words = f"The webhook {webhook} did not get {many(failed, 'message')} within a day."
        return _alert(webhook, MISSED, words, "Choose Send again, or Give up.")
    words = f"The webhook {webhook} keeps failing. {failure.words}"
    remedy = "Fix the receiver and choose Send again, choose Give up, or delete the webhook."
    return _alert(webhook, KEEPS_FAILING, words, remedy, since=failure.since)


def _alert(webhook: Webhook, kind: Kind, words: str, remedy: str, *, since: datetime | None = None) -> Alert:
    page = reverse_lazy("admin:contests_webhook_change", args=[webhook.id])
    concerns = frozenset([webhook.activity_id] if webhook.activity_id else [])
    return Alert(kind, words, remedy, str(webhook.id), since=since, address=page, concerns=concerns)


def delete_old_messages() -> None:
    """Delete old messages that a later one has replaced, and any that was written while its team was erased."""
    replaced = WebhookMessage.objects.filter(is_latest=False, created_at__lt=Clock() - KEPT_FOR)
    replaced.exclude(state=MessageState.WAITING).delete()
    WebhookMessage.objects.exclude(Exists(Participant.objects.filter(id=OuterRef("team_id")))).delete()


def paused_by_restore() -> str:
    count = Webhook.objects.count()
    if not count:
        return ""
    return f"Paused {many(count, 'webhook')}. If this site replaces the one that was backed up, choose Resume under Advanced, Webhooks."
