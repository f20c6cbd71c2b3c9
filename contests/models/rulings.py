"""The jury's decisions that overrule the judging. The ledger records these rows; taking a decision back deletes its row."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from contests.models.contests import Activity, Assignment
from contests.models.teams import Participant
from judging.models import ProblemVersion, Submission
from runners.keys import new_id


class Disqualification(models.Model):
    """Takes a team out of every ranking. Its submissions stay. `by` is the ledger's name for the operator."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    team = models.OneToOneField(Participant, on_delete=models.CASCADE, related_name="disqualification")
    reason = models.TextField()
    by = models.CharField(max_length=100)
    at = models.DateTimeField()
    salts = models.JSONField(default=dict, db_default={}, editable=False)
    """By column, the salts of the ledger's digests. Only a trigger writes them (contests/sql/renew_salts.sql)."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"disqualification of {self.team}"


class ManualVerdict(models.Model):
    """A verdict that counts in place of whatever runners report for a submission. Another verdict is a new row with a new id.

    `subtasks` are the points of each subtask, if the jury gave them; `score` is then their sum. They are those of `version`, or
    without one those of the submission's version. `max_score` is the maximum that its form showed, if any.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="manual_verdicts")
    submission = models.OneToOneField(Submission, on_delete=models.CASCADE, related_name="manual_verdict")
    verdict = models.CharField(max_length=64)
    score = models.FloatField()
    max_score = models.FloatField(null=True)
    measure = models.CharField(max_length=16, blank=True, default="", db_default="")
    """A `Measure` at a problem without facts. Empty if the points keep their share of the problem's worth."""
    subtasks = ArrayField(models.FloatField(), default=list)
    version = models.ForeignKey(ProblemVersion, on_delete=models.PROTECT, null=True, related_name="+")
    reason = models.TextField()
    by = models.CharField(max_length=100)
    at = models.DateTimeField()
    salts = models.JSONField(default=dict, db_default={}, editable=False)
    """As those of a `Disqualification`. A row from before 0.11.0 has none, and the ledger has its reason as it is."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.verdict


class ManualGrade(models.Model):
    """Points that count in place of all that a team sends for a problem. Without `points`, the team is excused from it.

    `max_score` is the maximum that its form showed, if any. The team reads the `note`.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="grades", db_index=False)
    assignment = models.ForeignKey(Assignment, on_delete=models.PROTECT, related_name="grades")
    points = models.FloatField(null=True)
    max_score = models.FloatField(null=True)
    measure = models.CharField(max_length=16, blank=True, default="", db_default="")
    """As that of a `ManualVerdict`."""
    note = models.TextField(blank=True)
    by = models.CharField(max_length=100)
    at = models.DateTimeField()
    salts = models.JSONField(default=dict, db_default={}, editable=False)
    """By column, the salts of the ledger's digests. Only a trigger writes them (contests/sql/renew_salts.sql)."""

    class Meta:
        default_permissions = ()
        verbose_name = "grade"
        constraints = [
            models.UniqueConstraint(name="grade_once", fields=["team", "assignment"]),
            models.CheckConstraint(name="grade_not_negative", condition=models.Q(points__gte=0)),
        ]

    def __str__(self) -> str:
        return f"grade of {self.team}"


def manual_verdict_of(submission: Submission) -> ManualVerdict | None:
    """Return the verdict that the jury set by hand, if any. `select_related("manual_verdict")` saves the query."""
    return getattr(submission, "manual_verdict", None)


def disqualification_of(team: Participant | None) -> Disqualification | None:
    """Return a team's disqualification, if any. `select_related("disqualification")` saves the query."""
    return getattr(team, "disqualification", None)
