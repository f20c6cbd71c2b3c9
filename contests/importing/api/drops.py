"""Upload problems as drops, follow their import, and answer its questions."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.db.models import QuerySet
from django_filters import rest_framework as filters
from drf_spectacular.utils import extend_schema, extend_schema_serializer
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.mixins import ListModelMixin
from rest_framework.parsers import MultiPartParser
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.confirmation import require_confirmed
from contests.admin.problems.rows import rows_of
from contests.api.base import ContestViewSet
from contests.api.problems import ConfigMember
from contests.errors import DropDecided
from contests.importing.drops import states
from contests.importing.drops.receiving import Upload, receive, receive_files
from contests.importing.drops.running import confirm_and_import
from contests.models import CandidateState, Drop, DropCandidate, DropPurpose, DropState
from contests.models.drops import IN_PROGRESS
from contests.problems.own_types import TYPE_LENGTH, validate_new_type
from contests.problems.packages import TITLE_LENGTH
from judging.api.base import account, actor, note_commit
from judging.api.documents import Document
from judging.api.fields import Instant
from judging.api.parsers import PeoplesParser
from judging.api.strict import ConfirmMember, Paged, StrictSerializer
from judging.errors import MalformedRequest
from judging.transactions import joint_transaction

VIEW = "contests.view_assignment"
MOST_FILES = 100
MOST_CHOSEN = 10_000
EFFECTS_UNTOLD = "It changes points, or shows secret tests or a model solution."


class NewDropsSerializer(StrictSerializer):
    """Each ZIP becomes a drop, and all other files together one more."""

    package = serializers.ListField(
        child=serializers.FileField(allow_empty_file=True),
        min_length=1,
        max_length=MOST_FILES,
    )
    round = serializers.IntegerField(required=False, help_text="The `position` of the round, if there are several.")
    replaces = serializers.SlugField(
        required=False,
        max_length=64,
        help_text="The letter of the problem that this one ZIP replaces, also after the start.",
    )
    askAgain = serializers.BooleanField(required=False, help_text="With `replaces`: ask again what each file of unit tests is.")
    problemType = serializers.CharField(
        required=False,
        max_length=TYPE_LENGTH,
        validators=[validate_new_type],
        help_text="A type that is not built in. The one file is its package, and is not read.",
    )
    title = serializers.CharField(required=False, max_length=TITLE_LENGTH, help_text="With `problemType`.")
    config = ConfigMember(required=False, help_text="With `problemType`: a JSON object for the judge.")

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if "replaces" in attrs and (len(attrs["package"]) > 1 or "round" in attrs):
            raise serializers.ValidationError({"replaces": "It takes one ZIP, and no `round`."})
        if attrs.get("askAgain") and "replaces" not in attrs:
            raise serializers.ValidationError({"askAgain": "It needs `replaces`."})
        if "problemType" in attrs and len(attrs["package"]) > 1:
            raise serializers.ValidationError({"problemType": "It takes one file. Make a ZIP of several."})
        for name in attrs.keys() & {"title", "config"}:
            if "problemType" not in attrs or "replaces" in attrs:
                raise serializers.ValidationError({name: "It needs `problemType`, and no `replaces`."})
        return attrs


class DropAnswerSerializer(StrictSerializer):
    """The candidates to import. The other unconfirmed ones are left out."""

    candidates = serializers.ListField(child=serializers.IntegerField(), max_length=MOST_CHOSEN)
    answers = serializers.DictField(
        child=serializers.DictField(child=serializers.CharField()),
        required=False,
        help_text="By a candidate's number and a row's `name`. Other rows keep their `answer`.",
    )
    confirm = ConfirmMember()

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        answers = attrs.get("answers", {})
        if not answers.keys() <= set(map(str, attrs["candidates"])):
            raise serializers.ValidationError({"answers": "Each key must be one of `candidates`."})
        return attrs | {"answers": {int(position): rows for position, rows in answers.items()}}


def _texts(**more: Any) -> serializers.ListField:
    return serializers.ListField(child=serializers.CharField(), **more)


class RowDocument(Document):
    """A file of unit tests, or another part of the question about them."""

    name = serializers.CharField()
    answer = serializers.CharField(help_text="Our best reading, until you confirm another.")
    choices = _texts()
    open = serializers.BooleanField(source="is_open", help_text="Whether it is a reason for asking.")
    hint = serializers.CharField()


class CandidateDocument(Document):
    """A folder or ZIP in a drop that may be a problem."""

    candidate = serializers.IntegerField(source="position")
    path = serializers.CharField(source="key")
    name = serializers.CharField()
    state = serializers.CharField()
    problem = serializers.CharField(source="assignment.slug", default=None, help_text="Its letter, once it is imported.")
    reason = serializers.SerializerMethodField()
    questions = serializers.SerializerMethodField()
    recommended = serializers.SerializerMethodField()
    rows = RowDocument(many=True, help_text="Of unit tests that were asked about.")
    excludes = _texts(help_text="The paths that cannot be imported with it.")
    passedOver = _texts(source="passed_over")
    warnings = _texts(required=False, help_text="Of the problem as it is now. Only when one drop is read that is not in progress.")
    fault = serializers.CharField(required=False, help_text="Beside `warnings`: why it cannot be judged yet.")
    attention = serializers.CharField(required=False, help_text="Beside `warnings`: why the pages do not call it ready.")
    notes = _texts(required=False, help_text="Beside `warnings`: what else was dropped, cut or guessed.")

    def get_reason(self, candidate: DropCandidate) -> str | None:
        """Why it is refused, or would be."""
        return candidate.reason or None

    def get_questions(self, candidate: DropCandidate) -> list[str] | None:
        """While it is `unconfirmed`: what is in doubt, and what its import would change."""
        is_asked = candidate.state == CandidateState.UNCONFIRMED
        return _questions(candidate, self.context["request"]) if is_asked else None

    def get_recommended(self, candidate: DropCandidate) -> bool | None:
        """Beside `questions`: whether the page would have it ticked."""
        return candidate.is_ticked if candidate.state == CandidateState.UNCONFIRMED else None


def _questions(candidate: DropCandidate, request: Request) -> list[str]:
    effects = candidate.effects
    # They name teams and their results.
    if effects and not request.user.has_perm("judging.view_submission"):
        effects = [EFFECTS_UNTOLD]
    return [text for text in (candidate.doubt, *effects) if text]


class DropDocument(Document):
    """One uploaded file. It is over when it has `endedAt`, and waits for an answer while it is `asking`."""

    id = serializers.UUIDField()
    name = serializers.CharField()
    state = serializers.CharField()
    done = serializers.IntegerField(help_text="The problems that were imported or refused.")
    total = serializers.IntegerField()
    skipped = _texts(help_text="Paths that were not taken for a problem.")
    contestFiles = _texts(source="contest_files", help_text="Files about a whole contest, which are not imported.")
    createdAt = Instant(source="created_at")
    endedAt = Instant(source="ended_at")
    candidates = CandidateDocument(many=True)


@extend_schema_serializer(many=False)
class DropsMade(Document):
    """The drops of one upload."""

    drops = DropDocument(many=True)


class DropFilter(filters.FilterSet):
    state = filters.MultipleChoiceFilter(choices=DropState.choices, distinct=False)
    name = filters.CharFilter()


class DropViewSet(Paged, ListModelMixin, ContestViewSet):
    """The uploads of problems in the last 30 days, the newest first."""

    required_permission = VIEW
    serializer_class = DropDocument
    filterset_class = DropFilter
    parser_classes = [MultiPartParser]
    queryset = Drop.objects.none()
    lookup_url_kwarg = "drop"
    lookup_value_converter = "uuid"

    def get_queryset(self) -> QuerySet[Drop]:
        return self.contest.drops.exclude(purpose=DropPurpose.CONTEST).prefetch_related("candidates__assignment")

    def check_rights(self) -> None:
        super().check_rights()
        purpose = DropPurpose.REPLACEMENT if "replaces" in self.request.data else DropPurpose.PROBLEMS
        self.require(Drop(contest=self.contest, purpose=purpose).permission)

    @extend_schema(request=NewDropsSerializer, responses={202: DropsMade, 415: None})
    def create(self, request: Request, slug: str) -> Response:
        """Import files in the background. Until the start, a file replaces its namesake."""
        contest = self.contest
        validated_data = self.validated(request.data, NewDropsSerializer)
        letter = validated_data.get("replaces")
        purpose = DropPurpose.REPLACEMENT if letter else DropPurpose.PROBLEMS
        like = Drop(contest=contest, user=account(request), actor=actor(request), purpose=purpose)
        self.require(like.permission)
        uploads = [Upload(file.name, file.file) for file in validated_data["package"]]
        problem_type = validated_data.get("problemType", "")
        if letter:
            replaced = self.problem(letter)
            if problem_type not in ("", replaced.problem.problem_type):
                raise MalformedRequest(errors={"problemType": [f"Problem {letter} has another type, and keeps it."]})
            like.replaces_id = replaced.id
            like.asks_again = validated_data.get("askAgain", False)
        else:
            like.part_id = self._part(validated_data.get("round"))
        if letter or problem_type:
            like.name = uploads[0].name
            like.problem_type = problem_type
            like.title = validated_data.get("title", "")
            if "config" in validated_data:
                like.config = validated_data["config"] or "{}"
            drops = [receive(like, uploads, in_background=True)]
        else:
            drops = receive_files(uploads, like=like, in_background=True)
        stored = self.get_queryset().filter(id__in=[drop.id for drop in drops])
        made = DropsMade({"drops": stored}, context=self.get_serializer_context())
        return Response(made.data, status=HTTPStatus.ACCEPTED)

    def retrieve(self, request: Request, slug: str, drop: UUID) -> Response:
        """One drop, with the warnings about the problems that it has imported."""
        row = self.get_row(drop)
        _add_reviews(row)
        return Response(DropDocument(row, context=self.get_serializer_context()).data)

    @extend_schema(responses=DropDocument)
    @action(detail=True, methods=["post"], serializer_class=DropAnswerSerializer, parser_classes=[PeoplesParser])
    def confirm(self, request: Request, slug: str, drop: UUID) -> Response:
        """Answer the questions of a drop that is `asking`."""
        row = self.get_row(drop)
        self.require(row.permission)
        said = self.validated(request.data)
        with joint_transaction():
            # Under the lock, the questions stay those that were confirmed.
            if Drop.objects.select_for_update().filter(id=drop, state=DropState.ASKING).first() is None:
                raise DropDecided("This drop asks nothing now.")
            keys = _confirmed_keys(row, said["candidates"], said.get("confirm"), request)
            confirm_and_import(row, keys, by=account(request), actor=actor(request), answers=said["answers"])
            self.note(self.contest, f"Reading of {row.name} confirmed.")
        note_commit(request)
        return self.retrieve(request, slug, drop)

    @extend_schema(request=None, responses=DropDocument)
    @action(detail=True, methods=["post"])
    def cancel(self, request: Request, slug: str, drop: UUID) -> Response:
        """Import nothing more of it. The problems that it has added stay."""
        row = self.get_row(drop)
        self.require(row.permission)
        states.cancel(row)
        self.note(self.contest, f"Import of {row.name} cancelled.")
        return self.retrieve(request, slug, drop)

    def _part(self, position: int | None) -> UUID | None:
        parts = dict(self.contest.rounds.values_list("position", "id"))
        if position is None and len(parts) <= 1:
            return next(iter(parts.values()), None)
        if position not in parts:
            raise MalformedRequest(errors={"round": [f"One of: {', '.join(map(str, sorted(parts)))}."]})
        return parts[position]


def _confirmed_keys(drop: Drop, positions: list[int], confirmed: str | None, request: Request) -> list[str]:
    """Return the paths of the chosen candidates. Raises MalformedRequest, Unconfirmed."""
    unconfirmed = DropCandidate.objects.filter(drop=drop, state=CandidateState.UNCONFIRMED)
    asked = {candidate.position: candidate for candidate in unconfirmed}
    if not asked.keys() >= set(positions):
        raise MalformedRequest(errors={"candidates": [f"Choose among: {', '.join(map(str, asked))}."]})
    chosen = [asked[position] for position in sorted(set(positions))]
    consequences = []
    for candidate in chosen:
        if not candidate.is_guess:
            consequences += [f"{candidate.name}: {text}" for text in _questions(candidate, request)]
    require_confirmed(consequences, confirmed, key=states.mark_of_questions(chosen))
    return [candidate.key for candidate in chosen]


def _add_reviews(drop: Drop) -> None:
    """Give each imported candidate what the list of problems says of it."""
    imported: list[Any] = [candidate for candidate in drop.candidates.all() if candidate.assignment]
    # A script polls while problems come in, and the list is costly.
    if not imported or drop.state in IN_PROGRESS:
        return
    rows = {row.task.id: row for row in rows_of(drop.contest)}
    for candidate in imported:
        if row := rows.get(candidate.assignment_id):
            candidate.fault = row.fault or None
            candidate.attention = row.warning or None
            candidate.warnings = row.urgent_notes
            candidate.notes = row.plain_notes
