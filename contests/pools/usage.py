"""Find who uses which pool, and rename one everywhere."""

from dataclasses import dataclass
from typing import Any

from django.conf import settings
from django.db import connection
from django.db.models import Case, Func, Q, QuerySet, Value, When

from contests.errors import RoomTaken
from contests.models import Activity, Reservation, Round
from judging.errors import MalformedRequest
from judging.models import Lane
from judging.notify import Everyone, announce
from judging.queue.runners.locks import lock_with_members, runners_lock
from judging.queue.runners.operations import retag_runners
from runners.models import DEFAULT_POOL, Loan, Pool, Runner, RunnerState, reserved_loans
from runners.registration import clean_tags, note_pools

_USE = f"""
SELECT u.pool, sum(u.runners)::int, sum(u.rounds)::int, sum(u.activities)::int FROM (
    SELECT unnest(CASE WHEN cardinality(r.tags) = 0 THEN ARRAY['{DEFAULT_POOL}']::varchar[] ELSE r.tags END) AS pool,
           1 AS runners, 0 AS rounds, 0 AS activities
        FROM runners_runner r WHERE r.state <> 'revoked' AND r.fleet_id IS NULL
    UNION ALL SELECT unnest(o.pools), 0, 1, 0 FROM contests_round o
    UNION ALL SELECT unnest(CASE WHEN cardinality(a.pools) = 0 THEN ARRAY['{DEFAULT_POOL}']::varchar[] ELSE a.pools END), 0, 0, 1
        FROM contests_activity a) u
GROUP BY u.pool
"""


@dataclass(frozen=True, slots=True)
class Use:
    """Count the machines that serve a pool (a machine without tags serves `default`), and list what names it."""

    runners: int = 0
    rounds: int = 0
    activities: int = 0


def use() -> dict[str, Use]:
    with connection.cursor() as cursor:
        cursor.execute(_USE)
        return {pool: Use(*counts) for pool, *counts in cursor.fetchall()}


def is_in_use(pool: str) -> bool:
    """Return True if a runner, a contest, a part, a fallback or a reservation names this pool."""
    is_fallback = Pool.objects.filter(fallback__name=pool).exists()
    return is_fallback or pool in use() or is_named_by_contests(pool)


def is_named_by_contests(pool: str) -> bool:
    namers = (
        Activity.objects.filter(judged_in(pool)),
        Round.objects.filter(pools__contains=[pool]),
        Reservation.objects.filter(pool=pool),
    )
    return any(rows.exists() for rows in namers) or _is_returned_to(pool)


def _is_returned_to(pool: str) -> bool:
    """Return True if the end of a reservation will bring a runner or a contest back to this pool."""
    runners = reserved_loans().filter(pools_before__contains=[pool])
    return runners.exists() or Reservation.objects.filter(pools_before__contains=[pool]).exists()


def judged_in(pool: str) -> Q:
    """Return the condition that a contest is in a pool."""
    named = Q(pools__contains=[pool])
    return named | Q(pools=[]) if pool == DEFAULT_POOL else named


def rename(pool: str, *, to: str) -> Use:
    """Give a pool another name everywhere; where that name is used already the two become one. What was changed.

    What reservations keep to put back is renamed with it. Raises MalformedRequest when the name is none,
    TagsLength, RoomTaken when a reserved room would become one with another pool.
    """
    names = clean_tags([to], limits=settings.LIMITS)
    if not names or names == [pool]:
        raise MalformedRequest("The new name must be another one.")
    if pool == DEFAULT_POOL:
        raise MalformedRequest(f"{DEFAULT_POOL} is the pool of all that names no other, so it keeps its name.")
    new = names[0]
    with runners_lock():
        _must_stay_apart(pool, new)
        target = Pool.objects.filter(name=new).first()
        # Contests, runners, lanes: a report holds its runner while it waits for its lane.
        contests = Activity.objects.filter(pools__contains=[pool])
        parts = Round.objects.filter(pools__contains=[pool])
        lanes = Lane.objects.filter(pools__contains=[pool])
        _lock(Activity.objects.filter(Q(id__in=contests) | Q(id__in=parts.values("activity"))))
        runners = _rename_tags(pool, new)
        _lock(lanes)
        renamed = Case(
            When(pools__contains=[new], then=Func("pools", Value(pool), function="array_remove")),
            default=Func("pools", Value(pool), Value(new), function="array_replace"),
            output_field=Lane._meta.get_field("pools"),
        )
        changed = Use(runners, parts.update(pools=renamed), contests.update(pools=renamed))
        lanes.update(pools=renamed)
        announce(Everyone())
        _rename_reserved(pool, new)
        _rename_row(pool, new, target)
    return changed


