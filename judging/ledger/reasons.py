"""Keep the reasons that people type out of the ledger, which readers of the results can download."""

import hashlib
import re
from typing import Any

from judging.ledger.salts import new_salt
from judging.models import Job, LedgerReason, LedgerRecord
from judging.rules.job import Move
from judging.rules.states import RecordType

SALTED = frozenset(
    {
        RecordType.SUBMITTED,
        RecordType.PRIORITISED,
        RecordType.VOIDED,
        RecordType.EXCLUDED,
        RecordType.INCLUDED,
        RecordType.WITHDRAWN,
        RecordType.DELETE_MARKED,
    }
)
"""In other records, the reason becomes a column of the job, which a replay must rebuild from the ledger alone.
So those have a person's words as their `note`."""
OF_A_REJUDGING = re.compile(r"rejudging [0-9a-f-]{36}")
"""A rejudging keeps its reason itself, and its thousands of records only name it."""


def with_salted_reason(move: Move, *, actor: str) -> tuple[Move, LedgerReason | None]:
    """Return the move with a digest in place of a person's reason, and the row to store with the move."""
    member = "reason" if move.type in SALTED else "note"
    text = str(move.data.get(member) or "")
    if not text or actor in ("system", "reaper") or OF_A_REJUDGING.fullmatch(text):
        return move, None
    salt = new_salt()
    digest = hashlib.sha256(f"{salt}{text}".encode()).hexdigest()
    reason = LedgerReason(digest=digest, subject=move.job, at=move.at, salt=salt, text=text)
    return move._replace(data={**move.data, member: digest, "salted": True}), reason


def readable_data(record: LedgerRecord) -> dict[str, Any]:
    """Return a record's data for an operator, with the reason as it was typed."""
    data: dict[str, Any] = record.data
    if not data.get("salted"):
        return data
    stored = LedgerReason.objects.filter(digest=data.get("note") or data["reason"]).first()
    return data | {"reason": stored.text} if stored else data


def cancelled_because(job: Job) -> str:
    """Return why a job was cancelled, with an operator's own words."""
    record = LedgerRecord.objects.filter(job=job.id, type=RecordType.CANCELLED).first()
    return str(readable_data(record)["reason"] if record else job.reason)
