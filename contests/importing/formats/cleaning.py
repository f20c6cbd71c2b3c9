"""Make a test that was saved on Windows what it would be on Linux. Drops and the form for writing problems share these rules."""

import codecs
from functools import partial
from typing import IO

PIECE_BYTES = 1 << 16
MARKS = (codecs.BOM_UTF8, codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE, codecs.BOM_UTF32_BE)
MAX_RETURNS = 3
"""A file that was converted to CR LF again has several CR before its LF."""


def needs_cleaning(file: IO[bytes], *, final_newline: bool) -> bool:
    """Return True for a text with a byte order mark or with other line ends than Unix's. A file with a NUL is binary."""
    has_return, piece = False, b"\n"
    if file.read(4).startswith(MARKS):
        return True
    file.seek(0)
    for piece in iter(partial(file.read, PIECE_BYTES), b""):
        if b"\0" in piece:
            return False
        has_return = has_return or b"\r" in piece
    return has_return or (final_newline and not piece.endswith(b"\n"))


def clean(original: IO[bytes], cleaned: IO[bytes], *, final_newline: bool) -> None:
    """Write a text as UTF-8 without a byte order mark, and with Unix line ends. Bytes of an unknown code page stay."""
    original.seek(0)
    encoding = marked_encoding(original.read(4))
    errors = "surrogateescape" if encoding == "utf-8-sig" else "replace"
    original.seek(0)
    waiting, last = "", "\n"
    for decoded in codecs.iterdecode(iter(partial(original.read, PIECE_BYTES), b""), encoding, errors):
        piece = waiting + decoded
        # The LF that these belong to may be in the next piece.
        kept = max(len(piece.rstrip("\r")), len(piece) - MAX_RETURNS)
        waiting = piece[kept:]
        cleaned.write(with_unix_line_ends(piece[:kept]).encode(errors=errors))
        last = piece[-1]
    cleaned.write(b"\n" * len(waiting))
    if final_newline and last not in "\r\n":
        cleaned.write(b"\n")


def marked_encoding(raw: bytes) -> str:
    """Return the encoding that a byte order mark names, else UTF-8. Only a mark counts, since a test's data can begin with a NUL."""
    if raw.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return "utf-32"
    return "utf-16" if raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig"


def with_unix_line_ends(text: str) -> str:
    """A regular expression would keep an object for each line."""
    for _ in range(MAX_RETURNS):
        text = text.replace("\r\n", "\n")
    return text.replace("\r", "\n")
