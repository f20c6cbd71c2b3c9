"""Tell if the database takes writes now. One write in a thread proves it for all requests of this process.

While it is known to be away, calls are refused at once instead of each after its own wait. Otherwise a few threads that wait
would keep everybody else waiting, and each session they leave behind would hold a place among the server's connections.
"""

import errno
import os
import threading
from contextlib import closing, suppress
from pathlib import Path
from time import monotonic, sleep
from typing import Any, NamedTuple

import psycopg
import structlog
from django.conf import settings
from django.db import connections
from psycopg.errors import DiskFull, UndefinedTable

from config.db_backend import call
from config.db_backend.call import ReadOnly, Unanswered

log = structlog.get_logger()

SILENCE_SECONDS = 1.0
"""The database counts as away when no request of this process had an answer for this long."""

CONFIRMATION_SECONDS = 2.5
"""A write that takes longer counts as unconfirmed. A busy disk takes a second now and then."""

PAUSE_SECONDS = 0.25
"""Between a proof that failed and the next."""


class Trouble(NamedTuple):
    """The fault, in words for everybody, and whether the database still answers reads."""

    sentence: str
    reading: bool


SILENT = Trouble("The database does not answer.", reading=False)
UNCONFIRMED = Trouble("The database confirms no write: its disk, or the standby that must have each write, does not answer.", reading=True)
READ_ONLY = Trouble("The database takes no writes: it is a standby, or read-only, as some are when their disk is full.", reading=True)
FULL = Trouble("The database is full: its disk has no room, or it has reached its size limit.", reading=True)
_OF_ERROR: dict[type[Exception], Trouble] = {Unanswered: UNCONFIRMED, ReadOnly: READ_ONLY, DiskFull: FULL}

# A logical message is allowed in a read-only transaction, so it proves too little.
_IS_READ_ONLY = """
SELECT current_setting('transaction_read_only')::boolean OR NOT has_table_privilege(to_regclass('judging_ledgerrecord'), 'INSERT')
"""

# Every submission writes to this table, and the site's role can make none of its own. The record is never committed.
# PostgreSQL cannot compress its 64 kB.
_SIZE = "SELECT pg_table_size('judging_ledgerrecord')"
_LARGE_RECORD = """
INSERT INTO judging_ledgerrecord (id, thread, n, at, v, type, job, actor, data, after, hash)
SELECT -pg_backend_pid(), gen_random_uuid(), 1, now(), 1, '', gen_random_uuid(), '', '{}', '', string_agg(uuid_send(gen_random_uuid()), '')
FROM generate_series(1, 4096)
"""


class _Known:
    """The last known state of the database in this process.

    `proving` until a write is proven. `connecting` is when a connection was wanted that is not there yet, and `of_writes`
    says why the last write failed. `answered` is when the server last answered anybody.
    """

    changed = threading.Condition()
    proving = False
    may_be_full = False
    connecting: float | None = None
    of_writes: Trouble | None = None
    answered = 0.0
    returns = 0
    backends: frozenset[int] = frozenset()


def _forget() -> None:
    """Begin anew in a forked process, which lacks the thread that would end a suspicion."""
    _Known.changed = threading.Condition()
    _Known.proving = False
    _Known.connecting = _Known.of_writes = None


os.register_at_fork(after_in_child=_forget)


def note_answer(moment: float) -> None:
    """Note that the server answered a request: a slow test write then only means that the machine is busy."""
    _Known.answered = moment


def trouble() -> Trouble | None:
    """Return what is known to be wrong; None when nothing is, or not yet."""
    connecting = _Known.connecting
    if connecting is not None and monotonic() - max(connecting, _Known.answered) > SILENCE_SECONDS:
        return SILENT
    return _Known.of_writes


def returns() -> int:
    """Return how often the database was away and came back, perhaps as another server."""
    return _Known.returns


def survived(backend_pid: int) -> bool:
    """Return True if the server had this session when it last came back, as it has after a mere pause."""
    return backend_pid in _Known.backends


def suspect() -> None:
    """Prove that the database takes writes, again and again until it does. Returns at once."""
    with _Known.changed:
        if not _Known.proving:
            _Known.proving = True
            threading.Thread(target=_prove_until_it_holds, name="availability", daemon=True).start()


def suspect_full() -> None:
    """Call this after the database has refused something for lack of room. The proof then needs a new page."""
    _Known.may_be_full = True
    # The machine's other processes may write nothing for a while, and must not say that all is well.
    with suppress(OSError):
        _full_note().touch()
    suspect()


