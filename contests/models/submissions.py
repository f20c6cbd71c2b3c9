"""A contest's submissions, each with the verdict that counts. Read them here: the queue's rows know no team and no jury."""

from datetime import datetime
from functools import cached_property
from typing import Any, Self

from django.contrib.postgres.expressions import ArraySubquery
from django.contrib.postgres.fields import ArrayField
from django.db import models

from config.shared.prepared import InArray
from contests.models.contests import Activity, Assignment, Round
from contests.models.rulings import ManualVerdict
from contests.models.teams import Participant
from contests.standings.compute import Rules
from contests.standings.late import Lateness
from contests.standings.points import ACCEPTED, Judged, Problem
from judging.models import Job, Lane, ProblemVersion, Result, Submission


class SubmissionKind(models.TextChoices):
    """Whether a submission counts, and why not. The first that fits is its kind."""

    DELETED = "deleted"
    JURY = "jury"
    """No team sent it."""
    COUNTING = "counting"
    """The ranking gets it. It leaves out what lies outside times that the jury moved (contests.scoreboard.outside_time)."""
    NOT_COUNTED = "not_counted"
    """It came in time, and the jury left it out."""
    PRACTICE = "practice"
    """It came after its team's end, in a contest that allows practice."""
    TOO_LATE = "too_late"
    """It came after its team's end, in any other contest."""


AFTER_THE_END = (SubmissionKind.PRACTICE, SubmissionKind.TOO_LATE)


class ContestSubmissionQuerySet(models.QuerySet["ContestSubmission"]):
    """Only the columns that a query names are computed. To read many rows, name them with `values` or `only`."""

    def existing(self) -> Self:
        """Leave out the deleted ones."""
        return self.exclude(kind=SubmissionKind.DELETED)

    def counting(self) -> Self:
        """Keep those that the ranking gets."""
        # PostgreSQL has no statistics of the kind and takes every value for rare. Asked so, it expects most rows to stay.
        return self.exclude(kind__in=[kind for kind in SubmissionKind if kind != SubmissionKind.COUNTING])

    def with_all_points(self) -> Self:
        """Keep those that are accepted and lack no points."""
        lacks_none = models.Q(score=None) | models.Q(max_score=None) | models.Q(score__gte=models.F("max_score"))
        return self.filter(lacks_none, verdict=ACCEPTED)

    def among(self, ids: models.QuerySet[Any, Any]) -> Self:
        """Keep the few whose ids this query gives. They are looked up first, so that no other's verdict is computed."""
        return self.filter(InArray(models.F("id"), ArraySubquery(ids)))

    def set_by_hand(self) -> Self:
        """Keep those whose verdict the jury set."""
        return self.among(ManualVerdict.objects.values("submission"))

    def newest(self, count: int) -> Self:
        """Keep the newest few. Call it last. A slice would find the verdict of every row before it sorts them."""
        ordered = self.order_by("-created_at", "-id")
        # The conditions choose the ids. Asked again of those few, they could only mislead the planner.
        chosen = ordered.all()
        chosen.query.clear_where()
        return chosen.among(ordered.values("id")[:count])


class ContestSubmission(models.Model):
    """A row of the view that contests/sql/submissions.sql defines. It cannot be written.

    What was sent to a problem outside every contest has a row too, without contest, part and assignment.
    """

    id = models.UUIDField(primary_key=True)
    submission = models.OneToOneField(Submission, models.DO_NOTHING, related_name="+")
    """The queue's row. It has the same id."""
    number = models.BigIntegerField()
    created_at = models.DateTimeField()
    contest = models.ForeignKey(Activity, models.DO_NOTHING, related_name="submissions")
    part = models.ForeignKey(Round, models.DO_NOTHING, related_name="submissions")
    assignment = models.ForeignKey(Assignment, models.DO_NOTHING, related_name="submissions")
    lane = models.ForeignKey(Lane, models.DO_NOTHING, related_name="+")
    """Scoreboards know a problem by `lane_id`."""
    team = models.ForeignKey(Participant, models.DO_NOTHING, null=True, related_name="submissions")
    """None for the jury. A deleted submission may name a team that was erased."""
    language = models.TextField()
    """As its sender named it; empty if it named none."""
    kind = models.TextField(choices=SubmissionKind.choices)
    late = models.BooleanField()
    """It came after its team's end. That stays so when the jury lets it count."""

    # The attempt that counts among the runners', whatever the jury set by hand.
    job = models.ForeignKey(Job, models.DO_NOTHING, null=True, related_name="+")
    attempt = models.IntegerField(null=True)
    state = models.TextField(null=True)
    voided = models.BooleanField()

    # The verdict that counts. It comes from `manual_verdict` or from `result`, never from both.
    by_hand = models.BooleanField()
    manual_verdict = models.ForeignKey(ManualVerdict, models.DO_NOTHING, null=True, related_name="+")
    result = models.ForeignKey(Result, models.DO_NOTHING, null=True, related_name="+")
    verdict = models.TextField(null=True)
    """None until there is one."""
    score = models.FloatField(null=True)
    """As it was reported or set. `points` says what it gives now."""
    max_score = models.FloatField(null=True)
    version = models.ForeignKey(ProblemVersion, models.DO_NOTHING, related_name="+")
    """The version of the problem whose subtasks these are."""
    subtasks = ArrayField(models.FloatField())
    by_own_judge = models.BooleanField()
    """True if it was judged while its problem had an `OwnJudge`."""
    measure = models.TextField()
    """A `Measure`, or empty."""

    # Set by contests/visibility/secrecy.py, which also empties what these hide.
    is_withheld = False
    """An exam hides its result from the reader."""
    contested = False
    """It came after its team's end, and gets no verdict while other teams can still work on its problem."""
    place_in_line: Job | None = None
    """The queued job of one that is withheld. Its attempts are hidden, but not how long it waits."""
    file_name = ""
    """The name of its first file."""

    objects = ContestSubmissionQuerySet.as_manager()

    class Meta:
        managed = False
        default_permissions = ()

    def __str__(self) -> str:
        return f"s{self.number}"

    @cached_property
    def attempts(self) -> list[Job]:
        """Return the runners' attempts that the reader may see."""
        return list(self.submission.jobs.all())

    @property
    def judged(self) -> Judged:
        """Return all that its points follow from."""
        own_verdict = self.verdict if self.by_own_judge else None
        return Judged(self.verdict, self.score, self.max_score, self.by_hand, str(self.version_id), own_verdict, self.measure)

    def points(self, problem: Problem) -> float | None:
        """Return what its verdict gives for its problem, which `contests.scoreboard.worth.problems_of` reads. None if it tells no points.

        Late work loses a share of them: see `lateness`.
        """
        if self.team_id is None and self.by_own_judge and self.measure:
            # The worth that the upgrade recorded says nothing of what the jury tried.
            return None
        return problem.points_of(self.judged)

    def worth(self, problem: Problem) -> float | None:
        """Return the maximum to show beside its points."""
        return problem.worth_of(self.judged)

    def lateness(self, rules: Rules, start: datetime) -> Lateness | None:
        """Return what it loses if it counts as late work, by the rules of its contest, whose clock began at `start`."""
        if self.kind != SubmissionKind.COUNTING:
            return None
        return rules.lateness(str(self.team_id), str(self.lane_id), self.created_at - start)
