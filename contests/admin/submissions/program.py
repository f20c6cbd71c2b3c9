"""A submission's program with its syntax in colours, and what changed since another one."""

import json
import subprocess
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache

from django.utils.safestring import SafeString, mark_safe
from pygments.lexers import find_lexer_class_for_filename
from pygments.lexers.special import TextLexer

from contests.admin.submissions import highlighter
from judging.files.file_responses import Shown, shown
from judging.files.source_text import Legible
from judging.markup.pieces import with_warnings
from judging.models import Submission

MOST_COLORED = 32 * 1024
"""Characters: more would use up the highlighter's time."""
Change = tuple[str, int, int, int, int]
"""An opcode of difflib."""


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
    is_compared: bool


def program_of(submission: Submission, other: Submission | None, *, with_gone: bool) -> Program | None:
    """Return a program with the lines marked that another one does not have; `with_gone` shows that one's own lines too."""
    first, others = submission.files.first(), other.files.first() if other else None
    if first is None or (source := shown(first.file)).text is None or source.is_binary:
        return None
    before = shown(others.file).text if others else None
    try:
        changes, colored = _highlighted(first.file_name, _texts(source.text), _texts(before) if before else ())
    except OSError:  # the machine cannot start a process now
        changes, colored = [], []
    lines = _as_html(source.text, colored)
    gone = _as_html(before, []) if before and with_gone else []
    return Program(source, tuple(_rows(changes or [("equal", 0, 0, 0, len(lines))], lines, gone)), is_compared=bool(changes))


def plain_rows(source: Shown) -> tuple[Row, ...]:
    """Return the lines of a file without colours. A file that is not text has none."""
    lines = source.text.lines if source.text else ()
    return tuple(Row(number, with_warnings(pieces)) for number, pieces in enumerate(lines, start=1))


def _texts(source: Legible) -> tuple[str, ...]:
    return tuple("".join(piece.text for piece in line) for line in source.lines)


@lru_cache(maxsize=32)
def _highlighted(file_name: str, lines: tuple[str, ...], before: tuple[str, ...]) -> tuple[list[Change], list[str]]:
    """Return the differences and the coloured lines. What the highlighter did not finish in its time is empty."""
    lexer = (find_lexer_class_for_filename(file_name) if sum(map(len, lines)) <= MOST_COLORED else None) or TextLexer
    if lexer is TextLexer and not before:
        return [], []
    task = json.dumps({"lexer": (lexer.__module__, lexer.__name__), "lines": lines, "before": before})
    ended = subprocess.run([sys.executable, "-P", highlighter.__file__], input=task, stdout=subprocess.PIPE, text=True, check=False)
    changes, colored, *_ = [*ended.stdout.split("\n")[:-1], "[]", "[]"]
    return json.loads(changes), json.loads(colored)


def _as_html(source: Legible, colored: Sequence[str]) -> list[SafeString]:
    """Return the lines as HTML. Pygments has escaped the coloured ones. A line with invisible characters has these marked instead."""
    if len(colored) != len(source.lines):
        return [with_warnings(pieces) for pieces in source.lines]
    lines = zip(source.lines, colored, strict=True)
    return [with_warnings(pieces) if any(piece.warning for piece in pieces) else mark_safe(line) for pieces, line in lines]


def _rows(changes: Sequence[Change], lines: Sequence[SafeString], gone: Sequence[SafeString]) -> Iterator[Row]:
    for kind, old_start, old_end, start, end in changes:
        if kind in ("replace", "delete"):
            yield from (Row(None, line, "gone") for line in gone[old_start:old_end])
        for place in range(start, end):
            yield Row(place + 1, lines[place], "" if kind == "equal" else "new")
