"""The changed results that teams have read."""

from django.db import models

from contests.models.teams import Participant
from judging.models import Submission


class ReadResult(models.Model):
    """The changed result of a submission that its team has marked as read."""

    submission = models.OneToOneField(
        Submission,
        models.CASCADE,
        primary_key=True,
        related_name="+",
    )
    team = models.ForeignKey(Participant, models.CASCADE, related_name="+")
    verdict = models.TextField()
    score = models.FloatField(null=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.verdict
