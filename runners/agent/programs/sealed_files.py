"""Sealed copies of the cache's files that many runs need."""

import contextlib
import threading
from pathlib import Path

from runners.agent.programs.manifest import Manifest
from runners.agent.sandbox.memfd import Blob


class SealedFiles:
    """Keeps the copies that were used last, up to `capacity` bytes. Safe for several threads."""

    def __init__(self, *, capacity: int) -> None:
        self._capacity = capacity
        self._lock = threading.RLock()
        self._copies: dict[tuple[Path, int, int], Blob] = {}
        """By path, size and time of the last change. The least recently used comes first."""

    def open(self, path: Path) -> Blob:
        """Return a sealed copy of the file as it was made. The caller closes it. Raises Damaged, OSError."""
        status = path.stat()
        version = (path, status.st_size, status.st_mtime_ns)
        with self._lock:
            copy = self._copies.pop(version, None) or _checked_copy(path)
            self._copies[version] = copy
            callers_copy = copy.again()
            while sum(blob.size for blob in self._copies.values()) > self._capacity:
                oldest = next(iter(self._copies))
                self._copies.pop(oldest).close()
        return callers_copy

    def empty(self) -> None:
        with self._lock:
            while self._copies:
                _, copy = self._copies.popitem()
                copy.close()


def _checked_copy(path: Path) -> Blob:
    manifest = Manifest(path.parent)
    with contextlib.closing(Blob.of_file(path)) as copy:
        manifest.check_copy(path.name, copy)
        return copy.again()
