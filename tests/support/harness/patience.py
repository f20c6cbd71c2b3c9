"""Waiting for what a server does by itself."""

import time
from collections.abc import Callable

from tests.support.harness.budget import METER

SOON = 15.0
"""Even a busy machine answers within so many seconds. A request whose wake was lost looks again by itself after twenty."""
ANSWER_SECONDS = 60.0
"""For httpx, which waits only five. On a busy machine, the first answer of a new server takes longer."""


def until(condition: Callable[..., object], seconds: float = 60.0, *, pause: float = 0.01) -> None:
    """Wait for a condition, and fail when it does not come."""
    deadline = time.monotonic() + seconds
    # The number of tries depends on the machine's speed.
    with METER.paused():
        while not condition():
            assert time.monotonic() < deadline, "waited in vain"
            time.sleep(pause)
