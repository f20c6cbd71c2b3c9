"""Let contests take turns in the background, so that one large repository does not keep every other drop waiting."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field

TURN_SECONDS = 10.0


class TurnOver(Exception):
    """The task must end now, and go on later."""


@dataclass
class Turn:
    """One task's time. It ends only between two steps, and only if another task waits."""

    others_wait: Callable[[], bool]
    _ends_at: float = field(default_factory=lambda: time.monotonic() + TURN_SECONDS)
    _has_worked: bool = False

    def allow_for(self, seconds: float) -> None:
        """The next turn must repeat work of so many seconds, such as unpacking. Go on at least as long, so that half the time is of use."""
        self._ends_at = max(self._ends_at, time.monotonic() + min(seconds, 6 * TURN_SECONDS))

    def note_step(self) -> None:
        self._has_worked = True

    def end_if_due(self) -> None:
        """Raises TurnOver."""
        if self._has_worked and time.monotonic() >= self._ends_at and self.others_wait():
            raise TurnOver
