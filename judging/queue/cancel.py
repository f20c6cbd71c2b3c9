"""cancel: an operator ends an open job. The runner that holds it can no longer report."""

from uuid import UUID

from django.db.models import Exists, OuterRef

from judging.errors import JobStateWrong
from judging.models import Job, RejudgingItem, RejudgingState, Submission
from judging.models.carried import was_carried_over
from judging.models.counting import counting_attempt
from judging.notify import Judged, announce
from judging.queue.lock import LockedThread, lock_job
from judging.queue.submit import open_job
from judging.rules.states import OPEN, Priority, RecordType
from judging.text import storable
from judging.transactions import one_transaction
from runners.keys import new_id


def cancel(job: UUID, *, by: str, reason: str) -> UUID | None:
    """End a waiting or held job.

    When it is a rejudge that had replaced a waiting attempt, return the new attempt that waits instead: the submission was
    to be judged before somebody asked for the rejudge. Raises NotFound, and JobStateWrong when the job is finished, or its
    outcome has arrived.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state not in OPEN:
            raise JobStateWrong(f"This job is {row.state} already; one that is over never changes.")
        if row.outcome is not None:
            raise JobStateWrong("The output of this job has arrived; it is being turned into a result.")
        locked.move(job, RecordType.CANCELLED, actor=by, reason=storable(reason) or "cancelled")
        instead = _put_back(locked, job, by=by)
        locked.write()
        announce(Judged(row.submission))
    return instead


def _put_back(locked: LockedThread, job: UUID, *, by: str) -> UUID | None:
    """Open an attempt in the place of the one that this job had replaced, if there was one.

    Where one rejudge had replaced another, it is what waited before the first of them: the new attempt replaced nothing, so
    cancelling it ends the submission's judging. An attempt that was carried over is the job that it replaced, and no rejudge.
    """
    # Discard would have ended a job of its rejudging, had that still waited.
    discarded = (RejudgingState.CANCELLING, RejudgingState.CANCELLED)
    unwanted = RejudgingItem.objects.filter(job=OuterRef("id"), rejudging__state__in=discarded)
    wanted = Job.objects.filter(~Exists(unwanted), thread=locked.thread.id)
    replaced, heir = None, job
    while found := wanted.filter(replaced_by=heir).order_by("-attempt").first():
        if not was_carried_over(heir):
            replaced = found
        heir = found.id
    if replaced is None:
        return None
    submission = Submission.objects.get(id=replaced.submission_id)
    again, attempt, priority = new_id(), submission.attempts + 1, Priority(replaced.priority)
    reason = "the rejudge that had replaced a waiting attempt was cancelled"
    open_job(locked, submission, job=again, attempt=attempt, urgent=replaced.urgent, actor=by, reason=reason, priority=priority)
    counting = counting_attempt(submission.id)
    if counting and counting.verdict:
        # It keeps the hold, unless it must bring the first verdict.
        item = RejudgingItem.objects.filter(job=replaced.id)
        item.exclude(rejudging__state=RejudgingState.APPLIED).update(job=again)
    return again
