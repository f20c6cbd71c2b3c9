"""Change or end the hold that keeps teams' jobs in a new lane from every runner."""

from uuid import UUID

from judging.models import Hold, Lane, present_version
from judging.models.carried import WAS_HELD
from judging.queue.carry_over import at_replaced_version, carry_over_lane
from judging.queue.reroute import announce_work_of
from judging.transactions import one_transaction


def keep_hold(lane: UUID, cause: Hold) -> None:
    """Say why a lane is still held. If its hold has ended meanwhile, nothing changes."""
    with one_transaction():
        Lane.objects.filter(id=lane).exclude(hold__in=["", cause]).update(hold=cause)


def end_hold(lane: UUID, *, version: UUID, config: str, may_wait: bool) -> None:
    """Let runners claim a lane's jobs, if it still has the version and configuration that were checked.

    Unless the caller `may_wait`, nothing happens while another change has the lane.
    """
    # First, so that no team is judged by a version that the jury has corrected.
    carry_over_lane(lane, reason=WAS_HELD)
    with one_transaction():
        as_checked = Lane.objects.filter(id=lane, config=config).exclude(hold="")
        locked = as_checked.select_for_update(no_key=True, skip_locked=not may_wait).first()
        present = present_version(locked) if locked else None
        if present is None or present.id != version:
            return
        if at_replaced_version().filter(lane=lane).exists():
            return
        as_checked.update(hold="")
        announce_work_of(Lane.objects.filter(id=lane))
