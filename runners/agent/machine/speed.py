"""Measure this machine's speed on a short fixed program, so that unequal runners show."""

import contextlib
import random
import statistics
import time
from collections import deque

SAMPLES = 3
"""The median of so many counts, so that one busy moment does not."""
FIRST_EVERY_S, LATER_EVERY_S = 5.0, 300.0
NOTICEABLE = 0.1
"""A smaller change is not told to the server."""


def measure_ms() -> float | None:
    """Return the CPU time that bzip2 needs for fixed data; None if this Python lacks it.

    bzip2 is the same C program on every distribution, and time limits are CPU time too.
    """
    with contextlib.suppress(ImportError):
        import bz2  # noqa: PLC0415 - Python can be built without it

        data = random.Random(0).randbytes(200_000).hex().encode()
        began = time.thread_time()
        bz2.compress(data)
        return (time.thread_time() - began) * 1000
    return None


class Speed:
    """`lasting_ms` is None until there are enough measurements."""

    def __init__(self) -> None:
        self.lasting_ms: float | None = None
        self._samples: deque[float] = deque(maxlen=SAMPLES)
        self._due_at = 0.0

    def measure_if_due(self) -> None:
        if time.monotonic() < self._due_at:
            return
        if (measured := measure_ms()) is not None:
            self._samples.append(measured)
        if len(self._samples) < SAMPLES:
            self._due_at = time.monotonic() + FIRST_EVERY_S
            return
        self._due_at = time.monotonic() + LATER_EVERY_S
        median = statistics.median(self._samples)
        if self.lasting_ms is None or abs(median - self.lasting_ms) > NOTICEABLE * self.lasting_ms:
            self.lasting_ms = round(median, 1)
