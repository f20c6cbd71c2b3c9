"""Find where a program's output first differs from a sample's."""

import re
from dataclasses import dataclass
from itertools import zip_longest

from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from django.utils.text import Truncator
from django.utils.translation import gettext as _

TOKEN = re.compile(r"\S+", re.ASCII)
NAMED_TOKEN = re.compile(r"\btoken ([0-9]{1,9})\b")
LONGEST_QUOTE = 40

Token = re.Match[str] | None
"""None stands for the end of the text."""


@dataclass(frozen=True, slots=True)
class Difference:
    """A sentence, and both texts as HTML with the place marked."""

    sentence: str
    expected: SafeString
    output: SafeString


def difference_of(expected: str, output: str, *, reason: str, is_cut: bool) -> Difference | None:
    """Return the first difference of an output that was rejected. None if it lies beyond what is shown.

    The runner's `reason` may name the token. That one counts, because earlier ones can differ within a tolerance, or in their case.
    """
    pairs = list(zip_longest(TOKEN.finditer(expected), TOKEN.finditer(output)))
    if named := NAMED_TOKEN.search(reason):
        pairs = pairs[max(0, int(named[1]) - 1) :][:1]
    differing = [(wanted, found) for wanted, found in pairs if _text(wanted) != _text(found)]
    if not differing:
        if is_cut:
            return None
        return Difference(_("The spaces or line breaks differ."), escape(expected), escape(output))
    wanted, found = differing[0]
    if is_cut and found is None:
        return None
    return Difference(_sentence(wanted, found), _marked(expected, wanted), _marked(output, found))


def _sentence(wanted: Token, found: Token) -> str:
    if found is None:
        return _("Your output ends too early. Expected next: %(expected)s") % {"expected": _quoted(wanted)}
    facts = {"line": found.string.count("\n", 0, found.start()) + 1, "expected": _quoted(wanted), "found": _quoted(found)}
    if wanted is None:
        return _("Line %(line)d: expected nothing more, found %(found)s") % facts
    return _("Line %(line)d: expected %(expected)s, found %(found)s") % facts


def _text(token: Token) -> str:
    return token[0] if token else ""


def _quoted(token: Token) -> str:
    return Truncator(_text(token)).chars(LONGEST_QUOTE)


def _marked(text: str, token: Token) -> SafeString:
    if token is None:
        return escape(text)
    return format_html("{}<mark>{}</mark>{}", text[: token.start()], token[0], text[token.end() :])
