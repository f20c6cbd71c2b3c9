"""Find sessions that wait for a lock: then a test knows that another session has reached that point."""

from contextlib import contextmanager

from django.db import connection, connections

from tests.support.harness.patience import until

PATIENCE_SECONDS = 60
_WAITING = """
SELECT count(DISTINCT l.pid) FROM pg_locks l JOIN pg_stat_activity a USING (pid)
WHERE NOT l.granted AND a.datname = current_database()
"""


def in_own_session(work, *arguments, **options):
    try:
        return work(*arguments, **options)
    finally:
        connections.close_all()


def until_waiting(sessions: int) -> None:
    """Until so many sessions of this database wait for a lock; other test runs may share the server."""
    until(lambda: _waiting() >= sessions, PATIENCE_SECONDS, pause=0.005)


def _waiting() -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_clear_snapshot()")  # within a transaction the view is read once
        cursor.execute(_WAITING)
        return cursor.fetchone()[0]


@contextmanager
def no_deadlock():
    """Fail if PostgreSQL logs a deadlock in this database meanwhile, also one that a retry has hidden.

    Other test runs share its log, so this reads its count of them. A session adds to that when it ends.
    """
    before = _deadlocks()
    yield
    assert _deadlocks() == before, "PostgreSQL detected a deadlock"


def _deadlocks() -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_stat_force_next_flush()")
        cursor.execute("SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()")
        return cursor.fetchone()[0]
