"""A contest with its organizer, its parts and its problems."""

from collections.abc import Collection
from datetime import datetime
from typing import Any
from uuid import UUID

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.core.validators import MinValueValidator, RegexValidator
from django.db import models
from django.db.models import Exists, F, Q
from django.db.models.functions import Now

from config.shared.prepared import Parameter, prepared
from contests.standings.compute import MINUTE, Scoring
from contests.standings.late import ALL, LatePenalty
from contests.standings.timetable import Timetable
from contests.visibility.access import Feedback, level_for_newcomers, part_of
from judging.models import Lane, Problem, ProblemVersion
from judging.models.submissions import PRIORITIES
from judging.rules.states import Priority
from runners.keys import new_id

POOL_HELP = "Runners of these pools judge it. Empty: as the contest says, or `default`."
HEX = r"^#[0-9a-fA-F]{6}$"


class Grain(models.TextChoices):
    """The submissions that are judged one at a time."""

    SUBMISSION = "submission", "each submission as soon as a runner is free"
    CONTESTANT = "contestant", "a team's tries at a problem one after the other"


class Organization(models.Model):
    """A tenant: owns activities and problems; none is a tenant of its own, not a wildcard."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    slug = models.SlugField("short name", max_length=64, unique=True, help_text="Its name in addresses, such as nordic.")
    name = models.CharField(max_length=200)

    class Meta:
        ordering = ["slug"]
        verbose_name = "organizer"

    def __str__(self) -> str:
        return self.name


class Operator(models.Model):
    """An operator's account that belongs to one organization and sees nothing of another (contests.visibility.lookups)."""

    user = models.OneToOneField(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="operates")
    organization = models.ForeignKey(Organization, on_delete=models.PROTECT, related_name="operators", verbose_name="organizer")

    class Meta:
        verbose_name = "limited operator"

    def __str__(self) -> str:
        return f"{self.user} of {self.organization}"


