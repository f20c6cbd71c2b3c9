"""What an administrator does with webhooks. The pages and the API both call these."""

from datetime import timedelta
from uuid import UUID

from django.db import connection
from django.db.models import QuerySet

from config.shared.database import Clock, database_now
from contests.features.webhooks.following import current_position
from contests.features.webhooks.signing import give_new_secret, secret_of
from contests.features.webhooks.upkeep import FAILING
from contests.models import Activity, MessageState, Webhook, WebhookMessage
from judging.errors import NotFound, Refusal
from judging.transactions import one_transaction

MOST_WEBHOOKS = 20
"""Each has a thread in a server, which looks at the ledger."""
BOTH_SECRETS_FOR = timedelta(days=1)


class TooManyWebhooks(Refusal, code="webhook.limit"):
    """The site has as many webhooks as it can have."""


class WebhookExists(Refusal, code="webhook.exists"):
    """This address already gets these verdicts. Give that webhook a new secret, or delete it."""


def add_webhook(
    url: str,
    activity: Activity | None,
    *,
    scores: bool = False,
) -> tuple[Webhook, str]:
    """Return the webhook, which is told of all that happens from now on, and its secret. `url` has passed `validate_url`."""
    with one_transaction():
        with connection.cursor() as cursor:
            # Two requests at once must not both pass the checks below.
            cursor.execute("SELECT pg_advisory_xact_lock(hashtext('assize webhooks'))")
        if Webhook.objects.filter(url=url, activity=activity).exists():
            raise WebhookExists
        if Webhook.objects.count() >= MOST_WEBHOOKS:
            raise TooManyWebhooks(f"A site can have {MOST_WEBHOOKS} webhooks. Delete one, or let one serve all contests.")
        now = database_now()
        webhook = Webhook(url=url, activity=activity, position=list(current_position()))
        webhook.created_at = webhook.followed_at = webhook.held_until = now
        webhook.tells_scores = scores
        webhook.owes_scores = True
        secret = give_new_secret(webhook)
        webhook.save()
    return webhook, secret


def replace_secret(webhook_id: UUID) -> str:
    """Return the secret that signs every attempt from now on, for a day beside the old one."""
    with one_transaction():
        webhook = _locked(webhook_id)
        now = database_now()
        # Within the day, the receiver may still have the secret from before the last change.
        if not webhook.previous_until or webhook.previous_until <= now:
            webhook.previous_salt = webhook.salt
        webhook.previous_until = now + BOTH_SECRETS_FOR if secret_of(webhook) else None
        secret = give_new_secret(webhook)
        webhook.save(update_fields=["salt", "secret_sha256", "previous_salt", "previous_until"])
    return secret


def delete_webhook(webhook_id: UUID) -> Webhook:
    """Delete it with its messages, also those that wait. Return what it was."""
    with one_transaction():
        webhook = _locked(webhook_id)
        Webhook.objects.filter(id=webhook_id).delete()
    return webhook


def send_again(webhook_id: UUID, messages: QuerySet[WebhookMessage]) -> int:
    """Make these messages of the webhook due now, with another day for retries. Return their number."""
    with one_transaction():
        own = messages.filter(webhook=_locked(webhook_id))
        Webhook.objects.filter(id=webhook_id).update(quiet_until=None)
        return own.update(state=MessageState.WAITING, due_at=Clock(), failing_since=None)


def give_up(webhook_id: UUID, messages: QuerySet[WebhookMessage]) -> int:
    """Stop trying those of these messages that an attempt has failed for. Return their number."""
    with one_transaction():
        own = messages.filter(FAILING, webhook=_locked(webhook_id))
        return own.update(state=MessageState.GIVEN_UP)


def resume(webhook_id: UUID) -> None:
    """Send what waits, with another day for retries."""
    with one_transaction():
        waiting = _locked(webhook_id).messages.filter(state=MessageState.WAITING)
        waiting.update(due_at=Clock(), failing_since=None)
        Webhook.objects.filter(id=webhook_id).update(paused_because="", quiet_until=None)


def _locked(webhook_id: UUID) -> Webhook:
    webhook = Webhook.objects.select_for_update(no_key=True).filter(id=webhook_id).first()
    if webhook is None:
        raise NotFound
    return webhook
