"""The earlier name of `judging.notify`, for programs that were written against the first release."""

import sys

from judging.notify import Concerns, Event, Everyone, Fits, Hub, Judged, Listener, Waiter, Work, announce, attach, soon
from judging.notify import Ended as Cause
from judging.notify import Poll as Look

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


def take_turns() -> None:
    """Let threads share the interpreter in short turns. The server does this by itself."""
    sys.setswitchinterval(0.0005)
