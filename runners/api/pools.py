"""List pools, and choose the runners that serve one."""

from functools import partial
from typing import Any
from uuid import UUID

from django_filters import rest_framework as filters
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.decorators import action
from rest_framework.mixins import ListModelMixin
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.confirmation import require_confirmed
from judging.api.base import PeopleViewSet
from judging.api.documents import Document
from judging.api.fields import Instant
from judging.api.permissions import IsOperatorOfSite
from judging.api.strict import ConfirmMember, Paged, StrictSerializer
from judging.errors import MalformedRequest, NotFound
from judging.health.pools import pool_states
from judging.health.stranding import stranded_by
from judging.health.survey import Survey
from judging.queue.runner_locks import runners_lock
from judging.queue.runners import retag_runners
from runners.admin.pool_members import MOST_RUNNERS
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState, pools_of


class PoolDocument(Document):
    """A pool. A fleet counts as one of its runners."""

    id = serializers.UUIDField(source="uuid")
    name = serializers.CharField()
    description = serializers.CharField()
    runners = serializers.IntegerField(source="state.approved")
    working = serializers.IntegerField(source="state.working", help_text="The runners that take jobs now.")
    waitingJobs = serializers.IntegerField(source="state.backlog.jobs")
    waitingSince = Instant(source="state.backlog.since")
    expectedWaitSeconds = serializers.IntegerField(source="state.wait", allow_null=True, help_text="Until a new job is claimed.")
    runnersByStatus = serializers.DictField(
        source="state.counts",
        child=serializers.IntegerField(),
        help_text="How many are `busy`, `idle`, `away`, `paused` and `unwell`. A fleet's members count singly.",
    )


class PoolMembersSerializer(StrictSerializer):
    """The runners and fleets that join a pool, and those that leave it. Each keeps its other pools."""

    add = serializers.ListField(child=serializers.UUIDField(), default=list, max_length=MOST_RUNNERS)
    remove = serializers.ListField(child=serializers.UUIDField(), default=list, max_length=MOST_RUNNERS)
    confirm = ConfirmMember()

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if set(attrs["add"]) & set(attrs["remove"]):
            raise serializers.ValidationError({"remove": "A runner cannot both join and leave."})
        return attrs


class PoolFilter(filters.FilterSet):
    name = filters.CharFilter()


class PoolViewSet(Paged, ListModelMixin, PeopleViewSet):
    """Every pool that a runner, a round or an activity has named, the newest first."""

    permission_classes = [IsOperatorOfSite]
    required_permission = "runners.view_pool"
    shut_at = frozenset()
    serializer_class = PoolDocument
    filterset_class = PoolFilter
    queryset = Pool.objects.all()
    lookup_url_kwarg = "pool"
    lookup_value_converter = "uuid"

    def paginate_queryset(self, queryset: Any) -> Any:
        return _with_usage(super().paginate_queryset(queryset))

    @extend_schema(responses=PoolDocument)
    @action(detail=True, methods=["post"], serializer_class=PoolMembersSerializer, required_permission="runners.retag_runner")
    def runners(self, request: Request, pool: UUID) -> Response:
        """Retag runners into this pool or out of it, all or none."""
        validated_data = self.validated(request.data)
        with runners_lock():
            row = Pool.objects.filter(uuid=pool).first()
            if row is None:
                raise NotFound
            change = partial(retag_runners, _new_pools(row.name, validated_data))
            require_confirmed(stranded_by(change), validated_data.get("confirm"))
            change()
            self.note(row, f"Runners retagged: {len(validated_data['add'])} joined, {len(validated_data['remove'])} left.")
        _with_usage([row])
        return Response(PoolDocument(row).data)


def _new_pools(pool: str, validated_data: dict[str, Any]) -> dict[UUID, list[str]]:
    """Return the pools that each of the named runners has afterwards. Raises MalformedRequest."""
    offered = Runner.objects.filter(fleet=None).exclude(state=RunnerState.REVOKED)
    named = offered.filter(id__in=[*validated_data["add"], *validated_data["remove"]])
    tags = dict(named.values_list("id", "tags"))
    changes = {}
    for member in ("add", "remove"):
        for id_ in validated_data[member]:
            if id_ not in tags:
                raise MalformedRequest(errors={member: [f"{id_} is unknown, revoked, or a member of a fleet."]})
            present = set(pools_of(tags[id_]))
            pools = present | {pool} if member == "add" else present - {pool}
            if not pools and pool == DEFAULT_POOL:
                raise MalformedRequest(errors={member: [f"{id_} has no other pool. Give it another pool first."]})
            changes[id_] = sorted(pools)
    return changes


def _with_usage(pools: Any) -> Any:
    states = pool_states(Survey())
    for pool in pools:
        pool.state = states[pool.name]
    return pools
