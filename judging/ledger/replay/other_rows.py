"""PURE: what a thread's records say of rows besides its jobs: submissions, the tickets that keep their idempotency keys, contests."""

import hashlib
from collections.abc import Mapping
from typing import Any, NamedTuple

from judging.ledger.records import Record
from judging.rules.ids import id_text
from judging.rules.job import Illegal
from judging.rules.states import RecordType
from judging.text import instant

Key = tuple[str, str]
"""A table's name and the id of a row of it."""
SUBMISSION, TICKET = "submission", "ticket"


class OtherRow(NamedTuple):
    """A row besides the jobs: the number of the last record that tells of it, and the columns that it must have."""

    n: int
    columns: Mapping[str, Any]


OtherRows = dict[Key, OtherRow]


def follow(rows: OtherRows, record: Record, kind: RecordType) -> None:
    """Take in what a record says of these rows. Raises Illegal when it is not allowed."""
    match kind:
        case RecordType.SUBMITTED | RecordType.BASELINE | RecordType.UPGRADED:
            _open(rows, record)
        case RecordType.AMENDED:
            _change(rows, record, props=record.data["props"])
        case RecordType.EXCLUDED:
            _change(rows, record, excluded=False, excluded_at=instant(record.at), excluded_reason=record.data["reason"])
        case RecordType.INCLUDED:
            _change(rows, record, excluded=True, excluded_at=None, excluded_reason="")
        case RecordType.WITHDRAWN:
            _change(rows, record, deleted_at=instant(record.at))
            if record.data["forget_keys"]:
                rows.pop((TICKET, id_text(record.job)), None)
        case RecordType.ERASED:
            _erase(rows, record)
        case RecordType.RECLAIMED:
            _remove_ticket(rows, id_text(record.job))
        case RecordType.CHANGED:
            _replace(rows, record)


def _open(rows: OtherRows, record: Record) -> None:
    """The first job of a submission tells the submission's whole row; a later one adds an attempt to it."""
    data: Mapping[str, Any] = record.data
    key = (SUBMISSION, str(data["submission"]))
    known = rows.get(key)
    if known is None:
        if "sent" not in data:
            raise Illegal(f"{record.type} without saying what was sent")
        rows[key] = OtherRow(record.n, data["sent"])
    elif known.columns["deleted_at"] is not None:
        raise Illegal(f"{record.type} after the submission was withdrawn")
    else:
        rows[key] = OtherRow(record.n, {**known.columns, "attempts": max(known.columns["attempts"], data["attempt"])})
    if data.get("ticket") is not None:
        rows[TICKET, key[1]] = OtherRow(record.n, data["ticket"])


def _change(rows: OtherRows, record: Record, *, excluded: bool | None = None, **columns: object) -> None:
    """Change a submission that was not withdrawn; `excluded` is what it must have been before, None: either."""
    key = (SUBMISSION, id_text(record.job))
    known = rows.get(key)
    if known is None:
        raise Illegal(f"{record.type} of an unknown submission")
    if known.columns["deleted_at"] is not None:
        raise Illegal(f"{record.type} after the submission was withdrawn")
    if excluded is not None and excluded is not (known.columns["excluded_at"] is not None):
        raise Illegal(f"{record.type} twice")
    rows[key] = OtherRow(record.n, {**known.columns, **columns})


def _erase(rows: OtherRows, record: Record) -> None:
    """Empty a submission, or remove it. Raises Illegal for one that could count: erasing must not change a result."""
    key = (SUBMISSION, id_text(record.job))
    known = rows.pop(key, None)
    if known is None:
        raise Illegal("erased an unknown submission")
    rows.pop((TICKET, key[1]), None)
    if record.data["whole"]:
        if known.columns["author"] is not None:
            raise Illegal("erased the whole of a submission that has an author")
        return
    if known.columns["deleted_at"] is None:
        raise Illegal("erased a submission that was not withdrawn")
    rows[key] = OtherRow(record.n, {**known.columns, "files": [], "props": hashlib.sha256().hexdigest()})


def _replace(rows: OtherRows, record: Record) -> None:
    """Add, change or remove a row as its table's trigger saw it. Raises Illegal when the row was not what the ledger says."""
    data: Mapping[str, Any] = record.data
    key, was, now = (data["table"], id_text(record.job)), data["was"], data["now"]
    known = rows.pop(key, None)
    if (known is None) is not (was is None):
        raise Illegal(f"{key[0]} {'added twice' if known else 'changed before it was added'}")
    columns: Mapping[str, Any] = known.columns if known else {}
    for name, value in (was or {}).items():
        # A column that came later than the row is in none of its records until it changes.
        if columns.get(name, value) != value:
            raise Illegal(f"{key[0]}.{name} was changed without a record: the ledger has {columns[name]!r}, and then it was {value!r}")
    if now is not None:
        rows[key] = OtherRow(record.n, {**columns, **now})


def _remove_ticket(rows: OtherRows, job: str) -> None:
    """A ticket is removed with the job that it names."""
    for key in [key for key, row in rows.items() if key[0] == TICKET and row.columns["job"] == job]:
        del rows[key]
