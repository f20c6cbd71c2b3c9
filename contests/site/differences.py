"""Say in a learner's words where an output differs from the expected one. The runner only names the number of the token."""

import re
from itertools import islice, takewhile
from typing import NamedTuple

from django.utils.translation import gettext as _

RUNNERS_REASON = re.compile(r"token ([0-9]{1,12}) (is wrong|is missing|is one too many|has other whitespace before it)")
TOKEN = re.compile(r"\S+", re.ASCII)
PROMPT = re.compile(r"[^\W\d_]{2}[^\n?:]{0,80}[?:]")
"""Such as that of input("Number? "), which is part of the output."""
LONGEST_TOKEN = 60
"""So many characters of a token are quoted."""
CONTEXT = 20
"""So many equal characters of a long token are quoted before the first one that differs."""


class Excerpt(NamedTuple):
    """The beginning of an input or output. `is_cut` if there is more."""

    text: str
    is_cut: bool = False


class Token(NamedTuple):
    """A word or number in an output, and the number of its line."""

    text: str
    line: int


def explain(reason: str, *, expected: Excerpt | None, output: Excerpt) -> str:
    """Return the runner's reason for a failed test, with the tokens themselves where the reader has both texts."""
    named = RUNNERS_REASON.fullmatch(reason)
    if named is None:
        return reason
    number, kind = int(named[1]), named[2]
    wanted = _token(expected, number) if expected else None
    found = _token(output, number)
    if kind == "is wrong" and wanted and found and wanted.text != found.text:
        shown_wanted, shown_found = _around_difference(wanted.text, found.text)
        words = _("Expected %(expected)s, found %(found)s in line %(line)d of your output.")
        words %= {"expected": shown_wanted, "found": shown_found, "line": found.line}
        if expected and PROMPT.match(output.text) and not PROMPT.match(expected.text):
            words += " " + _("Print only the result, without a question or a label before it.")
        return words
    if kind == "is missing" and wanted:
        words = _("Expected %(expected)s, but your output ends before that.")
        if number == 1:
            words = _("Expected %(expected)s, but your program wrote nothing.")
        return words % {"expected": _shortened(wanted.text)}
    if kind == "is one too many" and found:
        words = _("Expected nothing more, found %(found)s in line %(line)d of your output.")
        return words % {"found": _shortened(found.text), "line": found.line}
    if kind == "has other whitespace before it":
        return _("The spaces or line breaks before word %(number)d of your output differ from the expected ones.") % {"number": number}
    return _("Your output differs from the expected one at word %(number)d.") % {"number": number}


def _token(excerpt: Excerpt, number: int) -> Token | None:
    """Return the token with this number, from 1. None if the excerpt does not have all of it."""
    match = next(islice(TOKEN.finditer(excerpt.text), max(number - 1, 0), None), None)
    if match is None or (excerpt.is_cut and match.end() == len(excerpt.text)):
        return None
    return Token(match[0], excerpt.text.count("\n", 0, match.start()) + 1)


def _around_difference(wanted: str, found: str) -> tuple[str, str]:
    """Shorten two tokens so that the place where they differ stays visible."""
    pairs = zip(wanted, found, strict=False)
    equal = len(list(takewhile(lambda pair: pair[0] == pair[1], pairs)))
    if equal < LONGEST_TOKEN - CONTEXT:
        return _shortened(wanted), _shortened(found)
    start = equal - CONTEXT
    return f"…{_shortened(wanted[start:])}", f"…{_shortened(found[start:])}"


def _shortened(token: str) -> str:
    return token if len(token) <= LONGEST_TOKEN else f"{token[:LONGEST_TOKEN]}…"
