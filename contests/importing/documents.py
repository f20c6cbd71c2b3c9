"""Read a contest's JSON and YAML files. Numbers and times stay the text that was written: 0123 may be a password."""

import json
from collections.abc import Mapping
from typing import Any

from contests.errors import PackageRefused
from judging.text import storable
from runners.agent.errors import Invalid
from runners.agent.rules.yaml_documents import parse_yaml

Record = Mapping[str, Any]
MAX_JSON_VALUES = 2_000_000
"""Python needs about 80 bytes for a value that JSON writes in three."""
TOO_MANY_VALUES = f"has more than the limit of {MAX_JSON_VALUES:,} values"


def has_too_many_values(content: bytes) -> bool:
    """Return True for JSON that would fill the memory. Each value but the first follows a comma or an opening bracket."""
    return sum(content.count(sign) for sign in b",[{") > MAX_JSON_VALUES


def parse(text: str, name: str) -> Any:
    """Return the document. Raises PackageRefused."""
    content = text.encode(errors="replace")
    if has_too_many_values(content):
        raise PackageRefused(f"{name} {TOO_MANY_VALUES}.")
    try:
        return json.loads(text, parse_int=str, parse_float=str)
    except (ValueError, RecursionError) as error:
        if name.lower().endswith(".json"):
            raise PackageRefused(f"{name} is not JSON: {str(error)[:200]}.") from error
    try:
        return parse_yaml(content, name, as_text=True)
    except Invalid as error:
        raise PackageRefused(_without_quotes(error, name)) from error


def _without_quotes(error: Invalid, name: str) -> str:
    """Return where the YAML is wrong. PyYAML's own message quotes the line, which may hold a password."""
    mark = getattr(error.__cause__, "problem_mark", None)
    if mark is None:
        return "; ".join(error.faults)
    place = f"line {mark.line + 1}, column {mark.column + 1}"
    return f"{name}: not readable YAML at {place}. Check the indentation, and put a value that begins with a sign such as @ in quotes."


def records(document: Any, name: str) -> list[Record]:
    """Return a document that is a list of objects. Raises PackageRefused for any other."""
    rows = document or []
    if not isinstance(rows, list) or not all(isinstance(row, Mapping) for row in rows):
        raise PackageRefused(f"{name} must hold a list of objects.")
    return rows


def text_of(record: Record, *keys: str) -> str:
    """Return the first of these members that has a text, as the database can hold it."""
    return next((storable(record[key]) for key in keys if isinstance(record.get(key), str) and record[key]), "")


def is_set(record: Record, key: str) -> bool:
    return record.get(key) is True or text_of(record, key).lower() in {"true", "yes", "on", "1"}