def _rename_row(pool: str, new: str, target: Pool | None) -> None:
    """A pool that is only renamed keeps its row. In a merge the target's stays, with its fallback."""
    if target is None:
        # Retagging has just made this one.
        Pool.objects.filter(name=new).delete()
        Pool.objects.filter(name=pool).update(name=new)
        note_pools([new])
        return
    helped = Pool.objects.filter(fallback__name=pool)
    helped.filter(id=target.id).update(fallback=None)
    helped.update(fallback=target)
    Pool.objects.filter(name=pool).delete()


def _lock(rows: QuerySet[Any]) -> None:
    list(rows.select_for_update(no_key=True).order_by("id").values_list("id"))


def _rename_tags(pool: str, new: str) -> int:
    """Rename a pool on its runners and their loans, and return the number of runners."""
    # Revoked runners too, because a reinstalled runner is offered its old key's pools.
    runners = Runner.objects.filter(tags__contains=[pool], fleet=None)
    count = runners.exclude(state=RunnerState.REVOKED).count()
    # Locked, because a key that waits for approval can join a fleet.
    lock_with_members(list(runners.values_list("id", flat=True)))
    tags = dict(runners.values_list("id", "tags"))
    # A runner stays borrowed unless one of the two pools is its own.
    lent = set(Loan.objects.filter(pool=pool, pools_before=None).values_list("runner", flat=True))
    Loan.objects.filter(runner__in=tags.keys() - lent, pool=new).delete()
    reserved_loans().filter(pool=pool).update(pool=new)
    borrowed = [runner for runner in lent & tags.keys() if new not in tags[runner]]
    Loan.objects.bulk_create([Loan(runner_id=runner, pool=new) for runner in borrowed], ignore_conflicts=True)
    retag_runners({runner: _renamed(its_tags, pool, new) for runner, its_tags in tags.items()})
    return count


def _must_stay_apart(pool: str, new: str) -> None:
    """Refuse to merge another pool with a room that is reserved for one contest.

    Its own machines and activity may carry the new name already: an earlier release could be interrupted there.
    """
    if Reservation.objects.filter(pool=new).exists():
        raise RoomTaken(f"{new} is reserved for {Reservation.objects.get(pool=new).activity}; give its runners back first.")
    room = Reservation.objects.filter(pool=pool).first()
    if room is None:
        return
    in_new = Runner.objects.filter(tags__contains=[new], fleet=None).exclude(state=RunnerState.REVOKED)
    others = (
        in_new.exclude(id__in=reserved_loans().filter(pool=pool).values("runner")),
        Activity.objects.filter(pools__contains=[new]).exclude(id=room.activity_id),
        Round.objects.filter(pools__contains=[new]).exclude(activity=room.activity_id),
        Pool.objects.filter(fallback__name=new),
    )
    if new == DEFAULT_POOL or _is_returned_to(new) or any(found.exists() for found in others):
        raise RoomTaken(f"{pool} is reserved, and {new} is in use: the two cannot become one.")


def _rename_reserved(pool: str, new: str) -> None:
    """Rename the room itself, and what activities and machines get back."""
    for each in Reservation.objects.filter(pools_before__contains=[pool]):
        Reservation.objects.filter(id=each.id).update(pools_before=_renamed(each.pools_before, pool, new))
    loans = list(reserved_loans().filter(pools_before__contains=[pool]))
    for loan in loans:
        loan.pools_before = _renamed(loan.pools_before or [], pool, new)
    Loan.objects.bulk_update(loans, ["pools_before"])
    Reservation.objects.filter(pool=pool).update(pool=new)


def _renamed(names: list[str], old: str, new: str) -> list[str]:
    return list(dict.fromkeys(new if name == old else name for name in names))
