"""The documents of what was sent in and of the attempts at judging it."""

from collections.abc import Sequence
from typing import Any, NamedTuple
from uuid import UUID

from drf_spectacular.utils import extend_schema_field, extend_schema_serializer
from rest_framework import serializers

from config.shared.database import database_now
from contests.models import (
    Activity,
    ContestSubmission,
    Disqualification,
    ManualGrade,
    SubmissionKind,
)
from contests.problems.reported import Test
from contests.scoreboard.board import board_of
from contests.scoreboard.outside_time import ids_outside_time
from contests.situations.scores import records_of
from contests.standings.late import Lateness
from contests.standings.points import Problem
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import counting_job, shown_metrics, shows_verdict, unjudgeable_because
from judging.api.documents import AttemptDocument, Document, Judged
from judging.api.fields import Instant
from judging.rules.states import JobState


class Overruling(NamedTuple):
    """Why a submission's own result does not count, and the points that count in its place."""

    cause: str
    points: float = 0


def overrulings(contest: Activity, rows: Sequence[ContestSubmission]) -> dict[UUID, Overruling]:
    """Return those of these submissions by their ids, as the jury sees them."""
    judged = [sent for sent in rows if sent.verdict and sent.kind == SubmissionKind.COUNTING]
    if not judged:
        return {}
    teams = {sent.team_id for sent in judged}
    disqualified = {one.team_id for one in Disqualification.objects.filter(team__in=teams)}
    grades = ManualGrade.objects.filter(team__in=teams - disqualified)
    has_grade = grades.filter(assignment__in={sent.assignment_id for sent in judged}).exists()
    board = board_of(contest, EVERYTHING, now=database_now()) if has_grade else None
    outside = ids_outside_time(contest, judged)
    found = {}
    for sent in judged:
        assert sent.team_id is not None
        record = records_of(board, sent.team_id).get(str(sent.lane_id)) if board else None
        if sent.team_id in disqualified:
            found[sent.id] = Overruling("disqualification")
        elif record and record.is_graded:
            found[sent.id] = Overruling("grade", record.score.points)
        elif sent.id in outside:
            found[sent.id] = Overruling("time")
    return found


class SubtaskDocument(Document):
    """A group of tests. Where points decide, its score is in the points that count."""

    number = serializers.IntegerField(source="no")
    verdict = serializers.CharField(source="status", help_text="Empty if the jury gave its points.")
    score = serializers.FloatField(help_text="Its points, out of `maxScore`.")
    maxScore = serializers.FloatField(source="max_score")


class TestDocument(Document):
    """One test that ran."""

    number = serializers.IntegerField(source="no")
    verdict = serializers.CharField(source="status", help_text="The result of this test, such as `Wrong answer`.")
    sample = serializers.BooleanField(source="is_sample")
    subtask = serializers.IntegerField()
    timeMs = serializers.IntegerField(source="time_ms")
    memoryMb = serializers.FloatField(source="megabytes")
    name = serializers.SerializerMethodField()
    message = serializers.SerializerMethodField()
    score = serializers.FloatField(help_text="As an own judge reported it.")
    maxScore = serializers.FloatField(source="max_score")

    def get_name(self, test: Test) -> str | None:
        return test.name or None

    def get_message(self, test: Test) -> str | None:
        return test.message or None


