"""Let an operator end an open job. Its runner can then no longer report."""

from collections import ChainMap
from collections.abc import Collection
from uuid import UUID

from django.db.models import Exists, OuterRef

from judging.errors import JobStateWrong
from judging.models import Job, RejudgingItem, RejudgingState, Submission
from judging.models.carried import was_carried_over
from judging.models.counting import counting_attempt
from judging.queue.exclude import catch_up
from judging.queue.in_batches import Batch, in_batches, open_jobs, write_batch
from judging.queue.lock import LockedThread, lock_job
from judging.queue.submit import open_job
from judging.rules.states import OPEN, Priority, RecordType
from judging.text import storable
from judging.transactions import one_transaction
from runners.keys import new_id

Cancelled = dict[UUID, UUID | None]
"""The ids of cancelled jobs, each with the attempt that was opened in its place, if any."""


def cancel(job: UUID, *, by: str, reason: str = "", note: str = "") -> UUID | None:
    """Cancel a waiting or running job. Every reader of the ledger sees `reason`, and only operators see `note`.

    If the job is a rejudge that had replaced a waiting attempt, the submission must still be
    judged. A new attempt is then opened, and its id is returned.
    Raises NotFound, and JobStateWrong if the job is finished or its output has arrived.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state not in OPEN:
            raise JobStateWrong(over_already(row.state))
        if row.waiting_outcome is not None:
            raise JobStateWrong("The output of this job has arrived; it is being turned into a result.")
        _record(locked, job, by=by, reason=reason, note=note)
        instead = _put_back(locked, job, by=by)
        locked.write()
    return instead


def over_already(state: str) -> str:
    """Return the refusal for a job that is finished."""
    return f"This job is {state} already; one that is over never changes."


def cancel_all(jobs: Collection[UUID], *, by: str, reason: str = "", note: str = "") -> Cancelled:
    """Cancel those of these jobs that `cancel` would not refuse."""

    def cancel_batch(batch: Batch) -> Cancelled:
        threads = [locked.thread.id for locked in batch.values()]
        replaced = Job.objects.filter(thread__in=threads, replaced_by__in=batch)
        heirs = set(replaced.values_list("replaced_by", flat=True))
        cancelled: Cancelled = {}
        for locked, row in open_jobs(batch):
            if row.waiting_outcome is None:
                _record(locked, row.id, by=by, reason=reason, note=note)
                cancelled[row.id] = _put_back(locked, row.id, by=by) if row.id in heirs else None
        write_batch(batch)
        return cancelled

    return dict(ChainMap(*in_batches(Job.objects.filter(id__in=jobs), cancel_batch)))


def _record(locked: LockedThread, job: UUID, *, by: str, reason: str, note: str) -> None:
    noted = {"note": storable(note)} if note else {}
    locked.move(job, RecordType.CANCELLED, actor=by, reason=storable(reason) or "cancelled", **noted)


def _put_back(locked: LockedThread, job: UUID, *, by: str) -> UUID | None:
    """Reopen the attempt that this job had replaced, if there was one. Return the new job's id.

    If several rejudges replaced each other, reopen the attempt that waited before the first of
    them. The new attempt replaces nothing, so cancelling it ends the judging. An attempt that was
    only carried over to a newer version does not count as a rejudge.
    """
    # Leave out jobs of discarded rejudgings. Discarding would have cancelled them.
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
    again = new_id()
    open_job(
        locked,
        submission,
        job=again,
        attempt=submission.attempts + 1,
        urgent=replaced.urgent,
        actor=by,
        reason="the rejudge that had replaced a waiting attempt was cancelled",
        priority=Priority(replaced.priority),
    )
    catch_up({submission.id: locked})
    counting = counting_attempt(submission.id)
    if counting and counting.verdict:
        # The new attempt's result stays on hold too, unless it brings the first verdict.
        item = RejudgingItem.objects.filter(job=replaced.id)
        item.exclude(rejudging__state=RejudgingState.APPLIED).update(job=again)
    return again
