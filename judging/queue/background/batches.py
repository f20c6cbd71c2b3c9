"""Apply an action to many items, so that one failing item does not stop the others."""

from collections.abc import Callable, Iterable, Sequence
from itertools import batched
from uuid import UUID

import structlog

from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.periodic.step_runs import note_failure
from judging.queue.cancel import cancel_all
from judging.queue.in_batches import BATCH_SIZE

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


def batches_safely[T](items: Sequence[T], act: Callable[[Sequence[T]], int], *, of: str) -> int:
    """Apply `act` to a batch of items at a time, and return the sum of its results.

    If a batch fails, its items are tried one by one, so that a faulty one does not stop the others.
    """
    done = 0
    for some in batched(items, BATCH_SIZE, strict=False):
        try:
            done += act(some)
        except Exception:
            log.warning("batch_failed", of=of, exc_info=True)
            done += each_safely(some, lambda item: act([item]) == 1, of=of)
    return done


def cancel_safely(jobs: Sequence[UUID], *, by: str, reason: str, of: str) -> int:
    """Cancel the jobs that have not ended meanwhile, and return their number."""
    return batches_safely(jobs, lambda some: len(cancel_all(some, by=by, reason=reason)), of=of)
