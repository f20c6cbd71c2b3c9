"""The part of a box that differs between bubblewrap and `--unsafe`: one started process tree."""

from __future__ import annotations

import contextlib
import fcntl
import os
import select
from collections.abc import Mapping
from typing import Protocol, Self

from runners.agent.sandbox.line import open_pipe
from runners.agent.sandbox.memfd import Blob
from runners.agent.sandbox.run import Usage

PIPE_BYTES = 1 << 20
"""The most that Linux gives to a user who is not root."""


class Descriptors:
    """A set of descriptors with one owner."""

    def __init__(self) -> None:
        self.numbers: list[int] = []

    def add(self, fd: int) -> int:
        """Own the descriptor."""
        self.numbers.append(fd)
        return fd

    def pipe(self, other: Descriptors) -> tuple[int, int]:
        """A pipe whose read end is ours and whose write end is the other's.

        It is large, so that a program with much output seldom waits for a busy agent: that would count as its own time.
        """
        reading, writing = open_pipe()
        with contextlib.suppress(PermissionError):
            fcntl.fcntl(reading, fcntl.F_SETPIPE_SZ, PIPE_BYTES)
        return self.add(reading), other.add(writing)

    def close(self) -> None:
        while self.numbers:
            os.close(self.numbers.pop())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exc: object) -> None:
        self.close()


class Passed(Descriptors):
    """The descriptors that a command is started with, the first three aside."""

    def add(self, fd: int) -> int:
        """Own the descriptor. Return the number that it has for the command."""
        super().add(fd)
        return 2 + len(self.numbers)


def readable(fd: int, within_s: float = 0) -> bool:
    """Return True if there is something to read, or if the process of a process descriptor has ended."""
    poll = select.poll()
    poll.register(fd, select.POLLIN)
    return bool(poll.poll(within_s * 1000))


class Vessel(Protocol):
    """A process tree under way."""

    stdout: int | None
    """Read end of the captured stdout, -1 closed; None when it goes elsewhere."""

    stderr: int
    done: int
    """A descriptor that becomes readable when the command has ended."""

    has_started: bool
    """Known after settling."""

    def start(self) -> None:
        """Up to the moment before the command begins. `clear` must follow, whatever happens."""

    def go(self, memory_bytes: int) -> None:
        """Let the command begin with this much memory: its limit, or less."""

    def was_full(self) -> bool:
        """Return True if it has used all of that memory, which may have slowed it down."""

    def usage(self) -> Usage:
        """The counters now. Cheap enough to ask a hundred times a second."""

    def waited_ns(self) -> int:
        """Return how long the run wanted a processor and had none, its own threads' turns left out."""

    def read_bytes(self) -> int:
        """Return how much its processes have read, from files and pipes."""

    def pids(self) -> list[int]:
        """Return its processes."""

    def sleeps(self) -> bool:
        """Return True if all its threads wait for something."""

    def lacked_processes(self) -> bool:
        """Return True if its own limit refused it a thread or process. Raises InfrastructureFailure if another limit did."""

    def ended(self) -> bool:
        """Return whether the command has ended, now that `done` is readable."""

    def kill(self) -> None:
        """End the whole tree. May be called again and at any time."""

    def settle(self) -> int:
        """Wait until nothing of the tree lives, and answer the command's exit code. Idempotent."""

    def kept(self, name: str, limit: int) -> Mapping[str, Blob]:
        """The artefacts below `name`, after settling. Raises BadArtefact."""

    def clear(self) -> None:
        """Remove every trace. Idempotent."""
