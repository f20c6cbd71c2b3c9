"""Read the lines of an event feed, in the form of 2020-03 or of any later version. Numbers stay text, as in the import."""

import hashlib
import json
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from contests.features.shadow.errors import CannotFollow, Unusable
from contests.importing.contest_rules import LATEST_YEAR
from contests.importing.documents import TOO_MANY_VALUES, Record, has_too_many_values, text_of
from judging.text import duration, storable

SINGLETONS = ("contest", "state", "scoreboard")
COLLECTIONS = ("judgement-types", "languages", "problems", "groups", "organizations", "teams", "submissions", "judgements", "awards")
"""Nothing else is stored. Accounts may hold passwords."""
BAD_LINE = "line"
MAX_DOCUMENT_MB = 64
BATCH_BYTES = 1 << 18
MAX_DEPTH = 20
MAX_ID_LENGTH = 200


@dataclass(frozen=True, slots=True)
class Event:
    """New states of objects by their ids, None for a deleted one. One that `is_whole` deletes all other objects of its type."""

    type: str
    objects: dict[str, Record | None]
    is_whole: bool = False
    position: dict[str, str] = field(default_factory=dict)
    warning: str = ""


def batches_of(chunks: Iterable[bytes]) -> Iterator[list[Event]]:
    """Yield the events that each chunk completes. A last line without its line break is left out. Raises CannotFollow."""
    rest, count = bytearray(), 0
    for chunk in _small(chunks):
        rest += chunk
        if len(rest) > MAX_DOCUMENT_MB << 20:
            raise CannotFollow(f"A line of the feed has more than the limit of {MAX_DOCUMENT_MB} MB.")
        if b"\n" in chunk:
            *lines, rest = rest.split(b"\n")
            yield [_read_line(bytes(line), number) for number, line in enumerate(lines, count + 1) if line.strip()]
            count += len(lines)


def _small(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """Split long chunks. One that was compressed can hold millions of lines."""
    for chunk in chunks:
        for start in range(0, len(chunk), BATCH_BYTES):
            yield chunk[start : start + BATCH_BYTES]


def _read_line(line: bytes, number: int) -> Event:
    try:
        return _event(read_json(line))
    except Unusable as error:
        return Event(BAD_LINE, {hashlib.sha256(line).hexdigest(): {}}, warning=f"Line {number} of the feed is left out. {error.detail}")


def read_json(content: bytes) -> Any:
    """Return a document as the database can hold it. Raises Unusable."""
    if has_too_many_values(content):
        raise Unusable(f"It {TOO_MANY_VALUES}.")
    try:
        return storable_document(json.loads(content, parse_int=str, parse_float=str, parse_constant=str))
    except UnicodeError as error:
        raise Unusable("It is not in UTF-8.") from error
    except (ValueError, RecursionError) as error:
        raise Unusable(f"It is not JSON: {str(error)[:200]}.") from error


def storable_document(value: Any, depth: int = 0) -> Any:
    """Return it without passwords and without characters that the database refuses. Raises Unusable."""
    if depth > MAX_DEPTH:
        raise Unusable(f"It is nested deeper than {MAX_DEPTH} levels.")
    if isinstance(value, dict):
        return {storable(str(key)): storable_document(member, depth + 1) for key, member in value.items() if key != "password"}
    if isinstance(value, list):
        return [storable_document(item, depth + 1) for item in value]
    return storable(value) if isinstance(value, str) else value


def _event(line: Any) -> Event:
    if not isinstance(line, dict) or not text_of(line, "type"):
        raise Unusable("It is not an event with a type.")
    kind, data = "contest" if line["type"] == "contests" else line["type"], line.get("data")
    argument, token = ("since_id", text_of(line, "id")) if "op" in line else ("since_token", text_of(line, "token"))
    position = {argument: token} if token else {}
    if kind not in (*SINGLETONS, *COLLECTIONS):
        return Event(kind, {}, position=position)
    if data is None and kind in COLLECTIONS:
        return Event(kind, {_id_of(line): None}, position=position)
    objects = objects_in(kind, data)
    return Event(kind, dict.fromkeys(objects) if line.get("op") == "delete" else objects, isinstance(data, list), position)


def objects_in(kind: str, data: Any) -> dict[str, Record | None]:
    """Return one object or a list of them by id. Raises Unusable."""
    rows = data if isinstance(data, list) else [data]
    if not all(isinstance(row, dict) for row in rows):
        raise Unusable("Its data is neither an object nor a list of objects.")
    return {"" if kind in SINGLETONS else _id_of(row): row for row in rows}


def _id_of(record: Record) -> str:
    if not 0 < len(found := text_of(record, "id")) <= MAX_ID_LENGTH:
        raise Unusable(f"It needs an id of at most {MAX_ID_LENGTH} characters.")
    return found


def moment_of(record: Record, key: str) -> datetime | None:
    """Return a member that is a date and time, None if it is missing. Raises Unusable."""
    if not (text := text_of(record, key).strip()):
        return None
    with suppress(ValueError):
        if (moment := datetime.fromisoformat(text)).tzinfo and 1900 < moment.year < LATEST_YEAR:
            return moment
    raise Unusable(f"{key} must be a date and time with a time zone, such as 2026-12-18T21:00:00+01:00.")


def readable_moment(record: Record, key: str) -> datetime | None:
    """Return a date and time that we can do without; None if it is missing or malformed."""
    with suppress(Unusable):
        return moment_of(record, key)
    return None


def length_of(record: Record, key: str) -> timedelta | None:
    """Return a member that is a length of time, None if it is missing. Older versions give penalties in minutes. Raises Unusable."""
    if not (text := text_of(record, key).strip()):
        return None
    if key in {"penalty_time", "total_time"} and re.fullmatch(r"-?[0-9]{1,9}(\.0+)?", text):
        return timedelta(minutes=float(text))
    length = duration(text)
    if length is None:
        raise Unusable(f"{key} must be hours, minutes and seconds, such as 1:30:00.")
    return length


def number_of(record: Record, key: str) -> float | None:
    text = text_of(record, key)
    return float(text) if re.fullmatch(r"-?[0-9]{1,18}(\.[0-9]+)?([eE][-+]?[0-9]{1,2})?", text) else None


def records_of(record: Record, key: str) -> list[Record]:
    """Return the objects in a member that is a list."""
    rows = record.get(key)
    return [row for row in rows if isinstance(row, dict)] if isinstance(rows, list) else []