def tells_of_no_room(error: Exception) -> bool:
    """Return True if a database's error quotes the system's words for a full disk or a used-up quota."""
    return any(os.strerror(code) in str(error) for code in (errno.ENOSPC, errno.EDQUOT))


def _full_note() -> Path:
    return settings.DATA_DIR / "database-full"


def _may_be_full() -> bool:
    return _Known.may_be_full or os.path.exists(_full_note())  # noqa: PTH110 - `Path.exists` raises if the folder fails


def is_full(*, within: float) -> bool:
    """Return True if the database is full. That costs nothing unless it has refused a write on this machine."""
    return _may_be_full() and ask(within=within) is FULL


def ask(*, within: float) -> Trouble | None:
    """Return what is wrong, None when a write has just been proven. Answers within so many seconds."""
    suspect()
    with _Known.changed:
        _Known.changed.wait_for(lambda: not _Known.proving or trouble() is not None, within)
        return trouble() or SILENT if _Known.proving else None


def must_answer() -> None:
    """Refuse a call at once while the database is known to be away. Raises OperationalError."""
    wrong = trouble()
    # A read-only database refuses a write at once by itself, and a backup must still read it. A full one still takes many writes.
    if wrong is not None and wrong not in {READ_ONLY, FULL} and not (wrong.reading and call.current().reads):
        raise psycopg.OperationalError(wrong.sentence)


def _prove_until_it_holds() -> None:
    """The thread's life: only a proof that holds ends it."""
    logged = None
    while True:
        try:
            _prove()
        except Exception as error:
            if str(error) != logged:
                logged = str(error)
                log.warning("database_unavailable", error=logged.strip())
            _note(proving=True, of_writes=_OF_ERROR.get(type(error)))
            sleep(PAUSE_SECONDS)
        else:
            _note(proving=False, of_writes=None)
            return


def _note(*, proving: bool, of_writes: Trouble | None) -> None:
    with _Known.changed:
        _Known.proving, _Known.of_writes = proving, of_writes
        _Known.changed.notify_all()


def _prove() -> None:
    """Connect anew and write a word into the database's log, which a standby must confirm as it must any other.

    Raises Unanswered when it was written and not confirmed, ReadOnly, DiskFull, and what connecting raises.
    """
    _Known.connecting = _Known.connecting or monotonic()
    with closing(_connect()) as connection, call.limited(CONFIRMATION_SECONDS):
        if trouble() is SILENT:
            _note_return(connection)
        _Known.connecting = None
        connection.harmless = True
        if connection.execute(_IS_READ_ONLY).fetchone()[0]:
            raise ReadOnly("the database takes no writes")
        if _may_be_full():
            _prove_room(connection)
        connection.execute("SELECT pg_logical_emit_message(true, 'assize', 'available')")


def _connect() -> Any:
    """Raises DiskFull if the server has no room for a new session. Its open ones still work, so it does not count as silent."""
    try:
        return connections["default"].connect_beside_pool()  # type: ignore[attr-defined]
    except psycopg.OperationalError as error:
        # A refused connection has no code. These words are never translated, or come from the system.
        if "could not write init file" not in str(error) and not tells_of_no_room(error):
            raise
        _Known.connecting = None
        suspect_full()
        raise DiskFull(str(error)) from error


def _prove_room(connection: psycopg.Connection[Any]) -> None:
    """Raises DiskFull if two writes in a row fail. A sort that has filled the disk frees it in between."""
    try:
        _add_page(connection)
    except DiskFull:
        sleep(PAUSE_SECONDS)
        _add_page(connection)
    _Known.may_be_full = False
    with suppress(OSError):
        _full_note().unlink()


def _add_page(connection: psycopg.Connection[Any]) -> None:
    """Write until the table has grown, because a full database still fills the gaps in its pages. Raises DiskFull."""
    with suppress(UndefinedTable):
        size = connection.execute(_SIZE).fetchall()
        while connection.execute(_SIZE).fetchall() == size:
            with connection.transaction(force_rollback=True):
                connection.execute(_LARGE_RECORD)


def _note_return(connection: psycopg.Connection[Any]) -> None:
    """Note which sessions the server has, and drop the pool's connections: their server may have gone silent."""
    _Known.backends = frozenset(pid for (pid,) in connection.execute("SELECT pid FROM pg_stat_activity"))
    pool = connections["default"].pool  # type: ignore[attr-defined] # the stubs do not know it
    if pool is not None and not pool.closed:
        pool.drain()
    _Known.returns += 1
