"""Open the attempts that rejudgings ask for, and cancel those of cancelled rejudgings.

A rejudging has an item for each attempt. An item and its job change in one transaction, under the
thread's lock. So each item is opened exactly once, even if workers overlap or crash.
"""

from django.db.models import Exists, OuterRef, Q, QuerySet

from judging.models import ItemState, Job, Rejudging, RejudgingItem, RejudgingState
from judging.models.carried import IS_REJUDGED
from judging.models.counting import counting_attempt
from judging.models.present import lanes_without_tests, present_version
from judging.queue.background.batches import each_safely, ended, some_of
from judging.queue.background.carry_over import QUEUED, replace_waiting
from judging.queue.lock import LockedThread, lock_thread
from judging.queue.submit import open_job
from judging.rules.limits import superseded_by_new
from judging.rules.states import OPEN, JobState, Priority
from judging.transactions import one_read, one_transaction
from runners.keys import new_id

CHUNK = 200
WITHDRAWN = "the submission was withdrawn"


def work_off(most: int = CHUNK) -> int:
    """Open or cancel at most `most` attempts, and return their number.

    It is 0 when nothing is left to do.
    """
    with one_read():
        live = list(Rejudging.objects.filter(state__in=[RejudgingState.WORKING, RejudgingState.CANCELLING]).order_by("created_at"))
    return some_of(live, _step, most=most)


def _step(batch: Rejudging, most: int) -> int:
    return _open_some(batch, most) if batch.state == RejudgingState.WORKING else _end_some(batch, most)


def _open_some(batch: Rejudging, most: int) -> int:
    with one_read():
        ready = list(_ready(batch).values_list("id", flat=True)[:most])
    opened = each_safely(ready, open_item, of="rejudging")
    # Results on hold can be applied as soon as the last verdict comes, which may be before our next run.
    if not ready or batch.aside:
        _close_if_whole(batch)
    return opened


def _ready(batch: Rejudging) -> QuerySet[RejudgingItem]:
    """Return the items that can be opened now.

    An item waits for the previous repeat of its submission, and for the queued jobs of that
    submission that a cancelled rejudging has yet to end.
    """
    previous = RejudgingItem.objects.filter(
        rejudging=batch,
        submission=OuterRef("submission"),
        run=OuterRef("run") - 1,
    )
    has_open_job = Exists(Job.objects.filter(id=OuterRef("job"), state__in=OPEN))
    held_up = previous.filter(Q(state=ItemState.WAITING) | has_open_job)
    ending = RejudgingItem.objects.filter(
        Exists(Job.objects.filter(id=OuterRef("job"), state=JobState.QUEUED)),
        submission=OuterRef("submission"),
        rejudging__state=RejudgingState.CANCELLING,
    )
    waiting = RejudgingItem.objects.filter(Q(run=1) | ~Exists(held_up), rejudging=batch, state=ItemState.WAITING)
    # An attempt at a version without tests would only be replaced by another.
    waiting = waiting.exclude(submission__lane__in=lanes_without_tests())
    return waiting.filter(~Exists(ending)).order_by("id")


def open_item(item: int) -> bool:
    """Open an item's attempt, or skip the item with a note. Return True if this call did either."""
    with one_transaction():
        thread = RejudgingItem.objects.filter(id=item, state=ItemState.WAITING).values_list("submission__thread", flat=True).first()
        if thread is None:
            return False
        locked = lock_thread(thread)
        # Read again under both locks. Another transaction may have opened the attempt or cancelled
        # the rejudging.
        waiting = RejudgingItem.objects.select_for_update(of=("self",)).select_related("rejudging", "submission")
        row = waiting.filter(id=item, state=ItemState.WAITING, rejudging__state=RejudgingState.WORKING).first()
        if row is None:
            return False
        settled = _settle(locked, row)
        RejudgingItem.objects.filter(id=item).update(**settled)
        locked.write()
    return True


def _settle(locked: LockedThread, row: RejudgingItem) -> dict[str, object]:
    """Make sure that the present version judges the submission next.

    Return the item's new columns.
    """
    submission = row.submission
    if submission.deleted_at is not None:
        return {"state": ItemState.SKIPPED, "note": WITHDRAWN}
    waiting = superseded_by_new(locked.jobs.values(), submission=submission.id)
    if not waiting:
        return _opened(locked, row)
    # A waiting job stays outside the rejudging, so that Discard and Undo cannot remove its verdict.
    # That verdict counts only if the job is the last attempt, so otherwise it is replaced.
    last, present = waiting[-1], present_version(submission.lane)
    assert present is not None
    if last.version != present.id or last.attempt < submission.attempts:
        replace_waiting(locked, waiting, reason=IS_REJUDGED)
    return {"state": ItemState.SKIPPED, "note": QUEUED}


def _opened(locked: LockedThread, row: RejudgingItem) -> dict[str, object]:
    job, batch = new_id(), row.rejudging
    before = counting_attempt(row.submission_id)
    attempt = row.submission.attempts + 1
    chosen = None if batch.priority is None else Priority(batch.priority)
    urgent = batch.urgent
    if urgent and batch.aside and any(other.submission == row.submission_id for other in locked.jobs.values()):
        # An urgent attempt can displace the one that it follows. Discard would then leave no verdict.
        urgent, chosen = False, Priority.URGENT
    # The operator's words stay with the rejudging. They can name a team, or another organizer's contest.
    reason = f"rejudging {batch.id}" if batch.by.startswith("user:") else batch.reason
    open_job(
        locked,
        row.submission,
        job=job,
        attempt=attempt,
        urgent=urgent,
        actor=batch.by,
        reason=reason,
        priority=chosen,
    )
    return {"state": ItemState.OPENED, "job": job, "before": before.job if before else None}


def _close_if_whole(batch: Rejudging) -> None:
    """Close a rejudging once each item is opened or skipped.

    Results on hold then wait to be applied.
    """
    left = RejudgingItem.objects.filter(rejudging=OuterRef("id"), state=ItemState.WAITING)
    state = RejudgingState.OPEN if batch.aside else RejudgingState.DONE
    with one_transaction():
        # Lock first. An UPDATE that waited for the lock would not see items that were added
        # meanwhile.
        Rejudging.objects.select_for_update(no_key=True).get(id=batch.id)
        Rejudging.objects.filter(~Exists(left), id=batch.id, state=RejudgingState.WORKING).update(state=state)


def _end_some(batch: Rejudging, most: int) -> int:
    """Cancel the jobs of a cancelled rejudging.

    Running jobs are cancelled only if their results are on hold.
    """
    states = OPEN if batch.aside else {JobState.QUEUED}
    with one_read():
        opened = batch.items.filter(job__isnull=False).values("job")
        jobs = list(Job.objects.filter(id__in=opened, state__in=states)[:most])
    by, reason = batch.settled_by or batch.by, "the rejudging was cancelled"
    each_safely([job.id for job in jobs], lambda job: ended(job, by=by, reason=reason), of="rejudging")
    if not jobs:
        with one_transaction():
            Rejudging.objects.filter(id=batch.id, state=RejudgingState.CANCELLING).update(state=RejudgingState.CANCELLED)
    return len(jobs)
