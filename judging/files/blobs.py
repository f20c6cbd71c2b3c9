"""Stored content: each file is named by its hash, in Django's default storage."""

import errno
import functools
import hashlib
import os
import shutil
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from datetime import datetime
from pathlib import Path
from time import monotonic
from typing import IO, Any
from uuid import UUID

import structlog
from django.core.files import File
from django.core.files.storage import FileSystemStorage, default_storage
from django.db.models import Exists, F, OuterRef, QuerySet, Subquery

from config.shared.database import Clock, prepared_cursor
from config.shared.prepared import Parameter, prepared
from judging.errors import Refusal, StorageUnavailable
from judging.models import Attachment, Job, StoredFile
from judging.rules.states import JobState
from judging.transactions import one_transaction

log = structlog.get_logger()
START_BYTES = 100
LARGE_BYTES = 64 * 1024**2
TRUSTED_SECONDS = 300
"""For this long, a large file that has not changed is not hashed again. Each failing job and each try to resume asks."""
LOCK_TO_STORE = "SELECT count(pg_advisory_xact_lock_shared(key)) FROM unnest(%s::bigint[]) key"
"""Keeps content from being removed until the transaction ends. It takes a list of `lock_key`.

It is shared, because requests store their files in any order, and would otherwise wait for each other.
Two that store the same content write the same bytes.
"""
LOCK_TO_REMOVE = "SELECT pg_advisory_xact_lock(%s::bigint)"
_LOCK_IF_FREE = "SELECT key FROM unnest(%s::bigint[]) key WHERE pg_try_advisory_xact_lock(key)"
AT_ONCE = 200
"""This many files are removed in one transaction."""
LOCKED_SECONDS = 0.02
"""A slow storage gets fewer at once, because a submission with the same content would wait."""


def blob_name(sha256: str) -> str:
    """Return where content lies in the storage."""
    return f"{sha256[:2]}/{sha256}"


def open_file(stored: StoredFile) -> IO[bytes]:
    """The content, to be closed by the caller. Raises StorageUnavailable."""
    with storage():
        return default_storage.open(blob_name(stored.sha256))


def open_checked(sha256: str) -> IO[bytes] | None:
    """Return the content, which the caller closes, or None if it is missing, damaged or unreadable."""
    # Each kind of storage has its own exceptions.
    with suppress(Exception):
        return open_whole(sha256)
    return None


def open_whole(sha256: str) -> IO[bytes]:
    """Return the content, which the caller closes. Raises the storage's own exceptions, and FileNotFoundError if it is damaged."""
    with ExitStack() as stack:
        content = stack.enter_context(default_storage.open(blob_name(sha256)))
        if _digest(content) != sha256:
            raise FileNotFoundError(blob_name(sha256))
        content.seek(0)
        stack.pop_all()
    return content


def _digest(content: File) -> str:
    digest = hashlib.sha256()
    for chunk in content.chunks():
        digest.update(chunk)
    return digest.hexdigest()


@functools.lru_cache
def _remembered_digest(name: str, _changed_at: datetime, _period: float) -> str:
    with default_storage.open(name) as content:
        return _digest(content)


def is_whole(stored: StoredFile) -> bool:
    """Return False if this file is missing, damaged or unreadable."""
    if stored.size_bytes > LARGE_BYTES:
        name = blob_name(stored.sha256)
        with suppress(Exception):
            changed_at = default_storage.get_modified_time(name)
            return _remembered_digest(name, changed_at, monotonic() // TRUSTED_SECONDS) == stored.sha256
        return False
    content = open_checked(stored.sha256)
    if content is not None:
        content.close()
    return content is not None


def start_of(name: str) -> bytes:
    """Return a file's first bytes, with one request to a bucket. Raises the storage's own exceptions."""
    if read_start := getattr(default_storage, "read_start", None):
        return bytes(read_start(name, START_BYTES))
    with default_storage.open(name) as content:
        return bytes(content.read(START_BYTES))


def has_content(stored: StoredFile) -> bool:
    """Return False if the storage lacks this file. Raises StorageUnavailable."""
    with storage():
        return default_storage.exists(blob_name(stored.sha256))


def overwrite(name: str, content: File) -> None:
    """Store content under exactly this name. If that fails, a folder or a bucket keeps what it had."""
    path = local_path(name)
    if path is None:
        # A bucket overwrites. Other kinds of storage would choose another name.
        if default_storage.get_available_name(name) != name:
            default_storage.delete(name)
        default_storage.save(name, content)
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=path.parent, prefix=".", delete=False) as draft:
        try:
            shutil.copyfileobj(content, draft)
            draft.flush()
            os.fchmod(draft.fileno(), 0o644)  # The site must read it also if root's command wrote it.
            os.fsync(draft.fileno())
            Path(draft.name).replace(path)
        finally:
            Path(draft.name).unlink(missing_ok=True)
    sync_folder(path.parent)


