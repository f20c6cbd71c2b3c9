"""The database engine: Django's own, with another way to get a connection.

Django's test of a connection is a round trip before each request. The socket knows as much: an idle connection says nothing
unless it ends, or is told something. A server that vanished without a word is noticed by the kernel's own questions
(keepalives), and before that by the first call that waits for it.
"""

import atexit
import select
import threading
from time import monotonic
from typing import Any

import psycopg
from django.db.backends.postgresql import base, schema
from psycopg import IsolationLevel
from psycopg_pool import ConnectionPool, PoolTimeout

from config.db_backend import availability, call
from config.db_backend.call import NotInTime
from config.db_backend.connection import SUSPICIOUS_SECONDS, Connection


class DatabaseSchemaEditor(schema.DatabaseSchemaEditor):
    # A trigger that names the column must not stop a migration. `migrate` installs today's triggers afterwards.
    sql_delete_column = f"{schema.DatabaseSchemaEditor.sql_delete_column} CASCADE"


class DatabaseWrapper(base.DatabaseWrapper):
    """As Django's; takes CONN_HEALTH_CHECKS to be off, for the pool would test by a round trip again."""

    SchemaEditorClass = DatabaseSchemaEditor

    @property
    def pool(self) -> Any:
        """Django's pool, of our connections; None when there is none."""
        options = self.settings_dict["OPTIONS"].get("pool")
        if options:
            options.setdefault("connection_class", Connection)
        return super().pool

    def get_new_connection(self, conn_params: dict[str, Any]) -> Connection:
        """A connection that lives, out of the pool when there is one. Raises what connecting raises."""
        availability.must_answer()
        self.isolation_level = IsolationLevel.READ_COMMITTED
        now, began = call.current(), monotonic()
        if now.left <= 0:
            raise NotInTime
        try:
            if not self.pool:
                return Connection.connect(**conn_params)
            return self._out_of_pool(until=began + min(now.left, self.pool.timeout))
        finally:
            now.spend(monotonic() - began)

    def init_connection_state(self) -> None:
        super().init_connection_state()
        if self.settings_dict["DISABLE_SERVER_SIDE_CURSORS"]:
            # A pooler passes no session options on, so each BEGIN names the level.
            self.connection.isolation_level = IsolationLevel.READ_COMMITTED

    def connect_beside_pool(self) -> Connection:
        """Open a connection that commits each statement by itself and never enters the pool. Raises what connecting raises."""
        parameters: dict[str, Any] = {**self.get_connection_params(), "autocommit": True}
        return Connection.connect(**parameters)

    def _out_of_pool(self, *, until: float) -> Connection:
        """Get a connection from the pool. Raises PoolTimeout. After a restart of the database server only the idle ones are dead."""
        if self.pool.closed:
            # From Python 3.14 on, the pool's own finalizer comes too late to join its threads, and prints a traceback.
            atexit.register(self.pool.close)
        self.pool.open()
        # Threads that do the same work differ only in a number after an underscore.
        work, _, _ = threading.current_thread().name.partition("_")
        while True:
            _put_first(self.pool, work)
            connection = self._lent(until - monotonic())
            if lives(connection) and not connection.is_outdated:
                connection.loans[work] += 1
                return connection
            # The pool replaces one that comes back closed.
            connection.close()
            self.pool.putconn(connection)

    def _lent(self, seconds: float) -> Connection:
        try:
            lent: Connection = self.pool.getconn(min(seconds, SUSPICIOUS_SECONDS))
        except PoolTimeout:
            if seconds <= SUSPICIOUS_SECONDS:
                raise
            availability.suspect()
            lent = self.pool.getconn(seconds - SUSPICIOUS_SECONDS)
        return lent


def _put_first(pool: ConnectionPool[Connection], work: str) -> None:
    """Have the pool lend the idle connection next that has done this work most often.

    Each connection plans each statement for itself, and again after every ANALYZE. That takes up
    to 20 times as long as a run. If they were lent in turn, all would plan every statement.
    """
    # The pool has no public way to choose.
    with pool._lock:
        if pool._pool:
            best = max(pool._pool, key=lambda idle: idle.loans[work])
            pool._pool.remove(best)
            pool._pool.appendleft(best)


def lives(connection: psycopg.Connection[Any]) -> bool:
    """Return whether the server is still at the other end of an idle connection, as far as the socket tells."""
    if connection.closed:
        return False
    # Not select(): with ten thousand runners waiting, numbers of files go beyond what it can take.
    asked = select.poll()
    asked.register(connection.fileno(), select.POLLIN | select.POLLHUP | select.POLLERR)
    if not asked.poll(0):
        return True
    # The end, or a word that was not asked for, as when a parameter of the server is changed.
    try:
        connection.execute("")
    except psycopg.Error:
        return False
    return True
