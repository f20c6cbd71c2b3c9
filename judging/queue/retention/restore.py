"""Bring back the jobs that `prune` removed, with their leases, from the ledger.

The ledger holds no attachments or outputs, so those stay deleted. So does the idempotency key,
which may be in use again.
"""

from collections.abc import Iterable
from uuid import UUID

import structlog
from django.db.models import Count, F

from judging.ledger.append import Change
from judging.ledger.records import Record
from judging.ledger.replay import Divergence, State, format_1
from judging.ledger.replay.replay import Reading
from judging.models import LeaseToken, LedgerRecord, Submission
from judging.queue.lock import LockedThread, lock_thread
from judging.rules.failures import failure_of
from judging.rules.job import JobRow, Move
from judging.rules.states import RecordType
from judging.transactions import one_transaction

log = structlog.get_logger()


def restore(*, lanes: Iterable[UUID]) -> int:
    """Bring back the removed jobs of these lanes, and return their number.

    Each thread has its own transaction. A thread whose ledger is damaged is logged and skipped.
    """
    restored = 0
    incomplete = Submission.objects.annotate(kept=Count("jobs")).filter(kept__lt=F("attempts"))
    for lane in lanes:
        for thread in set(incomplete.filter(lane=lane).values_list("thread", flat=True)):
            try:
                restored += _restore_thread(thread)
            except Divergence as divergence:
                log.warning("jobs_not_restored", thread=str(thread), error=str(divergence))
    return restored


def _restore_thread(thread: UUID) -> int:
    with one_transaction():
        locked = lock_thread(thread)
        state, failures = _replay(thread)
        rows = [tale.removed for tale in state.tales.values() if tale.removed]
        for row in rows:
            _add_record(locked, row)
        locked.write()
        deliveries = [delivery._asdict() for row in rows for delivery in state.tales[row.id].deliveries]
        LeaseToken.objects.bulk_create(
            LeaseToken(
                job_id=columns.pop("job"),
                runner_id=columns.pop("runner"),
                failure=failures.get(columns["token"], ""),
                **columns,
            )
            for columns in deliveries
        )
    return len(rows)


def _replay(thread: UUID) -> tuple[State, dict[UUID, str]]:
    """Replay a thread's ledger.

    Return its state, and each lease's failure by token. Raises Divergence.
    """
    reading, failures = Reading(State(thread)), {}
    records = LedgerRecord.objects.filter(thread=thread).order_by("n")
    for record in map(Record._make, records.values_list(*Record._fields)):
        before = reading.open.get(record.job)
        reading.read(record)
        if before and before.token and (after := reading.tales[record.job].row) and after.token != before.token:
            move = Move(RecordType(record.type), record.job, record.at, record.data, record.n)
            failures[before.token] = failure_of(move, before, after)
    return reading.state(), failures


def _add_record(locked: LockedThread, row: JobRow) -> None:
    place = format_1.stored_place(row)
    move = Move(RecordType.RESTORED, row.id, locked.at, {"place": place}, locked.thread.n + len(locked.changes) + 1)
    locked.changes.append(Change(move, "system", None, row._replace(place=place)))
