"""Content on its way in: hashed while it is written, moved to its name in one step when it is whole."""

import hashlib
import os
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from time import monotonic
from types import TracebackType
from typing import IO, Protocol, Self
from uuid import UUID

from django.conf import settings
from django.core.files import File
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage

from config.shared.database import Clock
from config.shared.inserts import insert
from judging.errors import ChecksumMismatch, FileRequired, PayloadTooLarge, Refusal, StorageUnavailable
from judging.files.blobs import blob_name, local_path, open_checked, overwrite, remove_unless_referred_to, storage, sync_folder
from judging.files.presence import FOLDER, in_time, last_known, lock_for_rows, require_storage, why_away
from judging.models import StoredFile
from judging.text import storable
from judging.transactions import one_transaction

BLOCK = 64 * 1024
OCTETS = "application/octet-stream"
NAME_LENGTH = 255
PROBE = f"{FOLDER}/probe"

_MEDIA_TYPE = re.compile(r"[a-z0-9][a-z0-9.+-]*/[a-z0-9][a-z0-9.+-]*", re.IGNORECASE | re.ASCII)
_MEDIA_TYPE_LENGTH = 127


class Readable(Protocol):
    """Something with bytes in it."""

    def read(self, size: int = ..., /) -> bytes:
        """The next bytes, none at the end."""
        ...


class Draft:
    """Content on its way in. Whatever happens, nothing of it stays unless it was kept."""

    def __init__(self, *, most_bytes: int) -> None:
        """An empty draft that may grow to this many bytes. Raises StorageUnavailable."""
        self.size = 0
        self._most = most_bytes
        self._hash = hashlib.sha256()
        with storage():
            self._file = draft_file()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self.close()

    @property
    def sha256(self) -> str:
        """Of what was written so far, lowercase hex."""
        return self._hash.hexdigest()

    def write(self, chunk: bytes) -> None:
        """Append. Raises PayloadTooLarge, StorageUnavailable."""
        self.size += len(chunk)
        if self.size > self._most:
            raise PayloadTooLarge(f"A file may have at most {self._most} bytes.")
        self._hash.update(chunk)
        with storage():
            self._file.write(chunk)

    def keep(self, *, name: str, mime_type: str = OCTETS, uploaded_by: UUID | None = None, sha256: str | None = None) -> StoredFile:
        """The row that refers to this content from now on. `sha256` is what its sender says it is, in hex.

        Raises FileRequired when it is empty, ChecksumMismatch, StorageUnavailable, StorageBusy; none leaves a trace.
        """
        row = self.new_row(name=name, mime_type=mime_type, uploaded_by=uploaded_by, sha256=sha256)
        keep_all({self: row})
        return row

    def new_row(self, *, name: str, mime_type: str = OCTETS, uploaded_by: UUID | None, sha256: str | None) -> StoredFile:
        """Return an unsaved row for `keep_all`. Raises FileRequired, ChecksumMismatch."""
        if self.size == 0:
            raise FileRequired
        if sha256 is not None and sha256.lower() != self.sha256:
            raise ChecksumMismatch
        return StoredFile(
            sha256=self.sha256,
            size_bytes=self.size,
            name=clean_name(name),
            mime_type=_clean_media_type(mime_type),
            uploaded_by=uploaded_by,
            created_at=Clock(),
        )

    def _move(self, sha256: str) -> None:
        """Give the content its name. On a local disk by a rename: no reader ever sees a part of it."""
        self.flush()
        with storage():
            local = local_path(blob_name(sha256))
            if local is not None:
                os.fsync(self._file.fileno())
                local.parent.mkdir(parents=True, exist_ok=True)
                if local.is_dir():
                    local.rmdir()  # A broken copy can leave one in the file's place.
                Path(self._file.name).replace(local)
                sync_folder(local.parent)
            elif not default_storage.exists(blob_name(sha256)):
                self._upload()

    def _upload_unless_whole(self) -> None:
        """Send the content to a storage elsewhere. That also repairs a damaged or unreadable copy."""
        self.flush()
        if content := open_checked(self.sha256):
            content.close()
            return
        with storage():
            self._upload()

    def _upload(self) -> None:
        self._file.seek(0)
        try:
            overwrite(blob_name(self.sha256), File(self._file))
        except Exception:
            with suppress(OSError):
                refusal_note().write_text(str(self.size))
            raise

    def flush(self) -> None:
        """Write what is still in memory: only then does a full disk refuse it. Raises StorageUnavailable."""
        with storage():
            self._file.flush()

    def close(self) -> None:
        """Let go; a draft that was not moved is gone."""
        # Closing writes what a full disk has refused once more.
        with suppress(OSError):
            self._file.close()
        Path(self._file.name).unlink(missing_ok=True)


