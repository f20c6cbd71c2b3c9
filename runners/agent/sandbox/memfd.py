"""Bytes that can no longer change, held by the kernel instead of by a path.

A blob is a sealed memfd. A box gets tests and programs as blobs, so nothing of the agent's disk has
to be readable by the uid that runs submissions, and a program that reopens its input for writing
through /proc finds it sealed.
"""

from __future__ import annotations

import contextlib
import ctypes
import fcntl
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path

from runners.agent.sandbox.room import LARGE, own_room, require_own

PIECE = 1 << 16
"""Pieces of this size stay in the processor's cache. With a megabyte, comparing output takes twice as long."""

MOST_IN_MEMORY = 256 << 20

# Linux's own numbers and the C library's function: some builds of Python, such as conda-forge's, lack them.
MFD_CLOEXEC, MFD_ALLOW_SEALING = 1, 2
F_ADD_SEALS = 1033
F_SEAL_SEAL, F_SEAL_SHRINK, F_SEAL_GROW, F_SEAL_WRITE = 1, 2, 4, 8
SEALS = F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE
LIBC = ctypes.CDLL(None, use_errno=True)


def memfd_create(name: str) -> int:
    """Return the descriptor of a new file in memory, which can be sealed. Raises OSError."""
    fd: int = LIBC.memfd_create(name.encode(), MFD_CLOEXEC | MFD_ALLOW_SEALING)
    if fd < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return fd


class Capture:
    """A blob being written; refuses to grow past `limit` bytes."""

    def __init__(self, limit: int | None = None) -> None:
        self._fd = memfd_create("assize")
        self._limit = limit
        self.size = 0

    def write(self, data: bytes) -> bool:
        """Append what fits; False once something did not. Raises OutOfRoom."""
        room = len(data) if self._limit is None else min(len(data), self._limit - self.size)
        if (self.size + room) // LARGE > self.size // LARGE:
            require_own(max(room, LARGE))
        view = memoryview(data)[:room]
        while view:
            view = view[os.write(self._fd, view) :]
        self.size += room
        return room == len(data)

    @property
    def path(self) -> Path:
        """For writers that want a file's name; the limit does not bind them."""
        return Path(f"/proc/self/fd/{self._fd}")

    def seal(self) -> Blob:
        """End the writing. The capture must not be used afterwards."""
        fcntl.fcntl(self._fd, F_ADD_SEALS, SEALS)
        return Blob(self._fd, os.fstat(self._fd).st_size)

    def discard(self) -> None:
        os.close(self._fd)

    @contextlib.contextmanager
    def filling(self) -> Iterator[Capture]:
        """Discard it if the block fails."""
        try:
            yield self
        except BaseException:
            self.discard()
            raise


class Blob:
    """Sealed bytes. Owns its descriptor; `close` when done, or let the owner of the run do it."""

    def __init__(self, fd: int, size: int) -> None:
        self.fd = fd
        self.size = size

    @classmethod
    def of(cls, data: bytes) -> Blob:
        with Capture().filling() as capture:
            capture.write(data)
        return capture.seal()

    @classmethod
    def of_file(cls, path: Path) -> Blob:
        """The content of a file of ours, copied by the kernel. A large one stays on the disk."""
        size = path.stat().st_size
        takes_room = size > LARGE and size > own_room().free() // 8
        if size > MOST_IN_MEMORY or takes_room:
            return DiskBlob(path)
        capture = Capture()
        with path.open("rb", buffering=0) as file:
            while os.sendfile(capture._fd, file.fileno(), None, 1 << 30):
                pass
        return capture.seal()

    def reopened(self) -> int:
        """Open the bytes again, read-only and from the start. The caller closes the descriptor.

        A program that was given an earlier one may have changed the file's mode, if it ran as the agent's own user.
        """
        os.fchmod(self.fd, 0o444)
        return os.open(f"/proc/self/fd/{self.fd}", os.O_RDONLY | os.O_CLOEXEC)

    def again(self) -> Blob:
        """Return the same bytes with an owner of their own."""
        return Blob(os.dup(self.fd), self.size)

    def pieces(self, size: int = PIECE) -> Iterator[bytes]:
        """The bytes in order, never more than `size` in memory."""
        offset = 0
        while piece := os.pread(self.fd, size, offset):
            offset += len(piece)
            yield piece

    def read(self, limit: int | None = None, *, start: int = 0) -> bytes:
        """All bytes from `start` on, or the first `limit` of them."""
        size = self.size if limit is None else min(limit, self.size)
        require_own(size)
        return os.pread(self.fd, size, start)

    def close(self) -> None:
        if self.fd >= 0:
            os.close(self.fd)
            self.fd = -1


class DiskBlob(Blob):
    """A file that is too large to hold in memory.

    Files on a disk cannot be sealed, so each run gets a nameless copy of its own. The kernel charges the copy's cached pages to the
    runner, which wrote them, and drops them when memory is short.
    """

    def __init__(self, path: Path) -> None:
        super().__init__(os.open(path, os.O_RDONLY | os.O_CLOEXEC), path.stat().st_size)
        self._path = path

    def reopened(self) -> int:
        with tempfile.TemporaryFile(dir=self._path.parent) as copy:
            offset = 0
            while sent := os.sendfile(copy.fileno(), self.fd, offset, 1 << 30):
                offset += sent
            return Blob(copy.fileno(), offset).reopened()

    def again(self) -> Blob:
        return DiskBlob(self._path)


class Blank(Blob):
    """An empty file that can be opened before it has its bytes."""

    def __init__(self) -> None:
        super().__init__(memfd_create("assize"), 0)

    def fill(self, blob: Blob) -> None:
        """Copy the bytes, which can no longer change from then on."""
        while self.size < blob.size:
            self.size += os.sendfile(self.fd, blob.fd, self.size, blob.size - self.size)
        fcntl.fcntl(self.fd, F_ADD_SEALS, SEALS)


@contextlib.contextmanager
def holding(*blobs: Blob) -> Iterator[None]:
    """Close the blobs when the block ends, however it ends."""
    try:
        yield
    finally:
        for blob in blobs:
            blob.close()
