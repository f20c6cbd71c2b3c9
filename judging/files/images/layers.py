"""Files as the layer of an image: an uncompressed tar archive, written while it is sent.

The same files make the same bytes, so that a layer has one digest however often it is written.
"""

import hashlib
import tarfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from judging.files.presence import open_for_runner
from judging.files.uploads import BLOCK
from judging.models import StoredFile

_SECTOR = tarfile.BLOCKSIZE
_END = bytes(2 * _SECTOR)


@dataclass(frozen=True)
class Layer:
    """Files by their paths in the image, without the slash at the beginning. Their folders come first. `mode` is each file's."""

    content: Sequence[tuple[str, StoredFile | bytes]]
    mode: int = 0o644

    @property
    def size(self) -> int:
        """Return the length of the archive in bytes."""
        return sum(len(header) + _padded(length) for header, length, _ in self._entries()) + len(_END)

    @cached_property
    def digest(self) -> str:
        """The digest of the archive, which is also the layer's `diff_id`. Reads all files. Raises StorageUnavailable."""
        found = hashlib.sha256()
        for chunk in self.chunks():
            found.update(chunk)
        return f"sha256:{found.hexdigest()}"

    def chunks(self) -> Iterator[bytes]:
        """The archive, piece by piece. Raises StorageUnavailable."""
        for header, length, content in self._entries():
            yield header
            yield from _read(content)
            yield bytes(_padded(length) - length)
        yield _END

    def _entries(self) -> Iterator[tuple[bytes, int, StoredFile | bytes]]:
        for folder in sorted({path.rpartition("/")[0] for path, _ in self.content}):
            yield _header(f"{folder}/", 0, 0o755), 0, b""
        for path, content in self.content:
            length = len(content) if isinstance(content, bytes) else content.size_bytes
            yield _header(path, length, self.mode), length, content


def _padded(length: int) -> int:
    return -(-length // _SECTOR) * _SECTOR


def _header(path: str, length: int, mode: int) -> bytes:
    """A file's header, or a folder's when the path ends with a slash."""
    about = tarfile.TarInfo(path)
    about.size, about.mode = length, mode
    if path.endswith("/"):
        about.type = tarfile.DIRTYPE
    return about.tobuf(tarfile.PAX_FORMAT)


def _read(content: StoredFile | bytes) -> Iterator[bytes]:
    if isinstance(content, bytes):
        yield content
        return
    with open_for_runner(content) as opened:
        while chunk := opened.read(BLOCK):
            yield chunk
