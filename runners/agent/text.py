"""Text from programs, made safe to store and to send."""

import codecs

CUT = "\n[cut]"


def printable(raw: bytes | str, limit: int) -> str:
    """At most `limit` characters of valid text: no NUL (databases refuse it), no broken UTF-8, no lone surrogate."""
    text = raw.decode("utf-8", "replace") if isinstance(raw, bytes) else raw
    text = text.encode("utf-8", "replace").decode("utf-8").replace("\0", "\ufffd")
    return text if len(text) <= limit else text[: limit - len(CUT)] + CUT


def first_line(raw: bytes, limit: int = 200) -> str:
    """The first line that says something, for a reason; empty when there is none."""
    for line in raw[:8192].splitlines():
        if line.strip():
            return printable(line.strip(), limit)
    return ""


def marked_encoding(raw: bytes) -> str:
    """Return the encoding that a file's byte order mark names, else UTF-8. Decoding with it drops the mark."""
    if raw.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return "utf-32"
    return "utf-16" if raw.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig"
