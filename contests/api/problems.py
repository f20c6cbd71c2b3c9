"""Read a contest's problems as the jury does, set their limits, and check their warnings."""

from collections import Counter
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import extend_schema, extend_schema_field, extend_schema_serializer
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.confirmation import require_confirmed
from contests.admin.problems.list_view import TRY
from contests.admin.problems.rows import Row, rows_of
from contests.api.base import ContestViewSet
from contests.api.changes import change_if_confirmed
from contests.errors import ProblemUnknown
from contests.pools.routing import configure
from contests.problems import contest_settings, trials
from contests.problems.holds import answer
from contests.problems.outdated import outdated_of
from contests.problems.own_types import validate_config, validate_limits
from judging.api.base import actor
from judging.api.documents import Document
from judging.api.fields import Opaque, finite
from judging.api.strict import ActSerializer
from judging.errors import Refusal
from judging.json_documents import compact
from judging.models import Submission
from judging.notify import Everyone, announce
from runners.agent.rules.harmless_settings import MAX_SECONDS

VIEW, CHANGE = "contests.view_assignment", "contests.change_assignment"
MOST_TRIES = 10_000


@extend_schema_field(OpenApiTypes.OBJECT)
class ConfigMember(serializers.Field):
    """A problem's configuration: a JSON object, or in a form its text."""

    default_validators = [validate_config]

    def to_internal_value(self, data: Any) -> str:
        try:
            return compact(data, most_bytes=settings.LIMITS.opaque_bytes)
        except Refusal as refusal:
            raise serializers.ValidationError(refusal.detail) from refusal


class ProblemLimitsSerializer(ActSerializer):
    """An absent member keeps its value."""

    timeLimitSeconds = serializers.FloatField(
        source="seconds",
        required=False,
        allow_null=True,
        min_value=0.1,
        max_value=MAX_SECONDS,
        validators=[finite],
        help_text="With null, the package's own holds. Earlier verdicts stay until a rejudging.",
    )
    submissionLimit = serializers.IntegerField(
        source="tries",
        required=False,
        allow_null=True,
        min_value=1,
        max_value=MOST_TRIES,
        help_text="A team's tries. With null, there is no limit.",
    )
    config = ConfigMember(
        required=False, help_text="It replaces the whole configuration, with its time limit. It becomes public with the results."
    )


class ProblemReview(Document):
    """A problem as the jury sees it."""

    slug = serializers.CharField(source="task.slug", help_text="Its letter.")
    title = serializers.CharField(source="task.problem.title")
    problemType = serializers.CharField(source="task.problem.problem_type")
    config = Opaque(source="own_config")
    submissionLimit = serializers.IntegerField(source="task.submission_limit")
    timeLimitSeconds = serializers.SerializerMethodField()
    proposedSeconds = serializers.FloatField(
        source="chart.proposal.seconds",
        help_text="The time limit that the jury's solutions suggest.",
    )
    proposedLanguage = serializers.CharField(
        source="chart.proposal.slowest.language",
        default=None,
        help_text="The language of the slowest correct solution, whose time gave `proposedSeconds`.",
    )
    state = serializers.CharField(help_text="One of `proved`, `being tried` and `doubtful`.")
    fault = serializers.SerializerMethodField()
    attention = serializers.SerializerMethodField()
    warnings = serializers.ListField(source="urgent_notes", child=serializers.CharField())
    notes = serializers.ListField(source="plain_notes", child=serializers.CharField())
    outdatedVerdicts = serializers.SerializerMethodField()

    def get_outdatedVerdicts(self, row: Row) -> int:
        """The number of verdicts that count and are from earlier tests or limits."""
        return self.context["outdated"][row.task.lane_id]

    def get_timeLimitSeconds(self, row: Row) -> float | None:
        return row.statement.time_ms / 1000 if row.statement.time_ms else None

    def get_fault(self, row: Row) -> str | None:
        """Why it cannot be judged yet."""
        return row.fault or None

    def get_attention(self, row: Row) -> str | None:
        """Why the pages do not call it ready."""
        return row.warning or None


@extend_schema_serializer(many=False)
class ProblemList(Document):
    """All problems of a contest, in their order."""

    problems = ProblemReview(many=True)


class ProblemViewSet(ContestViewSet):
    required_permission = VIEW
    lookup_url_kwarg = "problem"
    lookup_value_converter = "slug"

    @extend_schema(operation_id="activities_problems_list", responses=ProblemList)
    def list(self, request: Request, slug: str) -> Response:
        """The problems, with their limits and open warnings."""
        return Response(ProblemList({"problems": rows_of(self.contest)}, context=self._context()).data)

    @extend_schema(responses=ProblemReview)
    def retrieve(self, request: Request, slug: str, problem: str) -> Response:
        """One problem, by its letter."""
        return Response(ProblemReview(self._row(problem), context=self._context()).data)

    @extend_schema(request=ProblemLimitsSerializer, responses=ProblemReview)
    def partial_update(self, request: Request, slug: str, problem: str) -> Response:
        """Set its time limit, its number of tries, or its configuration."""
        self.require(CHANGE)
        assignment = self.problem(problem)
        asked = self.validated(request.data, ProblemLimitsSerializer)
        try:
            validate_limits(asked.get("config", ""), assignment.problem.problem_type)
        except ValidationError as error:
            raise serializers.ValidationError(serializers.as_serializer_error(error)) from error

        def change() -> None:
            if "config" in asked:
                configure(assignment, config=asked["config"])
                # Submissions may have waited for a limit.
                announce(Everyone())
            present = self.problem(problem)
            stored = {
                "letter": present.slug,
                "color": present.color,
                "points": present.points,
                "tries": present.submission_limit,
                "seconds": contest_settings.time_limit(present),
            }
            contest_settings.adjust(present, stored | asked)

        change_if_confirmed(request, assignment, change, confirm=asked.get("confirm", ""))
        self.note(assignment, f"Problem {problem} was changed. {asked['reason']}")
        if asked.get("seconds") and request.user.has_perm(TRY):
            trials.prove(self.problem(problem), by=actor(request))
        return self.retrieve(request, slug, problem)

    @extend_schema(request=ActSerializer, responses=ProblemReview)
    @action(detail=True, methods=["post"])
    def check(self, request: Request, slug: str, problem: str) -> Response:
        """Say that it is right despite its open warnings, and so end its hold. They are the `consequences` to confirm."""
        self.require(CHANGE)
        row = self._row(problem)
        asked = self.validated(request.data, ActSerializer)
        require_confirmed(row.urgent_notes, asked.get("confirm"))
        if row.urgent_notes:
            answer(row.task, row.open_findings)
            self.note(self.contest, f"Warnings of problem {problem} checked. {asked['reason']}")
        return self.retrieve(request, slug, problem)

    def _context(self) -> dict[str, Any]:
        outdated = outdated_of(Submission.objects.filter(lane__assignment__round__activity=self.contest))
        return {"outdated": Counter(sent.lane_id for sent in outdated)}

    def _row(self, letter: str) -> Row:
        assignment = self.problem(letter)
        for row in rows_of(self.contest):
            if row.task.id == assignment.id:
                return row
        raise ProblemUnknown
