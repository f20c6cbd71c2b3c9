"""Reduce a program to what a copy keeps: its tokens without comments, imports, names and the content of strings."""

import signal
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache
from pathlib import PurePosixPath
from typing import Any, NamedTuple, NoReturn

from pygments.lexer import Lexer
from pygments.lexers import find_lexer_class_for_filename, get_lexer_by_name
from pygments.token import Comment, Keyword, Name, Number, String

from runners.agent.rules.language_table import language_of
from runners.agent.rules.source_text import as_utf8

MAX_SOURCE_KB = 512
MAX_LEXING_SECONDS = 3
"""Of processor time. A few thousand odd lines can keep Pygments busy for minutes."""
REMINDER_SECONDS = 0.1
"""Python drops an exception that is raised while it collects garbage, so the limit's signal is repeated."""

NAME, STRING = "<name>", "<string>"
IMPORT_WORDS = frozenset({"import", "from", "package", "using", "use", "uses", "require", "open"})
"""A line that begins with one of these keywords says what the program uses, and not what it does."""
FALLBACK_LEXER = "cpp"
"""For a file whose name says nothing. It still finds words, numbers and strings."""


class Token(NamedTuple):
    """A token and its line, counted from 1. For a name or a string, `text` is a placeholder and `spelling` is what was written."""

    text: str
    spelling: str
    line: int


class NotComparable(Exception):
    """A file cannot be compared. The message says why."""


def tokens_of(source: bytes, file_name: str) -> list[Token]:
    """Return a program's tokens. Its file's name tells the language. Raises NotComparable."""
    if len(source) > MAX_SOURCE_KB << 10:
        raise NotComparable(f"it has more than {MAX_SOURCE_KB} KB")
    text = as_utf8(source)[0].decode(errors="replace")
    if "\0" in text:
        raise NotComparable("it is not a text")
    lexer = _lexer_for(PurePosixPath(file_name).suffix)
    with _time_limit():
        return _reduced(lexer, text)


@lru_cache(maxsize=100)
def _lexer_for(extension: str) -> Lexer:
    language = language_of(f"main{extension}") or language_of(f"main{extension.lower()}")
    # Pygments knows the usual extension of every language, but not `.py3` or `.cp`.
    usual_extension = language.extensions[0] if language else extension.lower()
    lexer_class = None if usual_extension == ".txt" else find_lexer_class_for_filename(f"main{usual_extension}")
    return lexer_class(stripnl=False) if lexer_class else get_lexer_by_name(FALLBACK_LEXER, stripnl=False)


def _reduced(lexer: Lexer, text: str) -> list[Token]:
    tokens: list[Token] = []
    line = 1
    previous = Token("", "", 0)
    is_in_import = False
    for kind, value in _lexed_in_time(lexer, text):
        word = value.strip()
        if word and kind not in Comment and kind not in String.Doc:
            begins_statement = line > previous.line or previous.text == ";"
            if begins_statement:
                is_in_import = kind in Keyword and word in IMPORT_WORDS
            for piece in _pieces(kind, word):
                # A lexer cuts a string at each escape.
                continues_string = piece == previous.text == STRING
                spelling = word if piece in {NAME, STRING} else piece
                if continues_string and tokens and not is_in_import:
                    spelling = tokens.pop().spelling + spelling
                previous = Token(piece, spelling, line)
                if not is_in_import:
                    tokens.append(previous)
        line += value.count("\n")
    return tokens


def _lexed_in_time(lexer: Lexer, text: str) -> Iterator[tuple[Any, str]]:
    """Yield the lexer's words. Raises NotComparable when the time is up, also in a thread that gets no signals."""
    deadline = time.thread_time() + MAX_LEXING_SECONDS
    for word in lexer.get_tokens(text):
        if time.thread_time() > deadline:
            _give_up()
        yield word


def _give_up(*_: object) -> NoReturn:
    raise NotComparable(f"reading it takes more than {MAX_LEXING_SECONDS} s")


def _pieces(kind: Any, word: str) -> list[str]:
    """Return the tokens for a word of the lexer."""
    if kind in Name:
        return [NAME]
    if kind in String:
        return [STRING]
    if kind in Keyword or kind in Number or word.isalnum():
        return [word.lower()]
    # Lexers join operators differently, depending on the spaces between them.
    return [character for character in word if not character.isspace()]


@contextmanager
def _time_limit() -> Iterator[None]:
    """Raise NotComparable in a block that takes too long, even in the middle of a word. Only the main thread gets signals."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return

    earlier_handler = signal.signal(signal.SIGVTALRM, _give_up)
    # A process inherits the signals that its parent had blocked.
    earlier_mask = signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGVTALRM})
    signal.setitimer(signal.ITIMER_VIRTUAL, MAX_LEXING_SECONDS, REMINDER_SECONDS)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.pthread_sigmask(signal.SIG_SETMASK, earlier_mask)
        signal.signal(signal.SIGVTALRM, earlier_handler)
