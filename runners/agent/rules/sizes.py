"""How large packages may be. The server and the runners read the same two variables."""

import math
import os
from collections.abc import Iterable

from runners.agent.errors import Unavailable

MB = 1 << 20
TEST_VARIABLE, PACKAGE_VARIABLE = "ASSIZE_MAX_TEST_MB", "ASSIZE_MAX_PACKAGE_MB"


def max_test_bytes() -> int:
    """Return the limit for one file of a package. Raises Unavailable if its variable is not a number."""
    return _limit(TEST_VARIABLE, 1024 * MB)


def max_package_bytes() -> int:
    """Return the limit for all files together, unpacked. By default it grows with the limit for one."""
    return _limit(PACKAGE_VARIABLE, max(4096 * MB, 3 * max_test_bytes()))


def megabytes(size: int) -> str:
    return f"{math.ceil(size / MB)} MB"


def size_fault(files: Iterable[tuple[str, int]]) -> str | None:
    """Return a sentence if files of these names and sizes are over a limit."""
    total, each, together = 0, max_test_bytes(), max_package_bytes()
    for name, size in files:
        if size > each:
            return f"{name[:200]!r} has {megabytes(size)}, more than the limit of {megabytes(each)} for one file ({TEST_VARIABLE})"
        total += size
    if total > together:
        return f"Unpacked it has {megabytes(total)} in all, more than the limit of {megabytes(together)} ({PACKAGE_VARIABLE})"
    return None


def _limit(variable: str, default: int) -> int:
    text = os.environ.get(variable, "").strip()
    if text and not (text.isdecimal() and int(text)):
        raise Unavailable(f"{variable} is {text!r}", "set it to a whole number of megabytes, such as 8192")
    return int(text) * MB if text else default
