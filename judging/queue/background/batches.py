"""Apply an action to many items, so that one failing item does not stop the others."""

from collections.abc import Callable, Iterable
from uuid import UUID

import structlog

from judging.errors import JobStateWrong, NotFound, Refusal, StorageBusy, StorageUnavailable
from judging.periodic.step_runs import note_failure
from judging.queue.cancel import cancel

log = structlog.get_logger()


def some_of[T](batches: Iterable[T], step: Callable[[T, int], int], *, most: int) -> int:
    """Call `step` for one batch after another, until `most` items are done.

    Return how many were done. `step` is told how many items it may still do, and returns how many
    it did.
    """
    done = 0
    for batch in batches:
        done += step(batch, most - done)
        if done >= most:
            break
    return done


def each_safely[T](items: Iterable[T], act: Callable[[T], bool], *, of: str) -> int:
    """Apply `act` to each item, and return how often it returned True.

    A failure is logged and skipped. `of` names the work in the log.
    """
    return sum(_safely(item, act, of) for item in items)


def _safely[T](item: T, act: Callable[[T], bool], of: str) -> bool:
    try:
        return act(item)
    except Refusal as refusal:
        log.warning("item_refused", of=of, item=str(item), code=refusal.code)
        if isinstance(refusal, StorageBusy | StorageUnavailable):
            note_failure(refusal)
    except Exception as error:
        log.exception("item_failed", of=of, item=str(item))
        note_failure(error)
    return False


def ended(job: UUID, *, by: str, reason: str) -> bool:
    """Cancel a job. Return False if it had ended already."""
    try:
        cancel(job, by=by, reason=reason)
    except JobStateWrong, NotFound:
        return False
    return True
