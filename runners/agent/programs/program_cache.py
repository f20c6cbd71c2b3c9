"""Compiled submissions, kept for a rejudge. They are apart from the packages, which thousands of them would push out.

Each is one zip file, whose checksums show damage. It appears by a rename, so agents can share the folder without locks.
"""

import contextlib
import json
import logging
import os
import secrets
import zipfile
import zlib
from dataclasses import dataclass
from pathlib import Path

from runners.agent.errors import OutOfRoom
from runners.agent.programs.compilation import Built, Program
from runners.agent.programs.disk import is_full
from runners.agent.rules.languages import Language
from runners.agent.sandbox.memfd import Blob

log = logging.getLogger(__name__)
FOLDERS = 64
"""Each has its share of the capacity, so making room reads only a small folder."""

MOST_IN_FOLDER = 500


@dataclass(frozen=True, slots=True)
class ProgramCache:
    """Programs by a hexadecimal key, within `capacity` bytes. A fault of the disk only costs a compilation."""

    root: Path
    capacity: int

    def get(self, key: str, language: Language) -> Built | None:
        """Return the program with its compiler's log, or None if it is missing or damaged."""
        try:
            os.utime(self._path(key))
            with zipfile.ZipFile(self._path(key)) as archive:
                entry, main, names, compiler_log = json.loads(archive.read("index"))
                files = {name: archive.read(str(number)) for number, name in enumerate(names)}
        except (OSError, EOFError, KeyError, ValueError, RuntimeError, zipfile.BadZipFile, zlib.error):
            return None
        return Built(Program(language, {name: Blob.of(data) for name, data in files.items()}, entry, main), compiler_log)

    def put(self, key: str, program: Program, compiler_log: str) -> None:
        """Keep the program if it fits, in place of those that were not used for longest."""
        size = sum(blob.size for blob in program.files.values())
        if size > self.capacity // FOLDERS:
            return
        path = self._path(key)
        draft = path.with_suffix(f".{secrets.token_hex(4)}")
        try:
            for folder in (self.root, path.parent):
                folder.mkdir(mode=0o700, exist_ok=True)
            if is_full(self.root, after=size):
                return
            _write(draft, program, compiler_log)
            draft.rename(path)
            self._evict(path.parent)
        except (OSError, OutOfRoom) as error:
            log.warning("a compiled program was not kept: %s", error)
            with contextlib.suppress(OSError):
                draft.unlink()

    def empty(self) -> None:
        """Remove all programs. A job that reads one has it open already."""
        for path in self.root.glob("*/*"):
            with contextlib.suppress(OSError):
                path.unlink()

    def _path(self, key: str) -> Path:
        return self.root / str(int(key, 16) % FOLDERS) / key

    def _evict(self, folder: Path) -> None:
        files = {}
        for path in folder.iterdir():
            with contextlib.suppress(FileNotFoundError):
                files[path] = path.stat()
        room = self.capacity // FOLDERS
        for count, path in enumerate(sorted(files, key=lambda path: -files[path].st_mtime_ns)):
            room -= files[path].st_size
            if room < 0 or count >= MOST_IN_FOLDER:
                path.unlink(missing_ok=True)


def _write(path: Path, program: Program, compiler_log: str) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("index", json.dumps([program.entry, program.main, list(program.files), compiler_log]))
        for number, blob in enumerate(program.files.values()):
            archive.writestr(str(number), blob.read())
