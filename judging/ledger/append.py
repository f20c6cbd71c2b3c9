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

from config.shared.database import prepared_cursor
from judging.ledger.records import NO_ROW, Record, row_digest, row_document, version_of
from judging.rules.failures import failure_of
from judging.rules.job import JobRow, Move, column_of
from judging.rules.limits import Head
from judging.rules.states import RecordType
from judging.text import instant

Documents = Sequence[object]

WRITE = "SELECT * FROM judge_write(%s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s)"
_WRITE_EACH = """
SELECT written.* FROM jsonb_array_elements(%s::jsonb) a, LATERAL judge_write(
    (a->>0)::uuid, (a->>1)::bigint, (a->>2)::bigint, decode(a->>3, 'hex'), (a->>4)::timestamptz,
    (a->>5)::uuid, (a->>6)::integer, (a->>7)::timestamptz, (a->>8)::bigint, (a->>9)::uuid,
    a->10, a->11, a->12, a->13, a->14) written
"""
"""Each element of the array lists one outcome's `arguments`, in their order."""


@dataclass(frozen=True, slots=True)
class ThreadRow:
    """A thread's row, read under its lock.

    `n`, `tail` and `last_at` are its last record's number, hash and time.
    """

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

    `before` is None for a new job, and `after` is None for a removed job. A move that concerns only
    a submission has neither.
    """

    move: Move
    actor: str
    before: JobRow | None
    after: JobRow | None
    fallback: Fallback | None = None
    """This is stored with a new lease, but not in its record, because the ledger knows no pools."""
    config: str = ""
    """So is the configuration that the runner is told, which can have secrets."""


@dataclass(frozen=True, slots=True)
class Route:
    """Describes newly claimable work, so that the right runners are woken.

    `failed` are those that failed at it.
    """

    problem_type: str
    external: bool
    pools: frozenset[str]
    failed: frozenset[UUID]


@dataclass(frozen=True, slots=True)
class Statement:
    """Another statement to send with the write, such as a result's INSERT.

    It must not change jobs or threads.
    """

    sql: str
    values: Sequence[Any]


@dataclass(frozen=True, slots=True)
class Outcome:
    """All changes that one operation has made to one locked thread."""

    thread: ThreadRow
    changes: Sequence[Change]
    head: Head
    at: datetime

    def arguments(self) -> tuple[list[Any], list[Documents]]:
        """Return the arguments of `judge_write`: first the plain ones, and then its documents."""
        records = _chain(self.thread, self.changes)
        last, head = records[-1], self.head
        documents = [[_stored(record) for record in records], *_rows(records, self.changes)]
        thread = [self.thread.id, self.thread.n, last.n, last.hash, self.at]
        offered = [head.job, head.priority, head.created_at, head.place, head.running]
        return [*thread, *offered], documents


def append(outcome: Outcome, *, also: Sequence[Statement] = ()) -> Route | None:
    """Write the changes of a locked thread, together with the statements in `also`.

    Return the route of the work that this made claimable, if any. If a row has changed since it was
    locked, which would be a bug, the database raises an error and writes nothing.
    """
    # PostgreSQL runs a writing CTE to its end, even if nothing reads from it.
    ctes = ", ".join(f"also_{place} AS ({one.sql})" for place, one in enumerate(also))
    values = [value for one in also for value in one.values]
    plain, documents = outcome.arguments()
    values += [*plain, *map(json.dumps, documents)]
    [route] = _run(f"WITH {ctes} {WRITE}" if ctes else WRITE, values)
    return route


def append_all(outcomes: Sequence[Outcome]) -> list[Route]:
    """Write the changes of several threads in one round trip.

    Return the routes of newly claimable work.
    """
    arguments = [outcome.arguments() for outcome in outcomes]
    calls = [[*plain, *documents] for plain, documents in arguments]
    routes = _run(_WRITE_EACH, [json.dumps(calls, default=_as_text)])
    return [route for route in routes if route is not None]


def _as_text(value: bytes | UUID | datetime) -> str:
    return value.hex() if isinstance(value, bytes) else str(value)


def _run(statement: str, values: Sequence[Any]) -> list[Route | None]:
    with prepared_cursor() as cursor:
        cursor.execute(statement, values)
        rows = cursor.fetchall()
    return [
        Route(kind, external, frozenset(pools), frozenset(failed or ())) if is_claimable else None
        for is_claimable, kind, external, pools, failed in rows
    ]


def _chain(thread: ThreadRow, changes: Sequence[Change]) -> list[Record]:
    """Turn the changes into ledger records.

    Each record's hash covers the hash of the one before.
    """
    records: list[Record] = []
    n, tail = thread.n, thread.tail
    for change in changes:
        n += 1
        move = change.move
        after = row_digest(change.after) if change.after else NO_ROW
        version = version_of(move, change.actor)
        record = Record(thread.id, n, move.at, version, move.type, move.job, change.actor, move.data, after)
        tail = record.chained(tail)
        records.append(record._replace(hash=tail))
    return records


def _stored(record: Record) -> dict[str, object]:
    return record.document() | {"hash": record.hash.hex()}


def _columns(row: JobRow, n: int) -> Mapping[str, object]:
    """Return a job's row by the table's column names. `n` is the number of its last record."""
    document = row_document(row)
    return {column_of(name): document[name] for name in document} | {"n": n}


def _rows(records: Sequence[Record], changes: Sequence[Change]) -> tuple[Documents, Documents, Documents, Documents]:
    """Return four lists for `write.sql`: new jobs, changed jobs, new leases and ended leases.

    A job that moved twice is written once, in its last state. A removed job is not listed, because
    its operation deletes the row afterwards.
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
            handed.append(_new_lease(change.after, change.fallback, change.config))
    opened = [_columns(*last[job]) for job, before in first.items() if before is None]
    moved = [
        {"row": _columns(*last[job]), "state": before.state, "token": str(before.token) if before.token else None}
        for job, before in first.items()
        if before is not None
    ]
    return opened, moved, handed, ended


def _new_lease(row: JobRow, fallback: Fallback | None, config: str) -> dict[str, object]:
    assert row.claimed_at is not None
    fleet = fallback.fleet if fallback else None
    return {
        "token": str(row.token),
        "job_id": str(row.id),
        "fence": row.fence,
        "runner_id": str(row.runner),
        "claimed_at": instant(row.claimed_at),
        "config": config,
        "ending": "",
        "failure": "",
        "is_fallback": fallback is not None,
        "fallback_fleet": str(fleet) if fleet else None,
    }
