"""Record the refused calls of runners, so that "machine B says it had Accepted at 11:02" can be answered."""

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
"""The ledger keeps this many refusals for each lease and runner, so that the number of leases bounds what a runner can write."""


@contextmanager
def lock_by_lease(job: UUID, asked: str, *, token: UUID | None, runner: UUID, **said: Scalar) -> Iterator[LockedThread]:
    """One transaction on a job's locked thread, for a call that names a lease.

    When it ends in a stale or foreign lease, what was `asked` and `said` goes on record after it was rolled back,
    and the refusal goes on to the caller. Raises what lock_job raises.
    """
    try:
        with one_transaction():
            yield lock_job(job)
    except (LeaseStale, LeaseForeign) as refusal:
        if token is not None:
            _put_on_record(job, token, f"runner:{runner}", said | {"asked": asked, "why": refusal.code})
        raise


def _put_on_record(job: UUID, token: UUID, actor: str, data: dict[str, Scalar]) -> None:
    """Write the record in a transaction of its own; the caller gets its refusal even if this fails."""
    try:
        if not _is_news(job, token, actor):
            return
        with one_transaction():
            locked = lock_job(job)
            # Asked again under the lock: a runner that calls many times at once is kept to the same number.
            if _is_news(job, token, actor):
                locked.move(job, RecordType.REFUSED, actor=actor, token=str(token), **data)
                locked.write()
    except Refusal as refusal:
        log.warning("refusal_not_recorded", job=str(job), token=str(token), code=refusal.code)


@one_read()
def _is_news(job: UUID, token: UUID, actor: str) -> bool:
    """Return whether this lease was ever handed out for this job, and has room for one more refusal of this runner.

    A token that was never issued proves nothing, and recording it would let a runner write without end.
    """
    told = LedgerRecord.objects.filter(job=job, type=RecordType.REFUSED, actor=actor, data__token=str(token))
    return LeaseToken.objects.filter(token=token, job=job).exists() and told[:MOST_PER_LEASE].count() < MOST_PER_LEASE
