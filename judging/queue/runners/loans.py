"""Return borrowed runners to their own pools."""

from judging.queue.runners.locks import runners_lock
from judging.queue.runners.operations import retag_runners
from runners.models import Runner, lent_to


def return_loans(pool: str) -> list[Runner]:
    """Remove this pool from the tags of the runners that are lent to it, and return those runners."""
    with runners_lock():
        runners = list(lent_to(pool))
        for runner in runners:
            runner.tags = [tag for tag in runner.tags if tag != pool]
        retag_runners({runner.id: runner.tags for runner in runners})
    return runners
