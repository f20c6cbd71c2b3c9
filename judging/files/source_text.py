"""PURE: bytes from strangers as text that cannot deceive or harm the reader.

Nothing here is HTML: whoever renders a piece escapes it.
"""

import re
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice

from runners.agent.rules.source_text import decode

_PICTURES = 0x2400
"""Unicode's pictures of the control characters lie in their order from here."""
MOST_PIECES = 3000
"""Lines and marked characters together: each is an element of a page, and costs its time."""
_CONTROL = re.compile(r"[\x00-\x08\x0e-\x1a]")
_PACKED = (b"PK\x03\x04", b"PK\x05\x06", b"\x1f\x8b", b"Rar!\x1a", b"7z\xbc\xaf", b"%PDF-")
_MOST_CONTROLS = 40
"""In the first thousand characters of a text. Random bytes have about 85."""


@dataclass(frozen=True, slots=True)
class Piece:
    """A run of text; `warning` names a character that would not be seen or would reorder others, shown as `text`."""

    text: str
    warning: str = ""


@dataclass(frozen=True, slots=True)
class Legible:
    """Text ready to be shown by lines. `notes` tell the reader what is odd about the bytes."""

    lines: tuple[tuple[Piece, ...], ...]
    encoding: str
    notes: tuple[str, ...] = ()
    is_cut: bool = False


def is_binary(raw: bytes) -> bool:
    """Return True for an archive, a compiled program or other bytes that are not text."""
    return raw.startswith(_PACKED) or len(_CONTROL.findall(decode(raw[:4000], whole=False)[0][:1000])) > _MOST_CONTROLS


def legible(raw: bytes, *, whole: bool = True, most: int = MOST_PIECES) -> Legible:
    """The bytes as lines of pieces. `whole` is False when they were cut, which may split a last character."""
    text, encoding, replaced = decode(raw, whole=whole)
    windows = text.count("\r\n")
    lines, is_cut = _lines(text.replace("\r\n", "\n").removesuffix("\n"), most)
    guessed = ["It is not valid UTF-8 and was read as Windows-1252."] if encoding == "windows-1252" else []
    return Legible(lines, encoding.upper(), (*guessed, *_notes(lines, replaced=replaced, windows=windows)), is_cut)


def _lines(text: str, most: int) -> tuple[tuple[tuple[Piece, ...], ...], bool]:
    """Return the first lines, with so many pieces at most, and whether any text was left out."""
    lines = []
    for line in text.split("\n", most):
        pieces = tuple(islice(_pieces(line), most + 1))
        if most:
            lines.append(pieces[:most])
        most -= len(pieces) or 1
        if most < 0:
            break
    return tuple(lines), most < 0


def _notes(lines: tuple[tuple[Piece, ...], ...], *, replaced: bool, windows: int) -> Iterator[str]:
    if replaced:
        yield "Some bytes are not valid in this encoding; they are shown as \ufffd."
    if windows:
        yield "Lines end in CR LF."
    hidden = sum(bool(piece.warning) for line in lines for piece in line)
    if hidden:
        yield f"{hidden} invisible or reordering character{'s' if hidden > 1 else ''} made visible."


def _deceives(character: str) -> bool:
    """Return whether a character hides, moves its neighbours, or is a control: everything of Unicode's category C and
    the line and paragraph separators, but the tabulator."""
    if character in "\t\ufffd":
        return False
    return unicodedata.category(character) in {"Cc", "Cf", "Cs", "Zl", "Zp"}


def _pieces(line: str) -> Iterator[Piece]:
    start = 0
    if line.replace("\t", "").isprintable():
        if line:
            yield Piece(line)
        return
    for place, character in enumerate(line):
        if _deceives(character):
            if start < place:
                yield Piece(line[start:place])
            yield _shown(character)
            start = place + 1
    if start < len(line):
        yield Piece(line[start:])


def _shown(character: str) -> Piece:
    code = ord(character)
    name = unicodedata.name(character, f"control {code:02X}")
    if code < 0x20:
        return Piece(chr(_PICTURES + code), name)
    return Piece("\u2421" if code == 0x7F else f"U+{code:04X}", name)
