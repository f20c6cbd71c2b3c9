"""Keep the toolchains' archives once beside the daily backups, and not in each of them. They are large, and never change."""

import os
from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path

from django.core.files import File
from django.core.files.storage import default_storage

from config.operations.backup import room, stored
from config.operations.backup.archive import chunks, digest_of
from config.operations.backup.postgres import Session, column
from judging.files.blobs import blob_name

FOLDER = "toolchains"
CLOCKS_DIFFER = timedelta(hours=1)
"""A network disk stamps files by its own clock."""
_DIGESTS = "SELECT sha256 FROM judging_storedfile WHERE id IN (SELECT file_id FROM judging_toolchainarchive)"


def archives(database: Session) -> dict[str, str]:
    """Return the name and the digest of each. The database may be of a version without toolchains."""
    [table] = column(database, "SELECT to_regclass('judging_toolchainarchive')")
    return {blob_name(digest): digest for digest in column(database, _DIGESTS)} if table else {}


def saved_bytes(backups: Path, wanted: Mapping[str, str]) -> int:
    """Return the size of those that an earlier backup has saved."""
    copies = (backups / FOLDER / digest for digest in wanted.values())
    return sum(copy.stat().st_size for copy in copies if copy.exists())


def save(wanted: Mapping[str, str], backups: Path) -> dict[str, str]:
    """Copy what is not there yet, and return those that are whole. A copy's time says when a backup last needed it."""
    whole = {}
    for name, digest in wanted.items():
        copy = backups / FOLDER / digest
        if _is_whole(copy) or _copy(name, copy):
            copy.touch()
            whole[name] = digest
    return whole


def _copy(name: str, copy: Path) -> bool:
    copy.parent.mkdir(mode=0o700, exist_ok=True)
    with suppress(FileNotFoundError), default_storage.open(name) as content, copy.open("wb") as file:
        file.writelines(room.while_it_lasts(copy.parent, chunks(content)))
        file.flush()
        os.fsync(file.fileno())
        stored.give_to_site([copy.parent, copy])
    return _is_whole(copy)


def _is_whole(copy: Path) -> bool:
    with suppress(FileNotFoundError), copy.open("rb") as content:
        return digest_of(content) == copy.name
    return False


def delete_unneeded(backups: Path, *, since: datetime) -> None:
    """Delete the copies that no backup has needed since this time."""
    for copy in (backups / FOLDER).glob("*"):
        if copy.stat().st_mtime < (since - CLOCKS_DIFFER).timestamp():
            copy.unlink()


def bring_back(wanted: Mapping[str, str], backups: Path) -> None:
    """Store those that lie beside the backup, unless the storage has them."""
    for name, digest in wanted.items():
        copy = backups / FOLDER / digest
        if stored.digest(name) != digest and _is_whole(copy):
            with copy.open("rb") as content:
                stored.put(name, File(content))
