"""Second opinions of idle runners. They are not jobs, so the queue and contests never meet one."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from judging.models import Result
from runners.keys import new_id


class Finding(models.TextChoices):
    """The state of a check. `contests/features/opinions/rules.py` decides."""

    ASKED = "asked"
    """No other runner has given an opinion yet."""
    CONFIRMED = "confirmed"
    """All opinions agree with the verdict."""
    DOUBTED = "doubted"
    """One disagrees. The runners repeat it, which leads to one of the three below."""
    UNSTEADY = "unsteady"
    """The program's verdict varies, or it ends near a limit. Further runs can show that one runner stands alone."""
    TIED = "tied"
    """Runners disagree steadily, and nothing tells which is wrong. More opinions can lead to DECIDED."""
    DECIDED = "decided"
    """Runners disagree steadily, and a further runner or the jury's solutions tell which is wrong."""


DISAGREEMENTS = (Finding.DOUBTED, Finding.TIED, Finding.DECIDED)


class VerdictCheck(models.Model):
    """The checking of one verdict. All but the times and `distrusted` follows from its opinions, and is written under this row's lock."""

    result = models.OneToOneField(
        Result,
        on_delete=models.DO_NOTHING,
        primary_key=True,
        related_name="verdict_check",
    )
    asked_at = models.DateTimeField(help_text="When a runner was last asked for an opinion.")
    finding = models.CharField(max_length=9, choices=Finding.choices, default=Finding.ASKED)
    found_at = models.DateTimeField(help_text="When the finding last changed.")
    suspects = ArrayField(
        models.UUIDField(),
        default=list,
        help_text="The runners that are wrong, or in a tie those of both sides.",
    )
    finished = ArrayField(
        models.UUIDField(),
        default=list,
        help_text="The runners that have nothing more to add.",
    )
    distrusted = ArrayField(
        models.UUIDField(),
        default=list,
        db_default=[],
        help_text="The runners whose opinions do not count, because they were found at fault.",
    )
    is_open = models.BooleanField(default=False, db_default=False, help_text="It is unsteady, and more runs may tell why.")

    class Meta:
        default_permissions = ()
        indexes = [models.Index(name="verdict_check_by_finding", fields=["finding", "found_at"])]

    def __str__(self) -> str:
        return f"check of {self.result_id}"


class Opinion(models.Model):
    """One run of the program on one runner. The ledger records it, in a thread with the result's id.

    It holds nothing of the program or its output, so erasing a team leaves it as it leaves the verdict.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    result = models.ForeignKey(Result, on_delete=models.DO_NOTHING, related_name="opinions")
    runner_id = models.UUIDField(help_text="The runner may be forgotten by now.")
    solution_id = models.UUIDField(
        null=True,
        help_text="The submission of a jury's solution, if it judged that to break a tie.",
    )
    verdict = models.CharField(max_length=64, help_text="Empty if the runner could not judge it.")
    score = models.FloatField(null=True)
    max_score = models.FloatField(null=True)
    is_near_limit = models.BooleanField(
        default=False,
        help_text="This run ended near a limit. If it disagrees, that can also have been the first run.",
    )
    created_at = models.DateTimeField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"opinion on {self.result_id}"
