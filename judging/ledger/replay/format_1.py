"""PURE: how the first release's records differ from today's. Both formats say `v: 1`.

A thread is in format 1 when its first record names neither a place in the queue nor what was sent. It stays so until each of its
submissions has an `upgraded` record, which brings both (contests/upgrade). No stored record changes, so old anchors hold.
"""

import hashlib
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from operator import itemgetter
from typing import Any
from uuid import UUID

from judging.ledger.records import COLUMNS, Record, RowText, columns_of
from judging.ledger.replay.state import Tale
from judging.rules import transitions
from judging.rules.job import Illegal, JobRow, Move
from judging.rules.states import Cause, RecordType

CAUSES = {"hand-out undone": Cause.UNDONE, "hand-outs used up": Cause.EXHAUSTED}
"""The causes that had other words. The words go into a job's reason, which digests cover."""
_OPENINGS = {RecordType.SUBMITTED, RecordType.BASELINE}
_COVERED = itemgetter(*(COLUMNS.index(name) for name in columns_of(1) if name != "place"))


def opens_job(record: Record | Move) -> bool:
    """Return True if this opens a job as format 1 did."""
    return record.type in _OPENINGS and "place" not in record.data and "sent" not in record.data


def apply(row: JobRow | None, move: Move) -> JobRow:
    """Return the row that a move of either format leaves. Raises what `transitions.apply` raises."""
    if opens_job(move):
        opened = transitions.apply(row, move._replace(data={**move.data, "place": 0}))
        return opened._replace(place=_order(opened))
    words = str(move.data.get("cause"))
    if row is None or move.type is not RecordType.REQUEUED or words not in CAUSES:
        return transitions.apply(row, move)
    move = move._replace(data={**move.data, "cause": CAUSES[words]})
    if CAUSES[words] is Cause.EXHAUSTED:
        return transitions.apply(row._replace(reason=row.reason or words), move)
    after = transitions.apply(row, move)
    return after._replace(reason=str(after.reason).replace(Cause.UNDONE, words))


def _order(row: JobRow) -> int:
    """Return a place that sorts as format 1 did: by time, then by id."""
    return (row.created_at - datetime.min.replace(tzinfo=UTC)) // timedelta(microseconds=1) << 128 | row.id.int


def stored_place(row: JobRow) -> int:
    """Return a row's place as the table holds it: 0 for a job that was removed before the upgrade could give it one."""
    return 0 if row.place == _order(row) else row.place


def digest(text: RowText) -> bytes:
    """Return the digest of a job's row without its place."""
    return hashlib.sha256(f"{{{','.join(_COVERED(text.members))}}}".encode()).digest()


def rivals(job: JobRow, rows: Iterable[JobRow]) -> list[JobRow]:
    """Return the rows as today's rules must see them: an urgent job treated its whole thread as attempts at its own submission."""
    return [row._replace(submission=job.submission) if job.urgent else row for row in rows]


def placed(record: Record, tales: Mapping[UUID, Tale]) -> dict[UUID, Tale]:
    """Return the jobs of an upgraded submission with the places that the record gives them. Raises Illegal."""
    places: Any = record.data["places"]
    found = {}
    for job, tale in tales.items():
        if tale.row is not None and tale.row.submission == record.job:
            if str(job) not in places:
                raise Illegal(f"upgraded without job {job}")
            row = tale.row._replace(place=int(places[str(job)]))
            found[job] = tale._replace(row=row, text=RowText.of(row))
    return found
