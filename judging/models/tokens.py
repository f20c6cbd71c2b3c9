"""The tokens with which programs act for an account."""

import hashlib
from typing import Any

from django.conf import settings
from django.db import models

from config.shared.database import Clock
from runners.keys import new_id

NAME_LENGTH = 60


class ApiToken(models.Model):
    """One token. Its row stays after it has ended, so that the ledger's readers find its name.

    Triggers revoke an account's tokens when it is switched off, and when it gains or loses a second factor.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    user = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="api_tokens")
    name = models.CharField(max_length=NAME_LENGTH)
    digest = models.BinaryField(unique=True, help_text="SHA-256 of the secret.")
    password_mark = models.CharField(
        max_length=64,
        help_text="Of the account's password when it was made. Another password ends it.",
    )
    has_second_factor = models.BooleanField(help_text="Whether its maker showed one.")
    is_read_only = models.BooleanField()
    contest = models.UUIDField(
        null=True,
        help_text="The only contest that it opens. It opens nothing once that is deleted.",
    )
    created_at = models.DateTimeField()
    expires_at = models.DateTimeField()
    last_used_at = models.DateTimeField(null=True, help_text="Exact to a minute.")
    revoked_at = models.DateTimeField(null=True)

    class Meta:
        default_permissions = ()
        ordering = ("-id",)

    def __str__(self) -> str:
        return self.name

    @property
    def actor(self) -> str:
        """Return the ledger's name for it."""
        return f"user:{self.user_id}:token:{self.id}"


def password_mark_of(account: Any) -> str:
    """Return a text that differs whenever the password is set, even to an earlier one."""
    return _mark_of(account.password)


def _mark_of(password_hash: str) -> str:
    return hashlib.sha256(password_hash.encode()).hexdigest()


def keep_tokens(account: Any, old_hash: str) -> None:
    """Let an account's tokens go on after its unchanged password got another hash."""
    tokens = ApiToken.objects.filter(user=account, password_mark=_mark_of(old_hash))
    tokens.update(password_mark=password_mark_of(account))


def revoke_tokens(**condition: Any) -> int:
    """End the tokens that meet the condition, and return how many were not revoked yet."""
    return ApiToken.objects.filter(revoked_at=None, **condition).update(revoked_at=Clock())
