"""Withdraw submissions, so that even a late report cannot bring them back.

One transaction marks a submission as deleted and ends its open jobs, so their leases become stale.
Withdrawing many submissions can be repeated after a crash.
"""

from collections.abc import Callable, Iterable
from functools import partial
from uuid import UUID

from django.db.models import QuerySet

from config.shared.signing import signed
from config.shared.updates import update_each
from judging.errors import NotFound
from judging.models import Submission, Ticket
from judging.notify import Judged, announce
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lock import lock_thread
from judging.rules.states import OPEN, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def delete_submission(submission: UUID, *, by: str, reason: str, forget_keys: bool = False) -> bool:
    """Withdraw a submission: it no longer counts and will not be judged. Return True if this call did it.

    `forget_keys` also frees its idempotency keys, for a rehearsal that starts again. Raises NotFound.
    """
    with one_transaction():
        return _delete(submission, by=by, reason=storable(reason), forget_keys=forget_keys)


def _delete(submission: UUID, *, by: str, reason: str, forget_keys: bool) -> bool:
    thread = Submission.objects.filter(id=submission).values_list("thread", flat=True).first()
    if thread is None:
        raise NotFound
    batch = {submission: lock_thread(thread)}
    return _delete_batch(batch, by=by, reason=reason, forget_keys=forget_keys) == 1


def _delete_batch(batch: Batch, *, by: str, reason: str, forget_keys: bool) -> int:
    live = list(Submission.objects.filter(id__in=batch, deleted_at=None).values_list("id", flat=True))
    marked = [Submission(id=submission, deleted_at=batch[submission].at) for submission in live]
    update_each(marked, ["deleted_at"])
    if forget_keys:
        Ticket.objects.filter(submission__in=live).delete()
    for submission in live:
        locked = batch[submission]
        locked.record_for_submission(submission, RecordType.WITHDRAWN, actor=by, reason=reason, forget_keys=forget_keys)
        for job in [job for job in locked.jobs.values() if job.submission == submission and job.state in OPEN]:
            locked.move(job.id, RecordType.DELETE_MARKED, actor=by, reason=reason)
    write_batch(batch)
    announce(*map(Judged, live))
    return len(live)


def delete_all(submissions: QuerySet[Submission], *, by: str, reason: str, forget_keys: bool = False) -> int:
    """Withdraw these submissions in batches, and return how many this call withdrew."""
    withdraw = partial(_delete_batch, by=by, reason=storable(reason), forget_keys=forget_keys)
    return sum(in_batches(submissions.filter(deleted_at=None), withdraw))


def delete_work_of(
    *,
    by: str,
    reason: str,
    authors: Iterable[UUID] = (),
    lanes: Iterable[UUID] = (),
    forget_keys: bool = False,
    lock_out: Callable[[], object] | None = None,
) -> int:
    """Withdraw all submissions of these authors and in these lanes.

    Return how many this call withdrew. Most are withdrawn in batches, while new ones can still
    arrive. One last transaction withdraws the rest. It first calls `lock_out`, which must wait for
    submissions under way and block new ones.
    """
    live = Submission.objects.filter(deleted_at=None)
    chosen = live.filter(author__in=list(authors)) | live.filter(lane__in=list(lanes))
    found = chosen.order_by("id").values_list("id", flat=True)
    withdrawn = delete_all(chosen, by=by, reason=reason, forget_keys=forget_keys)
    with signed(by), one_transaction():
        if lock_out is not None:
            lock_out()
        for left in list(found.all()):
            withdrawn += _delete(left, by=by, reason=storable(reason), forget_keys=forget_keys)
    return withdrawn
