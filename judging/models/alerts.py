"""The stored alerts: since when each has lasted, and which receivers know of it."""

from dataclasses import dataclass
from uuid import UUID

from django.contrib.postgres.fields import ArrayField
from django.db import models


class Extent(models.TextChoices):
    """How much of a contest's or a pool's work an alert is about. The value ends its key."""

    WHOLE = "", "all of the work"
    IN_PART = "in part", "a part of the work"
    HELPED = "helped", "a part that only a fallback judges"


@dataclass(frozen=True, slots=True)
class AlertFacts:
    """What an alert is about. Receivers keep this, because they are told of its end after its row is gone."""

    key: str
    headline: str
    kind: str = ""
    subject: str = ""
    contest: UUID | None = None
    pools: tuple[str, ...] = ()
    extent: Extent = Extent.WHOLE
    row: str = ""

    def is_about_same_work(self, other: AlertFacts) -> bool:
        """Return True if the two alerts differ at most in their extent."""
        is_alike = self.kind == other.kind and self.subject == other.subject
        return is_alike and self.contest == other.contest and self.pools == other.pools


class Incident(models.Model):
    """An alert that the last watch found. Its row is deleted when the alert ends."""

    key = models.TextField(primary_key=True, help_text="The API shows it, but no code parses it.")
    kind = models.TextField(default="", db_default="")
    subject = models.TextField(default="", db_default="", help_text="For example a runner's id.")
    contest = models.UUIDField(null=True, help_text="The contest whose work waits.")
    pools = ArrayField(
        models.TextField(),
        default=list,
        db_default=[],
        help_text="The pools whose work waits, if the alert names no contest.",
    )
    extent = models.TextField(choices=Extent, default="", db_default="")
    row = models.TextField(default="", db_default="", help_text="The id that its link leads to.")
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

    @property
    def facts(self) -> AlertFacts:
        return AlertFacts(
            key=self.key,
            headline=self.headline,
            kind=self.kind,
            subject=self.subject,
            contest=self.contest,
            pools=tuple(self.pools),
            extent=Extent(self.extent),
            row=self.row,
        )


class AlertPeriod(models.Model):
    """The time for which an alert was red, with its highest numbers, or a pool's runners were away. Only the newest are kept."""

    key = models.TextField()
    kind = models.TextField(default="", db_default="")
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
    facts = models.JSONField(
        default=dict,
        db_default={},
        help_text="The `AlertFacts` of both, by the key.",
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
