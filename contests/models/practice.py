"""The copies of a contest and its problems in which any account practises."""

from collections.abc import Collection
from uuid import UUID

from django.db import models

from contests.models.contests import Activity, Assignment


class PracticeCopy(models.Model):
    """The contest in which newcomers practise on the problems of a finished one."""

    original = models.OneToOneField(Activity, on_delete=models.CASCADE, primary_key=True, related_name="practice_copy")
    copy = models.OneToOneField(Activity, on_delete=models.CASCADE, related_name="copy_for_practice")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"practice on {self.original}"


class PracticeProblem(models.Model):
    """One problem in both. Letters can change, so they do not tell."""

    original = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="practice_copy")
    copy = models.OneToOneField(Assignment, on_delete=models.CASCADE, related_name="copy_for_practice")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"practice on {self.original}"


def is_practice_for(contests: Collection[UUID]) -> models.Q:
    """Return the condition for these contests' practice sessions, and for their copies for practice after the end."""
    before = models.Q(practice_for__in=contests)
    afterwards = models.Q(copy_for_practice__original__in=contests)
    return before | afterwards


def is_only_practice(contest: Activity) -> bool:
    """Return True for a copy for newcomers, where times and results mean nothing."""
    return contest.original is not None
