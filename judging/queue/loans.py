"""return_loans: lent runners leave the pool that borrowed them. `retag` ends each loan."""

from judging.queue.runners import retag
from judging.transactions import joint_transaction
from runners.models import Runner, lent_to


def return_loans(pool: str) -> list[Runner]:
    """Take this pool, and no other, from the runners that are lent to it. Return them."""
    with joint_transaction():
        locked = lent_to(pool).select_for_update(no_key=True, of=["self"])
        # Read again, because a loan may have ended while this waited for its runner.
        runners = list(lent_to(pool).filter(id__in=[runner.id for runner in locked]))
        for runner in runners:
            runner.tags = retag(runner.id, tags=[tag for tag in runner.tags if tag != pool])
    return runners
