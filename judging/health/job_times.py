"""How long finished jobs kept a worker busy."""

from typing import Any

from django.db.models import F, OuterRef, QuerySet, Subquery

from judging.json_documents import read_object
from judging.models import Delivery, Result


def with_lease(results: QuerySet[Result]) -> QuerySet[Any]:
    """Add the length of the `lease` that brought each. Leave out those of pruned jobs."""
    lease = Delivery.objects.filter(token=OuterRef("token")).order_by()
    length = Subquery(lease.values(length=F("ended_at") - F("claimed_at")))
    return results.annotate(lease=length).filter(lease__isnull=False)


def busy_seconds(result: Any) -> float:
    """Return the lease, less the time for work that a team's job would not have had."""
    seconds = result.lease.total_seconds()
    aside_ms = read_object(result.props).get("asideMs")
    if type(aside_ms) is int and 0 <= aside_ms < 1000 * seconds:
        return seconds - aside_ms / 1000
    return seconds
