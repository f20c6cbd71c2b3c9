"""carry_over: a job that waits for generated tests is replaced by an attempt at the version that has them."""

from uuid import UUID

from judging.models import Job, Submission
from judging.models.facts import versions_without_tests
from judging.models.present import lanes_without_tests
from judging.queue.batches import each_safely
from judging.queue.lock import lock_job
from judging.queue.submit import open_job
from judging.rules.states import JobState, Priority
from judging.transactions import one_read, one_transaction
from runners.keys import new_id

CHUNK = 500
REASON = "the problem has its tests now"


def carry_over(most: int = CHUNK) -> int:
    """Replace at most so many jobs, in the order of the queue, and return their number."""
    with one_read():
        versions = list(versions_without_tests().values_list("id", flat=True))
        stranded = Job.objects.filter(state=JobState.QUEUED, version__in=versions)
        if not stranded.exists():
            return 0
        ready = stranded.exclude(lane__in=lanes_without_tests()).order_by("place")
        jobs = list(ready.values_list("id", flat=True)[:most])
    return each_safely(jobs, _replace, of="carry_over")


def _replace(job: UUID) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        # After the lock: another sweep or an operator may have ended it.
        if row.state is not JobState.QUEUED:
            return False
        submission = Submission.objects.get(id=row.submission)
        open_job(
            locked,
            submission,
            job=new_id(),
            attempt=submission.attempts + 1,
            urgent=row.urgent,
            actor="system",
            reason=REASON,
            priority=Priority(row.priority),
        )
        locked.write()
    return True
