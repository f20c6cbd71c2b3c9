"""An event loop for tests of timers."""

import asyncio
import selectors


class LeapingLoop(asyncio.SelectorEventLoop):
    """Its clock stands still while there is something to do, and leaps to the next timer otherwise: times are exact."""

    def __init__(self):
        self._now = 0.0
        super().__init__(Leaping(self))

    def time(self):
        return self._now

    def leap(self, seconds):
        self._now += seconds


class Leaping(selectors.SelectSelector):
    """Waits for no timer."""

    def __init__(self, loop):
        super().__init__()
        self._loop = loop

    def select(self, timeout=None):
        self._loop.leap(timeout or 0)
        return super().select(0)
