"""Let an operator change the priority of an open job."""

from collections.abc import Collection
from uuid import UUID

from judging.errors import JobStateWrong
from judging.models import Job
from judging.queue.in_batches import Batch, in_batches, open_jobs, write_batch
from judging.queue.lock import LockedThread, lock_job
from judging.rules.job import JobRow
from judging.rules.states import OPEN, Priority, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def prioritise(job: UUID, priority: Priority, *, by: str, reason: str) -> None:
    """Give an open job another priority. Its order within its thread does not change.

    Raises NotFound, and JobStateWrong if the job is finished.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state not in OPEN:
            raise JobStateWrong(f"This job is {row.state} already.")
        _move(locked, row, priority, by=by, reason=reason)
        locked.write()


def prioritise_all(jobs: Collection[UUID], priority: Priority, *, by: str, reason: str) -> int:
    """Give the open ones among these jobs another priority, and return their number."""

    def prioritise_batch(batch: Batch) -> int:
        found = list(open_jobs(batch))
        for locked, row in found:
            _move(locked, row, priority, by=by, reason=reason)
        write_batch(batch)
        return len(found)

    return sum(in_batches(Job.objects.filter(id__in=jobs, state__in=OPEN), prioritise_batch))


def _move(locked: LockedThread, row: JobRow, priority: Priority, *, by: str, reason: str) -> None:
    if row.priority != priority:
        locked.move(
            row.id,
            RecordType.PRIORITISED,
            actor=by,
            priority=int(priority),
            reason=storable(reason),
        )
