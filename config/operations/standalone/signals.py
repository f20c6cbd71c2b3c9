"""How Ctrl-C, a TERM or a hangup ends the demo and `start`: as a KeyboardInterrupt, after which each stops its programs."""

import os
import signal
import threading
from types import FrameType

ENDING = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
AGAIN_SECONDS = 3.0


def interrupt_at_signals() -> None:
    for number in ENDING:
        is_under_nohup = number == signal.SIGHUP and signal.getsignal(number) == signal.SIG_IGN
        if not is_under_nohup:
            signal.signal(number, _interrupt)


def ignore_signals() -> None:
    """Call this when the stop begins, so that nothing interrupts it."""
    for number in ENDING:
        signal.signal(number, signal.SIG_IGN)


def _interrupt(number: int, _frame: FrameType | None) -> None:
    # Python drops an exception that is raised in a finalizer or in a hook of fork.
    # So the signal comes again until the stop has begun.
    again = threading.Timer(AGAIN_SECONDS, os.kill, (os.getpid(), number))
    again.daemon = True
    again.start()
    raise KeyboardInterrupt
