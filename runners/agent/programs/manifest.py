"""What a folder of the cache held when it was made, to tell whether it still does.

The digests are against accidents, such as a power cut, a failing disk or a cleaner of old files.
They are XXH3, because SHA-256 would take longer than most programs take to read their tests.
"""

import json
import os
from collections.abc import Collection, Iterable
from pathlib import Path

import xxhash

from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox.memfd import PIECE, Blob
from runners.agent.watchdog import waiting

NAME = "manifest.json"
FOLDER = "folder"
"""Stands in place of a folder's digest. An empty folder can mean something in a package."""


class Damaged(InfrastructureFailure):
    """An entry of the cache is not as it was made."""

    def __init__(self, path: Path | str, fault: str) -> None:
        super().__init__(f"the runner's cache is damaged: {path} {fault}")


def write_manifest(folder: Path) -> None:
    """Add the manifest to a filled folder, and wait until all of it is on the disk."""
    digests = {name: FOLDER if is_folder else _digest_of_file(f"{folder}/{name}") for name, is_folder in _listing(folder).items()}
    (folder / NAME).write_text(json.dumps(digests))
    for name in (*digests, NAME, "."):
        _sync(folder / name)


class Manifest:
    """The manifest of a folder. Reading it and each of its checks raise Damaged."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        try:
            self._stamp = _stamp(folder / NAME)
            self._digests: dict[str, str] = dict(json.loads((folder / NAME).read_bytes()))
        except (OSError, ValueError, TypeError) as error:
            raise Damaged(folder / NAME, "cannot be read") from error

    def check(self, *, unread: Collection[Path] = ()) -> None:
        """Check that no file is missing or added, and the content of all but the `unread`."""
        try:
            listing = _listing(self.folder)
        except OSError as error:
            raise Damaged(self.folder, "cannot be listed") from error

        for name in listing.keys() ^ self._digests.keys():
            raise Damaged(self.folder / name, "was added" if name in listing else "is missing")

        files = {name for name, digest in self._digests.items() if digest != FOLDER}
        self._check_contents(files.difference(map(self._name_of, unread)))

    def check_present(self) -> None:
        """Check only that no file is missing."""
        for name in self._digests:
            if not os.path.lexists(f"{self.folder}/{name}"):
                raise Damaged(self.folder / name, "is missing")

    def check_files(self, paths: Iterable[Path]) -> None:
        """Check the content of these files. Those outside the folder are passed over."""
        self._check_contents(name for name in map(self._name_of, paths) if name in self._digests)

    def check_copy(self, name: str, copy: Blob) -> None:
        """Check bytes that were read from the file of this name."""
        if _digest(copy.pieces()) != self._digests.get(name):
            raise Damaged(self.folder / name, "has changed")

    def _name_of(self, path: Path) -> str:
        # As text, because pathlib is slow for thousands of tests.
        return str(path).removeprefix(f"{self.folder}/")

    def _check_contents(self, names: Iterable[str]) -> None:
        try:
            for name in names:
                path = f"{self.folder}/{name}"
                if _digest_of_file(path) != self._digests[name]:
                    raise Damaged(path, "has changed")
            # Another job may have mended the entry after this one had read from it.
            if _stamp(self.folder / NAME) != self._stamp:
                raise Damaged(self.folder, "was replaced")
        except OSError as error:
            raise Damaged(self.folder, f"cannot be read: {error}") from error


def _listing(folder: Path | str, prefix: str = "") -> dict[str, bool]:
    """Return all names below a folder, except the manifest's, and whether each is a folder."""
    listing = {}
    with os.scandir(folder) as entries:
        for entry in entries:
            name = prefix + entry.name
            listing[name] = entry.is_dir()
            if entry.is_dir():
                listing |= _listing(entry.path, f"{name}/")
    listing.pop(NAME, None)
    return listing


def _digest_of_file(path: str) -> str:
    with open(path, "rb", buffering=0) as file:  # noqa: PTH123
        return _digest(iter(lambda: file.read(PIECE), b""))


def _digest(pieces: Iterable[bytes]) -> str:
    digest = xxhash.xxh3_128()
    for piece in pieces:
        digest.update(piece)
    return digest.hexdigest()


def _stamp(path: Path) -> tuple[int, int]:
    status = path.stat()
    return status.st_ino, status.st_mtime_ns


def _sync(path: Path) -> None:
    fd = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        with waiting():
            os.fsync(fd)
    finally:
        os.close(fd)
