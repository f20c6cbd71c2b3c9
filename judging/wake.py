"""The earlier name of `judging.notify`, for programs that were written against the first release."""

import sys
from functools import wraps
from typing import Any

from judging.notify import Concerns, Event, Everyone, Fits, Hub, Judged, Listener, Poll, Waiter, Work, announce, attach, soon
from judging.notify import Ended as Cause

__all__ = [
    "Cause",
    "Concerns",
    "Event",
    "Everyone",
    "Fits",
    "Hub",
    "Judged",
    "Listener",
    "Look",
    "Waiter",
    "Work",
    "announce",
    "attach",
    "soon",
    "take_turns",
]


class Look(Poll):
    """Accepts `handout`, the earlier name of `delivery`."""

    of: Any = Poll.of  # The server makes a Poll, not a Look.

    @wraps(Poll.__init__)  # type: ignore[misc] # keeps the names of the fields in the signature
    def __init__(self, *fields: Any, handout: Any = None, **named: Any) -> None:
        super().__init__(*fields, **named)
        self.delivery = handout or self.delivery


def take_turns() -> None:
    """Let threads share the interpreter in short turns. The server does this by itself."""
    sys.setswitchinterval(0.0005)
