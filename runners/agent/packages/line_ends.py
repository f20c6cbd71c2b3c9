"""Warnings about tests that were saved on Windows or copied from a web page. Programs get their bytes unchanged, and may fail on them."""

import re
from collections.abc import Iterator
from pathlib import Path

from runners.agent.rules.findings import warning
from runners.agent.rules.validation import first_names

TESTS = ("tests/*", "data/sample/**/*", "data/secret/**/*")
END_BYTES = 1 << 16
MARKS = (b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff")
UNMARKED_UTF_16 = re.compile(rb"(?:[\t-~]\0){2,8}(?:\Z|[\t-~]\0)|(?:\0[\t-~]){2,8}(?:\Z|\0[\t-~])")
LOOKALIKES = {
    "a no-break space or another special space": re.compile("[\u00a0\u2000-\u200a\u202f\u3000]"),
    "an invisible character": re.compile("[\u00ad\u200b-\u200f\u2028-\u202e\u2060\ufeff]"),
    "a minus sign that is not the keyboard's": re.compile(r"\u2212|(?<!\w)[\u2010-\u2013][0-9]"),
    "letters that are not in UTF-8": re.compile("[\udc80-\udcff]"),
}
CR_LF = "Windows line ends (CR LF)"
NUMBERS_AND_SPACE = b"0123456789.- \t\r\n"
DIGITS_AS_TEXT = re.compile(rb"(?<![0-9.])(?:[0-9]{20}|0[0-9])|[.-](?![0-9])")
SETTINGS = ("*.yaml", "*.yml", "*.ini", "data/**/*.yaml")
OTHER_COMPARISON = re.compile(rb"space_change_sensitive|checker|interactor|special_")
NO_SETTING = re.compile(rb"""(?m)^[ \t]*#.*|^special_\w+ ?= ?['"]{0,2}\r?$""")
"""The format's template explains every option in comments, and DOMjudge exports empty keys."""

CUT_BYTES = 3
"""So many can be a part of a character, where only a part of a file is read."""


def saved_on_windows(root: Path) -> Iterator[str]:
    """Yield a note for each sign that tests of the package at `root` show, with their names."""
    found: dict[str, list[str]] = {}
    space_counts = _space_may_count(root)
    for path in sorted(path for pattern in TESTS for path in root.glob(pattern)):
        if path.suffix in {".in", ".ans", ".out"} and path.is_file():
            head, tail = _both_ends(path)
            is_input = path.suffix == ".in"
            ends_count = not _has_only_numbers(head, tail) if is_input else space_counts
            for sign in _signs_in(head, tail):
                if sign != CR_LF or ends_count:
                    found.setdefault(sign, []).append(str(path.relative_to(root)))
    for sign, names in found.items():
        text = f"right programs may fail on tests with {sign}: {{detail}}"
        yield warning(f"tests with {sign}", text, detail=first_names(names))


def _has_only_numbers(head: bytes, tail: bytes) -> bool:
    """Return True for a test of numbers, which every language reads alike before either line end.

    A very long number, or one with leading zeros, can be meant as a text.
    """
    # Only both ends of a long file are read, so drop the pieces of numbers at the cuts.
    text = head.rstrip(b".-") + b" " + tail.lstrip(b"0123456789.")
    return not text.translate(None, NUMBERS_AND_SPACE) and not DIGITS_AS_TEXT.search(text)


def _space_may_count(root: Path) -> bool:
    """Return True if the package has a checker or a setting that may notice line ends."""
    if any(root.glob("output_validator*/*")):
        return True
    paths = [path for pattern in SETTINGS for path in root.glob(pattern)]
    files = [path for path in paths if path.is_file()]
    texts = (b"".join(_both_ends(path)) for path in files)
    return any(OTHER_COMPARISON.search(NO_SETTING.sub(b"", text)) for text in texts)


def _signs_in(head: bytes, tail: bytes) -> Iterator[str]:
    if b"\r\n" in head or b"\r\n" in tail:
        yield CR_LF
    if head.startswith(MARKS):
        yield "a byte order mark"
    elif UNMARKED_UTF_16.match(head):
        yield "two bytes for each character (UTF-16)"
    if b"\0" in head:
        return  # It is binary.
    if (head + tail)[-CUT_BYTES:].rstrip().endswith(b"\x1a"):
        yield "a Ctrl-Z at the end"
    if head.isascii() and tail.isascii():
        return
    text = head.decode("utf-8-sig", "surrogateescape")
    if tail:
        text = f"{text[:-CUT_BYTES]}\n{tail.decode('utf-8', 'surrogateescape')[CUT_BYTES:]}"
    yield from (sign for sign, pattern in LOOKALIKES.items() if pattern.search(text))


def _both_ends(path: Path) -> tuple[bytes, bytes]:
    with path.open("rb") as file:
        head = file.read(END_BYTES)
        file.seek(max(path.stat().st_size - END_BYTES, len(head)))
        return head, file.read()
