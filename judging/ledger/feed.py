"""Read the ledger across threads, in an order in which no record is ever lost.

Ids are drawn in one order and committed in another: a reader that remembers the last id passes over a transaction that
was still under way. Here records come in the order of their transactions, and only those of transactions older than
every one still running, so that nothing can appear behind a reader.

A restart of the database or a restored backup ends the epoch that every cursor names. Readers then start again
and learn which records are gone.
"""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Self
from uuid import UUID

from django.db import connection

from judging.errors import MalformedRequest, Refusal
from judging.ledger.records import Record
from judging.ledger.restarts import SERVER_RUN
from judging.transactions import one_transaction

MOST = 1_000
_LAST_ID = 2**63 - 1

# The horizon is read before the records are: all transactions below it have ended, so none of their records can still appear.
# A dump keeps the column `xid`, but each row that it brings back was written by the transaction that restored it (`xmin`).
_HERE = f"""
SELECT pg_snapshot_xmin(pg_current_snapshot())::text, e.number, e.first_id, e.server = {SERVER_RUN} AND e.xmin = e.xid::xid
FROM (SELECT 1) one LEFT JOIN judging_feedepoch e ON e.number = (SELECT max(number) FROM judging_feedepoch)
"""
# Numbered by the clock: a number that only counts up would come again after a restore, and old cursors would fit.
_BEGIN = f"""
INSERT INTO judging_feedepoch (number, server, first_id)
SELECT greatest((extract(epoch FROM clock_timestamp()) * 1000000)::bigint, (SELECT max(number) + 1 FROM judging_feedepoch)),
    {SERVER_RUN}, coalesce((SELECT max(id) FROM judging_ledgerrecord), 0) + 1
"""
_COLUMNS = "r.thread, r.n, r.at, r.v, r.type, r.job, r.actor, r.data::text, r.after, r.hash"
_IN_LANES = "(%(lanes)s::uuid[] IS NULL OR r.thread IN (SELECT id FROM judging_thread WHERE lane_id = ANY (%(lanes)s)))"
# Older epochs: another server's transaction numbers say nothing here, but all of it was there when this epoch began.
_SETTLED = f"""
SELECT '0', r.id, {_COLUMNS} FROM judging_ledgerrecord r
WHERE r.id > %(id)s AND r.id < %(first)s AND {_IN_LANES} ORDER BY r.id LIMIT %(limit)s
"""
_LIVE = f"""
SELECT r.xid::text, r.id, {_COLUMNS} FROM judging_ledgerrecord r
WHERE (r.xid, r.id) > (%(xid)s::text::xid8, %(id)s) AND r.xid < %(horizon)s::text::xid8 AND r.id >= %(first)s AND {_IN_LANES}
ORDER BY r.xid, r.id LIMIT %(limit)s
"""
# A result on hold is recorded in its lane's thread, under the id of its job.
_CHANGED = """
WITH news AS MATERIALIZED (
    SELECT coalesce((SELECT j.thread_id FROM judging_job j WHERE j.id = r.job AND r.type = 'changed'), r.thread) AS thread
    FROM judging_ledgerrecord r
    WHERE r.type NOT IN ('renewed', 'heard') AND (r.xid = ANY (ARRAY(SELECT pg_snapshot_xip(%(since)s::text::pg_snapshot)))
        OR r.xid >= pg_snapshot_xmax(%(since)s::text::pg_snapshot) AND r.xid < pg_snapshot_xmax(%(until)s::text::pg_snapshot)))
SELECT t.id FROM judging_thread t WHERE t.id = ANY (ARRAY(SELECT thread FROM news)) AND t.lane_id = ANY (%(lanes)s::uuid[])
"""


class CursorOutdated(Refusal, code="feed.cursor.outdated", status=HTTPStatus.GONE):
    """The database was restored or restarted since this cursor was given out: forget what was read, and start without one."""


