"""A webhook's secret, and the signature of a message.

Signing needs the secret itself, so a digest would not do. It is derived from the site's secret key
and a stored salt instead. No backup has that key, so a backup lets nobody forge a message.
"""

import base64
import hashlib
import secrets
from collections.abc import Sequence
from datetime import UTC, datetime

import standardwebhooks
from django.utils.crypto import salted_hmac

from contests.models import Webhook


def give_new_secret(webhook: Webhook) -> str:
    """Change the webhook's secret and return it. The caller saves the row."""
    webhook.salt = secrets.token_hex(16)
    secret = _derived(webhook.salt)
    webhook.secret_sha256 = _digest(secret)
    return secret


def secret_of(webhook: Webhook) -> str | None:
    """Return the secret that the receiver was given; None if the site's secret key has changed since."""
    secret = _derived(webhook.salt)
    return secret if _digest(secret) == webhook.secret_sha256 else None


def signing_secrets(webhook: Webhook, *, at: datetime) -> list[str]:
    """Return the secrets that sign an attempt; none if the site's secret key has changed."""
    secret = secret_of(webhook)
    if secret is None:
        return []
    if webhook.previous_until and at < webhook.previous_until:
        return [secret, _derived(webhook.previous_salt)]
    return [secret]


def signed_headers(keys: Sequence[str], message_id: str, body: str) -> dict[str, str]:
    """Return the headers of one attempt."""
    now = datetime.now(UTC)
    signatures = [standardwebhooks.Webhook(key).sign(message_id, now, body) for key in keys]
    return {
        "webhook-id": message_id,
        "webhook-timestamp": str(int(now.timestamp())),
        "webhook-signature": " ".join(signatures),
    }


def _derived(salt: str) -> str:
    key = salted_hmac("assize webhook secret", salt, algorithm="sha256").digest()
    return f"whsec_{base64.b64encode(key).decode()}"


def _digest(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()
