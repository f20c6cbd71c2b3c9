"""Source files as editors save them, turned into the plain UTF-8 that every compiler reads."""

import codecs
import re
from contextlib import suppress

DECLARED = re.compile(rb"\A((?:[^\n]*\n)??[ \t\f]*#[^\n]*?coding[:=][ \t]*)([-\w.]+)")
"""The comment by which Python and Ruby are told a file's encoding."""

DECLARABLE = ("cp", "iso8859", "koi8", "mac", "gb", "big5", "euc", "shift_jis")
"""Python also has codecs, such as unicode_escape, that would show other text than was written."""

MARKS = {name: "\ufeff".encode(name) for name in ("utf-8", "utf-32-le", "utf-32-be", "utf-16-le", "utf-16-be")}
UNMARKED = {"utf-16-le": re.compile(rb"(?:[\t-~]\0){2}"), "utf-16-be": re.compile(rb"(?:\0[\t-~]){2}")}
WINDOWS_1252 = {0xDC00 + byte: bytes([byte]).decode("cp1252", errors="ignore") or chr(byte) for byte in range(128, 256)}
"""From the bytes that UTF-8 leaves over, as `surrogateescape` gives them, to their letters."""


def as_utf8(raw: bytes) -> tuple[bytes, str]:
    """Return a source for its compiler, and the name of its encoding if that was guessed."""
    declared = DECLARED.match(raw)
    if declared and not declared[2].lower().startswith(b"utf"):
        return raw, ""
    text, encoding, _ = decode(raw)
    if encoding == "windows-1252":
        return text.encode(), "Windows-1252"
    return DECLARED.sub(rb"\1utf-8", text.encode()), ""


def decode(raw: bytes, *, whole: bool = True) -> tuple[str, str, bool]:
    """Return a source's text, its encoding's name, and whether bytes had to be replaced.

    `whole` is False when the bytes were cut, which may split a last character.
    """
    encoding = _encoding(raw)
    body = raw.removeprefix(MARKS.get(encoding, b""))
    with suppress(UnicodeError):
        return codecs.getincrementaldecoder(encoding)().decode(body, whole), encoding, False
    if encoding == "utf-8":
        # A program must not be refused for a comment in another code page.
        return body.decode(errors="surrogateescape").translate(WINDOWS_1252), "windows-1252", False
    return body.decode(encoding, "replace"), encoding, True


def _encoding(raw: bytes) -> str:
    found = [name for name, mark in MARKS.items() if raw.startswith(mark)]
    found += [name for name, sign in UNMARKED.items() if sign.match(raw)]
    if declared := DECLARED.match(raw[:1000]):
        written = declared[2].decode()
        with suppress(LookupError):
            name = codecs.lookup(written).name
            if name.startswith(DECLARABLE) and declared[2].decode(name, "replace") == written:
                found.append(name)
    return next(iter(found), "utf-8")
