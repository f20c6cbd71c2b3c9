"""Add up the time of several blocks."""

import contextlib
import time
from collections.abc import Iterator
from dataclasses import dataclass


@dataclass(slots=True)
class Stopwatch:
    seconds: float = 0

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """A block inside another counts once."""
        before, began = self.seconds, time.monotonic()
        yield
        self.seconds = before + time.monotonic() - began
