"""The one reader of other people's ZIP files, for runners and server. It bounds entries, depth and what is really unpacked.

`zipfile` only reads the list of entries. Its own unpacking is not safe: it expands all that it has read of bzip2 or LZMA at once, and
cuts an entry at its stated size without a word. Here an entry comes in small pieces, and must have exactly its stated size. A caller
can therefore apply its limits to `file_size` before it reads.
"""

import errno
import io
import lzma
import os
import struct
import zipfile
import zlib
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import IO, Any, Protocol

from runners.agent.rules.sizes import MB, megabytes


def _if_available(module: str) -> Any:
    try:
        return import_module(module)
    except ImportError:
        return None


# Python can be built without these, and has zstd only from 3.14 on.
bz2 = _if_available("bz2")
zstd = _if_available("compression.zstd")

MAX_ENTRIES = 250_000
"""Files and folders, also hidden ones: a repository's history, or a Mac's copy of every name."""
MAX_DEPTH = 40
LIST_BYTES_PER_ENTRY = 256
"""The list of entries is read at once. It may have this average size for each entry that is allowed."""
MAX_LZMA_DICTIONARY = 256 * MB
PIECE = 1 << 18

OF_THE_MACHINE = frozenset({errno.ENOSPC, errno.EDQUOT, errno.EIO, errno.EROFS, errno.EMFILE, errno.ENFILE})
"""Errors that are not the archive's fault."""

_DAMAGE: tuple[type[Exception], ...] = (
    *(zipfile.BadZipFile, zlib.error, lzma.LZMAError, struct.error),
    *(EOFError, RuntimeError, OSError, ValueError, OverflowError),
)
if zstd:
    _DAMAGE += (zstd.ZstdError,)

_LISTED_ENTRY = b"PK\1\2"
_LOCAL_HEADER = struct.Struct("<4s2xH18xHH")
"""The signature, the flags, and the lengths of the name and of the extra field. The packed bytes follow these two."""
_LZMA_HEADER = struct.Struct("<2xHBI")
"""The length of the next two fields; one byte that holds the parameters pb, lp and lc; the size of the dictionary."""
_ENCRYPTED = 0x1
_LZMA_HAS_END_MARK = 0x2
_UTF_8 = 0x800
_ZIP_ZSTANDARD = 93


class BadArchive(Exception):
    """An archive or one of its entries cannot be read. The text names the cause, in lower case and without a full stop."""


class TooLarge(BadArchive):
    """An archive or one of its entries is over a limit."""


def is_archive(source: Path | IO[bytes]) -> bool:
    """Return whether this is a ZIP file at all. Leaves a stream at its beginning."""
    try:
        return zipfile.is_zipfile(source)
    except (zipfile.BadZipFile, ValueError):
        return True  # one part of a split archive, or one whose list lies before its beginning: `open_archive` says so
    finally:
        if not isinstance(source, Path):
            source.seek(0)


@contextmanager
def open_archive(source: Path | IO[bytes], *, max_entries: int = MAX_ENTRIES) -> Iterator["Archive"]:
    """Read the list of entries. Raises BadArchive, and OSError if the file cannot be opened or the machine fails."""
    with ExitStack() as stack:
        file = stack.enter_context(source.open("rb")) if isinstance(source, Path) else source
        with _explained(), zipfile.ZipFile(_ListGuard(file, max_entries)) as listed:
            entries = listed.infolist()
        _check_tree(entries, max_entries)
        # Entries that share their packed bytes would let a small file cost any amount of work.
        if sum(entry.compress_size for entry in entries) > file.seek(0, os.SEEK_END):
            raise BadArchive("its entries overlap, or a part of it is missing")
        yield Archive(file, entries)


