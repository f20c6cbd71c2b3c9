"""Act as the first process of a container: orphaned processes become its children, and stay zombies unless it waits for them.

bwrap leaves one such child a run. Without this a container without an init of its own runs out of process ids in the
middle of a contest.
"""

import os
import signal
import sys
from collections.abc import Callable

FORWARDED = frozenset({signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT})
AWAITED = FORWARDED | {signal.SIGCHLD}


def stopping_signals() -> list[signal.Signals]:
    """Return the signals that stop a command. A closed terminal does, except under `nohup`."""
    if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
        return [signal.SIGTERM, signal.SIGINT]
    return [signal.SIGTERM, signal.SIGINT, signal.SIGHUP]


def below_an_init(work: Callable[[], int]) -> int:
    """Do the work; as the first process, in a child, and wait for everything there is meanwhile. Answers the work's exit code."""
    if os.getpid() != 1:
        return work()
    # If the starter ignored SIGCHLD, the kernel would not report a child's end.
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    # The kernel keeps a blocked signal until `sigwait` takes it.
    # A handler could miss one: Python does not run it for a signal that comes just before a wait.
    earlier_mask = signal.pthread_sigmask(signal.SIG_BLOCK, AWAITED)
    child = os.fork()
    if child == 0:
        signal.pthread_sigmask(signal.SIG_SETMASK, earlier_mask - FORWARDED)
        return work()
    return _wait_for(child)


def _wait_for(child: int) -> int:
    """Forward signals to the child and collect ended processes. Return the child's exit code."""
    while True:
        number = signal.sigwait(AWAITED)
        if number in FORWARDED:
            os.kill(child, number)
        elif (code := _collect_ended(child)) is not None:
            sys.stdout.flush()
            return code


def _collect_ended(child: int) -> int | None:
    """Collect the processes that have ended. Return the child's exit code if it is among them."""
    # One SIGCHLD can stand for several processes.
    while True:
        ended, status = os.waitpid(-1, os.WNOHANG)
        if ended == 0:
            return None
        if ended == child:
            code = os.waitstatus_to_exitcode(status)
            # A shell reports an end by a signal as 128 plus the signal's number.
            return code if code >= 0 else 128 - code
