"""Notice that a worker's thread hangs, as it does at a dead disk.

Code says what its thread does with `working`, `waiting` and `resting`. In a thread without a watchdog they do nothing.
"""

import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial

TICK_S = 1.0
"""The watchdog counts ticks, not seconds: when a frozen process goes on, its worker is not late."""
HUNG_TICKS = 45
"""Less than the channel's grace of 60 seconds, after which the server cancels a job for good."""
EXCUSED_TICKS = 600
"""For so long a thread may compute or wait without a beat, as it does while a large package is unpacked."""
BUSY_SHARE = 0.02
"""A thread computes if it has this share of a processor."""

_of_thread = threading.local()


class Watchdog:
    """Calls `on_hang` when its thread makes no progress, and `on_recovery` when it goes on."""

    def __init__(self, *, on_hang: Callable[[], None], on_recovery: Callable[[], None], has_time: Callable[[], bool]) -> None:
        """A thread may compute or wait without a beat only while `has_time` returns True."""
        self.state = "resting"
        self._on_hang = on_hang
        self._on_recovery = on_recovery
        self._has_time = has_time
        self._beats = 0

    def beat(self) -> None:
        """Note progress. Any thread that works on the job can call this."""
        self._beats += 1

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        """Watch the calling thread while the block lasts."""
        _of_thread.watchdog = self
        over = threading.Event()
        clock = time.pthread_getcpuclockid(threading.get_ident())
        threading.Thread(target=self._watch, args=(clock, over), name="watchdog", daemon=True).start()
        try:
            yield
        finally:
            over.set()

    def _watch(self, clock: int, over: threading.Event) -> None:
        # The clock ends with its thread.
        with contextlib.suppress(OSError):
            while not over.wait(TICK_S):
                beats = self._beats
                if not self._hangs(beats, clock, over):
                    continue
                self._on_hang()
                while self._beats == beats and not over.is_set():
                    over.wait(TICK_S)
                self._on_recovery()

    def _hangs(self, beats: int, clock: int, over: threading.Event) -> bool:
        """Wait for the next beat. Return True if it does not come in time."""
        idle_ticks = 0
        for tick in range(1, EXCUSED_TICKS + 1):
            used_s = time.clock_gettime(clock)
            if over.wait(TICK_S) or self._beats != beats or self.state == "resting":
                return False
            is_busy = time.clock_gettime(clock) - used_s >= BUSY_SHARE * TICK_S
            idle_ticks = 0 if is_busy or self.state == "waiting" else idle_ticks + 1
            if idle_ticks >= HUNG_TICKS or (tick >= HUNG_TICKS and not self._has_time()):
                break
        return True


@contextlib.contextmanager
def _doing(state: str) -> Iterator[None]:
    watchdog: Watchdog | None = getattr(_of_thread, "watchdog", None)
    if watchdog is None:
        yield
        return
    before, watchdog.state = watchdog.state, state
    try:
        yield
    finally:
        watchdog.state = before
        watchdog.beat()


working = partial(_doing, "working")
"""The block must beat or compute."""
waiting = partial(_doing, "waiting")
"""The block waits for the work of another, such as a package that another worker fetches."""
resting = partial(_doing, "resting")
"""The block has a deadline of its own, such as a call to the server."""
