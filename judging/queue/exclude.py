"""Exclude a submission from the results, or count it again. It is still judged and shown."""

from collections.abc import Collection
from uuid import UUID

from judging.errors import NotFound, Refusal
from judging.models import Submission
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lock import lock_thread
from judging.queue.submit import pass_on_priority
from judging.rules.states import JobState, RecordType
from judging.text import storable
from judging.transactions import one_read, one_transaction

COUNTS_NOW = "it was late, and counts now"


class ExclusionUnchanged(Refusal, code="submission.exclusion.unchanged"):
    """This submission is so already."""


def exclude(submission: UUID, *, by: str, reason: str) -> None:
    """Stop counting a submission.

    Raises ExclusionUnchanged, and NotFound if it is unknown or withdrawn.
    """
    _set(submission, RecordType.EXCLUDED, by=by, reason=storable(reason))


def include(submission: UUID, *, by: str, reason: str) -> None:
    """Count an excluded submission again. Raises the same refusals as `exclude`."""
    _set(submission, RecordType.INCLUDED, by=by, reason=storable(reason))


def include_all(submissions: Collection[UUID], *, by: str, reason: str) -> int:
    """Count the excluded ones among these submissions again, and return their number."""
    excluded = Submission.objects.filter(deleted_at=None, excluded_at__isnull=False)

    def include_batch(batch: Batch) -> int:
        ids = list(excluded.filter(id__in=batch).values_list("id", flat=True))
        excluded.filter(id__in=ids).update(excluded_at=None, excluded_reason="")
        for submission in ids:
            batch[submission].record_for_submission(submission, RecordType.INCLUDED, actor=by, reason=storable(reason))
        catch_up({submission: batch[submission] for submission in ids})
        write_batch(batch)
        return len(ids)

    return sum(in_batches(excluded.filter(id__in=submissions), include_batch))


def _set(submission: UUID, kind: RecordType, *, by: str, reason: str) -> None:
    live = Submission.objects.filter(id=submission, deleted_at=None)
    with one_read():
        thread = live.values_list("thread", flat=True).first()
    if thread is None:
        raise NotFound
    excluded = kind is RecordType.EXCLUDED
    with one_transaction():
        locked = lock_thread(thread)
        written = {
            "excluded_at": locked.at if excluded else None,
            "excluded_reason": reason if excluded else "",
        }
        if not live.filter(excluded_at__isnull=excluded).update(**written):
            raise _unchanged(excluded=excluded) if live.exists() else NotFound
        locked.record_for_submission(submission, kind, actor=by, reason=reason)
        if not excluded:
            catch_up({submission: locked})
        locked.write()


def catch_up(submissions: Batch) -> None:
    """Give its lane's priority to each of these submissions that was late, counts now, and waits for its first verdict."""
    counted = Submission.objects.filter(id__in=submissions, late=True, excluded_at=None)
    unjudged = counted.exclude(jobs__state=JobState.COMPLETED)
    for submission, priority in unjudged.values_list("id", "lane__priority"):
        locked = submissions[submission]
        waiting = [row for row in locked.jobs.values() if row.submission == submission and row.state is JobState.QUEUED]
        for row in waiting:
            if row.priority > priority:
                moved = locked.move(row.id, RecordType.PRIORITISED, actor="system", priority=priority, reason=COUNTS_NOW)
                pass_on_priority(locked, moved)


def _unchanged(*, excluded: bool) -> Refusal:
    return ExclusionUnchanged("This submission is already not counted." if excluded else "This submission counts already.")
