"""Tell an interactor that pauses from one that waits for the program, by where the kernel holds its threads."""

import os
import re
from itertools import chain
from pathlib import Path

PAUSE = re.compile("nanosleep|futex|ep_poll|epoll")
"""In the names of the kernel's functions. Java sleeps on a futex, and Go and Node.js in epoll."""


def is_pausing(pids: list[int], pipes: tuple[int, int]) -> bool:
    """Return True if all threads of a process sleep, and no process waits for the dialogue's pipes.

    In doubt return False, so that a deadlock ends promptly.
    """
    inodes = {os.fstat(pipe).st_ino for pipe in pipes}
    try:
        processes = [list(Path(f"/proc/{pid}/task").iterdir()) for pid in pids]
        if not any(all(map(_sleeps, threads)) for threads in processes):
            return False
        # The sleeper may be a watchdog, or a wrapper around the real interactor.
        return not any(_awaited_inodes(thread) & inodes for thread in chain(*processes))
    except (OSError, IndexError):
        return False


def _awaited_inodes(thread: Path) -> set[int]:
    place = (thread / "wchan").read_text()
    if "pipe" in place:
        # The descriptor is the first argument of `read` and `write`.
        descriptor = int((thread / "syscall").read_text().split()[1], 16)
        return {(thread / "fd" / str(descriptor)).stat().st_ino}
    if "ep_poll" in place or "epoll" in place:
        watched = "".join(file.read_text() for file in (thread / "fdinfo").iterdir())
        return {int(inode, 16) for inode in re.findall(r" ino:([0-9a-f]+) ", watched)}
    return set()


def _sleeps(thread: Path) -> bool:
    place = (thread / "wchan").read_text()
    if "select" in place or "poll_schedule" in place:
        # PyPy sleeps in a `select` of no descriptors. Their number is the first argument.
        return (thread / "syscall").read_text().split()[1:2] == ["0x0"]
    return bool(PAUSE.search(place))
