"""Points that changed because an upgrade corrected the rule."""

from django.db import models
from django.db.models.functions import Now

from contests.models.contests import Assignment


class PointsCorrection(models.Model):
    """Tells the jury that an upgrade changed points on a problem. `changes` holds each such `team`'s id, `before` and `after`.

    The migration marks every problem that may be affected. `changes` is None until `migrate` has compared both rules.
    `awaits_one_point` is True until it has compared the rule of 0.3.1 too, which took one point for pass-fail.
    """

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="+")
    changes = models.JSONField(null=True)
    awaits_one_point = models.BooleanField(db_default=False)
    created_at = models.DateTimeField(db_default=Now())

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"corrected points of {self.assignment}"
