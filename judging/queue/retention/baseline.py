"""baseline: jobs that were there before the ledger enter it as they stand.

For migrations and imports that bring job rows without a history. They leave `n` at 0, which no record has.
"""

from uuid import UUID

from django.db.models import Exists, OuterRef

from judging.models import Job, LedgerRecord
from judging.queue.lock import lock_job
from judging.transactions import one_transaction


def baseline(*, actor: str = "system") -> int:
    """Write a `baseline` record for every job that the ledger does not tell of; how many.

    One transaction a job, resumable: from its record on a job is proved like any other, and nothing before it is.
    """
    recorded = LedgerRecord.objects.filter(job=OuterRef("id"))
    missing = Job.objects.filter(~Exists(recorded)).order_by("thread", "place", "id")
    return sum(_stand(job, actor=actor) for job in list(missing.values_list("id", flat=True)))


def _stand(job: UUID, *, actor: str) -> bool:
    with one_transaction():
        locked = lock_job(job)
        # Asked again under the lock: two may be doing this at once.
        if LedgerRecord.objects.filter(job=job).exists():
            return False
        locked.record_baseline(locked.jobs[job], actor=actor)
        locked.write()
    return True
