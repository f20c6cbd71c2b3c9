"""Contests: who organises, what is on, who takes part."""

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.core.validators import MinValueValidator, RegexValidator
from django.db import models
from django.db.models import F, Q
from django.db.models.functions import Now

from contests.standings import Scoring
from judging.models import Lane, Problem, ProblemVersion
from judging.models.submissions import PRIORITIES
from judging.rules.states import Priority
from runners.keys import new_id

POOL_HELP = "Machines of these groups judge it. Empty: as the contest says, or `default`."


class Grain(models.TextChoices):
    """The submissions that are judged one at a time."""

    SUBMISSION = "submission", "each submission as soon as a machine is free"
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
    pools = ArrayField(models.CharField(max_length=64), verbose_name="machine groups", default=list, blank=True, help_text=POOL_HELP)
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
        "trial run", default=False, help_text="All submissions can be deleted at once, and machines without isolation may judge them."
    )
    created_at = models.DateTimeField(db_default=Now(), editable=False)

    class Meta:
        ordering = ["-created_at"]
        verbose_name = "contest"
        permissions = [
            ("retag_activity", "Can change the machine groups that judge a contest"),
            ("reserve_room", "Can reserve machines for a contest and give them back"),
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
    pools = ArrayField(models.CharField(max_length=64), verbose_name="machine groups", default=list, blank=True, help_text=POOL_HELP)

    class Meta:
        ordering = ["activity", "position"]
        verbose_name = "part"
        permissions = [("retag_round", "Can change the machine groups that judge a part")]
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


class Participant(models.Model):
    """Somebody, or a team, who takes part in one activity through one account."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.PROTECT, related_name="participants", verbose_name="contest")
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="participations", verbose_name="account")
    number = models.PositiveIntegerField(null=True, blank=True, help_text="What people call the team by: team 17.")
    name = models.CharField(max_length=200)
    affiliation = models.CharField(max_length=200, blank=True, default="", help_text="The team's university, school or company.")
    groups = ArrayField(
        models.CharField(max_length=200), default=list, blank=True, help_text="Such as a site or a country. Each has a ranking of its own."
    )
    ranked = models.BooleanField(default=True, help_text="Without this, a guest: on the scoreboard, but without a place.")
    penalty_minutes = models.SmallIntegerField(default=0, help_text="Added by the jury to the team's time.")
    penalty_reason = models.CharField(
        max_length=200, blank=True, default="", db_default="", help_text="Why. Everybody who sees the scoreboard reads it."
    )
    seat = models.CharField(max_length=64, blank=True, default="", help_text="Where balloons and printouts go.")
    joined_at = models.DateTimeField(db_default=Now(), editable=False)

    class Meta:
        ordering = ["activity", "name"]
        verbose_name = "team"
        permissions = [("reset_team_password", "Can give teams new passwords and print them")]
        constraints = [
            models.UniqueConstraint(name="participant_once", fields=["activity", "user"]),
            models.UniqueConstraint(name="participant_number_once", fields=["activity", "number"]),
        ]

    def __str__(self) -> str:
        return self.name

    @property
    def called(self) -> str:
        """Return what people call it: #17 Null Pointers."""
        return f"#{self.number} {self.name}" if self.number else self.name


class TeamProfile(models.Model):
    """A team's data from a registration system. No result depends on it, so it is apart from the row that the ledger records."""

    team = models.OneToOneField(Participant, on_delete=models.CASCADE, primary_key=True, related_name="profile")
    label = models.CharField(max_length=64, blank=True)
    icpc_id = models.CharField("ICPC id", max_length=64, blank=True)
    country = models.CharField(max_length=64, blank=True)
    logo = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, null=True, blank=True, related_name="+")

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return str(self.team)


class DeliveredBalloon(models.Model):
    """A balloon that was brought to a team for a solved problem. `by` is the ledger's name for the operator who said so."""

    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="balloons")
    problem = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="+")
    at = models.DateTimeField(db_default=Now(), editable=False)
    by = models.CharField(max_length=100)

    class Meta:
        permissions = [("deliver_balloon", "Can deliver balloons and what teams have printed")]
        constraints = [models.UniqueConstraint(name="balloon_once", fields=["team", "problem"])]

    def __str__(self) -> str:
        return f"{self.problem.slug} for {self.team}"


class Printout(models.Model):
    """A text that a team sent to be printed. `by` is the ledger's name for the operator who said that it was brought."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, related_name="printouts")
    name = models.CharField(max_length=255, blank=True, default="")
    text = models.TextField()
    sent_at = models.DateTimeField(db_default=Now(), editable=False)
    printed_at = models.DateTimeField(null=True, editable=False)
    delivered_at = models.DateTimeField(null=True, editable=False)
    by = models.CharField(max_length=100, blank=True, default="")

    class Meta:
        ordering = ["sent_at"]

    def __str__(self) -> str:
        return self.name or self.text.strip().split("\n")[0][:80]


class Clarification(models.Model):
    """A question of a team with the jury's answer, or an announcement of the jury, which has no team.

    `about` is None for a question in general. An answer `to_all` is shown to every team.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="clarifications", verbose_name="contest")
    about = models.ForeignKey(Assignment, on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    team = models.ForeignKey(Participant, on_delete=models.CASCADE, null=True, blank=True, related_name="questions")
    question = models.TextField(blank=True, default="")
    asked_at = models.DateTimeField(db_default=Now(), editable=False)
    answer = models.TextField(blank=True, default="")
    answered_at = models.DateTimeField(null=True, editable=False)
    answered_by = models.CharField(max_length=100, blank=True, default="", editable=False)
    to_all = models.BooleanField(default=False)
    read_by = models.ManyToManyField(Participant, related_name="+", editable=False)

    class Meta:
        ordering = ["-asked_at"]
        permissions = [("answer_clarification", "Can answer clarifications and make announcements")]
        indexes = [models.Index(name="clarification_open", fields=["activity", "asked_at"], condition=Q(answered_at__isnull=True))]

    def __str__(self) -> str:
        return self.question[:80] or self.answer[:80]


class TakenMatter(models.Model):
    """Something that needs a person, and who of the jury is on it (contests.admin.shared.taken)."""

    activity = models.ForeignKey(Activity, on_delete=models.CASCADE, related_name="taken_matters")
    matter = models.CharField(max_length=100)
    by = models.CharField(max_length=100)
    at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(name="matter_taken_once", fields=["activity", "matter"])]

    def __str__(self) -> str:
        return self.matter


