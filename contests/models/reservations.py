"""Machines that are set apart for one contest."""

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models.functions import Now

from contests.models.contests import Activity
from runners.keys import new_id


class Reservation(models.Model):
    """Machines set apart for one activity under a pool of its own, with what to put back when they are given back.

    `pools_before` are the activity's own from before. Each reserved runner has a `Loan` to `pool`.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.OneToOneField(Activity, on_delete=models.PROTECT, related_name="reservation", verbose_name="contest")
    pool = models.CharField(max_length=64, unique=True)
    pools_before = ArrayField(models.CharField(max_length=64), default=list)
    reserved_at = models.DateTimeField(db_default=Now())

    def __str__(self) -> str:
        return self.pool
