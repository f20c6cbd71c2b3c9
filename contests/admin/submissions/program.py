"""A submission's program with its syntax in colours, and what changed since another one."""

import difflib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from uuid import UUID

from django.utils.safestring import SafeString, mark_safe
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_for_filename
from pygments.lexers.special import TextLexer
from pygments.util import ClassNotFound

from judging.errors import StorageUnavailable
from judging.files import open_file
from judging.files.source_text import legible
from judging.models import Submission

MOST = 256 * 1024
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
    """The first file of a submission. `length` counts its lines; `is_cut` if there are more than the page shows."""

    name: str
    file: UUID
    length: int
    is_cut: bool
    rows: tuple[Row, ...]


def program_of(submission: Submission, other: Submission | None, *, with_gone: bool) -> Program | None:
    """Return a program with the lines marked that another one does not have; `with_gone` shows that one's own lines too."""
    source = submission.files.select_related("file").first()
    if source is None:
        return None
    text = _text(submission)
    shown = _colored(source.file_name, text)
    before = _text(other) if other else ""
    rows = _compared(before, text, shown, _colored(source.file_name, before) if with_gone else None) if before else _plain(shown)
    return Program(source.file_name, source.file_id, len(shown), source.file.size_bytes > MOST, tuple(rows))


def _text(submission: Submission) -> str:
    """Return the source; characters that hide or move others are written as their names."""
    source = submission.files.first()
    if source is None:
        return ""
    try:
        with open_file(source.file) as stream:
            lines = legible(stream.read(MOST)).lines
    except StorageUnavailable:
        return ""
    return "\n".join("".join(piece.text for piece in line) for line in lines)


def _colored(file_name: str, text: str) -> list[SafeString]:
    """Return the lines as HTML. The library escapes the text; the content policy allows classes and no styles."""
    lexer = TextLexer(stripnl=False, ensurenl=False)
    if len(text) <= MOST_COLORED:
        with suppress(ClassNotFound):
            lexer = get_lexer_for_filename(file_name, stripnl=False, ensurenl=False)
    html = highlight(text, lexer, HtmlFormatter(nowrap=True, classprefix="hl-"))
    return [mark_safe(line) for line in html.removesuffix("\n").split("\n")]


def _plain(shown: Sequence[SafeString]) -> Iterator[Row]:
    return (Row(number, line) for number, line in enumerate(shown, start=1))


def _compared(before: str, after: str, shown: Sequence[SafeString], gone: Sequence[SafeString] | None) -> Iterator[Row]:
    old, new = before.split("\n"), after.split("\n")
    if max(len(old), len(new)) > MOST_COMPARED:
        yield from _plain(shown)
        return
    for kind, old_start, old_end, start, end in difflib.SequenceMatcher(a=old, b=new).get_opcodes():
        if gone is not None and kind in ("replace", "delete"):
            yield from (Row(None, line, "gone") for line in gone[old_start:old_end])
        for place in range(start, min(end, len(shown))):
            yield Row(place + 1, shown[place], "" if kind == "equal" else "new")
