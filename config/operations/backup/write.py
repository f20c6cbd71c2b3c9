"""Write a backup while the site runs. The dump and the list of files come from one snapshot of the database."""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import IO
from zipfile import ZIP_DEFLATED, ZipFile

import msgspec
from django.core.files.storage import default_storage
from django.core.management import CommandError
from psycopg import IsolationLevel

from config.operations.backup import postgres, room, stored, toolchains
from config.operations.backup.archive import DATABASE, FILES, FORMAT, MANIFEST, Manifest, add, chunks
from judging.schema import applied_migrations, known_migrations

ATTEMPTS = 10


def write_backup(stream: IO[bytes], *, folder: Path, is_daily: bool = False) -> tuple[Manifest, list[str]]:
    """Return the manifest, and the names of files that are missing or damaged in the storage. Raises CommandError.

    `stream` is an empty file in `folder`, whose disk must have room for the backup. A daily one leaves the toolchains beside it.

    A file that is missing may have been deleted with its row after the snapshot. Then a newer snapshot is taken, which needs only
    the files that came since. A file that two snapshots miss is lost.
    """
    copied: dict[str, str] = {}
    missed_before: set[str] = set()
    with (
        postgres.session() as database,
        ZipFile(stream, "w", ZIP_DEFLATED, compresslevel=1) as archive,
    ):
        expected = stored.total_bytes(database) + postgres.table_bytes(database)
        if is_daily:
            expected -= toolchains.saved_bytes(folder, toolchains.archives(database))
        room.require_for_backup(folder, expected)
        database.isolation_level = IsolationLevel.REPEATABLE_READ
        for _ in range(ATTEMPTS):
            with database.transaction():
                wanted = stored.blobs(database)
                apart = toolchains.archives(database) if is_daily else {}
                beside = toolchains.save(apart, folder)
                copied |= _copy(archive, wanted.keys() - copied.keys() - apart.keys(), folder)
                missing = wanted.keys() - copied.keys() - beside.keys()
                if missing <= missed_before:
                    whole = {name: digest for name, digest in wanted.items() if copied.get(name) == digest}
                    manifest = _finish(archive, database, whole, beside, folder)
                    return manifest, sorted(wanted.keys() - whole.keys() - beside.keys())
                missed_before = missing
        raise CommandError("Files are being deleted all the time. Back up again when `prune` has ended.")


def _copy(archive: ZipFile, names: Iterable[str], folder: Path) -> dict[str, str]:
    """Add those files that exist, and return their digests."""
    copied = {}
    for name in sorted(names):
        with suppress(FileNotFoundError), default_storage.open(name) as stream:
            copied[name] = add(archive, FILES + name, room.while_it_lasts(folder, chunks(stream)))
    return copied


def _finish(archive: ZipFile, database: postgres.Session, blobs: dict[str, str], beside: dict[str, str], folder: Path) -> Manifest:
    manifest = Manifest(
        format=FORMAT,
        made_at=postgres.column(database, "SELECT transaction_timestamp()")[0],
        schema=postgres.schema_of(database),
        migrations=sorted(applied_migrations(database.cursor()) & known_migrations()),
        files=blobs | _copy(archive, stored.outputs(database), folder),
        database=add(archive, DATABASE, room.while_it_lasts(folder, postgres.dump(database))),
        beside=beside,
    )
    archive.writestr(MANIFEST, msgspec.json.format(msgspec.json.encode(manifest)))
    return manifest