@dataclass(frozen=True, slots=True)
class Archive:
    """An open ZIP file. Reading an entry raises BadArchive, or OSError if the machine fails."""

    file: IO[bytes]
    entries: list[zipfile.ZipInfo]

    def read(self, entry: zipfile.ZipInfo, *, limit: int) -> bytes:
        """Return an entry's bytes. Raises TooLarge if it has more than `limit`."""
        if entry.file_size > limit:
            raise TooLarge(f"it has more than the limit of {megabytes(limit)}")
        return b"".join(self.pieces(entry))

    def open(self, entry: zipfile.ZipInfo) -> IO[bytes]:
        """Return an entry as a stream that can be read once."""
        return io.BufferedReader(_Stream(self.pieces(entry)))

    def pieces(self, entry: zipfile.ZipInfo) -> Iterator[bytes]:
        """Yield an entry's bytes, never more than its stated size. The checksum is compared after the last piece."""
        size = checksum = 0
        with _explained():
            for piece in filter(None, self._unpacked(entry)):
                size += len(piece)
                if size > entry.file_size:
                    raise BadArchive(f"it holds more than the {entry.file_size:,} bytes that the ZIP states")
                checksum = zlib.crc32(piece, checksum)
                yield piece
        if size < entry.file_size:
            raise BadArchive("it ends too early")
        if checksum != entry.CRC:
            raise BadArchive("its checksum (CRC) is wrong")

    def _unpacked(self, entry: zipfile.ZipInfo) -> Iterator[bytes]:
        if entry.flag_bits & _ENCRYPTED:
            raise BadArchive("it is encrypted; make a ZIP file without a password")
        packed = self._packed(entry)
        # Some tools name a method for an empty file, and store nothing.
        if entry.compress_type == zipfile.ZIP_STORED or not entry.compress_size:
            return packed
        if entry.compress_type == zipfile.ZIP_DEFLATED:
            return _inflated(packed)
        if entry.compress_type == zipfile.ZIP_BZIP2 and bz2:
            return _decompressed(packed, bz2.BZ2Decompressor())
        if entry.compress_type == zipfile.ZIP_LZMA:
            return _from_lzma(packed, entry)
        if entry.compress_type == _ZIP_ZSTANDARD and zstd:
            return _decompressed(packed, zstd.ZstdDecompressor())
        raise BadArchive(f"it is packed with an unusual method (number {entry.compress_type}); make an ordinary ZIP (Deflate)")

    def _packed(self, entry: zipfile.ZipInfo) -> Iterator[bytes]:
        header = self._bytes_at(entry.header_offset, _LOCAL_HEADER.size)
        signature, flags, name_length, extra_length = _LOCAL_HEADER.unpack(header)
        if signature != b"PK\3\4":
            raise BadArchive("it is not where the ZIP says")
        # Other programs would read such an entry differently or not at all.
        name = self._bytes_at(entry.header_offset + _LOCAL_HEADER.size, name_length)
        if name.decode("utf-8" if flags & _UTF_8 else "cp437") != entry.orig_filename:
            raise BadArchive("the ZIP gives it two different names")
        start = entry.header_offset + _LOCAL_HEADER.size + name_length + extra_length
        end = start + entry.compress_size
        for place in range(start, end, PIECE):
            yield self._bytes_at(place, min(PIECE, end - place))

    def _bytes_at(self, place: int, size: int) -> bytes:
        """Seek each time, because several entries can be open at once."""
        self.file.seek(place)
        content = self.file.read(size)
        if len(content) < size:
            raise BadArchive("it ends too early")
        return content


@contextmanager
def _explained() -> Iterator[None]:
    """Turn the libraries' many exceptions into BadArchive. A failing disk is not the archive's fault."""
    try:
        yield
    except _DAMAGE as error:
        if isinstance(error, OSError) and error.errno in OF_THE_MACHINE:
            raise
        cause = str(error)[:200].rstrip(".")
        raise BadArchive(f"it is damaged ({cause})") from error


class _ListGuard:
    """A file for `zipfile` that refuses too long a list of entries, before an object is made for each."""

    def __init__(self, file: IO[bytes], max_entries: int) -> None:
        self._file = file
        self._max_entries = max_entries

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        return self._file.seek(offset, whence)

    def tell(self) -> int:
        return self._file.tell()

    def read(self, size: int = -1) -> bytes:
        """Return the next bytes. Without a size, `zipfile` asks only for the last 64 KB."""
        limit = self._max_entries * LIST_BYTES_PER_ENTRY
        if size > limit:
            raise TooLarge(f"its list of files has more than the limit of {megabytes(limit)}")
        content = self._file.read(size)
        if content.startswith(_LISTED_ENTRY) and content.count(_LISTED_ENTRY) > self._max_entries:
            raise _too_many(self._max_entries)
        return content


