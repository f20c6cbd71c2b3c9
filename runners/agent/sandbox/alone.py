"""Let one run have the machine to itself."""

import contextlib
import threading
from collections.abc import Callable, Iterator

from runners.agent.errors import Interrupted
from runners.agent.sandbox.run import Cancelled

ASK_EVERY_S = 0.05


class Turns:
    """A readers-writer lock whose waits can be cancelled. They raise Interrupted."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._running = 0
        self._alone: int | None = None
        """The thread that runs alone, or will when the present runs have ended."""

    @property
    def is_wanted_alone(self) -> bool:
        return self._alone is not None

    @property
    def is_alone(self) -> bool:
        return self._alone == threading.get_ident()

    @contextlib.contextmanager
    def run(self, cancelled: Cancelled) -> Iterator[None]:
        """Begin a run, unless another thread wants to be alone."""
        with self._changed:
            self._wait_for(lambda: self._alone in {None, threading.get_ident()}, cancelled)
            self._running += 1
        try:
            yield
        finally:
            with self._changed:
                self._running -= 1
                self._changed.notify_all()

    @contextlib.contextmanager
    def alone(self, cancelled: Cancelled) -> Iterator[None]:
        """Let the present runs end. Only this thread begins any while the block lasts."""
        with self._changed:
            self._wait_for(lambda: self._alone is None, cancelled)
            self._alone = threading.get_ident()
        try:
            with self._changed:
                self._wait_for(lambda: not self._running, cancelled)
            yield
        finally:
            with self._changed:
                self._alone = None
                self._changed.notify_all()

    def _wait_for(self, condition: Callable[[], bool], cancelled: Cancelled) -> None:
        while not self._changed.wait_for(condition, ASK_EVERY_S):
            if cancelled():
                raise Interrupted


TURNS = Turns()
"""One for all boxes, because they share the machine."""