def kept_files() -> QuerySet[StoredFile]:
    """Return the rows whose content must be in the storage. garbage.py explains the others."""
    return StoredFile.objects.exclude(name="")


def remove_unless_referred_to(digests: Iterable[str]) -> None:
    """Remove the content with these digests, unless it has rows. Raises StorageUnavailable.

    The caller must have committed the deletion of the rows, or a crash here could leave a row
    without content.
    """
    left = set(digests)
    while left:
        with one_transaction():
            locked = _lock_to_remove(sorted(left)[:AT_ONCE])
            rows = kept_files().filter(sha256__in=locked)
            left -= set(rows.values_list("sha256", flat=True))
            until = monotonic() + LOCKED_SECONDS
            for sha256 in left.intersection(locked):
                with storage():
                    default_storage.delete(blob_name(sha256))
                left.remove(sha256)
                if monotonic() > until:
                    break


def _lock_to_remove(digests: Sequence[str]) -> list[str]:
    """Lock the first content, and all others that are free. Waiting for those could deadlock."""
    keys = list(map(lock_key, digests))
    with prepared_cursor() as cursor:
        cursor.execute(LOCK_TO_REMOVE, [keys[0]])
        cursor.execute(_LOCK_IF_FREE, [keys])
        free = {key for (key,) in cursor.fetchall()}
    return [sha256 for sha256 in digests if lock_key(sha256) in free]


def lock_key(sha256: str) -> int:
    """Return the number of the lock for this content."""
    return int.from_bytes(bytes.fromhex(sha256)[:8], signed=True)


@contextmanager
def storage() -> Iterator[None]:
    """Around every call of the storage: each kind of it has its own exceptions. Raises StorageUnavailable."""
    try:
        yield
    except Refusal:
        raise
    except Exception as error:
        log.exception("storage_failed")
        # The whole message can name a path or a bucket.
        cause = getattr(error, "strerror", None) or type(error).__name__
        raise StorageUnavailable(f"The file storage failed ({cause}); nothing was kept, try again.") from error


def local_path(name: str) -> Path | None:
    """Return the path of a name in the storage; None when the storage is not a folder of this machine."""
    return Path(default_storage.path(name)) if isinstance(default_storage, FileSystemStorage) else None


def sync_folder(folder: Path) -> None:
    """Write a folder's entries to the disk. Until then, a power cut can undo a rename."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno != errno.EINVAL:  # some network file systems cannot sync a folder
            raise
    finally:
        os.close(descriptor)


def readable_by(runner: UUID, file: UUID) -> StoredFile | None:
    """The file, if this runner holds a job with a live lease that needs it; else None.

    That is the version's package, the submission's files, and what the current delivery has attached itself.
    A file of a submission has that job's id as `sent_for`.
    """
    # Nearly every download is of a source. One query for all kinds takes long to plan.
    for stored in _with_job(runner, file):
        if stored.sent_for:
            return stored
    return next(iter(_package_or_attached(runner, file)), None)


def _held_by(runner: Parameter) -> QuerySet[Job]:
    return Job.objects.filter(runner=runner, state=JobState.RUNNING, lease_until__gt=Clock())


@prepared
def _with_job(runner: Parameter, file: Parameter) -> QuerySet[Any]:
    jobs = _held_by(runner).filter(submission__files__file=OuterRef("pk"))
    return StoredFile.objects.filter(id=file).annotate(sent_for=Subquery(jobs.values("id")[:1]))


@prepared
def _package_or_attached(runner: Parameter, file: Parameter) -> QuerySet[StoredFile]:
    held = _held_by(runner)
    own = Attachment.objects.filter(delivery__job__in=held, delivery=F("delivery__job__token"), file=OuterRef("pk"))
    needed = Exists(held.filter(version__package=OuterRef("pk"))) | Exists(own)
    return StoredFile.objects.filter(needed, id=file)
