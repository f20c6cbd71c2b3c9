"""Tell whether this server has the site's storage, and so a lost file from a storage that is away.

The storage has a marker file with a random id, which the database keeps too. Only a server that has the storage stores a file.
So the database's oldest files prove a storage whose marker was left behind.
"""

import errno
import hashlib
import math
import re
import secrets
import socket
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import partial
from time import monotonic
from typing import IO, NamedTuple, TypeVar

from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.db import connection

from config.shared.database import prepared_cursor
from config.shared.errors import NotStored
from config.shared.turns import take_turn
from judging.errors import StorageBusy, StorageUnavailable
from judging.files.blobs import blob_name, local_path, open_file, overwrite, storage
from judging.models import StorageMarker, StoredFile
from judging.transactions import let_go, one_read, one_transaction, side_write

T = TypeVar("T")

FOLDER = "incoming"
"""The folder of drafts in the storage."""
MARKER = "assize-storage-id"
OLDEST = 10
"""One of so many oldest files proves a storage without the right marker."""
OUTDATED_SECONDS = 15
"""A server checks every ten seconds. If it runs no periodic work, a claim checks after this time."""
CLAIM_SECONDS = 2
FAILING_SECONDS = 0.2
"""For so long, further old files are tried in a storage whose marker cannot be read."""

EMPTY = "Its folder of files is empty or gone: it is probably not mounted, or not the one that the other servers share."
UNMARKED = "Its storage has neither the site's marker nor its oldest files: it is probably the wrong folder or bucket."
FOREIGN = "Its storage has the marker of another site: it is probably the wrong folder or bucket."
UNREADABLE = "Its storage cannot be read: check the mount, or the bucket's address and keys."
REMEDY = (
    "Give it the site's storage. It then goes on by itself."
    f" Only if the files are lost for good, run “{settings.COMMAND} adopt_storage” there."
)

_BLOB_FOLDER = re.compile("[0-9a-f]{2}")
_OF_ONE_FILE = {errno.EIO, errno.EACCES, errno.EISDIR, errno.ENOTDIR}
_SITE = """
SELECT coalesce((SELECT text FROM judging_storagemarker WHERE id = 1), ''),
    (SELECT true FROM judging_storedfile ORDER BY created_at LIMIT 1) IS NOT NULL
"""
_trying = ThreadPoolExecutor(1, thread_name_prefix="storage")
"""A storage that hangs, as one on a network may, holds this thread and no other."""


class StorageAway(NotStored):
    """The file storage is away, so nothing was stored; try again later."""


class _Site(NamedTuple):
    """The database's side of a check. `marker` is empty until a server has set it."""

    marker: str
    has_files: bool


class Known(NamedTuple):
    """The result of a check: why the storage is away, and the id that a site with files wants in its marker."""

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
    cause = _check(site, until) if site.has_files else None
    if site.has_files and not site.marker:
        # This server or another one may have set the first id meanwhile. Then the stricter rule holds.
        site = _read_site()
        if site.marker:
            cause = _check(site, until)
    _known = Known(cause, site.marker if site.has_files else "", monotonic())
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


def require_storage_for_rows() -> None:
    """Call this in the transaction that adds stored files. The site's first file gets a new id. Raises as `require_storage`."""
    global _known  # noqa: PLW0603
    site = _read_site()
    if site.has_files and site.marker and site.marker == _known.marker and not _known.away:
        return
    if not site.has_files:
        take_turn(MARKER)
        # Of two servers that store a first file, the second now sees the other's row.
        if not _read_site().has_files:
            _known = Known(marker=_set_new_id(math.inf))
            return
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
    """Make this server's storage the site's, even if it lacks files. Raises StorageUnavailable, StorageBusy."""
    with one_transaction():
        take_turn(MARKER)
        if marker := _read_site().marker:
            _write_marker(marker)
        else:
            _set_new_id(math.inf)


def in_time(work: Callable[[], T], until: float) -> T:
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
    """Return why the storage is away. Give one that is proved in another way the right marker."""
    found = in_time(_read_marker, until)
    if found and found == site.marker:
        return None
    with one_read():
        is_proved = _has_old_file(site, until, is_failing=found is None)
        if not is_proved and found is None:
            return UNREADABLE
        if not is_proved and found:
            return FOREIGN
        if not is_proved:
            return EMPTY if in_time(_own_folders, until) == set() else UNMARKED
    # A full disk or a read-only database stops no claim. The next check tries again.
    with suppress(StorageBusy, StorageUnavailable):
        _mark(site, until)
    return None


