"""What is kept of a problem beside its package."""

from collections.abc import Iterable

from django.contrib.postgres.fields import ArrayField
from django.db import connection, models, transaction

from contests.models.contests import Activity, Assignment
from judging.models import Lane, ProblemVersion
from runners.keys import new_id

HANDOUT = "<handout>"
"""Stands for both the language and the problem type of such a ZIP: see `StatementPdf`."""
CONVERSION_REVISION = 4
"""Of the conversion of other systems' problems. Raise it when a problem that a release converted would get other verdicts or points.

`contests/problems/mistakes.py` lists what earlier revisions got wrong.
"""


class VersionOrigin(models.Model):
    """How a dropped problem became a version: the `original` if it was converted, and `notes` on what was left out or guessed.

    `digest` covers the names and contents of the package's files, so it is the same however they are zipped.

    `revision` is that of the conversion. For an older one, `mistakes` names what it got wrong here, and `refusal` says why the
    original can no longer be converted. `mistakes` is None until the original was examined.

    `is_typed` is True if the form for writing problems made it, so that no dropped file has all of it.
    `findings` has the records of the notes, by their sentences. A mere remark has none.
    `has_numbered_tests` is True if a release up to 0.5.0 converted it. Its `digest` then has numbers for the names of tests.
    """

    version = models.OneToOneField(ProblemVersion, on_delete=models.CASCADE, primary_key=True, related_name="origin")
    digest = models.CharField(max_length=64)
    original = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, null=True, related_name="+")
    notes = ArrayField(models.TextField(), default=list)
    revision = models.PositiveSmallIntegerField(default=CONVERSION_REVISION, db_default=1)
    mistakes = ArrayField(models.CharField(max_length=40), null=True)
    refusal = models.TextField(default="", db_default="")
    is_typed = models.BooleanField(default=False, db_default=False)
    findings = models.JSONField(default=dict)
    has_numbered_tests = models.BooleanField(default=False, db_default=False)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"origin of {self.version}"


class GeneratorState(models.TextChoices):
    """How far a version's tests are."""

    RUNNING = "running"
    """The job waits or runs. The sweep acts on its end."""
    BUILDING = "building"
    """A background task makes the next version from the job's result."""
    DONE = "done"
    FAILED = "failed"
    """It stays so until an operator tries again."""
    CANCELLED = "cancelled"
    """No contest had the version any more. The sweep begins again if one does."""


class GeneratorRun(models.Model):
    """The generating of the tests that a version lacks. `job` is the latest try, in a lane that has no other work."""

    version = models.OneToOneField(ProblemVersion, on_delete=models.CASCADE, primary_key=True, related_name="+")
    lane = models.OneToOneField(Lane, on_delete=models.PROTECT, related_name="+")
    job = models.UUIDField()
    state = models.CharField(max_length=16, choices=GeneratorState.choices, default=GeneratorState.RUNNING)
    failure = models.TextField(default="")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"generating the tests of {self.version}"


class OwnJudge(models.Model):
    """The mark that release 0.8.0 gave a problem of an own type. No new ones are made.

    Of the results that count against an `EarlierWorth`, those from before `since` count by their scores alone.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="+")
    lane = models.OneToOneField(Lane, on_delete=models.CASCADE, related_name="own_judge")
    since = models.DateTimeField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"own judge of {self.lane}"


class EarlierWorth(models.Model):
    """The worth of a problem without facts at the upgrade from 0.8.0 or earlier. Results from before `since` count against that."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="+")
    lane = models.OneToOneField(Lane, on_delete=models.CASCADE, related_name="earlier_worth")
    since = models.DateTimeField()
    max_score = models.FloatField(null=True)
    """The highest score before any scaling. It is 1 if the problem gave its points, and None if it had no highest score."""
    points = models.FloatField()
    """The problem's points at that moment."""
    ignores_scaling = models.BooleanField()
    """True if its configuration asked for scaling, and the earlier release did not follow that."""
    is_for_accepted = models.BooleanField(default=True)
    """A new Accepted without numbers gives this worth too, until an operator sets the points (contests/sql/points_set.sql)."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"earlier worth of {self.lane}"


class HiddenOutput(models.Model):
    """The mark of a problem whose programs' output teams must not read. It is no column, because the ledger covers every one of those."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="hidden_output")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"hidden output of {self.assignment}"


