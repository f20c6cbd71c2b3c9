"""What the watch over the alerts remembers: since when each has lasted, and who was told."""

from django.db import models


class Incident(models.Model):
    """An alert that the last watch found. Its row is deleted when the alert ends."""

    key = models.TextField(primary_key=True)
    words = models.TextField()
    remedy = models.TextField()
    red = models.BooleanField()
    began_at = models.DateTimeField()

    class Meta:
        default_permissions = ()
        ordering = ["began_at", "key"]

    def __str__(self) -> str:
        return self.words


class Receiver(models.Model):
    """An address of ASSIZE_ALERT_URLS. It holds secrets, so only a keyed hash of it is stored."""

    digest = models.CharField(primary_key=True, max_length=64)
    told = models.JSONField(
        default=dict,
        help_text="The words of each incident whose beginning it has heard, by the key.",
    )
    busy_until = models.DateTimeField(
        null=True,
        help_text="No other server sends to it before then.",
    )
    tried_at = models.DateTimeField(null=True)
    failing_since = models.DateTimeField(null=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"receiver {self.digest[:8]}"
