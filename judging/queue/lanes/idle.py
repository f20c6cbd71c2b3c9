"""Mark lanes without waiting jobs as idle, so that claims skip them."""

from uuid import UUID

from django.db import connection

from judging.models import Lane, Thread
from judging.queue.lanes.routing import announce_work_of
from judging.transactions import one_read, one_transaction

_BATCH = 500
# This takes one step in the index for each lane with work, however many jobs wait.
_WRONGLY_MARKED = f"""
WITH RECURSIVE with_work (id) AS (
    (SELECT t.lane_id FROM judging_thread t WHERE t.claimable ORDER BY t.lane_id LIMIT 1)
    UNION ALL
    SELECT next.* FROM with_work w, LATERAL (
        SELECT t.lane_id FROM judging_thread t WHERE t.claimable AND t.lane_id > w.id ORDER BY t.lane_id LIMIT 1) next),
active AS (SELECT id FROM judging_lane WHERE active)
SELECT idle, overlooked FROM (
    SELECT ARRAY(TABLE active EXCEPT TABLE with_work LIMIT {_BATCH}) AS idle,
        ARRAY(TABLE with_work EXCEPT TABLE active LIMIT {_BATCH}) AS overlooked OFFSET 0) wrong
WHERE idle <> '{{}}' OR overlooked <> '{{}}'
"""


def rest_lanes() -> int:
    """Mark the lanes without claimable work as idle, and return their number.

    Also mark lanes as active where wake_lane.sql could not, because they were locked.
    """
    with one_read(), connection.cursor() as cursor:
        cursor.execute(_WRONGLY_MARKED)
        idle, overlooked = cursor.fetchone() or ([], [])
    for lane in overlooked:
        _wake(lane)
    return sum(map(_rest, idle))


def _wake(lane: UUID) -> None:
    with one_transaction(), connection.cursor() as cursor:
        cursor.execute("SELECT judge_wake_lane(%s)", [lane])
        announce_work_of(Lane.objects.filter(id=lane))


def _rest(lane: UUID) -> int:
    """Mark a lane as idle if it still has no work once it is locked. Return 1 if it was marked.

    A transaction that makes work claimable holds the lane FOR KEY SHARE until it commits. So either
    we see its work, or it marks the lane as active after us.
    """
    with one_transaction():
        free = Lane.objects.select_for_update(skip_locked=True).filter(id=lane, active=True).first()
        if free and not Thread.objects.filter(lane=lane, claimable=True).exists():
            return Lane.objects.filter(id=lane, active=True).update(active=False)
    return 0
