"""Ask the ledger whose results may have changed since the last look."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from uuid import UUID

from django.db import connection

from config.shared.database import prepared_cursor
from judging.ledger.restarts import SERVER_RUN

MOST_RECORDS = 50_000
"""After so many new records it is no slower to read the contest again."""
OF_THE_SETUP = frozenset(
    {"activity", "interruption", "round", "assignment", "window_length", "late_period", "configuration", "own_judge", "earlier_worth"}
)
WITHOUT_EFFECT = frozenset({"publication", "withdrawal"})

# After a restart of the database, the last snapshot says nothing. A dump can be restored without a restart. It has lost the
# newest record of the last look, or has it from another transaction (`xmin`).
# The titles of problems and their newest versions are not in the ledger.
_POSITION = f"""
SELECT pg_current_snapshot()::text, {SERVER_RUN},
    (SELECT r.id || '/' || r.xmin || '/' || r.job FROM judging_ledgerrecord r ORDER BY r.id DESC LIMIT 1),
    (SELECT string_agg(p.xmin || '/' || (SELECT count(*) FROM judging_problemversion v WHERE v.problem_id = p.id), ',' ORDER BY a.id)
        FROM contests_round o JOIN contests_assignment a ON a.round_id = o.id JOIN judging_problem p ON p.id = a.problem_id
        WHERE o.activity_id = %(activity)s),
    (SELECT r.id || '/' || r.xmin || '/' || r.job FROM judging_ledgerrecord r WHERE r.id = split_part(%(newest)s, '/', 1)::bigint)
"""
# Transactions commit in any order. New are the records of those that the last snapshot could not see: they were running, or
# began later. Unlike judging.ledger.feed this does not wait for an old transaction that is still open.
#
# A `changed` record holds only the columns that differ, so a row's team or submission comes from the row's first record.
# A version's facts can arrive after its results. Submissions may name a version of a problem that the contest has since copied.
_CHANGES = """
WITH new AS MATERIALIZED (
    SELECT r.thread, r.type, r.job, r.data->>'table' AS name FROM judging_ledgerrecord r
    WHERE {is_new}
    LIMIT %(most)s)
SELECT 'too many', NULL FROM new HAVING count(*) = %(most)s
UNION
SELECT 'submission', s.author::text FROM new,
    LATERAL (SELECT s.author, s.lane_id FROM judging_submission s WHERE s.thread_id = new.thread OFFSET 0) s
WHERE new.type NOT IN ('leased', 'renewed', 'started', 'heard') AND s.author IS NOT NULL
    AND s.lane_id = ANY (string_to_array(%(lanes)s, ',')::uuid[])
UNION
SELECT new.name, CASE new.name WHEN 'participant' THEN new.job::text ELSE (
    SELECT coalesce(f.data->'now'->>'team_id', (SELECT s.author::text FROM judging_submission s
        WHERE s.id = coalesce(f.data->'now'->>'submission_id', f.data->>'submission')::uuid))
    FROM judging_ledgerrecord f WHERE f.job = new.job ORDER BY f.id + 0 LIMIT 1) END
FROM new WHERE new.type = 'changed'
    AND (new.thread = %(activity)s OR new.name IN ('hold', 'configuration') AND new.thread = ANY (string_to_array(%(lanes)s, ',')::uuid[]))
UNION
SELECT 'facts', NULL FROM new WHERE new.name IN ('version_facts', 'one_point') AND EXISTS (
    SELECT FROM judging_lane l WHERE l.id = ANY (string_to_array(%(lanes)s, ',')::uuid[])
        AND (l.problem_id = new.thread OR EXISTS (SELECT FROM judging_submission s WHERE s.lane_id = l.id AND s.version_id = new.job)))
