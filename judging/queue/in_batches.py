"""Change many submissions, a batch of them in each transaction."""

from collections import deque
from collections.abc import Callable, Iterator, Mapping
from itertools import batched
from uuid import UUID

from django.db.models import QuerySet

from judging.models import Submission
from judging.queue.lock import LockedThread, lock_free_threads, lock_thread, write_all
from judging.transactions import one_read, one_transaction

Batch = Mapping[UUID, LockedThread]
"""The ids of submissions, each with its locked thread. Several can have the same thread."""
BATCH_SIZE = 50
"""The runners of these submissions wait for the batch, so it must be short."""


def in_batches[T](submissions: QuerySet[Submission], change: Callable[[Batch], T]) -> Iterator[T]:
    """Call `change` in a transaction for each batch, and yield its result after that transaction.

    The submissions are chosen before any lock, so `change` must read again what it depends on.
    They come in the query's order, or else the oldest first.
    """
    ordered = submissions if submissions.query.order_by else submissions.order_by("id")
    with one_read():
        threads = dict(ordered.values_list("id", "thread"))
    batches = deque(batched(threads, BATCH_SIZE, strict=False))
    while batches:
        wanted = batches.popleft()
        with one_transaction():
            batch = _lock({submission: threads[submission] for submission in wanted})
            result = change(batch)
        batches.extend((submission,) for submission in wanted if submission not in batch)
        yield result


def _lock(threads: Mapping[UUID, UUID]) -> Batch:
    """Wait only for the thread of a single submission. To wait while holding others could deadlock."""
    if len(threads) == 1:
        return {submission: lock_thread(thread) for submission, thread in threads.items()}
    free = lock_free_threads(set(threads.values()))
    return {submission: free[thread] for submission, thread in threads.items() if thread in free}


def write_batch(batch: Batch) -> None:
    """Store the changes of a batch's threads."""
    threads = {locked.thread.id: locked for locked in batch.values()}
    write_all(list(threads.values()))