def keep_all(rows: Mapping[Draft, StoredFile]) -> None:
    """Store the drafts and their rows in one transaction. Raises StorageUnavailable, StorageBusy."""
    drafts = list(rows)
    if local_path(FOLDER) is None:
        require_storage()
        # An upload can take longer than a transaction may be idle. Under the lock it is only checked.
        for draft in drafts:
            draft._upload_unless_whole()
    try:
        with one_transaction():
            lock_for_rows(draft.sha256 for draft in drafts)
            for draft in drafts:
                draft._move(draft.sha256)
            insert(list(rows.values()))
    except Exception:
        with suppress(Refusal):
            remove_unless_referred_to({draft.sha256 for draft in drafts})
        raise


def store(
    content: Readable | Iterable[bytes],
    *,
    name: str,
    mime_type: str = OCTETS,
    uploaded_by: UUID | None = None,
    sha256: str | None = None,
    most_bytes: int,
) -> StoredFile:
    """Keep what a stream, or any iterable of bytes, holds. Raises PayloadTooLarge and what `Draft.keep` raises."""
    with Draft(most_bytes=most_bytes) as draft:
        for chunk in _chunks(content):
            draft.write(chunk)
        return draft.keep(name=name, mime_type=mime_type, uploaded_by=uploaded_by, sha256=sha256)


def storage_trouble(*, within: float) -> str | None:
    """Say why the storage does not work, or return None. Raises StorageBusy or StorageUnavailable if the database does not answer."""
    until = monotonic() + within
    with suppress(TimeoutError):
        if not why_away(within=within):
            return in_time(_why_unwritable, until)
    if cause := last_known().away:
        return f"This server does not have the site's files. {cause}"
    return f"The file storage is slow: it did not answer within {within:g} seconds."


def _why_unwritable() -> str | None:
    with suppress(StorageUnavailable):
        _try_storage()
        return None
    if local_path(FOLDER) is None:
        return "The file storage takes no file: check the bucket's quota, its address and keys, and this server's disk."
    return "The file storage takes no file: its disk may be full."


def _try_storage() -> None:
    """Raises StorageUnavailable."""
    with storage():
        with _new_draft() as draft:
            Path(draft.name).unlink()
            draft.write(b"?")
        if refusal_note().exists():
            _try_bucket()


def refusal_note() -> Path:
    """Return the file that has the size of a write that the bucket has refused. All processes of a machine see it."""
    return settings.DATA_DIR / "bucket-refuses"


def _try_bucket() -> None:
    """A full bucket still answers reads, and may take a file that is smaller than the refused one."""
    size = 1
    with suppress(OSError, ValueError):
        size = min(int(refusal_note().read_text()), settings.LIMITS.submission_bytes)
    overwrite(PROBE, ContentFile(bytes(size)))
    refusal_note().unlink(missing_ok=True)
    with suppress(Exception):  # Teams can submit without the right to delete.
        default_storage.delete(PROBE)


def clean_name(text: str) -> str:
    """A file's name without folders and without characters that cannot be shown; never empty."""
    last = re.split(r"[/\\]", storable(text))[-1]
    shown = "".join(letter for letter in last if letter.isprintable()).strip()
    return shown[:NAME_LENGTH] or "file"


def _clean_media_type(text: str) -> str:
    fits = len(text) <= _MEDIA_TYPE_LENGTH and _MEDIA_TYPE.fullmatch(text)
    return text.lower() if fits else OCTETS


def _chunks(content: Readable | Iterable[bytes]) -> Iterator[bytes]:
    read = getattr(content, "read", None)
    if read is None:
        yield from content  # type: ignore[misc]
        return
    while chunk := read(BLOCK):
        yield chunk


def draft_file() -> IO[bytes]:
    """Open a file to be renamed into the storage. After a kill, `collect_unattached` removes it. Raises StorageUnavailable."""
    if local_path(FOLDER) is not None:
        # A file that went into a bare mount point would vanish at the next mount.
        require_storage()
    return _new_draft()


def _new_draft() -> IO[bytes]:
    folder = drafts_folder()
    folder.mkdir(parents=True, exist_ok=True)
    return tempfile.NamedTemporaryFile(dir=folder, delete=False)


def drafts_folder() -> Path:
    """On the store's own file system, so that moving is renaming. For a storage elsewhere, in the data folder."""
    return local_path(FOLDER) or settings.DATA_DIR / FOLDER


def name_and_digest(upload: File) -> list[str | None]:
    """Return what tells a repeated upload from a corrected one. The upload can still be read afterwards."""
    digest = hashlib.sha256()
    for chunk in upload.chunks():
        digest.update(chunk)
    upload.seek(0)
    return [upload.name, digest.hexdigest()]
