"""Lock a job for a call under a lease, and record the call in the ledger if its lease is refused.

The record lets the jury answer a question such as "runner B says that it reported Accepted at
11:02".
"""

from collections.abc import Iterator
from contextlib import contextmanager
from uuid import UUID

import structlog

from judging.errors import LeaseForeign, LeaseStale, Refusal
from judging.models import LeaseToken, LedgerRecord
from judging.queue.lock import LockedThread, lock_job
from judging.rules.job import Scalar
from judging.rules.states import RecordType
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()
MOST_PER_LEASE = 5
"""The ledger keeps this many refusals for each lease and runner, so that a runner cannot flood it."""


@contextmanager
def lock_by_lease(job: UUID, asked: str, *, token: UUID | None, runner: UUID, **details: Scalar) -> Iterator[LockedThread]:
    """Open a transaction and lock a job's thread, for a runner's call that names a lease.

    If the block raises LeaseStale or LeaseForeign, it is rolled back. The refusal is then recorded,
    with the call's name (`asked`) and its `details`, and raised again. Raises NotFound.
    """
    try:
        with one_transaction():
            yield lock_job(job)
    except (LeaseStale, LeaseForeign) as refusal:
        if token is not None:
            data = {**details, "asked": asked, "why": refusal.code}
            _put_on_record(job, token, f"runner:{runner}", data)
        raise


def _put_on_record(job: UUID, token: UUID, actor: str, data: dict[str, Scalar]) -> None:
    """Record a refusal in a transaction of its own. A failure is only logged."""
    try:
        if not _is_worth_recording(job, token, actor):
            return
        with one_transaction():
            locked = lock_job(job)
            # Check again under the lock, or simultaneous calls could exceed the limit.
            if _is_worth_recording(job, token, actor):
                locked.move(job, RecordType.REFUSED, actor=actor, token=str(token), **data)
                locked.write()
    except Refusal as refusal:
        log.warning("refusal_not_recorded", job=str(job), token=str(token), code=refusal.code)


@one_read()
def _is_worth_recording(job: UUID, token: UUID, actor: str) -> bool:
    """Return True if this token was issued for this job, and the runner has not reached its limit.

    A token that was never issued proves nothing, and recording it would let a runner write without
    end.
    """
    recorded = LedgerRecord.objects.filter(job=job, type=RecordType.REFUSED, actor=actor, data__token=str(token))
    was_issued = LeaseToken.objects.filter(token=token, job=job).exists()
    return was_issued and recorded[:MOST_PER_LEASE].count() < MOST_PER_LEASE
