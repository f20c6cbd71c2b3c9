"""Tell an interactor that pauses from one that waits for the program, by where the kernel holds its threads."""

import os
import re
from pathlib import Path

PAUSE = re.compile("nanosleep|futex|ep_poll|epoll")
"""In the names of the kernel's functions. Java sleeps on a futex, and Go and Node.js in epoll."""


def is_pausing(pid: int, pipes: tuple[int, int]) -> bool:
    """Return True if all threads of a process sleep, and none waits for one of the dialogue's pipes.

    In doubt return False, so that a deadlock ends promptly.
    """
    process = Path(f"/proc/{pid}")
    try:
        if not all(map(_sleeps, (process / "task").iterdir())):
            return False
        # An epoll lists the inodes that it watches.
        watched = "".join(file.read_text() for file in (process / "fdinfo").iterdir())
    except OSError:
        return False
    return not any(f" ino:{os.fstat(pipe).st_ino:x} " in watched for pipe in pipes)


def _sleeps(thread: Path) -> bool:
    place = (thread / "wchan").read_text()
    if "select" in place or "poll_schedule" in place:
        # PyPy sleeps in a `select` of no descriptors. Their number is the first argument.
        return (thread / "syscall").read_text().split()[1:2] == ["0x0"]
    return bool(PAUSE.search(place))
