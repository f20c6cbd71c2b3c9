"""Add jobs that are older than the ledger to it, as they stand now.

This is for migrations and imports that bring jobs without a history. Such jobs have `n` = 0, which
is the number of no record.
"""

from uuid import UUID

from django.db.models import Exists, OuterRef

from judging.models import Job, LedgerRecord
from judging.queue.lock import lock_job
from judging.transactions import one_transaction


def baseline(*, actor: str = "system") -> int:
    """Write a `baseline` record for every job that has no record, and return their number.

    Each job has its own transaction, so this can be repeated after a crash. The ledger proves only
    what happens to the job afterwards.
    """
    recorded = LedgerRecord.objects.filter(job=OuterRef("id"))
    missing = Job.objects.filter(~Exists(recorded)).order_by("thread", "place", "id")
    return sum(_record(job, actor=actor) for job in list(missing.values_list("id", flat=True)))


def _record(job: UUID, *, actor: str) -> bool:
    with one_transaction():
        locked = lock_job(job)
        # Check again under the lock, because two processes may be doing this at once.
        if LedgerRecord.objects.filter(job=job).exists():
            return False
        locked.record_baseline(locked.jobs[job], actor=actor)
        locked.write()
    return True
