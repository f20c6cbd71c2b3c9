"""The addresses that are told of verdicts, and the messages to them."""

from typing import Any
from urllib.parse import urlsplit

from django.db import models

from contests.models.contests import Activity
from contests.models.teams import Participant
from runners.keys import new_id

LONGEST_URL = 500

PAUSE_SQL = b"""
RESET search_path;
DO $$ BEGIN
    UPDATE contests_webhook SET paused_because = 'restored';
EXCEPTION
    WHEN undefined_table THEN NULL;
    -- A backup of 0.5.0. The migration that adds the column pauses those with this mark.
    WHEN undefined_column THEN UPDATE contests_webhook SET last_failure = 'restored';
END $$;
"""
"""Ends the load of a backup: a copy that only tries it must not tell the real receivers."""


class PauseCause(models.TextChoices):
    """Why a webhook sends nothing until an administrator resumes it."""

    RESTORED = "restored", "The site was restored from a backup."
    GONE = "gone", "The receiver answered 410, which asks for no more messages."


class Webhook(models.Model):
    """An address that gets the verdicts of one contest, or of all. Its secret is not stored: see contests/features/webhooks/signing.py."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    url = models.CharField(max_length=LONGEST_URL)
    activity = models.ForeignKey(Activity, models.CASCADE, null=True, related_name="+")
    created_at = models.DateTimeField()
    salt = models.CharField(max_length=32)
    secret_sha256 = models.CharField(max_length=64)
    previous_salt = models.CharField(max_length=32, default="", db_default="")
    previous_until = models.DateTimeField(null=True)
    """Until then the previous secret signs too."""
    tells_scores = models.BooleanField(default=False, db_default=False)
    owes_scores = models.BooleanField(default=False, db_default=False)
    """True until the scores and left-out verdicts from before it was added have their messages."""
    paused_because = models.CharField(max_length=16, choices=PauseCause, default="", db_default="")
    quiet_until = models.DateTimeField(null=True)
    """The receiver has asked for no request before then."""
    position: models.JSONField[Any, Any] = models.JSONField()
    """How far the ledger has been turned into messages."""
    followed_at = models.DateTimeField()
    """When a server last confirmed that it follows the ledger."""
    sender = models.UUIDField(null=True)
    """The server process that sends its messages. Another one can take over after `held_until`."""
    held_until = models.DateTimeField()
    failing_since = models.DateTimeField(null=True)
    """None if the last attempt succeeded."""
    last_failure = models.TextField(default="")

    class Meta:
        ordering = ["-created_at"]

    def __str__(self) -> str:
        # The rest of an address can hold a password, and this text goes into alerts and logs.
        return urlsplit(self.url).netloc


class MessageState(models.TextChoices):
    """Whether a message has reached its receiver."""

    WAITING = "waiting", "waiting"
    DELIVERED = "delivered", "delivered"
    FAILED = "failed", "failed"
    """No attempt succeeded within a day."""
    GIVEN_UP = "given_up", "given up"
    """An administrator decided that the receiver does without it."""


class WebhookMessage(models.Model):
    """One piece of news for one webhook.

    It is about a `submission`, or about the team's score in a `lane`.
    The last one about each stays, because the next is compared with it.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    webhook = models.ForeignKey(Webhook, models.CASCADE, related_name="messages", db_index=False)
    team = models.ForeignKey(Participant, models.CASCADE, related_name="+", db_constraint=False)
    """Without a constraint, so that a message written at that very moment cannot make an erasure fail."""
    submission = models.UUIDField(null=True)
    lane = models.UUIDField(null=True)
    is_latest = models.BooleanField(default=True)
    created_at = models.DateTimeField()
    type = models.CharField(max_length=32)
    data: models.JSONField[Any, Any] = models.JSONField()
    state = models.CharField(max_length=16, choices=MessageState.choices, default=MessageState.WAITING)
    due_at = models.DateTimeField()
    failing_since = models.DateTimeField(null=True)
    attempts: models.JSONField[Any, Any] = models.JSONField(default=list)
    """Each has `at`, the answer's `status`, and `failure`, which is empty for a success."""

    class Meta:
        verbose_name = "webhook message"
        default_permissions = ("view",)
        constraints = [
            models.UniqueConstraint(name="webhook_one_latest", fields=["webhook", "submission"], condition=models.Q(is_latest=True)),
            models.UniqueConstraint(
                name="webhook_one_latest_score",
                fields=["webhook", "team", "lane"],
                condition=models.Q(is_latest=True, lane__isnull=False),
            ),
        ]
        indexes = [
            models.Index(name="webhook_messages", fields=["webhook", "id"]),
            models.Index(name="webhook_undelivered", fields=["webhook", "state", "due_at"], condition=~models.Q(state="delivered")),
        ]

    def __str__(self) -> str:
        return f"{self.type} to {self.webhook}"
