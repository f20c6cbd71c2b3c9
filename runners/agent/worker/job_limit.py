"""Let the workers of a runner take only so many jobs together."""

import math
import threading


class JobLimit:
    """A worker books a job before each claim, so that simultaneous claims cannot exceed the limit."""

    def __init__(self, most: int | None = None) -> None:
        self.is_set = most is not None
        self._most = math.inf if most is None else most
        self._booked = self._ended = 0
        self._lock = threading.Lock()

    def book(self) -> bool:
        """Return False if no job is left to claim."""
        with self._lock:
            if self._booked >= self._most:
                return False
            self._booked += 1
            return True

    def settle(self, *, had_job: bool) -> None:
        """End a booking, after its job or after a claim that brought none."""
        with self._lock:
            if had_job:
                self._ended += 1
            else:
                self._booked -= 1

    @property
    def is_reached(self) -> bool:
        return self._ended >= self._most
