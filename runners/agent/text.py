"""Text from files and programs, made safe to store and to send."""

import json
from collections.abc import Iterable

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


def unicode_encoding(raw: bytes) -> str:
    """Return UTF-8, UTF-16 or UTF-32, as a file's first bytes say. Decoding with it drops a byte order mark."""
    # Python's manual does not describe this function, so a test pins what it does.
    return json.detect_encoding(raw)


def listed(names: Iterable[str], *, most: int = 5) -> str:
    """Return "A, B and C", each name once. More than `most` are counted."""
    words = list(dict.fromkeys(names))
    if len(words) > most:
        words = [*words[:most], f"{len(words) - most} more"]
    if len(words) < 2:
        return "".join(words)
    return f"{', '.join(words[:-1])} and {words[-1]}"
