"""Empty the tables between tests, past the triggers that forbid it, as a superuser restoring would.

Deleting from small tables is many times faster than truncating them, and what migrations filled is kept.
It has a session of its own: one that switches triggers off loses its plans, and planning took longer than many tests.
"""

import atexit
import functools

import psycopg
from django.db import connection

KEPT = {"django_migrations", "django_content_type", "auth_permission", "auth_group", "auth_group_permissions", "test_clock"}
TRIES = 5


def empty_tables(server):
    for tries_left in reversed(range(TRIES)):
        try:
            _delete_rows(_session(server, connection.settings_dict["NAME"]))
        except psycopg.OperationalError:
            # A test has ended the session. Or a server that outlives its test is at its last work, and has won a deadlock.
            if not tries_left:
                raise
            _session.cache_clear()
        else:
            return


@functools.cache
def _session(server, database):
    options = "-c session_replication_role=replica -c lock_timeout=60s"
    session = psycopg.connect(server, dbname=database, options=options, autocommit=True)
    atexit.register(session.close)
    return session


def _delete_rows(session):
    written = session.execute(_tables_with_rows(), prepare=True).fetchall()
    if written:
        # Statements that are sent together are one transaction.
        session.execute(";".join(f'DELETE FROM "{name}"' for (name,) in written), prepare=False)


@functools.cache
def _tables_with_rows():
    """Return the SQL that names them. To look costs a tenth of deleting everywhere."""
    tables = [name for name in connection.introspection.table_names() if name not in KEPT]
    return " UNION ALL ".join(f"SELECT '{name}' WHERE EXISTS (SELECT FROM \"{name}\")" for name in tables)
