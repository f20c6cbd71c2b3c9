"""Runs: programs that teams try out. The queue knows one as a submission without an author, so it counts for nothing."""

from django.db import models

from contests.models.contests import Assignment
from contests.models.teams import Participant
from judging.models import Lane, Submission


class RunLane(models.Model):
    """The lane of a problem's runs, made for the first of them. It outlives the problem, because the ledger refers to it."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="+")
    lane = models.OneToOneField(Lane, on_delete=models.PROTECT, related_name="runs_of")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"runs of {self.assignment}"


class Run(models.Model):
    """Says whose run a submission is. Only that team reads it."""

    submission = models.OneToOneField(Submission, on_delete=models.CASCADE, primary_key=True, related_name="+")
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="+", db_index=False)
    created_at = models.DateTimeField()

    class Meta:
        default_permissions = ()
        indexes = [models.Index(name="run_of_team", fields=["team", "-created_at"])]

    def __str__(self) -> str:
        return f"run of {self.team}"
