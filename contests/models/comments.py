"""Comments on the lines of a program."""

from django.db import models
from django.db.models import Q

from contests.models.teams import Participant
from judging.models import Submission


class LineComment(models.Model):
    """A comment of the jury at a line of a submission, or the team's answer. Only that team and the jury read it.

    Files and lines count from 1. The ids of one team's comments have the order in which they were committed.
    """

    id = models.BigAutoField(primary_key=True)
    submission = models.ForeignKey(Submission, on_delete=models.CASCADE, related_name="+")
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="line_comments")
    file = models.PositiveSmallIntegerField()
    line = models.PositiveIntegerField()
    text = models.TextField()
    by = models.CharField(max_length=100, blank=True)
    """The member of the jury, as the ledger names actors. Empty for the team's answer."""
    written_at = models.DateTimeField()
    is_read = models.BooleanField(default=False)
    """True once the other side has read it."""

    class Meta:
        ordering = ["id"]
        default_permissions = ()
        indexes = [models.Index(name="line_comment_unread", fields=["team"], condition=Q(is_read=False))]

    def __str__(self) -> str:
        return self.text[:80]

    @property
    def is_answer(self) -> bool:
        """Return True if the team wrote it."""
        return not self.by
