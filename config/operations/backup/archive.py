"""The backup's format: a ZIP file with `database.sql`, the stored files below `files/`, and `manifest.json` with their digests."""

import hashlib
import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from datetime import datetime
from pathlib import Path
from typing import IO
from zipfile import ZipFile, ZipInfo

import msgspec
from django.core.management import CommandError

from config.operations.backup import room
from runners.agent.packages.zip_reader import Archive, BadArchive, open_archive

FORMAT = 2
MANIFEST, DATABASE, FILES = "manifest.json", "database.sql", "files/"
CHUNK_BYTES = 1024 * 1024
MANIFEST_BYTES_PER_FILE = 1024
STORED_NAME = re.compile(r"[\w-]+(/[\w-]+)+")


class Versioned(msgspec.Struct, frozen=True):
    format: int


class Manifest(Versioned, frozen=True):
    """`database` is the dump's SHA-256, and `files` has that of each name in the storage.

    `beside` has those of the toolchains' archives that a daily backup keeps next to its file. Format 1 has none.
    """

    made_at: datetime
    schema: str
    migrations: list[tuple[str, str]]
    database: str
    files: dict[str, str]
    beside: dict[str, str] = {}


def chunks(stream: IO[bytes]) -> Iterator[bytes]:
    while chunk := stream.read(CHUNK_BYTES):
        yield chunk


def digest_of(stream: IO[bytes]) -> str:
    digest = hashlib.sha256()
    for chunk in chunks(stream):
        digest.update(chunk)
    return digest.hexdigest()


def add(archive: ZipFile, name: str, content: Iterable[bytes]) -> str:
    """Stream content into the archive, and return its digest."""
    digest = hashlib.sha256()
    with archive.open(name, "w", force_zip64=True) as member:
        for chunk in content:
            member.write(chunk)
            digest.update(chunk)
    return digest.hexdigest()


class Backup:
    """An open backup."""

    def __init__(self, archive: Archive) -> None:
        self._archive = archive
        self._entries = {entry.filename: entry for entry in archive.entries}

    def entry(self, name: str) -> ZipInfo:
        if name not in self._entries:
            raise BadArchive(f"it lacks {name}")
        return self._entries[name]

    def open(self, name: str) -> IO[bytes]:
        return self._archive.open(self.entry(name))

    def read_manifest(self) -> bytes:
        limit = CHUNK_BYTES + MANIFEST_BYTES_PER_FILE * len(self._entries)
        return self._archive.read(self.entry(MANIFEST), limit=limit)


@contextmanager
def verified(file: Path | IO[bytes]) -> Iterator[tuple[Backup, Manifest]]:
    """Open a backup after reading all of it. Raises CommandError unless it is whole and fits here."""
    with ExitStack() as stack:
        try:
            # A site can have any number of files, and its backup must still open.
            backup = Backup(stack.enter_context(open_archive(file, max_entries=sys.maxsize)))
            manifest = _manifest(backup)
            # Before anything is unpacked. The reader lets no entry exceed its stated size.
            sizes = {name: backup.entry(FILES + name).file_size for name in manifest.files}
            room.require_for_restore(dump=backup.entry(DATABASE).file_size, files=sizes)
            _compare(backup, manifest)
        except OSError as error:
            raise CommandError(f"Cannot read {file}: {error.strerror}. Name the ZIP file that `backup` wrote.") from error
        except (BadArchive, ValueError, RecursionError, msgspec.DecodeError) as error:
            raise CommandError(f"{file} is damaged, or is not a backup of Assize: {error}. Nothing was changed.") from error
        yield backup, manifest


def _manifest(backup: Backup) -> Manifest:
    text = backup.read_manifest()
    if msgspec.json.decode(text, type=Versioned).format > FORMAT:
        raise CommandError("A newer version of Assize made this backup. Restore it with that version.")
    manifest = msgspec.json.decode(text, type=Manifest)
    copies = [f"toolchains/{digest}" for digest in manifest.beside.values()]
    for name in [*manifest.files, *manifest.beside, *copies]:
        if not STORED_NAME.fullmatch(name):
            raise ValueError(f"{name!r} is not the name of a stored file")
    return manifest


def _compare(backup: Backup, manifest: Manifest) -> None:
    expected = {DATABASE: manifest.database} | {FILES + name: digest for name, digest in manifest.files.items()}
    for name, digest in expected.items():
        with backup.open(name) as member:
            if digest_of(member) != digest:
                raise ValueError(f"{name} does not match its digest")
