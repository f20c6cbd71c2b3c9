"""Write the changes of a locked thread: its ledger records, its jobs and their leases.

This module turns the changes into JSON, and `write.sql` stores them in one statement. No other code
changes a job's row.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db import connection
from django.db.backends.utils import CursorWrapper

from config.shared.database import prepared_cursor
from judging.ledger.records import NO_ROW, Record, row_digest, row_document, version_of
from judging.rules.failures import failure_of
from judging.rules.job import JobRow, Move, column_of
from judging.rules.limits import Head
from judging.rules.states import RecordType
from judging.text import instant

Documents = Sequence[object]

WRITE = "SELECT * FROM judge_write(%s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s)"


@dataclass(frozen=True, slots=True)
class ThreadRow:
    """A thread as it was read under its lock; `n`, `tail` and `last_at` are the last record's."""

    id: UUID
    organization: UUID | None
    lane: UUID
    n: int
    tail: bytes
    last_at: datetime | None
    head: UUID | None
    claimable: bool


@dataclass(frozen=True, slots=True)
class Fallback:
    """Marks a lease that a runner got only as the fallback of the job's pool. `fleet` is the runner's."""

    fleet: UUID | None


@dataclass(frozen=True, slots=True)
class Change:
    """One move, with the job's row before and after it.

    `before` is None for a new job, and `after` for a removed one. Both are None if the move is about
    a submission.
    """

    move: Move
    actor: str
    before: JobRow | None
    after: JobRow | None
    fallback: Fallback | None = None
    """This is stored with a new lease, but not in its record, because the ledger knows no pools."""


@dataclass(frozen=True, slots=True)
class Route:
    """The announcement of newly claimable work: its kind, its pools, and the runners that have failed at it."""

    problem_type: str
    external: bool
    pools: frozenset[str]
    failed: frozenset[UUID]


@dataclass(frozen=True, slots=True)
class Statement:
    """A statement that writes something else for the same verb, such as a result. It must not write jobs or threads."""

    sql: str
    values: Sequence[Any]


@dataclass(frozen=True, slots=True)
class Outcome:
    """The changes of one verb to one thread, to be written under the thread's lock."""

    thread: ThreadRow
    changes: Sequence[Change]
    head: Head
    at: datetime

    def values(self) -> list[Any]:
        """Return what `judge_write` is told."""
        records = _chain(self.thread, self.changes)
        last, head = records[-1], self.head
        documents = ([_stored(record) for record in records], *_rows(records, self.changes))
        thread = [self.thread.id, self.thread.n, last.n, last.hash, self.at]
        offered = [head.job, head.priority, head.created_at, head.place, head.running]
        return [*thread, *offered, *(json.dumps(document) for document in documents)]


def append(outcome: Outcome, *, also: Sequence[Statement] = ()) -> Route | None:
    """Write the records of these changes, the rows that they leave and the thread's new head. Run the statements of `also` with them.

    The caller holds the thread's lock. Returns the route of work that has become claimable by this, or None.
    Raises a database error when a row is not what it was under the lock: a bug, so nothing is written.
    """
    # They are writing CTEs, which PostgreSQL runs to their end whether or not they are read.
    ctes = ", ".join(f"also_{place} AS ({one.sql})" for place, one in enumerate(also))
    values = [value for one in also for value in one.values]
    with prepared_cursor() as cursor:
        [route] = _run(cursor, f"WITH {ctes} {WRITE}" if ctes else WRITE, [*values, *outcome.values()])
    return route


def append_all(outcomes: Sequence[Outcome]) -> list[Route]:
    """As append, for several threads in one round trip: all of it is written, or nothing. The routes there are."""
    # Not prepared: there are ten lengths, and each as often as values may be missing.
    with connection.cursor() as cursor:
        routes = _run(cursor, " UNION ALL ".join([WRITE] * len(outcomes)), [value for one in outcomes for value in one.values()])
    return [route for route in routes if route is not None]


def _run(cursor: CursorWrapper, statement: str, values: Sequence[Any]) -> list[Route | None]:
    cursor.execute(statement, values)
    rows = cursor.fetchall()
    return [
        Route(kind, external, frozenset(pools), frozenset(failed or ())) if fresh else None for fresh, kind, external, pools, failed in rows
    ]


def _chain(thread: ThreadRow, changes: Sequence[Change]) -> list[Record]:
    """The changes as records that go on from the thread's tail."""
    records: list[Record] = []
    n, tail = thread.n, thread.tail
    for change in changes:
        n += 1
        move = change.move
        after = row_digest(change.after) if change.after else NO_ROW
        record = Record(thread.id, n, move.at, version_of(move, change.actor), move.type, move.job, change.actor, move.data, after)
        tail = record.chained(tail)
        records.append(record._replace(hash=tail))
    return records


def _stored(record: Record) -> dict[str, object]:
    return record.document() | {"hash": record.hash.hex()}


def _columns(row: JobRow, n: int) -> Mapping[str, object]:
    """A row under its columns' names, with the number of the record that left it."""
    document = row_document(row)
    return {column_of(name): document[name] for name in document} | {"n": n}


def _rows(records: Sequence[Record], changes: Sequence[Change]) -> tuple[Documents, Documents, Documents, Documents]:
    """Return what the changes leave: jobs opened, jobs moved (with what they were), deliveries begun and ended.

    A job that moved twice is written once, from what it was first to what it is last. One that was reclaimed
    leaves nothing: its verb deletes the row, which the records written here allow.
    """
    first: dict[UUID, JobRow | None] = {}
    last: dict[UUID, tuple[JobRow, int]] = {}
    handed: list[object] = []
    ended: list[object] = []
    for record, change in zip(records, changes, strict=True):
        if change.after is None:
            continue
        first.setdefault(record.job, change.before)
        last[record.job] = (change.after, record.n)
        held = change.before
        if held is not None and held.token not in {None, change.after.token}:
            failure = failure_of(change.move, held, change.after)
            ended.append({"token": str(held.token), "ending": str(change.move.type), "failure": failure})
        if change.move.type is RecordType.LEASED:
            handed.append(_new_lease(change.after, change.fallback))
    opened = [_columns(*last[job]) for job, before in first.items() if before is None]
    moved = [
        {"row": _columns(*last[job]), "state": before.state, "token": str(before.token) if before.token else None}
        for job, before in first.items()
        if before is not None
    ]
    return opened, moved, handed, ended


def _new_lease(row: JobRow, fallback: Fallback | None) -> dict[str, object]:
    assert row.claimed_at is not None
    fleet = fallback.fleet if fallback else None
    return {
        "token": str(row.token),
        "job_id": str(row.id),
        "fence": row.fence,
        "runner_id": str(row.runner),
        "claimed_at": instant(row.claimed_at),
        "ending": "",
        "failure": "",
        "is_fallback": fallback is not None,
        "fallback_fleet": str(fleet) if fleet else None,
    }
