"""Final results as they were published."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from contests.models.contests import Activity
from contests.models.corrections import PointsCorrection
from contests.standings.published import VERSION
from runners.keys import new_id


def present_version() -> int:
    """Return the version of the documents that this release writes."""
    return VERSION


class Override(models.TextChoices):
    """Obstacles to publishing that an operator can override by name. The document names them."""

    OPEN = "open", "while the contest still took submissions"
    UNJUDGED = "unjudged", "before every result was settled"
    UNANSWERED = "unanswered", "before every question was answered"


class Publication(models.Model):
    """Final results of an activity as an operator published them. A trigger refuses every change: a later one supersedes.

    `document` is canonical JSON with the digest of `anchor`, an anchor file of the activity's threads at that moment;
    `results_sha256` is over the results and everything else that its standings follow from. `by` is the ledger's name for who
    published. `despite` are Overrides. `document_version` puts on record which version the release writes, so that a document
    cannot pass for an older one with other rules. Earlier releases left it empty.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.PROTECT, related_name="publications", verbose_name="contest")
    number = models.PositiveIntegerField()
    at = models.DateTimeField()
    by = models.CharField(max_length=100)
    reason = models.TextField()
    despite = ArrayField(models.CharField(max_length=16, choices=Override.choices), default=list)
    document = models.TextField()
    document_version = models.PositiveSmallIntegerField(null=True, default=present_version, editable=False)
    sha256 = models.CharField(max_length=64)
    results_sha256 = models.CharField(max_length=64)
    anchor = models.TextField()

    class Meta:
        ordering = ["activity", "-number"]
        verbose_name = "final results"
        verbose_name_plural = "final results"
        permissions = [("publish_results", "Can publish the final results of a contest")]
        constraints = [
            models.UniqueConstraint(name="publication_number_once", fields=["activity", "number"]),
        ]

    def __str__(self) -> str:
        return f"results of {self.activity}, number {self.number}"

    @property
    def has_outdated_points(self) -> bool:
        """Return True if an upgrade has corrected points in its contest since it was published."""
        corrections = PointsCorrection.objects.filter(assignment__round__activity=self.activity_id, changes__isnull=False)
        return corrections.exclude(changes=[]).filter(created_at__gt=self.at).exists()


class PublicationWithdrawal(models.Model):
    """An operator took a publication back: it stays on record as it was, and participants no longer see it.

    A row of its own, because a publication never changes; a trigger refuses every change of this one too.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    publication = models.OneToOneField(Publication, on_delete=models.PROTECT, related_name="withdrawal")
    at = models.DateTimeField()
    by = models.CharField(max_length=100)
    reason = models.TextField()

    def __str__(self) -> str:
        return f"withdrawn: {self.reason}"
