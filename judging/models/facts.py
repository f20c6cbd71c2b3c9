"""What the server knows of a problem's version without opening its package."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from judging.models.problems import ProblemVersion


class VersionFacts(models.Model):
    """Read once from a version's package. A version whose package the server cannot read has none.

    `max_score` is None for a problem without a highest score, and 1 for a pass-fail problem. `subtasks` holds the `id`, `name`
    and `points` of each, in the order of a report's `groupScores`. `features` are what a runner must declare to judge it.
    """

    version = models.OneToOneField(ProblemVersion, on_delete=models.CASCADE, primary_key=True, related_name="facts")
    time_limit_ms = models.PositiveIntegerField(null=True)
    memory_limit_bytes = models.PositiveBigIntegerField(null=True)
    tests = models.PositiveIntegerField()
    max_score = models.FloatField(null=True)
    subtasks = models.JSONField(default=list)
    features = ArrayField(models.CharField(max_length=64), default=list)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"facts of {self.version}"
