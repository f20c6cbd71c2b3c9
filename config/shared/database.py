"""Prepared statements: the few that every call of a runner runs are parsed once a connection, and again after a rollback.

Django's cursors write the values into the text, so that the database reads and plans each anew: a seventh of the time of a
claim. psycopg forgets all of them when a transaction is rolled back. Use this only for constant SQL
whose parameters keep their types: None, or a longer integer, makes another prepared statement.
"""

import time
from datetime import datetime, timedelta
from typing import Any, NamedTuple, Self

import psycopg
from django.db import DEFAULT_DB_ALIAS, connections
from django.db.backends.utils import CursorWrapper
from django.db.models import DateTimeField, Func, Q
from psycopg import errors
from psycopg.abc import Params, QueryNoTemplate
from psycopg.pq import TransactionStatus

CLOCK_SLACK = timedelta(minutes=1)
"""A stored time that lies further in the future is from before the clock was set back. Nobody knows how old it is."""


class Clock(Func):
    """The database's clock at this statement: the one the tests can move."""

    function = "judge_now"
    template = "judge_now()"
    output_field = DateTimeField()


def is_recent(at: datetime | None, span: timedelta, *, now: datetime) -> bool:
    """Return True if a stored time lies within this span before now. judging/sql/is_recent.sql is the same rule."""
    return at is not None and now - span <= at <= now + CLOCK_SLACK


def recent(field: str, span: timedelta, *, now: datetime | Clock | None = None) -> Q:
    """Return `is_recent` as a condition for a query."""
    now = now or Clock()
    return Q(**{f"{field}__range": (now - span, now + CLOCK_SLACK)})


class Forgotten(psycopg.OperationalError):
    """A transaction met a statement that its server forgot, or whose plan a migration outdated: it can be tried again."""

    sqlstate = "AZ004"


class _Prepared(psycopg.Cursor[Any]):
    """Sends values beside the text, under a name that the connection's server keeps.

    Where OPTIONS has no `prepare_threshold`, as behind a pooler that lends another server each time, under no name.
    """

    def execute(  # type: ignore[override] # psycopg's templates are for Python 3.14
        self,
        query: QueryNoTemplate,
        params: Params | None = None,
        *,
        prepare: bool | None = True,
        binary: bool | None = None,
    ) -> Self:
        """As psycopg's, prepared at the first time; once more, when what was prepared is forgotten or outdated by now.

        A pooler's reset forgets it, and a migration may replace a function by one of another type: then nothing was done,
        and the connection would fail at each call until it ended. Raises Forgotten within a transaction, whose rollback clears it.
        """
        try:
            return super().execute(query, params, prepare=prepare, binary=binary)
        except (errors.InvalidSqlStatementName, errors.FeatureNotSupported) as error:
            if self.connection.info.transaction_status is not TransactionStatus.IDLE:
                raise Forgotten(str(error)) from error
            self.connection.execute("DEALLOCATE ALL")
            return super().execute(query, params, prepare=prepare, binary=binary)


def prepared_cursor() -> CursorWrapper:
    """A cursor of the default connection whose statements are prepared; an ordinary one where statements are listed.

    Django's list of them wants the values in the text. Raises what connection.cursor() raises.
    """
    # `django.db.connection` would look the thread's connection up anew at each use.
    connection = connections[DEFAULT_DB_ALIAS]
    if connection.queries_logged:
        return connection.cursor()
    connection.validate_thread_sharing()
    connection.ensure_connection()
    with connection.wrap_database_errors:
        cursor = _Prepared(connection.connection)
    return connection.make_cursor(cursor)  # type: ignore[arg-type] # the stubs take what it returns for what it wraps


def database_now() -> datetime:
    """The database's clock: a web node's own may be wrong by hours."""
    with prepared_cursor() as cursor:
        cursor.execute("SELECT judge_now()")
        now: datetime = cursor.fetchone()[0]
    return now


class ClockReading(NamedTuple):
    """The database's time, and this process's `time.monotonic` when the answer was there."""

    now: datetime
    read_at: float


def read_clock() -> ClockReading:
    return ClockReading(database_now(), time.monotonic())
