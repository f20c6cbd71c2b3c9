"""Warnings about tests that were saved on Windows. Programs get the tests' bytes unchanged, and may fail on these."""

import re
from collections.abc import Iterator
from pathlib import Path

from runners.agent.packages.validation import first_names

TESTS = ("tests/*", "data/sample/**/*", "data/secret/**/*")
SIGNS = {"Windows line ends (CR LF)": re.compile(rb"\r\n"), "a byte order mark": re.compile(rb"\A(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)")}
END_BYTES = 1 << 16


def saved_on_windows(root: Path) -> Iterator[str]:
    """Yield a note for each sign that tests of the package at `root` show, with their names."""
    found: dict[str, list[str]] = {}
    for path in sorted(path for pattern in TESTS for path in root.glob(pattern)):
        text = _both_ends(path) if path.suffix in {".in", ".ans", ".out"} and path.is_file() else b""
        for sign, pattern in SIGNS.items():
            if pattern.search(text):
                found.setdefault(sign, []).append(str(path.relative_to(root)))
    for sign, names in found.items():
        yield f"warning: right programs may fail on tests with {sign}: {first_names(names)}"


def _both_ends(path: Path) -> bytes:
    with path.open("rb") as file:
        head = file.read(END_BYTES)
        file.seek(max(path.stat().st_size - END_BYTES, len(head)))
        return head + file.read()