class Activity(models.Model):
    """A contest or course. `pools` empty means `default`; a round's own pools win.

    Open from `opens_at` (None: since ever) until `closes_at` (None: for ever). `demo` alone may be judged by
    runners without isolation.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    organization = models.ForeignKey(
        Organization, on_delete=models.PROTECT, null=True, blank=True, related_name="activities", verbose_name="organizer"
    )
    slug = models.SlugField("short name", max_length=64, unique=True)
    title = models.CharField(max_length=200)
    opens_at = models.DateTimeField("start", null=True, blank=True, help_text="Empty: it runs from the moment you save.")
    closes_at = models.DateTimeField("end", null=True, blank=True, help_text="Empty: it never ends.")
    pools = ArrayField(models.CharField(max_length=64), verbose_name="pools", default=list, blank=True, help_text=POOL_HELP)
    priority = models.PositiveSmallIntegerField(choices=PRIORITIES, default=Priority.CONTEST)
    grain = models.CharField("order of judging", max_length=10, choices=Grain.choices, default=Grain.SUBMISSION)
    enrolment_open = models.BooleanField("anyone may join", default=False)
    submissions_per_minute = models.PositiveSmallIntegerField(
        null=True,
        blank=True,
        validators=[MinValueValidator(1)],
        help_text="How many submissions one team may send in a minute. Empty: no limit.",
    )
    time_zone = models.CharField(max_length=64, default="UTC", help_text="Shown beside every time, such as Europe/Madrid.")
    public = models.BooleanField(default=False, help_text="Everybody sees this contest and its scoreboard, without logging in.")
    scoreboard_hidden = models.BooleanField(default=False, help_text="Only the jury sees the scoreboard.")
    scoring = models.CharField(max_length=16, choices=[(kind.value, kind.value) for kind in Scoring], default=Scoring.ICPC)
    penalty_minutes = models.PositiveSmallIntegerField(default=20, help_text="What a rejected try at a solved problem costs.")
    compile_errors_cost = models.BooleanField(default=False, help_text="A compilation error costs the penalty too.")
    freeze_at = models.DateTimeField(null=True, blank=True, help_text="From then on the public sees new submissions as pending.")
    thaw_at = models.DateTimeField(null=True, blank=True, help_text="When the public sees the results of the freeze.")
    printing = models.BooleanField(default=False, help_text="Teams can send texts to be printed and brought to their seats.")
    sheet_made_at = models.DateTimeField(null=True, editable=False)
    """When the teams' passwords were last shown to be printed."""
    practice_for = models.OneToOneField("self", on_delete=models.SET_NULL, null=True, editable=False, related_name="practice")
    """The contest before whose start teams try out their computers in this one."""
    demo = models.BooleanField(
        "trial run", default=False, help_text="All submissions can be deleted at once, and runners without isolation may judge them."
    )
    created_at = models.DateTimeField(db_default=Now(), editable=False)

    class Meta:
        ordering = ["-created_at"]
        verbose_name = "contest"
        permissions = [
            ("retag_activity", "Can retag a contest"),
            ("reserve_room", "Can reserve runners for a contest and give them back"),
        ]
        constraints = [
            models.CheckConstraint(
                name="activity_opens_before_it_closes",
                violation_error_message="The contest must start before it ends.",
                condition=Q(opens_at__isnull=True) | Q(closes_at__isnull=True) | Q(opens_at__lt=F("closes_at")),
            ),
            models.CheckConstraint(
                name="activity_takes_some_a_minute",
                violation_error_message="With 0 submissions a minute nobody could send anything. Leave it empty for no limit.",
                condition=Q(submissions_per_minute__gte=1),
            ),
        ]

    def __str__(self) -> str:
        return self.title

    @property
    def feedback_level(self) -> str:
        """Return what teams learn about their submissions. `select_related("options")` saves the query."""
        if original := self.original:
            return level_for_newcomers(original.feedback_level)
        options = getattr(self, "options", None)
        return options.feedback if options else Feedback.EVERYTHING

    @property
    def lets_anybody_practise(self) -> bool:
        """Return True if its director has switched on practice for any account."""
        options = getattr(self, "options", None)
        return options is not None and bool(options.practice_for_all)

    @property
    def is_confined(self) -> bool:
        """Return True if teams work only from some networks, or at one computer each."""
        options = getattr(self, "options", None)
        return options is not None and bool(options.networks or options.one_computer)

    @property
    def original(self) -> Activity | None:
        """Return the contest that this one is the copy for practice of."""
        # The priority spares all other contests a query.
        if self.priority != Priority.PRACTICE or not hasattr(self, "copy_for_practice"):
            return None
        return self.copy_for_practice.original

    def parts_in_original(self) -> dict[UUID, Round | None]:
        """Return by lane where the original has each problem of this copy. None for one that it no longer has."""
        problems = Assignment.objects.filter(round__activity=self)
        parts: dict[UUID, Round | None] = {}
        for problem in problems.select_related("copy_for_practice__original__round"):
            link = getattr(problem, "copy_for_practice", None)
            parts[problem.lane_id] = link.original.round if link else None
        return parts

    def interruption_at(self, at: datetime) -> Interruption | None:
        """Return the interruption that stops the contest's clock at this moment; None while the clock runs."""
        return self.interruptions.filter(starts_at__lte=at, ends_at__gt=at).first()

    def timetable(
        self,
        team: UUID | None = None,
        *,
        of_all: bool = False,
        teams: Collection[UUID] = (),
    ) -> Timetable:
        """Read when teams may work: all who have extra time, and this team, these or all teams.

        Without personal time and late work, that is one query.
        """
        rounds = _timed_rounds(self.id)
        parts = tuple(part_of(self, one, minutes=one.minutes, late=one.late_penalty) for one in rounds)
        if not any(one.is_personal or one.late_penalty for one in rounds):
            return Timetable(parts)
        times = self.personal_times.annotate(ruling=F("team__disqualification"))
        if not of_all:
            with_extra = self.personal_times.filter(extra_minutes__gt=0).values("team")
            times = times.filter(Q(team=team) | Q(team__in=teams) | Q(team__in=with_extra))
        rows = {(str(row.team_id), str(row.round_id) if row.round_id else None): row for row in times}
        return Timetable(
            parts,
            stops=tuple(self.interruptions.values_list("starts_at", "ends_at")),
            starts={key: row.started_at for key, row in rows.items() if row.started_at},
            extras={key: row.extra_minutes * MINUTE for key, row in rows.items() if row.extra_minutes},
            disqualified=frozenset(str(row.team_id) for row in rows.values() if row.ruling),
        )


@prepared
def _timed_rounds(contest: Parameter) -> models.QuerySet[Any]:
    """Return a contest's parts with their windows' `minutes`. `is_personal` says if any team of the contest has its own time."""
    has_personal_time = Exists(Activity.objects.filter(id=contest, personal_times__isnull=False))
    rounds = Round.objects.filter(activity=contest).annotate(minutes=F("window_length__minutes"), is_personal=has_personal_time)
    return rounds.select_related("late_period").order_by("position")


