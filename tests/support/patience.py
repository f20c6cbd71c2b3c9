"""Waiting for what a server does by itself."""

import time
from collections.abc import Callable

SOON = 15.0
"""Even a busy machine answers within so many seconds. A request whose wake was lost looks again by itself after twenty."""


def until(condition: Callable[..., object], seconds: float = 60.0, *, pause: float = 0.01) -> None:
    """Wait for a condition, and fail when it does not come."""
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(pause)
