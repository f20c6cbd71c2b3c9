"""History in the ledger, and ways to damage it."""

import json
from collections.abc import Callable
from contextlib import contextmanager
from typing import Any
from uuid import UUID

import pytest
from django.db import connection, transaction

from judging.ledger.audit import Outcome, Scope, audit
from judging.ledger.records import Record
from judging.models import AuditResult, LedgerRecord


def equal(scope: Scope | None = None) -> Outcome:
    """An audit that must find everything equal."""
    outcome = audit(scope)
    assert outcome.result == AuditResult.EQUAL, outcome.words
    return outcome


def diverged(scope: Scope | None = None, **options) -> Any:
    """The one Divergence that an audit must find."""
    outcome = audit(scope, **options)
    assert outcome.result == AuditResult.DIVERGED
    assert outcome.diverged == 1, [str(divergence) for divergence in outcome.divergences]
    return outcome.divergences[0]


@contextmanager
def past_the_triggers():
    """Acts of a person with all rights over the database."""
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica")
        yield cursor


def damage(sql: str, *values: object) -> None:
    """Run one statement past the triggers; it must touch something."""
    with past_the_triggers() as cursor:
        cursor.execute(sql, values)
        assert cursor.rowcount > 0, sql


def quoted_role() -> str:
    """Return the name of the application's role. Roles belong to the whole server, so each database of tests has its own."""
    return f'"application of {connection.settings_dict["NAME"]}"'


@contextmanager
def role_of_application(rights: str = "SELECT, INSERT, UPDATE, DELETE"):
    """Act as the application's own role: these rights on every table, as the installation grants them, but no superuser."""
    role = quoted_role()
    with connection.cursor() as cursor:
        cursor.execute(f"DROP ROLE IF EXISTS {role}")
        cursor.execute(f"CREATE ROLE {role} NOSUPERUSER")
        cursor.execute(f"GRANT {rights} ON ALL TABLES IN SCHEMA public TO {role}")
        cursor.execute(f"GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO {role}")
        cursor.execute(f"SET ROLE {role}")
    try:
        yield role
    finally:
        with connection.cursor() as cursor:
            cursor.execute("RESET ROLE")
            cursor.execute(f"DROP OWNED BY {role}")
            cursor.execute(f"DROP ROLE {role}")


@contextmanager
def altered(table: str, column: str, value: str, where: str, *values: object):
    """One column of one row holds something else for a while; `value` is SQL. Says what it was, and what it is."""
    with past_the_triggers() as cursor:
        cursor.execute(f"SELECT {column} FROM {table} WHERE {where}", values)
        [(before,)] = cursor.fetchall()
        cursor.execute(f"UPDATE {table} SET {column} = {value} WHERE {where} RETURNING {column}, ctid", values)
        [(after, place)] = cursor.fetchall()
    try:
        yield before, after
    finally:
        with past_the_triggers() as cursor:
            cursor.execute(f"UPDATE {table} SET {column} = %s WHERE ctid = %s", [before, place])
            assert cursor.rowcount == 1


def columns_of(table: str) -> dict[str, tuple[str, int | None]]:
    """A table's columns, with their type and the most characters they hold."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT column_name, data_type, character_maximum_length FROM information_schema.columns WHERE table_name = %s", [table]
        )
        return {name: (kind, length) for name, kind, length in cursor.fetchall()}


OTHERWISE = {
    "uuid": "gen_random_uuid()",
    "timestamp with time zone": "coalesce({0}, now()) + interval '1 hour'",
    "boolean": "NOT {0}",
    "ARRAY": "'{{7}}'",
    "bytea": "sha256({0})",
    "jsonb": """{0} || '{{"another": 1}}'""",
}


def another(table: str, column: str) -> str:
    """SQL for a value that this column does not have, of its type."""
    kind, length = columns_of(table)[column]
    if kind in {"text", "character varying"}:
        return f"left(repeat(md5(coalesce({column}, '')), 2), {length or 32})"
    # Not the next number: another attempt of the same submission may have it.
    return OTHERWISE.get(kind, "coalesce({0}, 0) + 7").format(column)


def records(thread: UUID) -> list[Record]:
    """A thread's records as they are stored."""
    rows = LedgerRecord.objects.filter(thread=thread).order_by("n")
    return [
        Record(row.thread, row.n, row.at, row.v, row.type, row.job, row.actor, row.data, bytes(row.after), bytes(row.hash)) for row in rows
    ]


def rewrite(thread: UUID, change: Callable[[Record], Record]) -> None:
    """Change records and make every hash of the thread right again, the thread's own memory of them too."""
    tail = b""
    with past_the_triggers() as cursor:
        for record in records(thread):
            fresh = change(record)
            tail = fresh.chained(tail)
            cursor.execute(
                "UPDATE judging_ledgerrecord SET at = %s, type = %s, v = %s, data = %s, actor = %s, hash = %s WHERE thread = %s AND n = %s",
                [fresh.at, fresh.type, fresh.v, json.dumps(dict(fresh.data)), fresh.actor, tail, thread, fresh.n],
            )
        cursor.execute("UPDATE judging_thread SET tail = %s WHERE id = %s", [tail, thread])


@pytest.fixture
def unconstrained(transactional_db):
    """Take constraints away that forbid a damage: `unconstrained("judging_job", "job_holds")`."""
    taken: list[tuple[str, str, str]] = []

    def take(table: str, *names: str) -> None:
        with connection.cursor() as cursor:
            for name in names:
                cursor.execute("SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = %s", [name])
                taken.append((table, name, cursor.fetchone()[0]))
                cursor.execute(f"ALTER TABLE {table} DROP CONSTRAINT {name}")

    yield take
    with past_the_triggers() as cursor:
        for table, name, definition in taken:
            cursor.execute(f"DELETE FROM {table}")
            cursor.execute(f"ALTER TABLE {table} ADD CONSTRAINT {name} {definition}")
