"""Name a pool's fallback, which is another pool that helps it. fallback_jobs.sql says with which jobs."""

from typing import Any

from django.db.models import QuerySet

from config.shared.contests import contests
from config.shared.prepared import prepared
from judging.errors import MalformedRequest, NotFound
from judging.queue.runners.locks import runners_lock
from runners.models import Pool


@runners_lock()
def name_fallback(pool: str, fallback: str | None) -> None:
    """Give a pool this fallback, or none. Raises NotFound, and MalformedRequest for a pool that cannot be one."""
    helper = Pool.objects.filter(name=fallback).first()
    if fallback is not None and helper is None:
        raise _refusal(f"There is no pool {fallback}.")
    if fallback == pool:
        raise _refusal("A pool cannot be its own fallback.")
    if fallback in contests().reserved_pools():
        raise _refusal(f"{fallback} is reserved for one contest, so it cannot be a fallback.")
    if not Pool.objects.filter(name=pool).update(fallback=helper):
        raise NotFound


def _refusal(reason: str) -> MalformedRequest:
    return MalformedRequest(reason, errors={"fallback": [reason]})


def fallback_names() -> dict[str, str]:
    """Return the fallback of each pool that has one."""
    return dict(_with_fallbacks())


@prepared
def _with_fallbacks() -> QuerySet[Pool, Any]:
    return Pool.objects.exclude(fallback=None).values_list("name", "fallback__name")
