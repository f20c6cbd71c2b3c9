"""Keep a submission and a change to its lane's terms apart: the problem itself, its version, and its times.

A sender holds its lane, and only then reads the terms. A change waits for those senders as its last step, and then reads again
what was sent. The lock is advisory, because a row's shared lock would let busy senders overtake a waiting change for ever.
"""

from uuid import UUID

from django.db import connection
from django.db.models import QuerySet

from config.shared.atomic import Step, before_commit
from config.shared.database import prepared_cursor
from judging.models import Lane

HOLD_LANE = """
SELECT FROM judging_lane l, pg_advisory_xact_lock_shared(hashtextextended('terms ' || l.id, 0))
WHERE l.id = %s FOR KEY SHARE OF l
"""
_WAIT = "SELECT pg_advisory_xact_lock(hashtextextended('terms ' || lane, 0)) FROM unnest(%s::uuid[]) lane"


def hold_lane(lane: UUID) -> None:
    """Wait for a change that is committing. What later statements read of the lane's terms holds until this transaction ends."""
    with prepared_cursor() as cursor:
        cursor.execute(HOLD_LANE, [lane])


def after_senders(lanes: QuerySet[Lane], then: Step | None = None) -> None:
    """Right before the commit, wait for the submissions under way in these lanes. New ones wait until the commit.

    `then` can read what was sent, and refuse the change. It must be short. A transaction that is rolled back holds no sender.
    """

    def wait() -> None:
        with connection.cursor() as cursor:
            cursor.execute(_WAIT, [sorted(lanes.values_list("id", flat=True))])
        if then is not None:
            then()

    before_commit(wait)
