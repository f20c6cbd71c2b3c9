"""Keep uploads out of a folder or bucket that is not the site's storage.

The storage has a marker file with an id, which the database keeps too. The marker never decides that a file is lost.
"""

import math
import re
import secrets
import socket
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from time import monotonic
from typing import IO, NamedTuple

from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.db import connection

from config.shared.database import prepared_cursor
from config.shared.errors import NotStored
from config.shared.turns import take_turn
from judging.errors import StorageBusy, StorageUnavailable
from judging.files.blobs import LOCK_TO_STORE, lock_key, open_file, overwrite, start_of, storage
from judging.models import StorageMarker, StoredFile
from judging.transactions import let_go, one_read, one_transaction, side_write

FOLDER = "incoming"
"""The folder of drafts in the storage."""
MARKER = "assize-storage-id"
OUTDATED_SECONDS = 15
"""A server checks every ten seconds. If it runs no periodic work, a claim checks after this time."""
CLAIM_SECONDS = 2

UNMARKED = "Its storage has no marker: it is probably not mounted, or the wrong folder or bucket."
FOREIGN = "Its storage has the marker of another site: it is probably the wrong folder or bucket."
UNREADABLE = "Its storage cannot be read: check the mount, or the bucket's address and keys."
REMEDY = (
    "Give it the site's storage. It then goes on by itself."
    f" If this storage is to be the site's from now on, run “{settings.COMMAND} adopt_storage” there."
)

_BLOB_FOLDER = re.compile("[0-9a-f]{2}")
# The first id is not random, because the transaction that writes it into the marker can still be rolled back.
_SITE = """
SELECT coalesce((SELECT text FROM judging_storagemarker WHERE id = 1), ''),
    (SELECT true FROM judging_storedfile ORDER BY created_at LIMIT 1) IS NOT NULL,
    (SELECT left(encode(sha256(textsend(concat(current_database(), extract(epoch FROM min(applied))))), 'hex'), 32)
        FROM django_migrations)
"""
_LOCK_AND_READ_ID = f"SELECT (SELECT text FROM judging_storagemarker WHERE id = 1) FROM ({LOCK_TO_STORE}) locked"
_trying = ThreadPoolExecutor(1, thread_name_prefix="storage")
"""A storage that hangs, as one on a network may, holds this thread and no other."""


class StorageAway(NotStored):
    """The file storage is away, so nothing was stored; try again later."""


class _Site(NamedTuple):
    """The database's side of a check. `marker` is empty until a server has set it to `first_id`."""

    marker: str
    has_files: bool
    first_id: str


class Known(NamedTuple):
    """The result of a check: why the storage is away, and the id that the site wants in its marker."""

    away: str | None = None
    marker: str = ""
    at: float = 0


_known = Known()


def this_server() -> str:
    """Name this server in its alert. Two servers on one machine can have different folders."""
    return f"{socket.gethostname()} ({settings.DATA_DIR})"


def why_away(*, within: float = math.inf) -> str | None:
    """Say why this server does not have the site's storage, or return None. Claims then go by this answer.

    Raises TimeoutError for a slow storage, and StorageBusy or StorageUnavailable if the database does not answer.
    """
    global _known  # noqa: PLW0603 - the state of this process
    until = monotonic() + within
    site = _read_site()
    cause = _check(site, until)
    if site.has_files and not site.marker:
        # This server or another one may have set the first id meanwhile.
        site = _read_site()
        if site.marker:
            cause = _check(site, until)
    _known = Known(cause, site.marker, monotonic())
    return cause


def last_known() -> Known:
    return _known


def is_known_away() -> bool:
    """Return True if the storage was away at this process's last check. A claim asks this, so it touches no storage."""
    global _known  # noqa: PLW0603
    if _known.away and monotonic() - _known.at > OUTDATED_SECONDS:
        _known = _known._replace(at=monotonic())
        with suppress(TimeoutError):
            why_away(within=CLAIM_SECONDS)
    return _known.away is not None


def require_storage() -> None:
    """Call this before writing to the storage, or believing that it lacks a file. Raises StorageUnavailable, StorageBusy."""
    if _known.marker and not _known.away and _read_marker() == _known.marker:
        return
    had_connection = connection.connection is not None
    if why_away():
        raise StorageAway
    if not had_connection:
        let_go()  # A slow upload must not keep one.


