"""Open the attempts that rejudgings ask for, and cancel those of cancelled rejudgings.

A rejudging has an item for each attempt. An item and its job change in one transaction, under the
thread's lock. So each item is opened exactly once, even if workers overlap or crash.
"""

from collections.abc import Sequence
from functools import partial
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery

from config.shared.updates import update_each
from judging.models import ItemState, Job, Rejudging, RejudgingItem, RejudgingState, Submission
from judging.models.carried import IS_REJUDGED
from judging.models.counting import Counting
from judging.models.present import lanes_without_tests
from judging.queue.background.batches import batches_safely, cancel_safely, some_of
from judging.queue.background.carry_over import QUEUED, replace_waiting
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lock import LockedThread
from judging.queue.submit import Opening, add_job, next_attempts, versions_of_lanes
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
    opened = batches_safely(ready, _open, of="rejudging")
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


def _open(items: Sequence[int]) -> int:
    """Open the items' attempts, or skip an item with a note. Return how many this call did."""
    waiting = RejudgingItem.objects.filter(id__in=items, state=ItemState.WAITING)
    submissions = Submission.objects.filter(rejudged__in=items).order_by("rejudged__id")
    return sum(in_batches(submissions, partial(_open_batch, waiting)))


def _open_batch(waiting: QuerySet[RejudgingItem], threads: Batch) -> int:
    # Read again under both locks. Another transaction may have opened an attempt or cancelled
    # the rejudging. To wait for an item while holding others could deadlock.
    due = waiting.filter(submission__in=threads, rejudging__state=RejudgingState.WORKING)
    due = due.select_for_update(of=("self",), skip_locked=len(threads) > 1)
    due = due.select_related("rejudging", "submission").annotate(counting=Counting("submission"))
    rows = list(due.order_by("id"))

    for row in rows:
        row.note = _reason_to_skip(threads[row.submission_id], row.submission)
        row.state = ItemState.SKIPPED if row.note else ItemState.OPENED
    _bring_up_to_date([row.submission for row in rows if row.note == QUEUED], threads)
    opened = [row for row in rows if not row.note]
    openings = next_attempts([row.submission for row in opened])
    for row, opening in zip(opened, openings, strict=True):
        row.job = _add_attempt(threads[row.submission_id], row, opening)
        row.before = row.counting.job if row.counting else None
    update_each(rows, ["state", "note", "job", "before"])
    write_batch(threads)
    return len(rows)


def _reason_to_skip(locked: LockedThread, submission: Submission) -> str:
    """Return why a submission needs no attempt of the rejudging, or "" if it needs one."""
    if submission.deleted_at is not None:
        return WITHDRAWN
    return QUEUED if superseded_by_new(locked.jobs.values(), submission=submission.id) else ""


def _bring_up_to_date(submissions: Sequence[Submission], threads: Batch) -> None:
    """Make sure that the jobs which already wait for these submissions have the present version."""
    present = versions_of_lanes(submissions)
    outdated = {}
    for submission in submissions:
        locked = threads[submission.id]
        # A waiting job stays outside the rejudging, so that Discard and Undo cannot remove its verdict.
        # That verdict counts only if the job is the last attempt, so otherwise it is replaced.
        last = superseded_by_new(locked.jobs.values(), submission=submission.id)[-1]
        if last.version != present[submission.lane_id] or last.attempt < submission.attempts:
            outdated[submission.id] = locked
    replace_waiting(outdated, reason=IS_REJUDGED)


def _add_attempt(locked: LockedThread, row: RejudgingItem, opening: Opening) -> UUID:
    """Add an item's job to its thread, and return the job's id."""
    job, batch = new_id(), row.rejudging
    chosen = None if batch.priority is None else Priority(batch.priority)
    urgent = batch.urgent
    if urgent and batch.aside and any(other.submission == row.submission_id for other in locked.jobs.values()):
        # An urgent attempt can displace the one that it follows. Discard would then leave no verdict.
        urgent, chosen = False, Priority.URGENT
    # The operator's words stay with the rejudging. They can name a team, or another organizer's contest.
    reason = f"rejudging {batch.id}" if batch.by.startswith("user:") else batch.reason
    # A job goes behind the open ones of its thread, also those that this batch has just added.
    behind = [other.place + 1 for other in locked.jobs.values() if other.state in OPEN]
    add_job(
        locked,
        row.submission,
        opening._replace(place=max([opening.place, *behind])),
        job=job,
        attempt=row.submission.attempts + 1,
        urgent=urgent,
        actor=batch.by,
        reason=reason,
        priority=chosen,
    )
    return job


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
    # This is not a join. The statistics do not know so many new jobs and items yet, so PostgreSQL
    # would compare each with each.
    job_state = Subquery(Job.objects.filter(id=OuterRef("job")).values("state"))
    due = batch.items.alias(job_state=job_state).filter(job_state__in=states)
    with one_read():
        found = due.values_list("job", flat=True)[:most]
        jobs = [job for job in found if job]
    by, reason = batch.settled_by or batch.by, "the rejudging was cancelled"
    cancel_safely(jobs, by=by, reason=reason, of="rejudging")
    if not jobs:
        with one_transaction():
            Rejudging.objects.filter(id=batch.id, state=RejudgingState.CANCELLING).update(state=RejudgingState.CANCELLED)
    return len(jobs)
