"""The answers that the API keeps for requests with an Idempotency-Key. The receipts of the operators' forms are kept here too."""

from datetime import timedelta
from uuid import UUID

from django.contrib.postgres.fields import ArrayField
from django.db import models

from config.shared.database import Clock

KEPT_FOR = timedelta(days=1)


class KeptAnswer(models.Model):
    """An answer can have passwords, so it is encrypted with its key, which is kept nowhere.

    A form's receipt has no secret, and is stored as it is: judging/admin/sent_once.py.
    """

    digest = models.CharField(
        primary_key=True,
        max_length=64,
        help_text="Of caller, address and key.",
    )
    encrypted = models.BinaryField()
    contests = ArrayField(models.UUIDField(), null=True, help_text="Those that it is about. Null if unknown.")
    created_at = models.DateTimeField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.digest


def forget_old_answers() -> None:
    KeptAnswer.objects.filter(created_at__lt=Clock() - KEPT_FOR).delete()


def blank_answers(*contests: UUID) -> None:
    """Blank all that may be about these contests. The digests still stop a repeat."""
    is_affected = models.Q(contests__overlap=contests) | models.Q(contests=None)
    KeptAnswer.objects.filter(is_affected).exclude(encrypted=b"").update(encrypted=b"")
