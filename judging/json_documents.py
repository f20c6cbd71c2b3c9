"""JSON documents that the server stores and passes on without reading them: props, config, machine, extra.

They are kept as they were written. Their numbers stay text, also 1e999 and five thousand digits.

msgspec does the work. It refuses a lone surrogate anywhere, and a result must not be lost to half a character in its
log. So such a half is replaced by U+FFFD, and msgspec reads the text again.
"""

import json
import re
from collections.abc import Callable
from typing import Any, NoReturn

import msgspec

from judging.errors import OpaqueNotAnObject, OpaqueNotJson, OpaqueTooLarge

DEPTH = 128
"""The deepest nesting taken. Whoever reads a stored document recurses, so what is kept must be readable anywhere."""

DIGITS = 4300
"""The longest run of digits kept. Python's own parser reads no longer one, and a runner must not die of a document."""


_STRING = re.compile(r'"[^"\\]*(?:\\.[^"\\]*)*"', re.DOTALL)
_LONG_NUMBER = re.compile(rf"[0-9]{{{DIGITS + 1}}}")
# The closing quote is optional: a string without an end would be searched again from every escaped quote in it.
_STRING_OR_BRACKET = re.compile(rf"{_STRING.pattern}?|[\[\]{{}}]", re.DOTALL)
_STRING_OR_CONSTANT = re.compile(rf"{_STRING.pattern}?|(NaN|-?Infinity)", re.DOTALL)
_SURROGATE = re.compile(r"[\ud800-\udfff]")
# An escaped half of a character; a pair of halves that makes a whole one is told by its second group. Runs of backslashes
# are walked once, from their beginning, because an escape begins after an even number of them.
_HALF = re.compile(r"\\(?<!\\\\)((?:\\\\)*+)u(?:d[89ab][0-9a-f]{2}\\u(d[c-f][0-9a-f]{2})|d[89a-f][0-9a-f]{2})", re.IGNORECASE)
_RAW_MEMBERS = msgspec.json.Decoder(dict[str, msgspec.Raw])


class NotJson(ValueError):
    """The text is not JSON, or is nested too deeply."""


def refuse_constant(constant: str) -> NoReturn:
    raise NotJson(f"{constant} is not JSON.")


def _whole_number(text: str) -> int | float:
    """Return a long number as a float, which may be infinite. Python refuses a very long int."""
    return int(text) if len(text) < 20 else float(text)


_DECODER = json.JSONDecoder(parse_int=_whole_number, parse_constant=refuse_constant)


def members(text: str) -> dict[str, str] | None:
    """The members of a JSON object, each as its own text; None when the JSON is something else. Raises NotJson.

    Of a name that comes twice the last counts.
    """
    must_be_shallow(text)
    try:
        return {name: bytes(raw).decode() for name, raw in _read_whole(_RAW_MEMBERS.decode, text).items()}
    except msgspec.ValidationError:
        return None
    except msgspec.DecodeError as error:
        raise NotJson(str(error)) from None


def without_halves(text: str) -> str:
    """Return a JSON text with U+FFFD for each half of a character."""
    escaped = _HALF.sub(lambda found: found[0] if found[2] else f"{found[1]}\\ufffd", text)
    return _SURROGATE.sub("\ufffd", escaped)


def _read_whole[T](read: Callable[[str], T], text: str) -> T:
    """Halves are rare, so a text is searched for them only after msgspec has refused it."""
    try:
        return read(text)
    except msgspec.DecodeError, UnicodeEncodeError:
        return read(without_halves(text))


def value(text: str) -> Any:
    """Return what a JSON text says. Raises NotJson."""
    try:
        return _DECODER.decode(text)
    except ValueError as error:
        raise NotJson(str(error)) from None


def quote_constants(text: str) -> str:
    """Turn NaN and Infinity into strings. Python writes them, although they are not JSON."""
    if "NaN" not in text and "Infinity" not in text:
        return text
    return _STRING_OR_CONSTANT.sub(lambda found: f'"{found[1]}"' if found[1] else found[0], text)


def read_object(text: str) -> dict[str, Any]:
    """Return a stored JSON object, an empty one for anything else: what came from outside is never believed to be there."""
    try:
        found = json.loads(text or "{}")
    except ValueError, RecursionError:
        return {}
    return found if isinstance(found, dict) else {}


def squeezed(text: str) -> str:
    """The same JSON in compact form: no blanks, as few escapes as UTF-8 and the database need.

    Raises NotJson, also for what some reader of it could not read.
    """
    must_be_shallow(text)
    if _LONG_NUMBER.search(text) and _LONG_NUMBER.search(_STRING.sub("", text)):
        raise NotJson(f"It holds a number of more than {DIGITS} digits.")
    try:
        compact = _read_whole(lambda whole: msgspec.json.format(whole, indent=-1), text)
    except msgspec.DecodeError as error:
        raise NotJson(str(error)) from None
    if "\\u" in compact or "\\/" in compact:
        compact = _STRING.sub(_fewest_escapes, compact)
    return compact


def must_be_shallow(text: str) -> None:
    """Raise NotJson past DEPTH levels; what is no JSON may pass. Few brackets cannot be deep: they are counted first."""
    if text.count("[") + text.count("{") <= DEPTH:
        return
    depth = 0
    # One at a time: what is too deep is known after a few, however many megabytes follow.
    for found in _STRING_OR_BRACKET.finditer(text):
        met = text[found.start()]
        depth += 1 if met in "[{" else -1 if met in "]}" else 0
        if depth > DEPTH:
            raise NotJson(f"It is nested deeper than {DEPTH} levels.")


def _fewest_escapes(string: re.Match[str]) -> str:
    written = string[0]
    return json.dumps(json.loads(written), ensure_ascii=False) if "\\" in written else written


def compact(document: object, *, most_bytes: int) -> str:
    """An opaque document as it is stored: compact UTF-8 JSON text, numbers as they were written; "" for {} and None.

    `document` is JSON text (str or bytes), or a decoded value. A NUL, which the database cannot hold, stays an escape.
    Raises OpaqueNotJson, OpaqueNotAnObject, OpaqueTooLarge; the size is that of the compact form.
    """
    if document is None:
        return ""
    try:
        compact = squeezed(_text(document))
    except (ValueError, TypeError, RecursionError) as error:
        raise OpaqueNotJson(f"The document is not JSON: {error}") from None
    if not compact.startswith("{"):
        raise OpaqueNotAnObject
    if len(compact.encode()) > most_bytes:
        raise OpaqueTooLarge(f"The document is larger than {most_bytes} bytes, measured as compact UTF-8 JSON.")
    return "" if compact == "{}" else compact


def _text(document: object) -> str:
    if isinstance(document, str):
        return document
    if isinstance(document, bytes):
        return document.decode()
    return json.dumps(document, allow_nan=False)