class SubmissionDocument(Judged):
    """A submission: what the attempt that counts says, and all attempts, newest first."""

    id = serializers.UUIDField()
    state = serializers.SerializerMethodField()
    points = serializers.SerializerMethodField()
    maxPoints = serializers.SerializerMethodField()
    overruledBy = serializers.SerializerMethodField()
    activity = serializers.CharField(source="contest.slug")
    problem = serializers.CharField(source="assignment.slug")
    fileName = serializers.SerializerMethodField()
    createdAt = Instant(source="created_at")
    late = serializers.SerializerMethodField()
    daysLate = serializers.SerializerMethodField()
    deductionPercent = serializers.SerializerMethodField()
    withheld = serializers.SerializerMethodField()
    byHand = serializers.SerializerMethodField()
    outdated = serializers.SerializerMethodField()
    excluded = serializers.SerializerMethodField()
    reason = serializers.SerializerMethodField()
    queuePlace = serializers.SerializerMethodField()
    expectedSeconds = serializers.SerializerMethodField()
    waitsFor = serializers.SerializerMethodField()
    teamId = serializers.SerializerMethodField()
    compilerMessage = serializers.SerializerMethodField()
    message = serializers.SerializerMethodField()
    subtasks = serializers.SerializerMethodField()
    tests = serializers.SerializerMethodField()
    failedTest = serializers.SerializerMethodField()
    feedbackUnavailable = serializers.SerializerMethodField()
    attempts = AttemptDocument(many=True)

    def get_feedbackUnavailable(self, sent: ContestSubmission) -> bool | None:
        """Present in place of the message, subtasks and tests while their file cannot be read."""
        return self.context.get("lacks_feedback")

    def get_teamId(self, sent: ContestSubmission) -> UUID | None:
        """For operators: whose it is."""
        return sent.team_id if self.context.get("evidence") else None

    def get_compilerMessage(self, sent: ContestSubmission) -> str | None:
        """Present if the compiler said anything. Lists do not tell."""
        return getattr(self.context.get("feedback"), "compiler", "") or None

    def get_message(self, sent: ContestSubmission) -> str | None:
        """What an own judge said, if the level of feedback shows it. Lists do not tell."""
        feedback = self.context.get("feedback")
        return (feedback.report.message or None) if feedback else None

    @extend_schema_field(SubtaskDocument(many=True))
    def get_subtasks(self, sent: ContestSubmission) -> Any:
        """Present if the level of feedback shows them. Lists do not tell."""
        return SubtaskDocument(getattr(self.context.get("feedback"), "subtasks", ()), many=True).data or None

    @extend_schema_field(TestDocument(many=True))
    def get_tests(self, sent: ContestSubmission) -> Any:
        """Those that the level of feedback shows. Lists do not tell."""
        return TestDocument(getattr(self.context.get("feedback"), "tests", ()), many=True).data or None

    def get_failedTest(self, sent: ContestSubmission) -> int | None:
        """The first failed test, if the level of feedback shows its number. Lists do not tell."""
        feedback = self.context.get("feedback")
        if feedback is None or sent.by_hand or not shows_verdict(sent):
            return None
        return feedback.report.failed_test

    def get_withheld(self, sent: ContestSubmission) -> bool | None:
        """Present while an exam hides the result."""
        return True if sent.is_withheld else None

    def get_state(self, sent: ContestSubmission) -> str | None:
        """Return the state of the attempt that counts."""
        return JobState.COMPLETED.value if sent.by_hand else sent.state

    def judged(self, instance: ContestSubmission) -> ContestSubmission | None:
        """Return the submission itself; an excluded one has no verdict unless it is practice."""
        return instance if shows_verdict(instance) else None

    def get_metrics(self, instance: ContestSubmission) -> dict[str, float] | None:
        """Beside the verdict: the numbers that its runner measured."""
        return dict(shown_metrics(instance)) or None

    def get_points(self, sent: ContestSubmission) -> float | None:
        """Present where points decide the ranking: what the score gives now, after any deduction for late work."""
        problem, lateness = self._problem(sent), self._lateness(sent)
        overruling = self._overruling(sent)
        if problem and overruling:
            return overruling.points
        points = None if problem is None else sent.points(problem)
        return lateness.deduct(points) if points and lateness else points

    def get_overruledBy(self, sent: ContestSubmission) -> str | None:
        """For operators, if its result does not count: `time`, `disqualification` or `grade`."""
        overruling = self._overruling(sent)
        return overruling.cause if overruling else None

    def _overruling(self, sent: ContestSubmission) -> Overruling | None:
        overruling: Overruling | None = self.context.get("overrulings", {}).get(sent.id)
        return overruling

    def get_daysLate(self, sent: ContestSubmission) -> int | None:
        """Present when it counts as late work: the begun days since its deadline."""
        lateness = self._lateness(sent)
        return lateness.days if lateness else None

    def get_deductionPercent(self, sent: ContestSubmission) -> int | None:
        """Beside `daysLate`: the share of its points that it loses."""
        lateness = self._lateness(sent)
        return lateness.percent if lateness else None

    def _lateness(self, sent: ContestSubmission) -> Lateness | None:
        lateness: Lateness | None = self.context.get("lateness", {}).get(sent.id)
        return lateness

    def get_maxPoints(self, sent: ContestSubmission) -> float | None:
        """Beside `points`: what the problem gives, or what an own judge counted out of. Absent without a highest score."""
        problem = self._problem(sent)
        return None if problem is None else sent.worth(problem)

    def _problem(self, sent: ContestSubmission) -> Problem | None:
        problem: Problem | None = self.context.get("problems", {}).get(sent.lane_id)
        has_points = problem is not None and sent.points(problem) is not None
        return problem if has_points and shows_verdict(sent) else None

    def get_byHand(self, sent: ContestSubmission) -> bool | None:
        """Present when the jury set the verdict and the score by hand. The attempts keep what the runners reported."""
        return True if sent.by_hand else None

    def get_outdated(self, sent: ContestSubmission) -> bool | None:
        """For operators: present when its verdict is from earlier tests or limits."""
        return True if sent.id in self.context.get("outdated", ()) else None

    def get_late(self, sent: ContestSubmission) -> bool | None:
        """Present when it arrived after the end: it is excluded until the jury lets it count."""
        return True if sent.late else None

    def get_excluded(self, sent: ContestSubmission) -> bool | None:
        """Present while the whole submission does not count, by an operator's decision or because it came too late."""
        return True if sent.submission.excluded_at else None

    def get_reason(self, sent: ContestSubmission) -> str | None:
        """Present when the attempt that counts can never be judged, or the jury set the verdict: a sentence for the author."""
        return sent.manual_verdict.reason if sent.manual_verdict else unjudgeable_because(counting_job(sent))

    def get_queuePlace(self, sent: ContestSubmission) -> int | None:
        """While it waits: 1 is judged next. Absent while later submissions pass it. Lists do not tell."""
        return getattr(self.context.get("waiting"), "place", None)

    def get_expectedSeconds(self, sent: ContestSubmission) -> int | None:
        """While it waits: about how long until its verdict, if anything was judged lately."""
        return getattr(self.context.get("waiting"), "seconds", None)

    def get_waitsFor(self, sent: ContestSubmission) -> str | None:
        """Present while no runner can take it: `problem`, `language`, `runner` or `pause`. The time at which it was sent counts."""
        obstacle = getattr(self.context.get("waiting"), "obstacle", None)
        return obstacle.waits_for.value if obstacle else None

    def get_fileName(self, sent: ContestSubmission) -> str | None:
        """The source's name."""
        return next((file.file_name for file in sent.submission.files.all()), None)


@extend_schema_serializer(many=False)
class SubmissionList(Document):
    """A page of submissions, newest first; `before` asks for the next one, absent at the end."""

    submissions = SubmissionDocument(many=True)
    before = serializers.UUIDField(allow_null=True)
