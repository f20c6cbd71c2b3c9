"""A copy of what another contest system, the primary, has told. No runner reported its verdicts, so they stay out of the ledger."""

from django.db import models

from contests.models.contests import Activity
from contests.models.teams import Participant

ERASED_TEAMS = "erased-teams"
"""The type of the objects that keep only the id of a team that was erased here. The primary may go on telling of that team."""


class Shadow(models.Model):
    """A contest that follows a primary. While it `is_active`, it takes no other submissions. The primary's password is never stored."""

    activity = models.OneToOneField(Activity, on_delete=models.CASCADE, primary_key=True, related_name="shadow")
    source = models.TextField()
    is_active = models.BooleanField(default=True)
    position = models.JSONField(default=dict)
    """The query arguments that continue the feed."""
    heard_at = models.DateTimeField(null=True)
    error = models.TextField(blank=True)
    languages = models.JSONField(default=dict)
    """Our language for each of the primary's that the operator has mapped."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.source


class ShadowObject(models.Model):
    """The last state of one object of the primary's feed; `data` is None once it is deleted.

    It `is_pending` until our contest follows it, and `warning` says why that failed. `team` and `submission` are our own for it.
    """

    shadow = models.ForeignKey(Shadow, on_delete=models.CASCADE, related_name="mirror", db_index=False)
    type = models.CharField(max_length=32)
    external_id = models.CharField(max_length=200)
    data = models.JSONField(null=True)
    is_pending = models.BooleanField(default=False)
    warning = models.TextField(blank=True)
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, null=True, related_name="+")
    submission = models.ForeignKey("judging.Submission", on_delete=models.CASCADE, null=True, related_name="+")
    checked_verdicts = models.TextField(blank=True)
    """The difference that a judge has looked at. Another difference needs another look."""
    checked_by = models.CharField(max_length=150, blank=True)
    note = models.CharField(max_length=500, blank=True)

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="shadow_object_once", fields=["shadow", "type", "external_id"])]

    def __str__(self) -> str:
        return f"{self.type} {self.external_id}".strip()
