"""Say which webhooks need a person, and delete old messages. Every command imports this, so keep it light."""

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef
from django.urls import reverse_lazy

from config.shared.database import Clock
from contests.models import MessageState, Participant, Webhook, WebhookMessage
from judging.health.alerts import Alert, Mend
from judging.models import Installation, Maintenance
from judging.text import many

PATIENCE = timedelta(minutes=5)
"""A receiver that is only restarted raises no alert."""
KEPT_FOR = timedelta(days=30)


def alerts_of_webhooks(now: datetime) -> Iterator[Alert]:
    undelivered = WebhookMessage.objects.filter(webhook=OuterRef("id"))
    webhooks = Webhook.objects.annotate(
        has_waiting=Exists(undelivered.filter(state=MessageState.WAITING)),
        has_failed=Exists(undelivered.filter(state=MessageState.FAILED)),
    )
    for webhook in webhooks:
        if now - webhook.followed_at > PATIENCE and Installation.read().level != Maintenance.CLOSED:
            words = f"No server sends the messages of the webhook {webhook}."
            remedy = "Run a server whose ASSIZE_TICKER_SECONDS is not 0. If one runs, its log says why."
            yield _alert(webhook, "unsent", words, remedy, since=webhook.followed_at)
        elif webhook.failing_since and now - webhook.failing_since > PATIENCE and (webhook.has_waiting or webhook.has_failed):
            words = f"The webhook {webhook} keeps failing. {webhook.last_failure}"
            remedy = "Mend the receiver and choose Send again, or delete the webhook."
            yield _alert(webhook, "failing", words, remedy, since=webhook.failing_since)
        elif webhook.has_failed:
            count = webhook.messages.filter(state=MessageState.FAILED).count()
            words = f"The webhook {webhook} did not get {many(count, 'message')} within a day."
            yield _alert(webhook, "missed", words, "Choose Send again.")


def _alert(webhook: Webhook, kind: str, words: str, remedy: str, *, since: datetime | None = None) -> Alert:
    page = reverse_lazy("admin:contests_webhook_change", args=[webhook.id])
    concerns = frozenset([webhook.activity_id] if webhook.activity_id else [])
    return Alert(f"webhook-{kind} {webhook.id}", words, remedy, Mend.WEBHOOKS, since=since, address=page, concerns=concerns)


def delete_old_messages() -> None:
    """Delete old messages that a later one has replaced, and any that was written while its team was erased."""
    replaced = WebhookMessage.objects.filter(is_latest=False, created_at__lt=Clock() - KEPT_FOR)
    replaced.exclude(state=MessageState.WAITING).delete()
    WebhookMessage.objects.exclude(Exists(Participant.objects.filter(id=OuterRef("team_id")))).delete()