def lock_for_rows(digests: Iterable[str]) -> None:
    """Lock this content in the transaction that adds its rows, and require the storage.

    The site's first file sets its id. Raises as `require_storage`.
    """
    keys = [lock_key(sha256) for sha256 in digests]
    with prepared_cursor() as cursor:
        cursor.execute(_LOCK_AND_READ_ID, [keys])
        [marker] = cursor.fetchone()
    if marker and marker == _known.marker and not _known.away:
        return
    site = _read_site()
    if not site.marker and not site.has_files:
        _set_first_id(math.inf)
    if why_away():
        raise StorageAway


def refusal_if_away(error: Exception) -> StorageAway | None:
    """Explain a request's unexpected error, if it can be the storage's and the storage is away."""
    can_be_storages = isinstance(error, OSError) or type(error).__module__.startswith("botocore")
    # A check that fails must not hide the error.
    with suppress(Exception):
        if can_be_storages and why_away():
            return StorageAway()
    return None


def adopt_storage() -> None:
    """Make this server's storage the site's, under a new id that no other storage has. Raises StorageUnavailable, StorageBusy."""
    with one_transaction():
        take_turn(MARKER)
        _set_id(secrets.token_hex(16), math.inf)


def mark_restored(*, replaced_id: str) -> None:
    """Write a restored database's id into a storage without a marker.

    The marker of the site that was replaced stays, and the database takes its id: a copy of that site may share the storage.
    """
    site, found = _read_site(), _read_marker()
    if (site.marker or site.has_files or replaced_id) and found in {"", replaced_id}:
        with one_transaction():
            _set_id(found or site.marker or replaced_id or site.first_id, math.inf)


def in_time[T](work: Callable[[], T], until: float) -> T:
    """Wait for the storage no longer than until this value of `monotonic`. `work` must not use the database. Raises TimeoutError."""
    if until == math.inf:
        return work()
    tried = _trying.submit(work)
    try:
        return tried.result(max(until - monotonic(), 0))
    finally:
        tried.cancel()


def _read_site() -> _Site:
    with one_read(), prepared_cursor() as cursor:
        cursor.execute(_SITE)
        return _Site(*cursor.fetchone())


def _check(site: _Site, until: float) -> str | None:
    """Return why the storage is away. A site that was upgraded from a release without markers gets its id here."""
    found = in_time(_read_marker, until)
    if found is None:
        return UNREADABLE
    if found and found != (site.marker or site.first_id):
        return FOREIGN
    if site.marker:
        return None if found else UNMARKED
    if site.has_files:
        if not _has_any_file(until):
            return UNMARKED
        # A full disk or a read-only database stops no claim. The next check tries again.
        with suppress(StorageBusy, StorageUnavailable), side_write():
            _set_first_id(until)
    return None


def _set_first_id(until: float) -> None:
    """Of two servers that try this at once, the second sees the id of the first, and marks nothing."""
    take_turn(MARKER)
    site = _read_site()
    if not site.marker and in_time(_read_marker, until) in {"", site.first_id}:
        _set_id(site.first_id, until)


def _set_id(text: str, until: float) -> None:
    row = StorageMarker(id=1, text=text)
    StorageMarker.objects.bulk_create([row], update_conflicts=True, unique_fields=["id"], update_fields=["text"])
    in_time(partial(_write_marker, text), until)


def _write_marker(text: str) -> None:
    with storage():
        overwrite(MARKER, ContentFile(f"{text}\n".encode()))


def _read_marker() -> str | None:
    """Return its id. That is empty if the storage has no marker, and None if the storage fails."""
    try:
        return start_of(MARKER).decode(errors="replace").strip()
    except FileNotFoundError:
        return ""
    except Exception:  # Each kind of storage has its own.
        return None


def _has_any_file(until: float) -> bool:
    """To list an empty storage is quicker than to ask it for each file."""
    folders, _ = in_time(partial(_listed, ""), until)
    for folder in filter(_BLOB_FOLDER.fullmatch, folders):
        _, names = in_time(partial(_listed, folder), until)
        with one_read():
            if StoredFile.objects.filter(sha256__in=names).exists():
                return True
    return False


def _listed(folder: str) -> tuple[list[str], list[str]]:
    with suppress(Exception):
        return default_storage.listdir(folder)
    return [], []


def open_for_runner(stored: StoredFile) -> IO[bytes]:
    """As `open_file`, but raise StorageBusy while the storage is away, because runners wait for a busy server without a limit."""
    try:
        with ExitStack() as stack, storage():
            content = stack.enter_context(open_file(stored))
            # A bucket can refuse only now, and the answer's status must say so.
            content.read(1)
            content.seek(0)
            stack.pop_all()
    except StorageUnavailable:
        wait_if_away()
        raise
    return content


def wait_if_away() -> None:
    """Raise StorageBusy if this server does not have the site's storage."""
    if why_away():
        raise StorageBusy("The file storage is away; try again.")
