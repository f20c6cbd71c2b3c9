"""How a key proves itself: a nonce that is spent once, and a bearer token for its signature."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from uuid import UUID

from django.conf import settings
from django.db import connection

from config.shared.database import CLOCK_SLACK, Clock, prepared_cursor
from runners import keys
from runners.errors import NonceExpired, NonceMismatch, NonceUnknown, NotFound, RunnerNotApproved, SignatureWrong
from runners.models import BearerToken, Nonce, Runner, RunnerState

# The database's clock decides what has expired; a spent nonce is a deleted row, so two calls cannot both spend it.
_SPEND = "DELETE FROM runners_nonce WHERE digest = %s RETURNING fingerprint, expires_at <= judge_now()"
_CHALLENGE = """
INSERT INTO runners_nonce (digest, fingerprint, expires_at)
SELECT %(digest)s, fingerprint, judge_now() + %(life)s::interval FROM runners_runner WHERE fingerprint = %(owner)s RETURNING expires_at
"""
_KEY = "SELECT id, public_key, state FROM runners_runner WHERE fingerprint = %s"
# The lock keeps the runner from being forgotten under its new token.
_TOKEN = """
INSERT INTO runners_bearertoken (digest, runner_id, expires_at)
SELECT %(digest)s, id, judge_now() + %(life)s::interval FROM runners_runner WHERE id = %(owner)s FOR KEY SHARE RETURNING expires_at
"""


@dataclass(frozen=True, slots=True)
class Secret:
    """A nonce or a bearer token, told once; only its hash is kept."""

    text: str = field(repr=False)
    expires_at: datetime


def challenge(fingerprint: str) -> Secret:
    """A fresh nonce for a known key, pending and revoked ones too. Raises NotFound for an unknown one."""
    nonce = _issue(_CHALLENGE, fingerprint, settings.LIMITS.nonce)
    if nonce is None:
        raise NotFound
    return nonce


def spend(nonce: str | None, fingerprint: str) -> None:
    """Use a nonce up before anything else is checked. Raises NonceUnknown, NonceExpired, NonceMismatch."""
    with connection.cursor() as cursor:
        cursor.execute(_SPEND, [keys.digest(nonce or "")])
        row = cursor.fetchone()
    if row is None or nonce is None:
        raise NonceUnknown
    bound_to, expired = row
    if expired:
        raise NonceExpired
    if bound_to != fingerprint:
        raise NonceMismatch


def token(fingerprint: str, *, nonce: str, signature: str) -> Secret:
    """A bearer token for an approved key that signs its nonce.

    Order: spend, unknown, expired, mismatch, approved, signature. Raises what `spend` raises, RunnerNotApproved,
    SignatureWrong.
    """
    spend(nonce, fingerprint)
    with prepared_cursor() as cursor:
        cursor.execute(_KEY, [fingerprint])
        found = cursor.fetchone()
    if found is None:
        raise RunnerNotApproved
    runner, public_key, state = found
    signed = keys.signed(bytes(public_key), nonce, signature)
    if state != RunnerState.APPROVED:
        if signed:  # it asks again and again until an operator allows it
            Runner.objects.filter(fingerprint=fingerprint, state=RunnerState.PENDING).update(last_seen_at=Clock())
        raise RunnerNotApproved
    if not signed:
        raise SignatureWrong
    issued = _issue(_TOKEN, runner, settings.LIMITS.token)
    if issued is None:
        raise RunnerNotApproved
    return issued


def drop_expired() -> int:
    """Remove nonces and tokens whose time is over; how many."""
    nonces, _ = Nonce.objects.filter(expires_at__lte=Clock()).delete()
    tokens, _ = BearerToken.objects.filter(expires_at__lte=Clock()).delete()
    return nonces + tokens


def _issue(statement: str, owner: str | UUID, life: timedelta) -> Secret | None:
    """Store the hash of a new secret. Return None if there is no such runner."""
    text = keys.new_secret()
    with prepared_cursor() as cursor:
        cursor.execute(statement, {"digest": keys.digest(text), "owner": owner, "life": str(life)})
        row = cursor.fetchone()
    return Secret(text, row[0]) if row else None


# A runner on the channel that fetches its files over REST is still on the channel. Who was not seen for so long that
# it counts as gone is connected anew.
_SEEN = """
UPDATE runners_runner SET last_seen_at = judge_now(), address = %(address)s::inet,
    transport = CASE WHEN transport = 'channel' AND last_seen_at > judge_now() - %(within)s::interval THEN transport ELSE 'rest' END,
    connected_since = CASE WHEN transport <> '' AND last_seen_at > judge_now() - %(within)s::interval THEN connected_since
        ELSE judge_now() END
WHERE id = %(runner)s
"""


@dataclass(frozen=True, slots=True)
class Bearer:
    """The runner of a valid token, the seconds until it expires, and how long the runner was silent (None: it never called)."""

    runner: Runner
    seconds_left: float
    unseen: timedelta | None


def seen(who: Bearer, *, address: str | None) -> None:
    """Note that a runner spoke, at most once a period, so that chatter costs no writes."""
    if who.unseen is None or not -CLOCK_SLACK <= who.unseen < settings.LIMITS.seen_every:
        with prepared_cursor() as cursor:
            cursor.execute(_SEEN, {"within": str(settings.LIMITS.connected_within), "address": address, "runner": who.runner.id})
