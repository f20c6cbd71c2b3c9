"""Let an operator change the pools of lanes, or pause and resume a lane.

Waiting jobs follow at once.
"""

from collections.abc import Iterable
from uuid import UUID

from django.conf import settings
from django.db.models import QuerySet
from django.db.models.functions import Now

from judging.errors import NotFound
from judging.models import Lane
from judging.notify import Everyone, Work, announce
from judging.text import storable
from judging.transactions import one_transaction
from runners.models import pools_of
from runners.registration import clean_tags

MOST_KINDS = 256
"""With more kinds of work than this, waking all runners is cheaper than announcing each kind."""


def reroute(lanes: Iterable[UUID], *, pools: Iterable[str]) -> int:
    """Give lanes other pools, and return the number of lanes. No job's row changes.

    An empty list means the pool `default`. Raises TagsCount or TagsLength.
    """
    effective = pools_of(clean_tags(pools, limits=settings.LIMITS))
    with one_transaction():
        rerouted = Lane.objects.filter(id__in=list(lanes))
        # Lock the lanes in the order of their ids, so that two changes cannot deadlock.
        list(rerouted.select_for_update(no_key=True).order_by("id").values_list("id"))
        changed = rerouted.update(pools=effective)
        announce_work_of(rerouted)
    return changed


def pause(lane: UUID, *, reason: str) -> None:
    """Stop claims from a lane until it is resumed.

    Running jobs go on. A repeat keeps the first time.
    """
    with one_transaction():
        paused = Lane.objects.filter(id=lane, paused_at=None)
        if not paused.update(paused_at=Now(), paused_reason=storable(reason)[:500]):
            _must_exist(lane)


def resume(lane: UUID) -> None:
    """Let runners claim a lane's jobs again, in their old order."""
    with one_transaction():
        if not Lane.objects.filter(id=lane).update(paused_at=None, paused_reason=""):
            _must_exist(lane)
        announce_work_of(Lane.objects.filter(id=lane))


def announce_work_of(lanes: QuerySet[Lane]) -> None:
    """After the commit, wake runners for the work that these lanes may have.

    For each kind of work, one fitting runner is woken. If it gets a job, it wakes the next. Waking
    thousands of runners that cannot take the work would delay those that can.
    """
    kinds = lanes.filter(active=True, paused_at=None).values_list("problem_type", "external", "pools")
    found = kinds.distinct()[: MOST_KINDS + 1]
    works = {Work(kind, external, frozenset(pools)) for kind, external, pools in found}
    if len(works) <= MOST_KINDS:
        announce(*works)
    else:
        announce(Everyone())


def _must_exist(lane: UUID) -> None:
    if not Lane.objects.filter(id=lane).exists():
        raise NotFound
