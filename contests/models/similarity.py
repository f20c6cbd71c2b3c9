"""Reports on similar programs."""

from django.db import models

from contests.models.contests import Assignment


class SimilarityReport(models.Model):
    """The last comparison of a problem's programs. It names submissions and lines, and holds nothing of their text.

    contests/features/similarity/reports.py describes `pairs`, `groups` and `left_out`. It may be deleted at any time.
    """

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="+")
    made_at = models.DateTimeField()
    """When the programs were chosen."""
    programs = models.PositiveIntegerField()
    pairs_found = models.PositiveIntegerField()
    """`pairs` has only the closest of them."""
    pairs = models.JSONField()
    groups = models.JSONField()
    left_out = models.JSONField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"similar programs for {self.assignment}"
