"""The processors of this machine, shared by the jobs that are judged at the same time."""

import contextlib
import threading
from collections.abc import Iterator


class Places:
    """The number of tests that may run at once on this machine, for all jobs together."""

    def __init__(self, most: int = 1) -> None:
        self.most = most
        self.changed = threading.Condition()
        """Notified when a job begins or ends."""

        self.gives_opinion = False
        """A second opinion takes no place, because it stops for any job."""

        self._jobs = 0

    @contextlib.contextmanager
    def job(self) -> Iterator[None]:
        """Give a job its part of the places while the block lasts."""
        self._count(1)
        try:
            yield
        finally:
            self._count(-1)

    def _count(self, more: int) -> None:
        with self.changed:
            self._jobs += more
            self.changed.notify_all()

    @property
    def jobs(self) -> int:
        """The number of jobs that are being judged."""
        return self._jobs

    def are_free(self) -> bool:
        """Return True if no job is being judged."""
        return self._jobs == 0

    def are_unused(self) -> bool:
        """Return True if the machine can be measured: it runs no program of a job or an opinion."""
        return self.are_free() and not self.gives_opinion

    def each(self) -> int:
        """Return how many tests each job may run at once now. One is always allowed."""
        return max(self.most // max(self._jobs, 1), 1)
