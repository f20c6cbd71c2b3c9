"""Requeue a job that failed on a fallback's runner. Such a failure never ends the job."""

from django.conf import settings

from judging.queue.lock import LockedThread
from judging.rules.failures import FOR_OWN_RUNNERS
from judging.rules.job import JobRow
from judging.rules.states import Cause, RecordType
from judging.text import cut


def return_from_fallback(locked: LockedThread, row: JobRow, *, actor: str, reason: str) -> JobRow:
    """Requeue a fallback's job after an event that would end the job in its own pool.

    The runner is not blamed, because a team's program may be the cause.
    """
    reason = cut(FOR_OWN_RUNNERS + reason, settings.LIMITS.reason_bytes)
    # The ledger allows only the holder to report a failure, so the server uses an operator's cause.
    cause = Cause.INFRASTRUCTURE if actor == f"runner:{row.runner}" else Cause.OPERATOR
    return locked.end_lease(row.id, RecordType.REQUEUED, actor=actor, cause=cause, reason=reason)