@dataclass(frozen=True, slots=True)
class Cursor:
    """How far a reader has come. `xid` is 0 while it reads what was there before the epoch began."""

    epoch: int
    xid: int = 0
    id: int = 0

    def __str__(self) -> str:
        return f"{self.epoch}.{self.xid}.{self.id}"

    @classmethod
    def read(cls, text: str) -> Self:
        """A cursor from its text. Raises MalformedRequest."""
        parts = text.split(".")
        if len(parts) != 3 or not all(part.isascii() and part.isdigit() and len(part) < 20 for part in parts):
            raise MalformedRequest(errors={"cursor": ["not a cursor of this feed"]})
        return cls(*map(int, parts))


@dataclass(frozen=True, slots=True)
class Page:
    """Some records, and the cursor after them; an empty page may still move it on."""

    records: tuple[Record, ...]
    cursor: Cursor


@dataclass(frozen=True, slots=True)
class _Here:
    """The epoch that is current, and the oldest transaction still running."""

    epoch: int
    first: int
    horizon: int


def read(after: Cursor | None = None, *, limit: int = MOST, lanes: Iterable[UUID] | None = None) -> Page:
    """The records after a cursor, from the beginning without one; of these lanes only, if any are named.

    Raises CursorOutdated when the cursor is of another epoch.
    """
    here = _here() or _begin_epoch()
    after = after or Cursor(here.epoch)
    if after.epoch != here.epoch:
        raise CursorOutdated
    limit = min(limit, MOST)
    values = {"first": here.first, "horizon": str(here.horizon), "lanes": None if lanes is None else list(lanes)}
    found: list[tuple[Any, ...]] = []
    if after.xid == 0:
        found = _fetch(_SETTLED, values | {"id": after.id, "limit": limit})
    if len(found) < limit:
        start = {"xid": str(after.xid), "id": after.id if after.xid else 0}
        found += _fetch(_LIVE, values | start | {"limit": limit - len(found)})
    return Page(tuple(_record(row[2:]) for row in found), _moved(after, found, here, whole=len(found) < limit))


def current_epoch() -> int:
    """Return a number that changes when the database is restarted or restored. Call it outside of a transaction."""
    return (_here() or _begin_epoch()).epoch


def current_snapshot() -> str:
    """Return which transactions have ended by now."""
    return str(_fetch("SELECT pg_current_snapshot()::text", {})[0][0])


def threads_changed(*, since: str, until: str, lanes: Iterable[UUID]) -> list[UUID]:
    """Return the threads in which more than a renewal happened between two snapshots of one epoch.

    It promises no order, so unlike `read` it does not wait for older transactions that are still running.
    """
    return [thread for (thread,) in _fetch(_CHANGED, {"since": since, "until": until, "lanes": list(lanes)})]


def _moved(after: Cursor, found: list[tuple[Any, ...]], here: _Here, *, whole: bool) -> Cursor:
    """Return the cursor after the found records; it is at the horizon when these were the last."""
    reached = Cursor(after.epoch, int(found[-1][0]), found[-1][1]) if found else after
    if not whole or here.horizon - 1 < max(reached.xid, 1):
        return reached
    return Cursor(after.epoch, here.horizon - 1, _LAST_ID)


def _fetch(statement: str, values: dict[str, Any]) -> list[tuple[Any, ...]]:
    with connection.cursor() as cursor:
        cursor.execute(statement, values)
        rows: list[tuple[Any, ...]] = cursor.fetchall()
    return rows


def _record(row: tuple[Any, ...]) -> Record:
    thread, n, at, v, kind, job, actor, data, after, digest = row
    return Record(thread, n, at, v, kind, job, actor, json.loads(data), after, digest)


def _here() -> _Here | None:
    """Return the current epoch; None before the first read ever, and when the newest epoch has ended."""
    with connection.cursor() as cursor:
        cursor.execute(_HERE)
        horizon, number, first, goes_on = cursor.fetchone()
    return _Here(number, first, int(horizon)) if goes_on else None


def _begin_epoch() -> _Here:
    """Draw the line between the records that are here already and those that will be written from now on.

    The lock waits for every open transaction that writes, so that every record with a lower id either exists now or never will.
    """
    with one_transaction(), connection.cursor() as cursor:
        cursor.execute("LOCK TABLE judging_ledgerrecord IN SHARE MODE")
        if _here() is None:
            cursor.execute(_BEGIN)
    here = _here()
    assert here is not None
    return here
