"""What a contest remembers about verdicts that a change has made outdated."""

from django.db import models


class ChangedLane(models.Model):
    """A problem's lane that may have outdated verdicts. Triggers add it (contests/sql/note_change.sql), and the sweep removes it."""

    lane = models.UUIDField(primary_key=True)
    due_at = models.DateTimeField()
    """When the sweep looks at it next."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"change of {self.lane}"


class KeptVerdict(models.Model):
    """The jury's answer that a submission's verdict stands. It lasts until the problem changes again."""

    submission = models.OneToOneField("judging.Submission", on_delete=models.CASCADE, primary_key=True, related_name="+")
    # How the problem was judged at the moment of the answer.
    version = models.UUIDField()
    config = models.TextField(blank=True, default="")
    code = models.TextField(blank=True, default="")
    """The digests of an own judge's code. Empty if they are not known."""
    was_published = models.BooleanField(default=False)
    """True if a release up to 0.10.0 published it as final. No doubt about its problem unsettles it then."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"kept verdict of {self.submission_id}"