def _too_many(max_entries: int) -> TooLarge:
    return TooLarge(f"it has more than the limit of {max_entries:,} files and folders")


def _check_tree(entries: Iterable[zipfile.ZipInfo], max_entries: int) -> None:
    """Bound the depth, and count the folders too that only the names of files imply."""
    count = 0
    previous: list[str] = []
    for name in sorted(entry.orig_filename.replace("\\", "/") for entry in entries):
        parts = name.strip("/").split("/")
        if len(parts) > MAX_DEPTH:
            raise TooLarge(f"it has more than the limit of {MAX_DEPTH} folders inside each other")
        count += len(parts) - shared_length(previous, parts)
        if count > max_entries:
            raise _too_many(max_entries)
        previous = parts


def shared_length(one: list[str], other: list[str]) -> int:
    """Return the number of parts with which both paths begin."""
    for place, (left, right) in enumerate(zip(one, other, strict=False)):
        if left != right:
            return place
    return min(len(one), len(other))


class _Decompressor(Protocol):
    """The common interface of `bz2`, `lzma` and `zstd`."""

    @property
    def eof(self) -> bool: ...

    @property
    def needs_input(self) -> bool: ...

    def decompress(self, data: bytes, max_length: int) -> bytes: ...


def _decompressed(packed: Iterable[bytes], decompressor: _Decompressor) -> Iterator[bytes]:
    for chunk in packed:
        yield decompressor.decompress(chunk, PIECE)
        while not (decompressor.eof or decompressor.needs_input):
            yield decompressor.decompress(b"", PIECE)
        if decompressor.eof:
            return


def _inflated(packed: Iterable[bytes]) -> Iterator[bytes]:
    inflater = zlib.decompressobj(-zlib.MAX_WBITS)
    for chunk in packed:
        piece = inflater.decompress(chunk, PIECE)
        yield piece
        while len(piece) == PIECE and not inflater.eof:
            piece = inflater.decompress(inflater.unconsumed_tail, PIECE)
            yield piece
        if inflater.eof:
            return


def _from_lzma(packed: Iterator[bytes], entry: zipfile.ZipInfo) -> Iterator[bytes]:
    first = next(packed)
    properties_length, coder, stated_dictionary = _LZMA_HEADER.unpack_from(first)
    if properties_length != 5:
        raise BadArchive("its LZMA header is damaged")
    # The dictionary is held in memory, and a header can ask for 4 GB. No entry needs one that is larger than itself.
    dictionary = min(stated_dictionary, entry.file_size)
    if dictionary > MAX_LZMA_DICTIONARY:
        raise TooLarge(f"LZMA would take more than {megabytes(MAX_LZMA_DICTIONARY)} of memory for it; make an ordinary ZIP (Deflate)")
    position_bits, literal_bits = divmod(coder, 45)
    literal_position_bits, literal_context_bits = divmod(literal_bits, 9)
    options = {"dict_size": dictionary, "pb": position_bits, "lp": literal_position_bits, "lc": literal_context_bits}
    decompressor = lzma.LZMADecompressor(lzma.FORMAT_RAW, filters=[{"id": lzma.FILTER_LZMA1, **options}])
    pieces = _decompressed(chain([first[_LZMA_HEADER.size :]], packed), decompressor)
    if entry.flag_bits & _LZMA_HAS_END_MARK:
        return pieces
    return _cut(pieces, entry.file_size)


def _cut(pieces: Iterable[bytes], size: int) -> Iterator[bytes]:
    """End a stream that has no end mark at its stated size. Its last bits can decode to further bytes."""
    for piece in pieces:
        yield piece[:size]
        size -= len(piece)
        if size <= 0:
            return


class _Stream(io.RawIOBase):
    """Pieces as a file."""

    def __init__(self, pieces: Iterator[bytes]) -> None:
        self._pieces = pieces
        self._rest = memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if not self._rest:
            self._rest = memoryview(next(self._pieces, b""))
        size = min(len(buffer), len(self._rest))
        buffer[:size] = self._rest[:size]
        self._rest = self._rest[size:]
        return size
