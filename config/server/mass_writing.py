"""Write to thousands of streams. Python runs one thread at a time, so there is an order: urgent calls, then streams, then pages."""

import asyncio
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress

from config.server.server_sent import Connection

WRITES_A_TURN = 64
"""The loop keeps Python's interpreter while it writes. So many writes take about a millisecond."""
GIVING_WAY_SECONDS = 0.03
"""All pauses of one round together. Runners that never rest must not hold up the readers either."""
PAUSE_SECONDS = 0.001
LONGEST_WAIT_SECONDS = 0.25
"""From the beginning of an update. One that takes longer may be waiting for the database, and pages must not queue up behind it."""


class Updates:
    """The updates of streams that are under way in a process. Pages that are rendered beside one would make it take twice as long."""

    def __init__(self) -> None:
        self._count = 0
        self._began = 0.0
        self._none = asyncio.Event()

    @contextmanager
    def under_way(self) -> Iterator[None]:
        if not self._count:
            self._began = time.monotonic()
        self._count += 1
        self._none.clear()
        try:
            yield
        finally:
            self._count -= 1
            if not self._count:
                self._none.set()

    async def let_pass(self) -> None:
        """Wait until no update is under way, but not for long."""
        left = self._began + LONGEST_WAIT_SECONDS - time.monotonic()
        if self._count and left > 0:
            with suppress(TimeoutError):
                await asyncio.wait_for(self._none.wait(), left)


class WritingRound:
    """One pass over many readers. Between its turns the loop sees to other callers, and waits for submissions and runners' calls."""

    def __init__(self, is_urgent_served: Callable[[], bool]) -> None:
        self._is_urgent_served = is_urgent_served
        self._writes = 0
        self._paused = 0.0

    async def write(self, readers: Iterable[Connection], act: Callable[[Connection], None]) -> None:
        """Call `act` for each of the readers that there are now."""
        for reader in list(readers):
            act(reader)
            self._writes += 1
            if self._writes % WRITES_A_TURN == 0:
                await self._give_way()

    async def _give_way(self) -> None:
        await asyncio.sleep(0)
        while self._paused < GIVING_WAY_SECONDS and self._is_urgent_served():
            began = time.monotonic()
            await asyncio.sleep(PAUSE_SECONDS)
            self._paused += time.monotonic() - began
