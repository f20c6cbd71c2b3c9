"""The files of an installation, read and written through Django's storage. Converted statements are left out: they are made again."""

import os
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path, PurePosixPath

from django.conf import settings
from django.core.files.base import ContentFile, File
from django.core.files.storage import default_storage

from config.operations.backup.archive import STORED_NAME, digest_of
from config.operations.backup.history import LAST_BACKUP, LAST_FAILURE
from config.operations.backup.postgres import Session, column
from judging.files import run_outputs
from judging.files.blobs import blob_name, local_path

ENTRY_BYTES = 512
"""A file's name and digest, in the ZIP's two headers and in the manifest."""
# A row without a name only reminds of content that is being removed (judging/files/garbage.py).
_DIGESTS = "SELECT DISTINCT sha256 FROM judging_storedfile WHERE name <> ''"
_BLOB_SIZES = "SELECT max(size_bytes) FROM judging_storedfile GROUP BY sha256"


def blobs(database: Session) -> dict[str, str]:
    """Return the name and the digest of all content that the database refers to."""
    return {blob_name(sha256): sha256 for sha256 in column(database, _DIGESTS)}


def outputs(database: Session) -> Iterator[str]:
    """Yield the names of the runs' outputs, which have no rows. `restore` would refuse the name of a stray file there."""
    for problem in column(database, "SELECT id FROM judging_problem"):
        folder = run_outputs.folder_of(problem)
        with suppress(FileNotFoundError):
            yield from filter(STORED_NAME.fullmatch, (f"{folder}/{name}" for name in default_storage.listdir(folder)[1]))


def total_bytes(database: Session) -> int:
    """Return what the files take in a backup if none compresses. The large ones are ZIPs already."""
    sizes: list[int] = column(database, _BLOB_SIZES)
    for name in outputs(database):
        with suppress(FileNotFoundError):
            sizes.append(default_storage.size(name))
    return sum(sizes) + ENTRY_BYTES * len(sizes)


def digest(name: str) -> str | None:
    """Return the SHA-256 of a stored file, None if it is missing."""
    with suppress(FileNotFoundError), default_storage.open(name) as stream:
        return digest_of(stream)
    return None


def put(name: str, content: File) -> None:
    """Store content under exactly this name."""
    default_storage.delete(name)
    default_storage.save(name, content)
    if path := local_path(name):
        if name not in {LAST_BACKUP, LAST_FAILURE}:
            path.chmod(0o600)  # as an upload is
        with path.open("rb") as written:
            os.fsync(written.fileno())
        give_to_site([path, *path.parents[: len(PurePosixPath(name).parts)]])


def give_to_site(paths: Iterable[Path]) -> None:
    """Give what root wrote to the owner of the data folder, or the site could not add files beside it."""
    if os.geteuid() == 0 and settings.DATA_DIR.exists() and (owner := settings.DATA_DIR.stat()).st_uid != 0:
        for path in paths:
            os.chown(path, owner.st_uid, owner.st_gid, follow_symlinks=False)


def note_backup(made_at: datetime) -> None:
    put(LAST_BACKUP, ContentFile(made_at.isoformat().encode()))
    default_storage.delete(LAST_FAILURE)


def note_failure(reason: str) -> None:
    """Keep the reason for the alert, if the storage takes it."""
    # A wrong data folder must not be made. Each kind of storage has its own exceptions.
    with suppress(Exception):
        if (folder := local_path("")) is None or folder.is_dir():
            put(LAST_FAILURE, ContentFile(reason.encode()))