class Reservation(models.Model):
    """Machines set apart for one activity under a pool of its own, with what to put back when they are given back.

    `pools_before` are the activity's own from before.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.OneToOneField(Activity, on_delete=models.PROTECT, related_name="reservation", verbose_name="contest")
    pool = models.CharField(max_length=64, unique=True)
    pools_before = ArrayField(models.CharField(max_length=64), default=list)
    reserved_at = models.DateTimeField(db_default=Now())

    def __str__(self) -> str:
        return self.pool


class ReservedRunner(models.Model):
    """One machine of a reservation, and its tags from before. The id alone: a machine may be forgotten meanwhile."""

    reservation = models.ForeignKey(Reservation, on_delete=models.CASCADE, related_name="runners")
    runner = models.UUIDField(unique=True)
    tags_before = ArrayField(models.CharField(max_length=64), default=list)

    def __str__(self) -> str:
        return str(self.runner)


class Operator(models.Model):
    """An operator's account that belongs to one organization and sees nothing of another (contests.visibility)."""

    user = models.OneToOneField(settings.AUTH_USER_MODEL, on_delete=models.CASCADE, related_name="operates")
    organization = models.ForeignKey(Organization, on_delete=models.PROTECT, related_name="operators", verbose_name="organizer")

    class Meta:
        verbose_name = "limited operator"

    def __str__(self) -> str:
        return f"{self.user} of {self.organization}"


class Override(models.TextChoices):
    """Obstacles to publishing that an operator can override by name. The document names them."""

    OPEN = "open", "while the contest still took submissions"
    UNJUDGED = "unjudged", "before everything had a verdict"


class Publication(models.Model):
    """Final results of an activity as an operator published them. A trigger refuses every change: a later one supersedes.

    `document` is canonical JSON with the digest of `anchor`, an anchor file of the activity's threads at that moment;
    `results_sha256` is over the results and everything else that its standings follow from. `by` is the ledger's name for who
    published. `despite` are Overrides.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    activity = models.ForeignKey(Activity, on_delete=models.PROTECT, related_name="publications", verbose_name="contest")
    number = models.PositiveIntegerField()
    at = models.DateTimeField()
    by = models.CharField(max_length=100)
    reason = models.TextField()
    despite = ArrayField(models.CharField(max_length=16, choices=Override.choices), default=list)
    document = models.TextField()
    sha256 = models.CharField(max_length=64)
    results_sha256 = models.CharField(max_length=64)
    anchor = models.TextField()

    class Meta:
        ordering = ["activity", "-number"]
        verbose_name = "final results"
        verbose_name_plural = "final results"
        permissions = [("publish_results", "Can publish the final results of a contest")]
        constraints = [
            models.UniqueConstraint(name="publication_number_once", fields=["activity", "number"]),
        ]

    def __str__(self) -> str:
        return f"results of {self.activity}, number {self.number}"


class PublicationWithdrawal(models.Model):
    """An operator took a publication back: it stays on record as it was, and participants no longer see it.

    A row of its own, because a publication never changes; a trigger refuses every change of this one too.
    """

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    publication = models.OneToOneField(Publication, on_delete=models.PROTECT, related_name="withdrawal")
    at = models.DateTimeField()
    by = models.CharField(max_length=100)
    reason = models.TextField()

    def __str__(self) -> str:
        return f"withdrawn: {self.reason}"


HEX = r"^#[0-9a-fA-F]{6}$"


class VersionOrigin(models.Model):
    """How a dropped problem became a version: the `original` if it was converted, and `notes` on what was left out or guessed.

    `digest` covers the names and contents of the package's files, so it is the same however they are zipped.
    """

    version = models.OneToOneField(ProblemVersion, on_delete=models.CASCADE, primary_key=True, related_name="origin")
    digest = models.CharField(max_length=64)
    original = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, null=True, related_name="+")
    notes = ArrayField(models.TextField(), default=list)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"origin of {self.version}"


class StatementPdf(models.Model):
    """A PDF that teams read in place of the package's statement: in one language, or in all if `language` is empty."""

    id = models.UUIDField(primary_key=True, default=new_id, editable=False)
    assignment = models.ForeignKey(Assignment, on_delete=models.CASCADE, related_name="statement_pdfs", db_index=False)
    language = models.CharField(max_length=12, blank=True)
    file = models.ForeignKey("judging.StoredFile", on_delete=models.PROTECT, related_name="+")

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(name="statement_pdf_once", fields=["assignment", "language"])]

    def __str__(self) -> str:
        return f"statement of {self.assignment}"
