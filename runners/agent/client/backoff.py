"""Choose how long to wait before asking again, and when to stop."""

import logging
import random
from collections.abc import Callable

from runners.agent.client.responses import Blocked, Unreachable

log = logging.getLogger(__name__)
REPEATS, NEEDED_REPEATS = 3, 7
"""With the pauses, seven seconds; and two minutes for a file without which the job fails."""
SHORTEST_S, LONGEST_S, SPREAD = 1.0, 30.0, 0.2


class Backoff:
    """1 to 30 s, doubling, ±20 %, so that a fleet that failed together does not come back together."""

    def __init__(self, chance: random.Random | None = None) -> None:
        self._chance = chance or random.Random()
        self._next_s = SHORTEST_S

    def reset(self) -> None:
        self._next_s = SHORTEST_S

    def delay_s(self, retry_after_s: float | None = None) -> float:
        """The next delay. What the server asks for can only lengthen it."""
        delay = self._next_s * self._chance.uniform(1 - SPREAD, 1 + SPREAD)
        self._next_s = min(self._next_s * 2, LONGEST_S)
        return max(delay, retry_after_s or 0.0)


def insist(
    call: Callable[[], object],
    *,
    what: str,
    pause: Callable[[float], bool],
    is_answering: Callable[[], bool],
    repeats: int = REPEATS,
) -> bool:
    """Call until it succeeds (True), or `pause` says that the time is over (False).

    An outage is waited out. Raises Blocked after so many `repeats` while the server `is_answering` other calls.
    """
    backoff = Backoff()
    while True:
        try:
            call()
        except Unreachable as error:
            log.warning("%s: %s", what, error)
            # A busy server says nothing against this call.
            counts = not error.code.endswith(".busy")
            if counts and repeats <= 0:
                raise Blocked(str(error)) from error
            if not pause(backoff.delay_s(error.retry_after_s)):
                return False
            if counts and is_answering():
                repeats -= 1
        else:
            return True
