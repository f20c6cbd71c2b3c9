"""Make an account's API tokens, list them, and find the one that a request shows."""

import secrets
from datetime import datetime, timedelta
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import QuerySet

from config.shared.database import Clock, database_now, is_recent
from config.shared.prepared import Parameter, prepared
from judging.errors import Refusal
from judging.models.tokens import NAME_LENGTH, ApiToken, password_mark_of
from judging.text import has_control_character
from judging.transactions import one_transaction
from runners import keys

PREFIX = "assize_"
"""It tells these tokens from those of runners, and lets scanners find one that has leaked."""
USUAL_DAYS = 90
MOST_DAYS = 366
MOST_VALID = 20
MOST_LISTED = 100
USE_NOTED_EVERY = timedelta(minutes=1)


class TokenRefused(Refusal, code="token.refused", status=HTTPStatus.UNPROCESSABLE_ENTITY):
    """This token cannot be made."""


def add_token(
    account: User,
    *,
    name: str,
    days: int = USUAL_DAYS,
    is_read_only: bool = False,
    contest: UUID | None = None,
    has_second_factor: bool = False,
) -> tuple[ApiToken, str]:
    """Return a new token, and its secret, which is kept nowhere. Raises TokenRefused."""
    name = name.strip()
    if not 0 < len(name) <= NAME_LENGTH or has_control_character(name) or not name.isprintable():
        raise TokenRefused(f"A token's name is one line of 1 to {NAME_LENGTH} characters.")
    if not 0 < days <= MOST_DAYS:
        raise TokenRefused(f"A token lasts 1 to {MOST_DAYS} days.")
    secret = PREFIX + secrets.token_urlsafe(32)
    with one_transaction():
        # Under this lock, a token is made before its account is switched off, or not at all.
        locked = User.objects.select_for_update(no_key=True).filter(id=account.pk, is_active=True)
        if locked.first() is None:
            raise TokenRefused("This account is switched off.")
        _require_room(account, name)
        now = database_now()
        token = ApiToken.objects.create(
            user=account,
            name=name,
            digest=keys.digest(secret),
            password_mark=password_mark_of(account),
            has_second_factor=has_second_factor,
            is_read_only=is_read_only,
            contest=contest,
            created_at=now,
            expires_at=now + timedelta(days=days),
        )
    return token, secret


def _require_room(account: User, name: str) -> None:
    taken = [token.name for token in valid_tokens_of(account)]
    if name in taken:
        raise TokenRefused("A token has this name already. Revoke it, or choose another name.")
    if len(taken) >= MOST_VALID:
        raise TokenRefused(f"An account has at most {MOST_VALID} valid tokens. Revoke one first.")


def valid_tokens_of(account: User) -> list[ApiToken]:
    now = database_now()
    unexpired = account.api_tokens.filter(revoked_at=None, expires_at__gt=now)
    return [token for token in unexpired if not why_ended(token, now)]


def listed_tokens_of(account: User) -> list[tuple[ApiToken, str]]:
    """Return all valid tokens and then the latest others, each with why it has ended."""
    valid = valid_tokens_of(account)
    others = account.api_tokens.exclude(id__in=[token.id for token in valid])[:MOST_LISTED]
    now = database_now()
    return [(token, why_ended(token, now)) for token in [*valid, *others]]


def why_ended(token: ApiToken, now: datetime) -> str:
    """Return why a token no longer works; empty while it does."""
    if token.revoked_at is not None or not token.user.is_active:
        return "revoked"
    if token.expires_at <= now:
        return "expired"
    if token.password_mark != password_mark_of(token.user):
        return "ended by a new password"
    return ""


def find_token(secret: str) -> Any:
    """Return the token of this secret, with its account and the time `now`; None if there is none."""
    return next(iter(_with_digest(keys.digest(secret))), None)


@prepared
def _with_digest(digest: Parameter) -> QuerySet[ApiToken]:
    return ApiToken.objects.filter(digest=digest).select_related("user").annotate(now=Clock())


def note_use(token: ApiToken, now: datetime) -> None:
    """Store the time of use. A script that polls must not write with every call."""
    if not is_recent(token.last_used_at, USE_NOTED_EVERY, now=now):
        ApiToken.objects.filter(id=token.id).update(last_used_at=now)