class Interruption(models.Model):
    """A stretch of a contest that is taken out of its clock: a power cut, say. What is sent in it counts as sent at its start."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="interruptions", verbose_name="contest")
    starts_at = models.DateTimeField()
    ends_at = models.DateTimeField()
    reason = models.CharField(max_length=200)

    class Meta:
        ordering = ["activity", "starts_at"]
        constraints = [
            models.CheckConstraint(
                name="interruption_starts_before_it_ends",
                violation_error_message="An interruption must start before it ends.",
                condition=Q(starts_at__lt=F("ends_at")),
            )
        ]

    def __str__(self) -> str:
        return self.reason


class Round(models.Model):
    """A part of an activity, with its own window and pools where it has any."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.PROTECT, related_name="rounds", verbose_name="contest")
    position = models.PositiveSmallIntegerField(default=1)
    title = models.CharField(max_length=200)
    opens_at = models.DateTimeField("start", null=True, blank=True, help_text="Empty: with the contest.")
    closes_at = models.DateTimeField("end", null=True, blank=True, help_text="Empty: with the contest.")
    pools = ArrayField(models.CharField(max_length=64), verbose_name="pools", default=list, blank=True, help_text=POOL_HELP)

    class Meta:
        ordering = ["activity", "position"]
        verbose_name = "part"
        permissions = [("retag_round", "Can retag a part")]
        constraints = [
            models.UniqueConstraint(name="round_position_once", fields=["activity", "position"]),
            models.CheckConstraint(
                name="round_opens_before_it_closes",
                violation_error_message="This part must start before it ends.",
                condition=Q(opens_at__isnull=True) | Q(closes_at__isnull=True) | Q(opens_at__lt=F("closes_at")),
            ),
        ]

    def __str__(self) -> str:
        return f"{self.activity}: {self.title}"

    @property
    def late_penalty(self) -> LatePenalty | None:
        """Return the terms of late work, if it takes any. `select_related("late_period")` saves the query."""
        period = getattr(self, "late_period", None)
        return LatePenalty(period.percent_per_day, period.days) if period else None


class LatePeriod(models.Model):
    """The days after a part's deadline in which work still counts (contests.standings.late). The ledger records every row."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="+")
    round = models.OneToOneField(Round, on_delete=models.CASCADE, related_name="late_period")
    percent_per_day = models.PositiveSmallIntegerField()
    days = models.PositiveSmallIntegerField()

    class Meta:
        default_permissions = ()
        constraints = [models.CheckConstraint(name="late_period_is_possible", condition=Q(days__gt=0, percent_per_day__lte=ALL))]

    def __str__(self) -> str:
        return f"late work in {self.round}"


class Assignment(models.Model):
    """One library problem used in one round; owns its lane, which carries its configuration.

    `version` pins a revision; None follows the newest. `submission_limit` is per participant, None: no limit.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    round = models.ForeignKey(Round, on_delete=models.PROTECT, related_name="assignments", verbose_name="part")
    problem = models.ForeignKey(Problem, on_delete=models.PROTECT, related_name="assignments")
    version = models.ForeignKey(ProblemVersion, on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    slug = models.SlugField("letter", max_length=64, help_text="What teams call it, such as A.")
    position = models.PositiveSmallIntegerField(default=1)
    lane = models.OneToOneField(Lane, on_delete=models.PROTECT, related_name="assignment", editable=False)
    submission_limit = models.PositiveIntegerField(
        "tries of a team, at most", null=True, blank=True, validators=[MinValueValidator(1)], help_text="Empty: no limit."
    )
    color = models.CharField(
        max_length=7,
        blank=True,
        default="",
        validators=[RegexValidator(r"^#[0-9a-fA-F]{6}$")],
        help_text="Of the balloon, such as #D7263D.",
    )
    points = models.FloatField(default=100, help_text="What solving it gives where points and time decide.")

    class Meta:
        ordering = ["round", "position", "slug"]
        verbose_name = "problem of a contest"
        verbose_name_plural = "problems of contests"
        constraints = [
            models.UniqueConstraint(name="assignment_slug_once", fields=["round", "slug"]),
        ]

    def __str__(self) -> str:
        return f"{self.slug} ({self.round})"

    @property
    def prefers_pypy(self) -> bool:
        return hasattr(self, "pypy_by_default")
