"""Open a new attempt at a submission. This never interrupts a running job."""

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
    """Open the next attempt, and return its job's id. It replaces an attempt that is still waiting.

    An `urgent` job goes before all others. Otherwise `priority` applies, whose default is REJUDGE.
    Raises NotFound for an unknown or deleted submission, and for a team's run.
    """
    with one_transaction():
        found = Submission.objects.filter(id=submission, deleted_at=None).exclude(is_private("lane"))
        thread = found.values_list("thread", flat=True).first()
        if thread is None:
            raise NotFound
        locked = lock_thread(thread)
        # Read again. While we waited for the lock, the submission may have been deleted or
        # rejudged.
        row = Submission.objects.filter(id=submission, deleted_at=None).first()
        if row is None:
            raise NotFound
        job = new_id()
        open_job(
            locked,
            row,
            job=job,
            attempt=row.attempts + 1,
            urgent=urgent,
            actor=by,
            reason=storable(reason),
            priority=priority,
        )
        locked.write()
    return job