class PyPyByDefault(models.Model):
    """The mark of a problem that judges Python in PyPy, unless the sender chooses otherwise."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="pypy_by_default")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"PyPy by default in {self.assignment}"


class ReadSolution(models.Model):
    """The mark of a problem whose model solution some team has opened. It does not say which."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="read_solution")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"read solution of {self.assignment}"


class AllowedTwin(models.Model):
    """An operator's leave for another contest to show the twin of a `secret` problem (contests/visibility/hidden_twins/)."""

    secret = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="+", db_index=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="+")
    allowed_at = models.DateTimeField()

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="allowed_twin_once", fields=["secret", "activity"])]

    def __str__(self) -> str:
        return f"{self.secret} in {self.activity}"


class InheritedHiding(models.Model):
    """A reader who could not read a `problem` at the moment before its twin became a `secret`, because an earlier secret hid it.

    contests/visibility/hidden_twins/ works that out from the earlier secret's rows. This keeps it when one of those is deleted.
    """

    problem = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="+")
    secret = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="+")
    team = models.ForeignKey("contests.Participant", on_delete=models.CASCADE, null=True, related_name="+")
    """None for visitors."""
    moment = models.DateTimeField()

    class Meta:
        default_permissions = ()
        constraints = [
            models.UniqueConstraint(name="inherited_hiding_once", fields=["problem", "secret", "team", "moment"], nulls_distinct=False),
        ]

    def __str__(self) -> str:
        return f"{self.problem}, hidden from {self.team}"


class MissedProblem(models.Model):
    """A problem that was hidden from a team while its work counted (contests/situations/missed.py).

    `due_at` is the team's deadline at that time. `is_answered` is True once the jury has let the points stand.
    """

    team = models.ForeignKey("contests.Participant", on_delete=models.CASCADE, related_name="+", db_index=False)
    assignment = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="+")
    due_at = models.DateTimeField()
    is_answered = models.BooleanField(default=False)

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="missed_problem_once", fields=["team", "assignment"])]

    def __str__(self) -> str:
        return f"{self.assignment}, hidden from {self.team}"


class CheckedWarnings(models.Model):
    """The warnings about a problem that the jury has answered. They are known by their digests, so a new one is open again."""

    assignment = models.OneToOneField(Assignment, on_delete=models.CASCADE, primary_key=True, related_name="checked_warnings")
    digests = ArrayField(models.CharField(max_length=64), default=list)
    left_points = ArrayField(models.FloatField(null=True), default=list, db_default=[])
    """The full points that do not fit together, and that a director has left so. None stands for a score without a maximum."""
    waived_version = models.UUIDField(null=True)
    waived_config = models.TextField(default="", db_default="")
    """The basis for which the jury has answered “Judge without the trial”."""

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"checked warnings of {self.assignment}"


def add_answers(assignment: Assignment, digests: Iterable[str]) -> None:
    """Store that the warnings with these digests are answered."""
    added = set(digests)
    if not added:
        return
    with transaction.atomic():
        row, _ = CheckedWarnings.objects.select_for_update().get_or_create(assignment=assignment)
        row.digests = sorted(added.union(row.digests))
        row.save(update_fields=["digests"])


HAS_VERDICT = models.Func("lane", function="contest_has_verdict", output_field=models.BooleanField())
"""For a query of assignments: a team has a verdict at the problem."""


def has_verdict(assignment: Assignment) -> bool:
    return Assignment.objects.filter(HAS_VERDICT, id=assignment.id).exists()


def hold_again(*assignments: Assignment) -> None:
    """Hold these problems until their state is worked out anew, unless a team has a verdict."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT contest_hold_again(%s::uuid[])", [[one.lane_id for one in assignments]])


class StatementPdf(models.Model):
    """A PDF that teams read in place of the package's statement: in one language, or in all if `language` is empty.

    With the language HANDOUT, it is the ZIP with an own type's statement and downloads.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    assignment = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="statement_pdfs", db_index=False)
    language = models.CharField(max_length=12, blank=True)
    file = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, related_name="+")

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="statement_pdf_once", fields=["assignment", "language"])]

    def __str__(self) -> str:
        return f"statement of {self.assignment}"


LANES_OF_A_PART = ("assignment__round", "runs_of__assignment__round")
"""The paths from a lane to the part whose pools it follows. The problems' own lanes are locked first, as when a run starts."""
