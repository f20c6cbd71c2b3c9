"""Source files as editors save them, turned into the plain UTF-8 that every compiler reads."""

import re

from runners.agent.text import marked_encoding

DECLARED = re.compile(rb"\A((?:[^\n]*\n)??[ \t\f]*#[^\n]*?coding[:=][ \t]*)([-\w.]+)")
"""The comment by which Python and Ruby are told a file's encoding."""

UNMARKED = {"utf-16-le": re.compile(rb"(?:[\t-~]\0){2}"), "utf-16-be": re.compile(rb"(?:\0[\t-~]){2}")}
WINDOWS_1252 = {0xDC00 + byte: bytes([byte]).decode("cp1252", errors="ignore") or chr(byte) for byte in range(128, 256)}
"""From the bytes that UTF-8 leaves over, as `surrogateescape` gives them, to their letters."""


def as_utf8(raw: bytes) -> tuple[bytes, str]:
    """Return a source for its compiler, and the name of its encoding if that was guessed."""
    encoding = next((name for name, sign in UNMARKED.items() if sign.match(raw)), marked_encoding(raw))
    if encoding != "utf-8-sig":
        return DECLARED.sub(rb"\1utf-8", raw.decode(encoding, errors="replace").encode()), ""
    declared = DECLARED.match(raw)
    if declared and not declared[2].lower().startswith(b"utf"):
        return raw, ""
    try:
        return DECLARED.sub(rb"\1utf-8", raw.decode(encoding).encode()), ""
    except UnicodeDecodeError:
        return raw.decode(encoding, errors="surrogateescape").translate(WINDOWS_1252).encode(), "Windows-1252"
