"""rest_lanes: mark the lanes without work, so that claims pass them by."""

from uuid import UUID

from django.db import connection

from judging.models import Lane, Thread
from judging.queue.lanes.routing import announce_work_of
from judging.transactions import one_read, one_transaction

_BATCH = 500
# One step in the index for each lane that has work, however many jobs wait and however many lanes are idle.
_WRONGLY_MARKED = f"""
WITH RECURSIVE with_work (id) AS (
    (SELECT t.lane_id FROM judging_thread t WHERE t.claimable ORDER BY t.lane_id LIMIT 1)
    UNION ALL
    SELECT next.* FROM with_work w, LATERAL (
        SELECT t.lane_id FROM judging_thread t WHERE t.claimable AND t.lane_id > w.id ORDER BY t.lane_id LIMIT 1) next),
active AS (SELECT id FROM judging_lane WHERE active)
SELECT ARRAY(TABLE active EXCEPT TABLE with_work LIMIT {_BATCH}), ARRAY(TABLE with_work EXCEPT TABLE active LIMIT {_BATCH})
"""


def rest_lanes() -> int:
    """Clear `active` on lanes with nothing claimable, and return their number. Set it where judging/sql/queue/wake_lane.sql could not."""
    with one_read(), connection.cursor() as cursor:
        cursor.execute(_WRONGLY_MARKED)
        idle, overlooked = cursor.fetchone()
    for lane in overlooked:
        _wake(lane)
    return sum(map(_rest, idle))


def _wake(lane: UUID) -> None:
    with one_transaction(), connection.cursor() as cursor:
        cursor.execute("SELECT judge_wake_lane(%s)", [lane])
        announce_work_of(Lane.objects.filter(id=lane))


def _rest(lane: UUID) -> int:
    """Lock the lane first, and look at it again in a new statement.

    Work that becomes claimable holds the lane FOR KEY SHARE until it commits. So it is either seen here, or sets `active` again after us.
    """
    with one_transaction():
        free = Lane.objects.select_for_update(skip_locked=True).filter(id=lane, active=True).first()
        if free and not Thread.objects.filter(lane=lane, claimable=True).exists():
            return Lane.objects.filter(id=lane, active=True).update(active=False)
    return 0
