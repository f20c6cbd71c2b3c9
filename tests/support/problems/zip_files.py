"""ZIP files written field by field, so that they can state what is not true."""

import bz2
import io
import lzma
import struct
import zipfile
import zlib
from dataclasses import dataclass, replace
from functools import cache

import openpyxl

MB = 1 << 20
METHODS = {"stored": zipfile.ZIP_STORED, "deflate": zipfile.ZIP_DEFLATED, "bzip2": zipfile.ZIP_BZIP2, "lzma": zipfile.ZIP_LZMA}
LZMA_END_MARK, UTF_8 = 0x2, 0x800


@dataclass(frozen=True)
class Entry:
    packed: bytes = b""
    size: int = 0
    checksum: int = 0
    method: int = zipfile.ZIP_STORED
    flags: int = UTF_8
    mode: int = 0o100644
    extra: bytes = b""

    def stating(self, content):
        """Return this entry with the size and checksum of other content."""
        return replace(self, size=len(content), checksum=zlib.crc32(content))


def entry(content, method="deflate", *, times=1):
    content = content.encode(errors="surrogateescape") if isinstance(content, str) else content
    header, packer = _packer(method)
    pieces, checksum = [header], 0
    for _ in range(times):
        pieces.append(packer.compress(content) if packer else content)
        checksum = zlib.crc32(content, checksum)
    pieces.append(packer.flush() if packer else b"")
    flags = UTF_8 | (LZMA_END_MARK if method == "lzma" else 0)
    return Entry(b"".join(pieces), len(content) * times, checksum, METHODS[method], flags)


def _packer(method):
    if method == "lzma":
        header = struct.pack("<BBHBI", 9, 4, 5, 0x5D, 1 << 16)
        return header, lzma.LZMACompressor(lzma.FORMAT_RAW, filters=[{"id": lzma.FILTER_LZMA1, "preset": 0, "dict_size": 1 << 16}])
    if method == "bzip2":
        return b"", bz2.BZ2Compressor()
    return b"", zlib.compressobj(wbits=-15) if method == "deflate" else None


@cache
def zeros(megabytes, method="bzip2"):
    return entry(bytes(MB), method, times=megabytes)


def zip_file(files, *, shared=False):
    """Return a ZIP of texts, bytes and entries by their names. With `shared`, all names lead to the first entry's bytes."""
    body, listing = io.BytesIO(), io.BytesIO()
    for name, content in files.items():
        one = content if isinstance(content, Entry) else entry(content)
        raw_name = name.encode(errors="surrogateescape")
        common = struct.pack("<5H3IH", 20, one.flags, one.method, 0, 33, one.checksum, len(one.packed), one.size, len(raw_name))
        place = 0 if shared else body.tell()
        if place == body.tell():
            body.write(b"PK\3\4" + common + b"\0\0" + raw_name + one.packed)
        listing.write(
            b"PK\1\2\x14\3" + common + struct.pack("<4H2I", len(one.extra), 0, 0, 0, one.mode << 16, place) + raw_name + one.extra
        )
    count = min(len(files), 0xFFFF)
    end = b"PK\5\6" + struct.pack("<4H2IH", 0, 0, count, count, listing.tell(), body.tell(), 0)
    return body.getvalue() + listing.getvalue() + end


def workbook_files(*rows):
    """Return the files inside a workbook with these rows."""
    book, content = openpyxl.Workbook(), io.BytesIO()
    for row in rows:
        book.active.append(row)
    book.save(content)
    with zipfile.ZipFile(content) as archive:
        # Its properties hold the present time.
        return {name: archive.read(name).decode() for name in archive.namelist() if name != "docProps/core.xml"}
