"""Keep the reasons that people type out of the ledger, which readers of the results can download."""

import hashlib
import re
from typing import Any

from judging.ledger.salts import new_salt
from judging.models import LedgerReason, LedgerRecord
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
"""In other records, the reason becomes a column of the job, which a replay must rebuild from the ledger alone."""
OF_A_REJUDGING = re.compile(r"rejudging [0-9a-f-]{36}")
"""A rejudging keeps its reason itself, and its thousands of records only name it."""


def with_salted_reason(move: Move, *, actor: str) -> Move:
    """Store a person's reason, and return the move with its digest instead. Call it in the move's transaction."""
    text = str(move.data.get("reason") or "")
    if not text or move.type not in SALTED or actor in ("system", "reaper") or OF_A_REJUDGING.fullmatch(text):
        return move
    salt = new_salt()
    digest = hashlib.sha256(f"{salt}{text}".encode()).hexdigest()
    LedgerReason.objects.create(digest=digest, subject=move.job, at=move.at, salt=salt, text=text)
    return move._replace(data={**move.data, "reason": digest, "salted": True})


def readable_data(record: LedgerRecord) -> dict[str, Any]:
    """Return a record's data for an operator, with the reason as it was typed."""
    data: dict[str, Any] = record.data
    stored = LedgerReason.objects.filter(digest=data.get("reason")).first() if data.get("salted") else None
    return data | {"reason": stored.text} if stored else data
