"""A submission's program with its syntax in colours, and what changed since another one."""

import difflib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from django.utils.safestring import SafeString, mark_safe
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_for_filename
from pygments.lexers.special import TextLexer
from pygments.util import ClassNotFound

from contests.admin.shared.html import with_warnings
from judging.files.file_responses import Shown, shown
from judging.files.source_text import Legible
from judging.models import Submission

MOST_COLORED = 32 * 1024
"""Characters: the colours of 256,000 take seconds, at each look."""
MOST_COMPARED = 3000
"""Lines: finding what changed takes the square of their number at worst."""


@dataclass(frozen=True, slots=True)
class Row:
    """A line in colours. `number` is None for one that only the other program has; `mark` is new, gone or empty."""

    number: int | None
    text: SafeString
    mark: str = ""


@dataclass(frozen=True, slots=True)
class Program:
    """The first file of a submission."""

    source: Shown
    rows: tuple[Row, ...]


def program_of(submission: Submission, other: Submission | None, *, with_gone: bool) -> Program | None:
    """Return a program with the lines marked that another one does not have; `with_gone` shows that one's own lines too."""
    first, others = submission.files.first(), other.files.first() if other else None
    if first is None or (source := shown(first.file)).text is None:
        return None
    lines = _colored(first.file_name, source.text)
    if others is None or (before := shown(others.file).text) is None:
        return Program(source, tuple(_plain(lines)))
    return Program(source, tuple(_compared(before, source.text, lines, _colored(first.file_name, before) if with_gone else None)))


def _colored(file_name: str, source: Legible) -> list[SafeString]:
    """Return the lines as HTML, which the library escapes. A line with invisible characters has these marked instead."""
    text = "".join("".join(piece.text for piece in line) + "\n" for line in source.lines)
    lexer = TextLexer(stripnl=False, ensurenl=False)
    if len(text) <= MOST_COLORED:
        with suppress(ClassNotFound):
            lexer = get_lexer_for_filename(file_name, stripnl=False, ensurenl=False)
    html = highlight(text, lexer, HtmlFormatter(nowrap=True, classprefix="hl-"))
    lines = zip(source.lines, html.split("\n"), strict=False)
    return [with_warnings(pieces) if any(piece.warning for piece in pieces) else mark_safe(line) for pieces, line in lines]


def _plain(lines: Sequence[SafeString]) -> Iterator[Row]:
    return (Row(number, line) for number, line in enumerate(lines, start=1))


def _compared(before: Legible, after: Legible, lines: Sequence[SafeString], gone: Sequence[SafeString] | None) -> Iterator[Row]:
    old, new = before.lines, after.lines
    if max(len(old), len(new)) > MOST_COMPARED:
        yield from _plain(lines)
        return
    for kind, old_start, old_end, start, end in difflib.SequenceMatcher(a=old, b=new).get_opcodes():
        if gone is not None and kind in ("replace", "delete"):
            yield from (Row(None, line, "gone") for line in gone[old_start:old_end])
        for place in range(start, min(end, len(lines))):
            yield Row(place + 1, lines[place], "" if kind == "equal" else "new")
