"""Set or end the hold on a lane, which keeps teams' jobs there from every runner."""

import hashlib
from collections.abc import Mapping
from uuid import UUID

from django.db.models import Exists, F, OuterRef

from config.shared.updates import update_each
from judging.models import Hold, Job, Lane, Submission, Thread, present_version
from judging.models.carried import WAS_HELD
from judging.queue.background.carry_over import at_replaced_version, carry_over_lane
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lanes.routing import announce_work_of
from judging.rules.states import RecordType
from judging.transactions import one_transaction


def keep_hold(lane: UUID, cause: Hold) -> None:
    """Hold a lane, and store why."""
    with one_transaction():
        Lane.objects.filter(id=lane).exclude(hold=cause).update(hold=cause)


def end_hold(lane: Lane, *, version: UUID, may_wait: bool) -> None:
    """Let runners claim a lane's jobs, if it still has the version, configuration and pools that were checked.

    Without `may_wait`, nothing happens while another transaction has locked the lane.
    """
    # Do this first, so that no team is judged by a version that the jury has corrected.
    carry_over_lane(lane.id, reason=WAS_HELD)
    with one_transaction():
        as_checked = Lane.objects.filter(id=lane.id, config=lane.config, pools=lane.pools).exclude(hold="")
        locked = as_checked.select_for_update(no_key=True, skip_locked=not may_wait).first()
        present = present_version(locked) if locked else None
        if present is None or present.id != version:
            return
        if at_replaced_version().filter(lane=lane).exists():
            return
        as_checked.update(hold="")
        announce_work_of(Lane.objects.filter(id=lane.id))


def amend(props: Mapping[UUID, str], *, reason: str) -> None:
    """Replace the `props` of these held submissions, unless a runner has had them."""
    was_leased = Exists(Job.objects.filter(submission=OuterRef("id"), fence__gt=0))
    unseen = Submission.objects.filter(~was_leased, deleted_at=None)

    def amend_batch(batch: Batch) -> None:
        rows = [row for row in unseen.filter(id__in=batch) if row.props != props[row.id]]
        for row in rows:
            row.props = props[row.id]
            digest = hashlib.sha256(f"{row.salt}{row.props}".encode()).hexdigest()
            batch[row.id].record_for_submission(
                row.id,
                RecordType.AMENDED,
                actor="system",
                props=digest,
                reason=reason,
            )
        write_batch(batch)
        update_each(rows, ["props"])
        # This lets a trigger work out again what each thread's next job needs of a runner.
        Thread.objects.filter(id__in=[row.thread_id for row in rows]).update(head=F("head"))

    list(in_batches(unseen.filter(id__in=props), amend_batch))
