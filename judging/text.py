"""How text and times are written: what the database can hold, what people can read, and moments as every API writes them."""

import re
import unicodedata
from datetime import UTC, datetime, timedelta
from uuid import UUID

from runners.agent.text import listed as listed  # noqa: PLC0414 - the server takes it from here

CUT = "… [cut]"
FORMULA = re.compile(r"'*[-=+@\t\r]")
"""Exports put an apostrophe before such a cell, so that no spreadsheet runs it."""
REORDERING = frozenset("\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069\u200e\u200f\u061c")
"""Characters that would move the text beside a name."""
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_DURATION = re.compile(r"([-+]?)([0-9]{1,6}):([0-9]{2}):([0-9]{2}(?:\.[0-9]+)?)")


def identifier(text: str | None) -> UUID | None:
    """The id a text names, or None when it names none: hyphenated, as the server writes them."""
    return UUID(text) if text is not None and _UUID.fullmatch(text) else None


def storable(text: str) -> str:
    """The text with NUL and lone surrogates, which PostgreSQL refuses, replaced by U+FFFD."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace").replace("\x00", "\ufffd")


def trimmed(text: str) -> str:
    """Return a text without blanks around it, but for the indentation of the first of several lines. A line end is one character."""
    kept = storable(text).replace("\r\n", "\n").rstrip().lstrip("\n")
    return kept if "\n" in kept else kept.lstrip()


def has_control_character(text: str) -> bool:
    return any(unicodedata.category(character) in {"Cc", "Cs"} or character in REORDERING for character in text)


def cut(text: str, most_bytes: int) -> str:
    """The text, or as much of it as fits in that many UTF-8 bytes with a mark that it was cut."""
    raw = text.encode()
    if len(raw) <= most_bytes:
        return text
    room = most_bytes - len(CUT.encode())
    return raw[:room].decode(errors="ignore") + CUT


def printable(text: str) -> str:
    """The text with everything that could move a terminal's cursor or hide from the eye written as its escape."""
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in text)


def many(number: int, word: str) -> str:
    """Return how many of what: `1 job`, `2 jobs`."""
    return f"{number} {word}{'' if number == 1 else 's'}"


def roughly(seconds: float | None) -> str:
    """Return a length of time in one unit, or a dash for an unknown one."""
    if seconds is None:
        return "\N{EN DASH}"
    for least, size, unit in ((172_800, 86_400, "d"), (7200, 3600, "h"), (60, 60, "min")):
        if seconds >= least:
            return f"{int(seconds // size)} {unit}"
    return f"{max(int(seconds), 0)} s"


def instant(at: datetime) -> str:
    """UTC with exactly six fractional digits and a Z."""
    known, text = _latest[0]
    if at is not known:
        text = at.astimezone(UTC).isoformat()
        text = f"{text[:26]}Z" if len(text) == _WITH_DIGITS else f"{text[:19]}.000000Z"
        _latest[0] = at, text
    return text


_WITH_DIGITS = len("2026-03-01T09:00:07.120331+00:00")
"""Without, a time of a whole second has none. Twice as fast as asking for them always; an audit asks a lot."""
_latest: list[tuple[datetime | None, str]] = [(None, "")]
"""The last one asked for: a record's time is written in the record and in the row it leaves. One entry, set at once."""


def duration(text: str) -> timedelta | None:
    """Return the length of time that is written as 1:30:00 or -0:00:01.5, or None for another text."""
    found = _DURATION.fullmatch(text)
    if found is None:
        return None
    sign, hours, minutes, seconds = found.groups()
    length = timedelta(hours=int(hours), minutes=int(minutes), seconds=float(seconds))
    return -length if sign == "-" else length
