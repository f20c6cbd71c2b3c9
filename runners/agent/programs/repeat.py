"""The benefit of the doubt: a submission's first failure that the machine may have caused is tried again.

A compiler or program that was killed or stopped from outside looks like one that crashed or
slept. Only a repeat tells them apart. There is one for the whole submission, so that a program
which crashes on purpose gains no second chance at every test.
"""

from dataclasses import dataclass


@dataclass(slots=True)
class Repeat:
    """Counts the repeats of one submission."""

    most: int = 1
    _taken: int = 0

    def allow(self) -> None:
        """Begin anew, for the next submission."""
        self._taken = 0

    def take(self) -> bool:
        """Return True if a repeat was left."""
        self._taken += 1
        return self._taken <= self.most
