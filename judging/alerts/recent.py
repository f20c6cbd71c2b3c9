"""Let open pages and uptime checks share a recent answer, so that watching a large site is cheap."""

import threading
import time
from collections.abc import Callable

CHEAP_SECONDS = 0.25
"""A person who opens a page gets a new answer if it takes no longer than this."""
KEPT_FOR = 40
"""An answer is shared for this many times as long as it took."""
SHORTEST_SECONDS, LONGEST_SECONDS = 1.0, 20.0


class Recent[T]:
    """Keeps a function's last answer in this process.

    Django's cache would copy the answer for each reader, which is slow too.
    """

    def __init__(self, ask: Callable[[], T]) -> None:
        self._ask = ask
        self._lock = threading.Lock()
        self._answer: T | None = None
        self._at = self._took = 0.0

    def expire(self) -> None:
        self._at -= LONGEST_SECONDS

    def get(self, *, is_polled: bool) -> T:
        # While one request waits for a hanging storage, the others must not queue behind it.
        if is_polled and self._answer is not None and self._lock.locked():
            return self._answer
        with self._lock:
            began = time.monotonic()
            lasts = min(max(self._took * KEPT_FOR, SHORTEST_SECONDS), LONGEST_SECONDS)
            may_share = is_polled or self._took > CHEAP_SECONDS
            if self._answer is None or not may_share or began - self._at >= lasts:
                self._answer = self._ask()
                self._at = time.monotonic()
                self._took = self._at - began
            return self._answer
