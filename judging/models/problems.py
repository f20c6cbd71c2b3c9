"""Problems, their immutable versions, and the files everything refers to."""

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.core.validators import MinValueValidator, RegexValidator
from django.db import models
from django.db.models import Q
from django.db.models.functions import Now

from judging.rules.job import DEFAULT_TIMEOUT_SECONDS
from runners.keys import new_id


class StoredFile(models.Model):
    """One reference to content; the bytes live once per SHA-256.

    `uploaded_by` is the runner or the team that uploaded it, or None for what an operator uploaded.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    sha256 = models.CharField(max_length=64, db_index=True)
    size_bytes = models.PositiveBigIntegerField()
    name = models.CharField(max_length=255)
    mime_type = models.CharField(max_length=127, default="application/octet-stream")
    uploaded_by = models.UUIDField(null=True, editable=False, db_index=True)
    created_at = models.DateTimeField(db_default=Now(), editable=False, db_index=True)

    class Meta:
        constraints = [
            models.CheckConstraint(name="file_sha256_is_hex", condition=Q(sha256__regex=r"^[0-9a-f]{64}$")),
        ]

    def __str__(self) -> str:
        return f"{self.name} ({self.size_bytes} bytes)"


class Adapter(models.TextChoices):
    """How the iterations of a run on the channel become a result."""

    JSON = "json", "the first JSON object with a verdict"
    EXIT_CODE = "exit-code", "accepted when every exit code is zero"


MOST_FILE_PATHS = 16
"""Clients on the channel refuse a job with more files to collect."""


def default_deliveries() -> int:
    return settings.LIMITS.deliveries


class Problem(models.Model):
    """A library problem. Its type is a word the server only compares.

    `organization` is the tenant's id, None for the installation's own.
    `max_deliveries` caps deliveries; 1 means a lost job is never tried again. `timeout_seconds` bounds one run.
    Of a run on the channel, the client sends back the files in `file_paths`, and `adapter` says how its output becomes a result.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    organization = models.UUIDField(null=True, blank=True, editable=False, db_index=True)
    slug = models.SlugField("short name", max_length=64, help_text="Its name in addresses and in names of files, such as alpine-ferry.")
    title = models.CharField(max_length=200)
    problem_type = models.CharField(max_length=128, default="standard-io@1")
    external = models.BooleanField("judged elsewhere", default=False)
    max_deliveries = models.PositiveSmallIntegerField("leases, at most", default=default_deliveries, validators=[MinValueValidator(1)])
    timeout_seconds = models.PositiveIntegerField(
        "longest run, in seconds", default=DEFAULT_TIMEOUT_SECONDS, validators=[MinValueValidator(1)]
    )
    adapter = models.CharField("verdict of a run on the channel", max_length=16, choices=Adapter.choices, default=Adapter.JSON)
    file_paths = ArrayField(
        models.CharField(max_length=255, validators=[RegexValidator("^/[^\\x00]+$", "A path inside the image begins with /.")]),
        verbose_name="files to collect",
        default=list,
        blank=True,
        size=MOST_FILE_PATHS,
    )
    shows_messages = models.BooleanField(
        "show the judge's messages",
        default=True,
        db_default=True,
        help_text="A validator's teammessage.txt, or a judge's tests and message, under the level of feedback.",
    )
    # Own types from before 0.7.0: their runners may rely on being told a language.
    offers_all_languages = models.BooleanField(default=False, db_default=False, editable=False)
    created_at = models.DateTimeField(db_default=Now(), editable=False)

    class Meta:
        ordering = ["slug"]
        constraints = [
            models.UniqueConstraint(
                name="problem_slug_once_per_organization",
                fields=["organization", "slug"],
                nulls_distinct=False,
            ),
            models.CheckConstraint(
                name="problem_has_deliveries",
                violation_error_message="A job needs at least one lease.",
                condition=Q(max_deliveries__gte=1),
            ),
            models.CheckConstraint(
                name="problem_has_time",
                violation_error_message="A job needs at least a second.",
                condition=Q(timeout_seconds__gte=1),
            ),
        ]

    def __str__(self) -> str:
        return f"{self.slug}: {self.title}"


class ProblemVersion(models.Model):
    """An immutable revision of a problem with its package, and with the container image that judges it, if one does.

    `props` is compact JSON or empty.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    problem = models.ForeignKey(Problem, on_delete=models.PROTECT, related_name="versions")
    number = models.PositiveIntegerField()
    package = models.ForeignKey(StoredFile, on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    image = models.ForeignKey("JudgeImage", on_delete=models.PROTECT, null=True, blank=True, related_name="versions")
    props = models.TextField(blank=True, default="")
    created_at = models.DateTimeField(db_default=Now(), editable=False)

    class Meta:
        ordering = ["problem", "-number"]
        permissions = [("verify_problemversion", "Can try the jury's solutions of a version")]
        constraints = [
            models.UniqueConstraint(name="version_number_once", fields=["problem", "number"]),
        ]

    def __str__(self) -> str:
        return f"{self.problem.slug} v{self.number}"
