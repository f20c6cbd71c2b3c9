"""rejudge: a new attempt at a submission. Never interrupts a job that a runner holds."""

from uuid import UUID

from judging.errors import NotFound
from judging.models import Submission
from judging.models.submissions import is_private
from judging.queue.lock import lock_thread
from judging.queue.submit import open_job
from judging.rules.states import Priority
from judging.text import storable
from judging.transactions import one_transaction
from runners.keys import new_id


def rejudge(submission: UUID, *, by: str, reason: str, urgent: bool = False, priority: Priority | None = None) -> UUID:
    """Open the next attempt and answer its job's id; a waiting sibling is superseded by it.

    `urgent` puts it before everything else; `priority` is its class otherwise, None: that of rejudges.
    Raises NotFound for an unknown or deleted submission, and for a team's run.
    """
    with one_transaction():
        found = Submission.objects.filter(id=submission, deleted_at=None).exclude(is_private("lane"))
        thread = found.values_list("thread", flat=True).first()
        if thread is None:
            raise NotFound
        locked = lock_thread(thread)
        # After the lock: the transaction that locked it may have deleted the submission, or drawn the next number.
        row = Submission.objects.filter(id=submission, deleted_at=None).first()
        if row is None:
            raise NotFound
        job = new_id()
        open_job(locked, row, job=job, attempt=row.attempts + 1, urgent=urgent, actor=by, reason=storable(reason), priority=priority)
        locked.write()
    return job
