"""reserve, give_back: machines set apart for one activity, and put back where they were.

Each locks the activity, then the runners, then the lanes: a report holds its runner while it waits for its lane.
"""

from collections.abc import Sequence
from typing import NamedTuple
from uuid import UUID

from django.conf import settings

from contests.errors import RoomTaken
from contests.models import Activity, Reservation, Round
from contests.pools.routing import retag_activity, retag_round
from contests.pools.usage import is_in_use
from judging.errors import MalformedRequest, NotFound
from judging.queue.runners.fallbacks import name_fallback
from judging.queue.runners.loans import Move, plan_return, return_runners
from judging.queue.runners.locks import runners_lock
from judging.queue.runners.operations import retag_runners
from judging.queue.runners.pools import resume_pool
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState, pools_of, reserved_loans, tags_of
from runners.registration import clean_tags


class Ending(NamedTuple):
    """The pools that everything gets when a reservation ends.

    `contest_pools` is None if the contest has left the reserved pool already. `parts` has the new
    pools of the parts that name the reserved pool themselves.
    """

    moves: list[Move]
    contest_pools: list[str] | None
    parts: dict[Round, list[str]]


def reserve(activity: UUID, *, runners: Sequence[UUID], pool: str, fallback: str | None = None) -> Reservation:
    """Let these machines judge this activity and nothing else, in a pool of this name.

    Said again with the same pool it adds machines. Raises NotFound, RoomTaken,
    MalformedRequest without a name or a machine, TagsCount, TagsLength.
    """
    names = clean_tags([pool], limits=settings.LIMITS)
    if not names or not runners:
        raise MalformedRequest("A reservation has a name and at least one runner.")
    with runners_lock():
        is_new = not Reservation.objects.filter(activity=activity).exists()
        reservation = _reservation(activity, names[0])
        _must_be_free(runners, names[0])
        retag_runners(dict.fromkeys(runners, names))
        retag_activity(activity, pools=names)
        # An unused pool of this name can still have a fallback or a pause from earlier.
        if fallback or is_new:
            name_fallback(names[0], fallback)
        if is_new:
            resume_pool(Pool.objects.get(name=names[0]))
    return reservation


def plan_ending(reservation: Reservation) -> Ending:
    """Return where a reservation's runners and its contest would go now.

    Each gets back the pools that it has left, and keeps those that it was given meanwhile.
    """
    pool, contest = reservation.pool, reservation.activity
    before = pools_of(reservation.pools_before)
    contest_pools = None
    if pool in contest.pools:
        contest_pools = sorted({*contest.pools, *before} - {pool})
    parts = {}
    for part in contest.rounds.filter(pools__contains=[pool]):
        parts[part] = [name for name in part.pools if name != pool]
    return Ending(plan_return(pool, contest_pools=before), contest_pools, parts)


def give_back(activity: UUID) -> str:
    """End a reservation as `plan_ending` says, and return its pool's name.

    Raises NotFound if nothing is reserved.
    """
    with runners_lock():
        row = Activity.objects.select_for_update(no_key=True).filter(id=activity).first()
        reservation = Reservation.objects.filter(activity=activity).first()
        if row is None or reservation is None:
            raise NotFound
        ending = plan_ending(reservation)
        reservation.delete()
        return_runners(ending.moves)
        if ending.contest_pools is not None:
            retag_activity(activity, pools=tags_of(ending.contest_pools))
        for part, pools in ending.parts.items():
            retag_round(part.id, pools=pools)
        if not is_in_use(reservation.pool):
            Pool.objects.filter(name=reservation.pool).delete()
    return reservation.pool


def _reservation(activity: UUID, pool: str) -> Reservation:
    """The activity's reservation under this name, made if there is none."""
    row = Activity.objects.select_for_update(no_key=True).filter(id=activity).first()
    if row is None:
        raise NotFound
    there = Reservation.objects.filter(activity=activity).first()
    if there is not None:
        if there.pool != pool:
            raise RoomTaken(f"This contest has {there.pool} already; give those runners back first.")
        return there
    if pool == DEFAULT_POOL or is_in_use(pool):
        raise RoomTaken(f"{pool} is in use; the reservation needs a name of its own.")
    return Reservation.objects.create(activity=row, pool=pool, pools_before=row.pools)


def _must_be_free(runners: Sequence[UUID], pool: str) -> None:
    taken = reserved_loans().filter(runner__in=runners).exclude(pool=pool).first()
    if taken is not None:
        raise RoomTaken(f"A runner is reserved already, as {taken.pool}.")
    approved = Runner.objects.filter(id__in=runners, state=RunnerState.APPROVED, fleet=None)
    if approved.count() != len(set(runners)):
        raise RoomTaken("One of the runners is not approved, or is a member of a fleet.")
