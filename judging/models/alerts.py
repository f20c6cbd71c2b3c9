"""What the watch over the alerts remembers: since when each has lasted, and who was told."""

from django.contrib.postgres.fields import ArrayField
from django.db import models


class Incident(models.Model):
    """An alert that the last watch found. Its row is deleted when the alert ends."""

    key = models.TextField(primary_key=True)
    words = models.TextField()
    remedy = models.TextField()
    red = models.BooleanField()
    began_at = models.DateTimeField()
    cause = models.TextField(default="", db_default="", help_text="The end of the words.")
    stops_contest = models.BooleanField(default=False, db_default=False)
    host = models.TextField(default="", db_default="", help_text="The server that found it, if others cannot.")
    seen_at = models.DateTimeField(null=True, help_text="When that server last found it.")

    class Meta:
        default_permissions = ()
        ordering = ["began_at", "key"]

    def __str__(self) -> str:
        return self.words

    @property
    def headline(self) -> str:
        return self.words.removesuffix(self.cause).rstrip()


class AlertPeriod(models.Model):
    """The time for which an alert was red, with its highest numbers, or a pool's runners were away. Only the newest are kept."""

    key = models.TextField()
    headline = models.TextField()
    cause = models.TextField(default="", db_default="")
    row = models.TextField(help_text="The id of the runner, job or problem that it led to.")
    concerns = ArrayField(models.TextField(), help_text="Ids and pools. Empty for the whole site.")
    pools = ArrayField(models.TextField(), default=list, db_default=[], help_text="Those that its lanes had then.")
    began_at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True, db_index=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.headline


class Receiver(models.Model):
    """An address of ASSIZE_ALERT_URLS. It holds secrets, so only a keyed hash of it is stored."""

    digest = models.CharField(primary_key=True, max_length=64)
    told = models.JSONField(
        default=dict,
        help_text="The words of each incident whose beginning it has heard, by the key.",
    )
    unsure = models.JSONField(
        default=dict,
        db_default={},
        help_text="The same for those whose last message may not have arrived.",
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
