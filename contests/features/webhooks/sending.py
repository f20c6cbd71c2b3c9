"""Send a webhook's due messages, and decide when a failed one is tried again."""

import json
from collections.abc import Iterable
from datetime import datetime, timedelta
from http import HTTPStatus

from django.db import connections
from django.db.models import Exists, Q

from config.shared.database import CLOCK_SLACK, Clock, database_now
from contests.features.webhooks.posting import Outcome, post_all
from contests.features.webhooks.signing import signing_secrets
from contests.models import MessageState, Webhook, WebhookMessage
from contests.models.webhooks import PauseCause
from judging.text import instant
from judging.transactions import one_read, one_transaction

AT_ONCE = 4
SHORTEST_PAUSE = timedelta(seconds=5)
LONGEST_PAUSE = timedelta(hours=1)
SLOW_DOWN = timedelta(minutes=1)
"""The pause after a 429 that names none."""
RETRY_FOR = timedelta(days=1)
OUTAGE = timedelta(minutes=1)
"""After failing for so long, a receiver that answers again gets all waiting messages at once."""
ATTEMPTS_KEPT = 100
KEY_CHANGED = Outcome(failure="The site's secret key has changed, so nothing can be signed. Choose New secret.")


def body_of(message: WebhookMessage) -> str:
    """Return the payload, which is the same in every attempt."""
    payload = {"type": message.type, "timestamp": instant(message.created_at), "data": dict(sorted(message.data.items()))}
    return json.dumps(payload)


def send_due(webhook: Webhook) -> int:
    """Make one attempt at each of the next few messages, and return their number."""
    listening = Webhook.objects.filter(id=webhook.id, paused_because="")
    listening = listening.exclude(quiet_until__gt=Clock())
    waiting = webhook.messages.filter(Exists(listening), state=MessageState.WAITING)
    # A message that has not failed is due at once, also if the clock was set back since it was made.
    is_from_future = Q(failing_since=None, due_at__gt=Clock() + CLOCK_SLACK)
    due = waiting.filter(Q(due_at__lte=Clock()) | is_from_future)
    with one_read():
        messages = list(due.order_by("due_at", "id").defer("attempts")[:AT_ONCE])
        if not messages:
            return 0
        secrets = signing_secrets(webhook, at=database_now())
    # A receiver that hangs must not keep a connection from the pool.
    connections.close_all()
    if not secrets:
        outcomes = [KEY_CHANGED] * len(messages)
    else:
        bodies = {str(message.id): body_of(message) for message in messages}
        outcomes = post_all(webhook.url, secrets, bodies)
    _record(webhook, dict(zip(messages, outcomes, strict=True)))
    return len(messages)


def _record(webhook: Webhook, outcomes: dict[WebhookMessage, Outcome]) -> None:
    with one_transaction():
        # The webhook first, in the order in which deleting it locks the rows.
        stored = Webhook.objects.select_for_update(no_key=True).filter(id=webhook.id).first()
        if stored is None:
            return
        now = database_now()
        for message in stored.messages.select_for_update().filter(id__in=[message.id for message in outcomes]):
            _add_attempt(message, outcomes[message], now)
        _note_health(stored, [outcome.failure for outcome in outcomes.values()], now)
        _heed_receiver(stored, outcomes.values(), now)


def _heed_receiver(webhook: Webhook, outcomes: Iterable[Outcome], now: datetime) -> None:
    """Stop or wait if the receiver asks for it. That holds for all messages."""
    row = Webhook.objects.filter(id=webhook.id)
    pauses = []
    for outcome in outcomes:
        if outcome.status == HTTPStatus.GONE:
            row.update(paused_because=PauseCause.GONE)
        elif outcome.retry_after is not None:
            seconds = min(outcome.retry_after, LONGEST_PAUSE.total_seconds())
            pauses.append(timedelta(seconds=seconds))
        elif outcome.status == HTTPStatus.TOO_MANY_REQUESTS:
            pauses.append(SLOW_DOWN)
    if pauses:
        row.update(quiet_until=now + max(pauses))


def _add_attempt(message: WebhookMessage, outcome: Outcome, now: datetime) -> None:
    attempt = {"at": instant(now), "status": outcome.status, "failure": outcome.failure}
    message.attempts = [*message.attempts, attempt][-ATTEMPTS_KEPT:]
    if not outcome.failure:
        message.state = MessageState.DELIVERED
    elif message.state == MessageState.WAITING:
        # The day begins with the first attempt, so that an outage of the site does not use it up.
        message.failing_since = message.failing_since or now
        failing_for = now - message.failing_since
        message.due_at = now + min(max(failing_for, SHORTEST_PAUSE), LONGEST_PAUSE)
        if failing_for >= RETRY_FOR:
            message.state = MessageState.FAILED
    message.save(update_fields=["attempts", "state", "failing_since", "due_at"])


def _note_health(webhook: Webhook, failures: list[str], now: datetime) -> None:
    row = Webhook.objects.filter(id=webhook.id)
    if all(failures):
        row.update(failing_since=webhook.failing_since or now, last_failure=failures[-1])
    elif webhook.failing_since:
        row.update(failing_since=None, last_failure="")
        if now - webhook.failing_since >= OUTAGE:
            webhook.messages.filter(state=MessageState.WAITING, due_at__gt=now).update(due_at=now)
