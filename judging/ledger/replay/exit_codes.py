"""The exit codes of the programs that check a ledger. Scripts take 1 for a forgery, so no other failure may end with it."""

import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn

EQUAL, DIVERGED, FAILED, UNKNOWN = range(4)


def failure_document(words: str) -> dict[str, str | int]:
    """Return what `audit --json` prints when it could not run."""
    return {"result": "could not run", "exit": FAILED, "words": words}


def exit_after(check: Callable[[], int]) -> NoReturn:
    """Run a check and exit with its code. Python's own code for an uncaught exception would be 1."""
    try:
        code = check()
    except Exception:
        with suppress(OSError):
            traceback.print_exc()
        code = FAILED
    exit_with(code)


def exit_with(code: int) -> NoReturn:
    """Exit with this code. If the output cannot be written, a check that found no divergence has failed."""
    for stream in filter(None, (sys.stdout, sys.stderr)):
        try:
            stream.flush()
        except OSError:
            if code != DIVERGED:
                code = FAILED
            # Python would flush again as it ends, and then exit with 120.
            with suppress(OSError):
                stream.close()
    sys.exit(code)
