"""Content on its way in: hashed while it is written, moved to its name in one step when it is whole."""

import hashlib
import os
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from types import TracebackType
from typing import IO, Protocol, Self
from uuid import UUID

from django.conf import settings
from django.core.files import File
from django.core.files.storage import default_storage

from config.shared.database import Clock
from judging.errors import ChecksumMismatch, FileRequired, PayloadTooLarge, Refusal, StorageUnavailable
from judging.files.blobs import blob_name, local_path, lock, remove_unless_referred_to, storage, sync_folder
from judging.files.presence import AWAY, FOLDER, is_folder_away, note_use
from judging.models import StoredFile
from judging.text import storable
from judging.transactions import one_transaction

BLOCK = 64 * 1024
OCTETS = "application/octet-stream"
NAME_LENGTH = 255

_MEDIA_TYPE = re.compile(r"[a-z0-9][a-z0-9.+-]*/[a-z0-9][a-z0-9.+-]*", re.IGNORECASE | re.ASCII)
_MEDIA_TYPE_LENGTH = 127


class FolderAway(StorageUnavailable):
    """The file storage is away; nothing was kept, try again."""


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
                Path(self._file.name).replace(local)
                sync_folder(local.parent)
            elif not default_storage.exists(blob_name(sha256)):
                self._file.seek(0)
                default_storage.save(blob_name(sha256), File(self._file))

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
    # Every transaction locks in this order, so that two never wait for each other.
    drafts = sorted(rows, key=lambda draft: draft.sha256)
    if local_path(FOLDER) is None:
        # An upload can take longer than a transaction may be idle. Under the lock it is only checked.
        for draft in drafts:
            draft._move(draft.sha256)
    try:
        with one_transaction():
            for draft in drafts:
                lock(draft.sha256)
                draft._move(draft.sha256)
            StoredFile.objects.bulk_create(rows.values())
    except Exception:
        with suppress(Refusal):
            for draft in drafts:
                remove_unless_referred_to(draft.sha256)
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


_trying = ThreadPoolExecutor(1, thread_name_prefix="storage")
"""A storage that hangs, as one on a network may, holds this thread and no other."""


def storage_works(*, within: float) -> bool:
    """Return whether content can be written and asked for now. A storage that does not answer within so many seconds does not work."""
    return storage_trouble(within=within) is None


def storage_trouble(*, within: float) -> str | None:
    """Say why the storage does not work, or return None."""
    tried = _trying.submit(_try_storage)
    try:
        tried.result(within)
    except TimeoutError:
        tried.cancel()
        return f"The file storage is slow: it did not answer within {within:g} seconds."
    except FolderAway:
        return AWAY
    except StorageUnavailable:
        if local_path(FOLDER) is None:
            return "The file storage takes no file: check its address, bucket and keys, and this server's disk."
        return "The file storage takes no file: its disk may be full."
    return None


def _try_storage() -> None:
    """Raises StorageUnavailable."""
    with Draft(most_bytes=1) as draft:
        draft.write(b"?")
        draft.flush()
        with storage():
            if local_path(FOLDER) is not None:
                default_storage.exists(blob_name(draft.sha256))
                return
            with suppress(FileNotFoundError):
                default_storage.listdir(FOLDER)  # `exists` cannot tell a missing bucket from a missing file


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
    """Open a file to be renamed into the storage. After a kill, `collect_unattached` removes it. Raises FolderAway."""
    if is_folder_away():
        raise FolderAway
    folder = drafts_folder()
    folder.mkdir(parents=True, exist_ok=True)
    note_use()
    return tempfile.NamedTemporaryFile(dir=folder, delete=False)


def drafts_folder() -> Path:
    """On the store's own file system, so that moving is renaming. For a storage elsewhere, in the data folder."""
    return local_path(FOLDER) or settings.DATA_DIR / FOLDER
