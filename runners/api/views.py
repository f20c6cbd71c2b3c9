"""Operators' decisions about runners, and about the pools that they serve."""

from typing import Any
from uuid import UUID

from drf_spectacular.utils import extend_schema
from rest_framework.decorators import action
from rest_framework.request import Request
from rest_framework.response import Response

from judging import queue
from judging.api.base import PeopleViewSet, actor
from judging.api.documents import TagsSerializer, WithReasonSerializer
from judging.api.permissions import IsOperatorOfSite
from judging.health.queries import with_contact
from runners.api.serializers import RunnerDocument, RunnerList, RunnerRevoked
from runners.models import Runner


class RunnerViewSet(PeopleViewSet):
    """The keys that registered, waiting ones among them."""

    permission_classes = [IsOperatorOfSite]
    required_permission = "runners.view_runner"
    lookup_url_kwarg = "runner"
    lookup_value_converter = "uuid"

    def get_queryset(self) -> Any:
        return with_contact(Runner.objects.all()).order_by("-registered_at", "-id")

    @extend_schema(operation_id="runners_retrieve", responses=RunnerList)
    def list(self, request: Request) -> Response:
        """All of them, the newest first."""
        return Response(RunnerList({"runners": self.get_queryset()}).data)

    @extend_schema(request=None, responses=RunnerDocument)
    @action(detail=True, methods=["post"], required_permission="runners.approve_runner")
    def approve(self, request: Request, runner: UUID) -> Response:
        """Let a pending key judge."""
        queue.approve(runner)
        return Response(RunnerDocument(self.get_queryset().get(id=runner)).data)

    @extend_schema(responses=RunnerRevoked)
    @action(detail=True, methods=["post"], serializer_class=WithReasonSerializer, required_permission="runners.revoke_runner")
    def revoke(self, request: Request, runner: UUID) -> Response:
        """End a key for ever; what it holds goes back to the queue at once."""
        returned = queue.revoke(runner, by=actor(request), **self.validated(request.data))
        return Response(RunnerRevoked({"runner": self.get_queryset().get(id=runner), "returned": returned}).data)

    @action(detail=True, methods=["post"], serializer_class=TagsSerializer, required_permission="runners.retag_runner")
    def tags(self, request: Request, runner: UUID) -> Response:
        """Give a runner other tags, from its next look on."""
        return Response({"tags": queue.retag(runner, **self.validated(request.data))})
