"""The output validator for `unit_driver.py`. Its flags are the libraries that the tests need."""

import contextlib
import importlib.util
import io
import json
import os
import re
import sys
from pathlib import Path

ACCEPT, REJECT = 42, 43
ENDED_EARLY = "The program ended before the test did."
FIXTURE = "a plugin with the fixture "
"""Begins a flag that names no module."""


def failure_in(output: bytes, test: str) -> str:
    try:
        report = json.loads(output)
        return str(report["failure"]) if report["test"] == test else ENDED_EARLY
    except (ValueError, LookupError, TypeError, RecursionError):
        return ENDED_EARLY


def has(library: str) -> bool:
    if library.startswith(FIXTURE):
        return has("pytest") and library[len(FIXTURE) :] in fixtures()
    if importlib.util.find_spec(library) is None:
        return False
    # A system can have a part of Python without the part in C that it needs. Others load too slowly.
    if library in getattr(sys, "stdlib_module_names", ()):
        try:
            importlib.import_module(library)
        except ImportError:
            return False
    return True


def fixtures() -> "list[str]":
    """Return those of pytest and of its installed plugins."""
    options = ["--fixtures", "-s", "-c", os.devnull, "--rootdir=.", "-pno:cacheprovider"]
    with contextlib.redirect_stdout(io.StringIO()) as listing:
        importlib.import_module("pytest").main(options)
    return re.findall(r"(?m)^(\w+) (?:\[|-- )", listing.getvalue())


def main() -> int:
    given, _answer, feedback, *libraries = sys.argv[1:]
    # The driver's word for this would let any submission go without a verdict.
    lacking = [name for name in libraries if not has(name)]
    if lacking:
        sys.exit(f"The tests need {', '.join(lacking)}. Install that for the runner's python3.")
    test = Path(given).read_text(encoding="utf-8").strip()
    output = sys.stdin.buffer.read(1 << 20)
    failure = failure_in(output, test)
    # Assize hides the message anyway, but the package can be taken to another system.
    is_hidden = output.endswith(b'"hidden": true}')
    for name in ["judgemessage.txt"] if is_hidden else ["judgemessage.txt", "teammessage.txt"]:
        Path(feedback, name).write_bytes(failure.encode(errors="replace"))
    return REJECT if failure else ACCEPT


if __name__ == "__main__":
    sys.exit(main())
