"""reserve, give_back: machines set apart for one activity, and put back where they were.

Each locks the activity, then the runners, then the lanes: a report holds its runner while it waits for its lane.
"""

from collections.abc import Iterable, Sequence
from uuid import UUID

from django.conf import settings

from contests.errors import RoomTaken
from contests.models import Activity, Reservation, ReservedRunner
from contests.pools.routing import retag_activity
from contests.pools.usage import use
from judging.errors import MalformedRequest, NotFound
from judging.queue.runners.fallbacks import fallback_names, name_fallback
from judging.queue.runners.loans import return_loans
from judging.queue.runners.locks import runners_lock
from judging.queue.runners.operations import retag_runners
from runners.models import Loan, Pool, Runner, RunnerState, pools_of
from runners.registration import clean_tags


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
        _note(reservation, runners)
        kept = _current(reservation.runners.values_list("runner", flat=True))
        retag_runners(dict.fromkeys(kept, names))
        retag_activity(activity, pools=names)
        # An unused pool of this name can still have a fallback from earlier.
        if fallback or is_new:
            name_fallback(names[0], fallback)
    return reservation


def give_back(activity: UUID) -> str:
    """Put an activity's machines, and the activity, back into the pools they had; the name of the room that was.

    A machine that an operator retagged meanwhile only loses the room's name. Raises NotFound when nothing is reserved.
    """
    with runners_lock():
        row = Activity.objects.select_for_update(no_key=True).filter(id=activity).first()
        reservation = Reservation.objects.filter(activity=activity).first()
        if row is None or reservation is None:
            raise NotFound
        pool = reservation.pool
        return_loans(pool)
        before = dict(reservation.runners.values_list("runner", "tags_before"))
        after = {}
        for runner, tags in _current(before).items():
            left = [tag for tag in tags if tag != pool]
            after[runner] = left if set(left) - set(pools_of(before[runner])) else before[runner]
        retag_runners(after)
        if row.pools == [pool]:
            retag_activity(activity, pools=reservation.pools_before)
        reservation.delete()
        if pool not in use():
            Pool.objects.filter(name=pool).delete()
    return pool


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
    if pool in use() or pool in fallback_names().values() or Reservation.objects.filter(pool=pool).exists():
        raise RoomTaken(f"{pool} is in use; the reservation needs a name of its own.")
    return Reservation.objects.create(activity=row, pool=pool, pools_before=row.pools)


def _note(reservation: Reservation, runners: Sequence[UUID]) -> None:
    taken = ReservedRunner.objects.filter(runner__in=runners).exclude(reservation=reservation)
    if (first := taken.select_related("reservation").first()) is not None:
        raise RoomTaken(f"A runner is reserved already, as {first.reservation.pool}.")
    approved = Runner.objects.filter(id__in=runners, state=RunnerState.APPROVED, fleet=None).order_by("id")
    found = list(approved.values_list("id", "tags"))
    if len(found) != len(set(runners)):
        raise RoomTaken("One of the runners is not approved, or is a member of a fleet.")
    there = set(reservation.runners.values_list("runner", flat=True))
    # A reservation ends a runner's loans, so it must not bring those pools back.
    loans = Loan.objects.filter(runner__in=runners)
    lent = set(loans.values_list("runner", "pool"))
    found = [(id_, [tag for tag in tags if (id_, tag) not in lent]) for id_, tags in found]
    ReservedRunner.objects.bulk_create(
        ReservedRunner(reservation=reservation, runner=id_, tags_before=tags) for id_, tags in found if id_ not in there
    )


def _current(runners: Iterable[UUID]) -> dict[UUID, list[str]]:
    """The tags of those that are still here and not revoked."""
    found = Runner.objects.filter(id__in=list(runners)).exclude(state=RunnerState.REVOKED)
    return dict(found.values_list("id", "tags"))
