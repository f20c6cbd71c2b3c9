"""Set up a child process: end it with its parent, lower its priority, and release the connections that it inherited."""

import ctypes
import os
import signal
import stat
from contextlib import suppress
from pathlib import Path

from django.db import DEFAULT_DB_ALIAS, connections

NICENESS = 10
PR_SET_PDEATHSIG = 1

# Looked up now: after a fork, another thread's lock in the dynamic loader would never be released.
_prctl = ctypes.CDLL(None).prctl


def follow(parent: int) -> None:
    """Have the kernel kill this process when the thread that started it ends."""
    _prctl(PR_SET_PDEATHSIG, int(signal.SIGKILL))
    if os.getppid() != parent:
        os._exit(1)  # the parent ended before that call


def lower_priority(pid: int = 0) -> None:
    """Let claims and pages have the processor before this process, or before another."""
    niceness = max(NICENESS, os.getpriority(os.PRIO_PROCESS, pid))
    os.setpriority(os.PRIO_PROCESS, pid, niceness)


def leave_signals_to_parent() -> None:
    """Ctrl-C and systemd signal all processes at once. The parent decides when this one ends."""
    signal.set_wakeup_fd(-1)
    for number in (signal.SIGTERM, signal.SIGINT):
        # Not SIG_IGN, which the programs that this process starts would inherit.
        signal.signal(number, lambda *_: None)


def drop_inherited_sockets() -> None:
    """Keep a forked process off its parent's connections, and from holding them open.

    They are replaced and not closed: the objects that own their numbers still exist, and would close other files later.
    """
    nothing = os.open(os.devnull, os.O_RDWR)
    for entry in list(Path("/proc/self/fd").iterdir()):
        number = int(entry.name)
        with suppress(OSError):  # the listing's own number is closed by now
            # Under systemd the standard streams are sockets too.
            if number > 2 and stat.S_ISSOCK(os.fstat(number).st_mode):
                os.dup2(nothing, number, inheritable=False)
    os.close(nothing)


def connect_without_pool() -> None:
    """Give this thread a database connection of its own. A pool has threads, which do not survive a fork."""
    connections.settings[DEFAULT_DB_ALIAS]["OPTIONS"]["pool"] = False
    connections[DEFAULT_DB_ALIAS] = connections.create_connection(DEFAULT_DB_ALIAS)
