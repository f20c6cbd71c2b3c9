"""Work out where borrowed and reserved runners go when they are given back, and move them there.

A dialog shows the answer of `plan_return`, and the change passes it to `return_runners`.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from django.db.models import Q

from judging.queue.runners.locks import runners_lock
from judging.queue.runners.operations import retag_runners
from runners.models import BY_NAME, Loan, Runner, RunnerState, serves, tags_of


class Move(NamedTuple):
    """A runner that leaves a pool. `regained` are those of its new `pools` that it had left."""

    runner: Runner
    pools: list[str]
    regained: list[str]


def plan_return(pool: str, *, contest_pools: Collection[str] | None = None) -> list[Move]:
    """Return where the runners go that a pool has borrowed.

    If the pool's reservation ends, pass the pools that its contest returns to. All runners then
    leave, and a runner that has no other pool follows the contest.

    Revoked runners move too, because a reinstalled runner is offered its old key's pools.
    """
    loans = dict(Loan.objects.filter(pool=pool).values_list("runner", "pools_before"))
    if contest_pools is None:
        leaving = Q(id__in=[runner for runner, before in loans.items() if before is None])
    else:
        is_member = serves(pool) & ~Q(state=RunnerState.PENDING)
        leaving = Q(id__in=loans) | is_member

    moves = []
    for runner in Runner.objects.filter(leaving, fleet=None).order_by(BY_NAME, "id"):
        regained = loans.get(runner.id) or []
        pools = (runner.pools - {pool}).union(regained)
        moves.append(Move(runner, sorted(pools or contest_pools or ()), regained))
    return moves


@runners_lock()
def return_runners(moves: Sequence[Move]) -> None:
    """Make the moves of `plan_return`. The caller has held `runners_lock` since it made the plan."""
    regaining = defaultdict(list)
    for move in moves:
        for pool in move.regained:
            regaining[pool].append(move.runner)
    # A runner's own pool may have borrowed it meanwhile. That loan must not take it out again.
    for pool, runners in regaining.items():
        Loan.objects.filter(pool=pool, runner__in=runners).delete()
    retag_runners({move.runner.id: tags_of(move.pools) for move in moves})


@runners_lock()
def return_loans(pool: str) -> list[Runner]:
    """Give back the runners that a pool has borrowed, and return them."""
    moves = plan_return(pool)
    return_runners(moves)
    return [move.runner for move in moves]


@runners_lock()
def record_borrowed(runners: Collection[Runner], *, pool: str) -> None:
    """Record that runners which have just joined a pool are only borrowed."""
    Loan.objects.filter(runner__in=runners, pool=pool).delete()
    Loan.objects.bulk_create(Loan(runner=runner, pool=pool) for runner in runners)


@runners_lock()
def take_place(runner: Runner, *, of: Runner) -> None:
    """Give a reinstalled runner the pools of its old key. It is borrowed or reserved as that was."""
    retag_runners({runner.id: of.tags})
    runner.loans.all().delete()
    for loan in of.loans.all():
        runner.loans.create(pool=loan.pool, pools_before=loan.pools_before)
