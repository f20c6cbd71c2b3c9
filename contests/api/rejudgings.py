"""Judge a problem's submissions again on hold, and apply or discard the results."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.contrib import admin
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.admin.forms import NO_REASON
from contests.admin.rejudgings.views import rejudgings_of
from contests.admin.submissions.rejudge_dialogs import organization_for
from contests.api.base import ContestViewSet
from contests.api.changes import change_if_confirmed
from contests.changes.path import warn
from contests.submissions.outdated_rejudgings import count_outdated
from contests.submissions.rejudgings import discard
from contests.visibility.lookups import submissions_in
from judging import rejudging
from judging.api.base import actor
from judging.api.documents import Document, WithReasonSerializer
from judging.api.strict import ActSerializer, StrictSerializer
from judging.errors import NotFound
from judging.models import Rejudging
from judging.text import many

BEGIN, APPLY = "judging.rejudge_submission", "judging.apply_rejudging"


class NewRejudgingSerializer(StrictSerializer, WithReasonSerializer):
    """All submissions to one problem."""

    problem = serializers.SlugField(max_length=64, help_text="Its letter.")


class VerdictCount(Document):
    """The number of submissions with this old and this new verdict."""

    old = serializers.CharField()
    new = serializers.CharField()
    count = serializers.IntegerField()


class RejudgingDocument(Document):
    """It can be applied when it is `open` and nothing is `pending`."""

    id = serializers.UUIDField()
    state = serializers.CharField()
    total = serializers.IntegerField()
    pending = serializers.IntegerField()
    skipped = serializers.DictField(child=serializers.IntegerField(), help_text="By the reason.")
    outdated = serializers.IntegerField(help_text="Verdicts from earlier tests or limits that beginning again would replace.")
    verdicts = VerdictCount(many=True)


class RejudgingViewSet(ContestViewSet):
    required_permission = "judging.view_rejudging"
    lookup_url_kwarg = "batch"
    lookup_value_converter = "uuid"

    def check_rights(self) -> None:
        self.require(BEGIN)
        super().check_rights()

    @extend_schema(request=NewRejudgingSerializer, responses={201: RejudgingDocument})
    def create(self, request: Request, slug: str) -> Response:
        """Begin one. No new verdict counts until it is applied."""
        self.check_rights()
        submissions = submissions_in(self.contest).order_by("created_at")
        asked = self.validated(request.data, NewRejudgingSerializer)
        lane = self.problem(asked["problem"]).lane_id
        chosen = submissions.filter(lane=lane)
        ids = list(chosen.values_list("id", flat=True)[: rejudging.MOST + 1])
        wanted = rejudging.Wanted(
            asked["reason"] or NO_REASON,
            asked["problem"],
            aside=True,
            organization=organization_for(request),
            whole_lanes=[lane],
        )
        made = rejudging.begin(ids, by=actor(request), wanted=wanted, whole=True)
        return Response(self._document(made), status=HTTPStatus.CREATED)

    @extend_schema(responses=RejudgingDocument)
    def retrieve(self, request: Request, slug: str, batch: UUID) -> Response:
        """How far it is, and which verdicts it changes."""
        return Response(self._document(batch))

    @extend_schema(request=ActSerializer, responses=RejudgingDocument)
    @action(detail=True, methods=["post"])
    def apply(self, request: Request, slug: str, batch: UUID) -> Response:
        """Let its results count, all at once."""
        self.require(APPLY)
        row = self._one(batch)
        asked = self.validated(request.data, ActSerializer)

        def change() -> None:
            outdated = count_outdated(row)
            rejudging.apply(batch, by=actor(request))
            if outdated:
                warn([f"{many(outdated, 'submission')} would have a verdict from earlier tests or limits."])

        change_if_confirmed(request, row, change, confirm=asked.get("confirm", ""))
        self.note(row, f"Applied. {asked['reason']}")
        return self.retrieve(request, slug, batch)

    @extend_schema(request=ActSerializer, responses=RejudgingDocument)
    @action(detail=True, methods=["post"])
    def discard(self, request: Request, slug: str, batch: UUID) -> Response:
        """Judge nothing more of it. Results on hold never count, and the old verdicts stand."""
        self.require(BEGIN)
        row = self._one(batch)
        asked = self.validated(request.data, ActSerializer)

        def change() -> None:
            discard(row, by=actor(request))

        change_if_confirmed(request, row, change, confirm=asked.get("confirm", ""))
        self.note(row, f"Discarded. {asked['reason']}")
        return self.retrieve(request, slug, batch)

    def _one(self, batch: UUID) -> Rejudging:
        """One that also has submissions outside the account's limit is unknown, as on the pages."""
        within_limit = admin.site.get_model_admin(Rejudging).get_queryset(self.request)
        row: Rejudging | None = rejudgings_of(self.contest).filter(id=batch).first()
        if row is None or not within_limit.filter(id=batch).exists():
            raise NotFound
        return row

    def _document(self, batch: UUID) -> Any:
        row = self._one(batch)
        progress = rejudging.progress(row)
        matrix = rejudging.compare(row).matrix
        verdicts = [{"old": old, "new": new, "count": n} for (old, new), n in matrix.items()]
        members = {
            "id": row.id,
            "state": row.state,
            "total": progress.total,
            "pending": progress.waiting + progress.queued + progress.running,
            "skipped": progress.skipped,
            "outdated": count_outdated(row),
            "verdicts": verdicts,
        }
        return RejudgingDocument(members).data