"""
_UNSEEN = "r.xid >= %(since)s::xid8 AND r.xid < %(until)s::xid8 OR r.xid = ANY (%(running)s::xid8[])"
_OWN = "r.xid = pg_current_xact_id_if_assigned() AND r.id > %(since)s"
_SEES_COMMITTED = "SELECT pg_current_xact_id_if_assigned() IS NULL AND current_setting('transaction_isolation') = 'read committed'"


class Position(NamedTuple):
    """What the database had committed at one look."""

    snapshot: str
    server: str
    newest: str | None
    problems: str | None


@dataclass(slots=True)
class Changes:
    """What must be read again: `everything`, the `setup` (times, rules, problems), some `teams`, and some teams' `clocks`.

    `graded` are those of the `teams` whose grades by hand have changed.
    """

    everything: bool = False
    setup: bool = False
    teams: set[str] = field(default_factory=set)
    clocks: set[str] = field(default_factory=set)
    graded: set[str] = field(default_factory=set)

    def add(self, table: str, team: str | None) -> None:
        """Note a changed row. One that cannot be traced to a team may have changed anything."""
        if table in OF_THE_SETUP:
            self.setup = True
        elif team:
            self.teams.add(team)
            if table == "personal_time":
                self.clocks.add(team)
            if table == "grade":
                self.graded.add(team)
        elif table not in WITHOUT_EFFECT:
            self.everything = True


def changes_since(was: Position | None, activity: UUID, lanes: Sequence[str]) -> tuple[Position, Changes]:
    """Return the present position and the changes up to it. Whatever is read afterwards is at least that new."""
    with prepared_cursor() as cursor:
        cursor.execute(_POSITION, {"activity": activity, "newest": (was and was.newest) or "0"})
        *found, kept = cursor.fetchone()
        now = Position(*found)
        if was is None or (now.server, kept) != (was.server, was.newest):
            return now, Changes(everything=True)
        changes = Changes(setup=now.problems != was.problems)
        (_, since, running), (_, until, _) = was.snapshot.split(":"), now.snapshot.split(":")
        unseen = {"since": since, "until": until, "running": f"{{{running}}}"}
        cursor.execute(_CHANGES.format(is_new=_UNSEEN), unseen | _scope(activity, lanes))
        for table, team in cursor.fetchall():
            changes.add(table, team)
    return now, changes


def write_records() -> int:
    """Have the triggers write their records now and not at the commit. Return the id of the newest record."""
    with connection.cursor() as cursor:
        cursor.execute("SET CONSTRAINTS ALL IMMEDIATE")
        cursor.execute("SET CONSTRAINTS ALL DEFERRED")
        cursor.execute("SELECT coalesce(max(id), 0) FROM judging_ledgerrecord")
        return int(cursor.fetchone()[0])


def own_changes(activity: UUID, lanes: Sequence[str], *, since_record: int) -> Changes:
    """Return what the transaction under way has changed between two calls of `write_records`."""
    changes = Changes()
    with prepared_cursor() as cursor:
        cursor.execute(_CHANGES.format(is_new=_OWN), {"since": since_record} | _scope(activity, lanes))
        for table, team in cursor.fetchall():
            # Those are of a new version, which has judged nothing yet.
            if table != "facts":
                changes.add(table, team)
    return changes


def changes_among(
    is_new: str,
    values: dict[str, Any],
    activity: UUID,
    lanes: Sequence[str],
) -> Changes:
    """Return what the records `r` have changed that meet the SQL condition `is_new`."""
    changes = Changes()
    with connection.cursor() as cursor:
        cursor.execute(_CHANGES.format(is_new=is_new), values | _scope(activity, lanes))
        for table, team in cursor.fetchall():
            changes.add(table, team)
    return changes


def _scope(activity: UUID, lanes: Sequence[str]) -> dict[str, Any]:
    return {"most": MOST_RECORDS, "activity": activity, "lanes": ",".join(lanes)}


def sees_committed_state() -> bool:
    """Return False in a transaction that sees the past, or changes of its own that may yet be rolled back."""
    if not connection.in_atomic_block:
        return True
    with connection.cursor() as cursor:
        cursor.execute(_SEES_COMMITTED)
        return bool(cursor.fetchone()[0])