def _mark(site: _Site, until: float) -> None:
    if site.marker:
        in_time(partial(_write_marker, site.marker), until)
        return
    with side_write():
        take_turn(MARKER)
        if not _read_site().marker:
            _set_new_id(until)


def _set_new_id(until: float) -> str:
    """The caller has taken the marker's turn."""
    row = StorageMarker(id=1, text=secrets.token_hex(16))
    StorageMarker.objects.bulk_create([row], update_conflicts=True, unique_fields=["id"], update_fields=["text"])
    in_time(partial(_write_marker, row.text), until)
    return row.text


def _write_marker(text: str) -> None:
    with storage():
        overwrite(MARKER, ContentFile(f"{text}\n".encode()))


def _read_marker() -> str | None:
    """Return its id. That is empty if the storage has no marker, and None if the storage fails."""
    start = _start_of(MARKER)
    return None if start is None else start.decode(errors="replace").strip()


def _start_of(name: str) -> bytes | None:
    """Return a file's first bytes: none if it is missing, and None if it cannot be read."""
    try:
        with default_storage.open(name) as content:
            return bytes(content.read(100))
    except FileNotFoundError:
        return b""
    except Exception:  # Each kind of storage has its own.
        return None


def _has_old_file(site: _Site, until: float, *, is_failing: bool) -> bool:
    give_up_at = monotonic() + FAILING_SECONDS
    for sha256 in _old_files(site, until):
        start = in_time(partial(_start_of, blob_name(sha256)), until)
        if start:
            return True
        # A failing bucket takes seconds for each file. One that has archived its oldest files refuses those at once.
        if start is None and is_failing and monotonic() > give_up_at:
            break
    return False


def _old_files(site: _Site, until: float) -> Iterator[str]:
    """Yield the digests of the files that would prove the storage."""
    digests = StoredFile.objects.values_list("sha256", flat=True)
    yield from dict.fromkeys(digests.order_by("created_at")[:OLDEST])
    if site.marker:
        return
    # All files are from before the upgrade, so any counts. To list an empty storage is quicker than to ask for each.
    folders, _ = in_time(partial(_listed, ""), until)
    for folder in filter(_BLOB_FOLDER.fullmatch, folders):
        _, names = in_time(partial(_listed, folder), until)
        yield from digests.filter(sha256__in=names).distinct()[:OLDEST]


def _listed(folder: str) -> tuple[list[str], list[str]]:
    with suppress(Exception):
        return default_storage.listdir(folder)
    return [], []


def _own_folders() -> set[str] | None:
    """Return the folders that uploads have made in the folder of files, or None for a bucket."""
    if local_path("") is None:
        return None
    folders, _ = _listed("")
    return {name for name in folders if name == FOLDER or _BLOB_FOLDER.fullmatch(name)}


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
        _wait_if_away()
        raise
    return content


def open_whole(stored: StoredFile) -> IO[bytes] | None:
    """Return the checked content, which the caller closes, or None if it is missing or damaged in a storage that works.

    Raises as `open_for_runner` does.
    """
    with suppress(Exception):
        if content := open_checked(stored.sha256):
            return content
    _wait_if_away()
    # It may have come back between the two looks, or have gone again.
    with storage():
        content = open_checked(stored.sha256)
    if content is None:
        _wait_if_away()
        _wait_if_nothing_is_readable(stored)
    return content


def _wait_if_nothing_is_readable(stored: StoredFile) -> None:
    """A file that is there but cannot be read is lost only if others can be. A copy made by root has none for the site's user."""
    if _start_of(blob_name(stored.sha256)) is not None:
        return
    with one_read():
        if not _has_old_file(_read_site(), math.inf, is_failing=False):
            raise StorageBusy("The server cannot read its files; try again.")


def _wait_if_away() -> None:
    if why_away():
        raise StorageBusy("The file storage is away; try again.")


def open_checked(sha256: str) -> IO[bytes] | None:
    """Return the content, or None if it is missing or damaged. Raises the storage's own exceptions."""
    with ExitStack() as stack:
        try:
            content = stack.enter_context(default_storage.open(blob_name(sha256)))
            digest = hashlib.sha256()
            for chunk in content.chunks():
                digest.update(chunk)
        except OSError as error:
            if isinstance(error, FileNotFoundError) or error.errno in _OF_ONE_FILE:
                return None
            raise
        if digest.hexdigest() != sha256:
            return None
        content.seek(0)
        stack.pop_all()
        return content
