"""Write to thousands of streams. Python runs one thread at a time, so pages wait for an update of the streams."""

import asyncio
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress

from config.operations.server.server_sent import Connection

WRITES_A_TURN = 64
"""The loop keeps Python's interpreter while it writes. So many writes take about a millisecond."""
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


async def write_to_all(readers: Iterable[Connection], act: Callable[[Connection], None]) -> None:
    """Call `act` for each of the readers that there are now. Between its turns the loop sees to other callers."""
    for written, reader in enumerate(list(readers), start=1):
        act(reader)
        if written % WRITES_A_TURN == 0:
            await asyncio.sleep(0)
