"""Change many submissions or jobs, a batch of them in each transaction."""

from collections import deque
from collections.abc import Callable, Iterator, Mapping
from itertools import batched
from uuid import UUID

from django.db import connection
from django.db.models import QuerySet

from judging.models import Job, Submission
from judging.queue.lock import OWN_THREAD, LockedThread, lock_free_threads, lock_thread, write_all
from judging.rules.job import JobRow
from judging.rules.states import OPEN
from judging.transactions import one_read, one_transaction

Batch = Mapping[UUID, LockedThread]
"""The ids of submissions or jobs, each with its locked thread. Several can have the same thread."""
BATCH_SIZE = 200
"""The runners of these submissions wait for the batch, so it must be short."""
SHARED_BATCH_SIZE = 5
"""New submissions wait for a thread that they share with earlier ones."""


def in_batches[T](
    rows: QuerySet[Submission] | QuerySet[Job],
    change: Callable[[Batch], T],
) -> Iterator[T]:
    """Call `change` in a transaction for each batch, and yield its result after that transaction.

    The rows are chosen before any lock, so `change` must read again what it depends on.
    They come in the query's order, or else the oldest first.
    """
    ordered = rows if rows.query.order_by else rows.order_by("id")
    with one_read():
        found = list(ordered.values_list("id", "thread", "thread__key"))
    threads = {row: thread for row, thread, _ in found}
    is_shared = any(not key.startswith(OWN_THREAD) for _, _, key in found)
    # The caller's transaction keeps all locks anyway, so small batches would only prolong it.
    size = SHARED_BATCH_SIZE if is_shared and not connection.in_atomic_block else BATCH_SIZE
    batches = deque(batched(threads, size, strict=False))
    while batches:
        wanted = batches.popleft()
        with one_transaction():
            batch = _lock({row: threads[row] for row in wanted})
            result = change(batch)
        batches.extend((row,) for row in wanted if row not in batch)
        yield result


def _lock(threads: Mapping[UUID, UUID]) -> Batch:
    """Wait only for the thread of a single row. To wait while holding others could deadlock."""
    if len(threads) == 1:
        return {row: lock_thread(thread) for row, thread in threads.items()}
    free = lock_free_threads(set(threads.values()))
    return {row: free[thread] for row, thread in threads.items() if thread in free}


def open_jobs(batch: Batch) -> Iterator[tuple[LockedThread, JobRow]]:
    """Yield each job of a batch that is still open when its turn comes, with its thread."""
    for job, locked in batch.items():
        row = locked.jobs.get(job)
        if row is not None and row.state in OPEN:
            yield locked, row


def write_batch(batch: Batch) -> None:
    """Store the changes of a batch's threads."""
    threads = {locked.thread.id: locked for locked in batch.values()}
    write_all(list(threads.values()))
