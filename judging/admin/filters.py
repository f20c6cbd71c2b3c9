"""Filter by the runner that holds or has held the work, and by how long it waited."""

from datetime import timedelta
from typing import Any
from uuid import UUID

from django.contrib import admin
from django.db.models import Exists, F, OuterRef, QuerySet
from django.http import HttpRequest

from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.search import FEW
from judging.admin.actors import is_uuid, with_members
from judging.capacity.backlogs import BEARABLE, LONG_WAIT
from judging.models import LeaseToken
from judging.text import roughly


class JudgedBy(SeenSelectFilter):
    """Submissions of which a runner, or any member of a fleet, holds or has held an attempt."""

    path = "job__submission"

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """By the deliveries, so that finished ones and those without a result are found too.

        A machine's few are looked up first: behind those of all the others they may never come. Of a machine with many
        the newest are soon found, from its own last delivery backwards.
        """
        runner = self.value()
        if not runner:
            return queryset
        if not is_uuid(runner):
            return queryset.none()
        deliveries = LeaseToken.objects.filter(runner__in=with_members(UUID(runner)))
        lately = list(deliveries.order_by("-claimed_at").values_list(self.path, "claimed_at")[: FEW + 1])
        if len(lately) <= FEW:
            return queryset.filter(id__in={id_ for id_, _ in lately})
        held = Exists(deliveries.filter(**{self.path: OuterRef("id")}))
        return queryset.filter(held, created_at__lte=lately[0][1])


class HeldBy(JudgedBy):
    """Jobs that a runner holds or has held."""

    path = "job"


class WaitFilter(admin.SimpleListFilter):
    title = "time to verdict"
    parameter_name = "waited"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(str(seconds), f"over {roughly(seconds)}") for seconds in (BEARABLE, LONG_WAIT)]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        seconds = self.value() or ""
        if seconds not in dict(self.lookup_choices):
            return queryset
        return queryset.filter(created_at__lt=F("waited_until") - timedelta(seconds=int(seconds)))
