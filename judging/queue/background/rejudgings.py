"""work_off: open and end the attempts of live rejudgings, each in a transaction of its own. Every sweep calls it.

An item and its job change in one transaction under the thread's lock, so that any number of workers may die anywhere:
each item is opened once.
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
    """Open and end at most this many attempts; how many there were. Nothing left to do: 0."""
    with one_read():
        live = list(Rejudging.objects.filter(state__in=[RejudgingState.WORKING, RejudgingState.CANCELLING]).order_by("created_at"))
    return some_of(live, _step, most=most)


def _step(batch: Rejudging, most: int) -> int:
    return _open_some(batch, most) if batch.state == RejudgingState.WORKING else _end_some(batch, most)


def _open_some(batch: Rejudging, most: int) -> int:
    with one_read():
        ready = list(_ready(batch).values_list("id", flat=True)[:most])
    opened = each_safely(ready, open_item, of="rejudging")
    if not ready or batch.aside:  # results on hold can be applied as soon as the last verdict comes, maybe before the next sweep
        _close_if_whole(batch)
    return opened


def _ready(batch: Rejudging) -> QuerySet[RejudgingItem]:
    """Return the items whose submission's run before them is over, and what a cancelled rejudging opened of it too."""
    held_up = RejudgingItem.objects.filter(rejudging=batch, submission=OuterRef("submission"), run=OuterRef("run") - 1).filter(
        Q(state=ItemState.WAITING) | Exists(Job.objects.filter(id=OuterRef("job"), state__in=OPEN))
    )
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
    """Open the attempt that an item wants, or skip it with a note; whether this call settled it."""
    with one_transaction():
        thread = RejudgingItem.objects.filter(id=item, state=ItemState.WAITING).values_list("submission__thread", flat=True).first()
        if thread is None:
            return False
        locked = lock_thread(thread)
        # After the lock, and under the item's own: another transaction may have opened the attempt or cancelled the rejudging.
        waiting = RejudgingItem.objects.select_for_update(of=("self",)).select_related("rejudging", "submission")
        row = waiting.filter(id=item, state=ItemState.WAITING, rejudging__state=RejudgingState.WORKING).first()
        if row is None:
            return False
        settled = _settle(locked, row)
        RejudgingItem.objects.filter(id=item).update(**settled)
        locked.write()
    return True


def _settle(locked: LockedThread, row: RejudgingItem) -> dict[str, object]:
    """See that the present version judges the submission next, and return the item's new values."""
    submission = row.submission
    if submission.deleted_at is not None:
        return {"state": ItemState.SKIPPED, "note": WITHDRAWN}
    waiting = superseded_by_new(locked.jobs.values(), submission=submission.id)
    if not waiting:
        return _opened(locked, row)
    # A waiting job stays outside the rejudging, so that Discard and Undo cannot take its verdict.
    # That verdict counts only if no later attempt has overtaken it.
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
    open_job(locked, row.submission, job=job, attempt=attempt, urgent=urgent, actor=batch.by, reason=reason, priority=chosen)
    return {"state": ItemState.OPENED, "job": job, "before": before.job if before else None}


def _close_if_whole(batch: Rejudging) -> None:
    """Every attempt was opened or skipped: the results now count as they come, or wait to be applied."""
    left = RejudgingItem.objects.filter(rejudging=OuterRef("id"), state=ItemState.WAITING)
    state = RejudgingState.OPEN if batch.aside else RejudgingState.DONE
    with one_transaction():
        # A statement that waits for this lock would not see the items that joined meanwhile.
        Rejudging.objects.select_for_update(no_key=True).get(id=batch.id)
        Rejudging.objects.filter(~Exists(left), id=batch.id, state=RejudgingState.WORKING).update(state=state)


def _end_some(batch: Rejudging, most: int) -> int:
    """End what a cancelled rejudging opened: all of it where results are on hold, else what no runner holds."""
    states = OPEN if batch.aside else {JobState.QUEUED}
    with one_read():
        jobs = list(Job.objects.filter(id__in=batch.items.filter(job__isnull=False).values("job"), state__in=states)[:most])
    by, reason = batch.settled_by or batch.by, "the rejudging was cancelled"
    each_safely([job.id for job in jobs], lambda job: ended(job, by=by, reason=reason), of="rejudging")
    if not jobs:
        with one_transaction():
            Rejudging.objects.filter(id=batch.id, state=RejudgingState.CANCELLING).update(state=RejudgingState.CANCELLED)
    return len(jobs)
