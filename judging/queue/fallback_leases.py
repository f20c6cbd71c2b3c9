"""A fallback's failure never ends a job. Each verb that would end one for its runner's failure asks here first."""

from django.conf import settings

from judging.queue.lock import LockedThread
from judging.rules.failures import FOR_OWN_RUNNERS
from judging.rules.job import JobRow
from judging.rules.states import Cause, RecordType
from judging.text import cut


def return_from_fallback(locked: LockedThread, row: JobRow, *, actor: str, reason: str) -> JobRow:
    """Send back a job that a fallback holds, where the same event would end the job in its own pool.

    This does not count against the runner, since a team's program may be the cause.
    """
    reason = cut(FOR_OWN_RUNNERS + reason, settings.LIMITS.reason_bytes)
    # The ledger lets only the holder report a failure. The server returns a job as an operator does.
    cause = Cause.INFRASTRUCTURE if actor == f"runner:{row.runner}" else Cause.OPERATOR
    return locked.end_lease(row.id, RecordType.REQUEUED, actor=actor, cause=cause, reason=reason)
