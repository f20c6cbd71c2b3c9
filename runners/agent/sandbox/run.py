"""The request to a sandbox, and its answer."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Protocol

from runners.agent.rules.mounts import Mount
from runners.agent.sandbox.memfd import Blob

HOME = "/box"
"""The working directory inside: the only writable place, a file system in memory of bounded size."""

WALL_FACTOR, WALL_MS = 3, 3000
PROCESSES = 128
"""Enough for a Java or Node runtime on a machine of many cores; a fork bomb ends here."""

SLACK_BYTES = 1 << 20
"""Room beyond the output limit, so that going over it can be seen instead of being refused quietly."""


@dataclass(frozen=True, slots=True)
class Limits:
    """The limits of one run. Beyond them it is stopped."""

    cpu_ms: int
    memory_bytes: int
    output_bytes: int
    """stdout, stderr and files together."""

    extra_wall_ms: int = 0
    processes: int = PROCESSES
    are_promised: bool = False
    """True for a problem's limits. Those of a compiler are only a generous bound."""

    @property
    def wall_ms(self) -> int:
        """The longest duration, without the time that it waits for a processor. Programs that sleep or wait for a disk need it."""
        return WALL_FACTOR * self.cpu_ms + WALL_MS + self.extra_wall_ms


@dataclass(frozen=True, slots=True)
class Command:
    """One program to run. Blobs stay the caller's to close."""

    argv: tuple[str, ...]
    limits: Limits
    files: Mapping[str, Blob] = field(default_factory=dict)
    """Placed read-only in the working directory, by relative name."""

    data: Mapping[str, Blob] = field(default_factory=dict)
    """Readable under a relative name without being copied: large inputs of a checker."""

    copies: Mapping[str, Blob] = field(default_factory=dict)
    """Placed in the working directory as files of the command's own, which it may change."""

    folders: tuple[str, ...] = ()
    """Made in the working directory, empty."""

    stdin: Blob | int | None = None
    """A blob, a pipe end, or nothing (/dev/null)."""

    stdout: int | None = None
    """A pipe end to write to; None to capture."""

    environ: Mapping[str, str] = field(default_factory=dict)
    sees: tuple[str, ...] = ()
    """Files and folders of the machine that it may read, beside the system's programs; `*` stands for any part of a name."""

    mounts: tuple[Mount, ...] = field(default=(), kw_only=True)
    """The folders of its compiler's installation."""

    out_of_memory: str = ""
    """Text in standard error when the language's own run time refused more memory."""

    keep: str | None = None
    """A file or folder of the working directory to bring out afterwards."""

    keep_bytes: int = 256 << 20
    keep_after: frozenset[int] = frozenset({0})
    """The exit codes after which there is something to bring out."""

    keeps_after_failure: bool = field(default=False, kw_only=True)
    """True if `keep` is brought out after other exit codes too, where that is possible."""

    @property
    def talks(self) -> bool:
        """True if its input and output are the ends of a dialogue's pipes."""
        return self.stdout is not None

    @property
    def copied_bytes(self) -> int:
        """The size of the files that are copied into its box, which is in memory."""
        return sum(blob.size for blob in (*self.files.values(), *self.copies.values()))


class Ended(StrEnum):
    """How a run came to its end."""

    EXITED = "exited"
    """By itself, well or badly."""

    CPU = "cpu"
    """Stopped: more CPU time than allowed."""

    IDLE = "idle"
    """Stopped: the wall limit passed though the CPU limit was not reached."""

    STARVED = "starved"
    """Stopped: it got so little processor time that its speed cannot be told."""

    MEMORY = "memory"
    """The kernel killed for memory."""

    OUTPUT = "output"
    """Stopped: more output than allowed."""

    DESERTED = "deserted"
    """Stopped: an interactor wrote on and on to a program that had ended."""


@dataclass(frozen=True, slots=True)
class Usage:
    """Counters of a run, since its start."""

    cpu_ns: int = 0
    oom_kills: int = 0
    file_bytes: int = 0
    memory_bytes: int | None = None
    """The highest seen, page cache included."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """One finished run. The caller closes `stdout` and what was kept."""

    ended: Ended
    status: int
    """Exit code as a shell gives it: 128 + signal for a death by signal."""

    cpu_ms: int
    """CPU time of everything the run started, rounded up."""

    wall_ms: int
    memory_bytes: int | None
    stdout: Blob
    stderr: bytes
    kept: Mapping[str, Blob]
    ended_at: float
    """On the monotonic clock: who ended first in a conversation."""

    read_bytes: int = 0
    """In a dialogue: what it read, from files and from the other side."""

    was_left: bool = False
    """In a dialogue: it waited for more from the other side, which had ended."""

    decided: bool = True
    """False if the machine was too busy to tell how the run ends on a quiet one."""

    lacked_processes: bool = False
    """True if it tried to start more threads or processes than its limit allows."""

    has_started: bool = True
    """False if the kernel refused to start the command. Only the real sandbox can tell."""

    @property
    def is_doubtful(self) -> bool:
        """True if it failed without using up a limit of its own, as it would if it was killed or stopped from outside."""
        return self.ended is Ended.IDLE or (self.ended is Ended.EXITED and self.status != 0)

    @property
    def has_crashed(self) -> bool:
        """True if it ended badly by itself, which includes giving up for want of memory."""
        return self.status != 0 and self.ended in {Ended.EXITED, Ended.MEMORY}

    def close(self) -> None:
        for blob in (self.stdout, *self.kept.values()):
            blob.close()


Cancelled = Callable[[], bool]
"""True once the judging must stop; asked many times a second."""


class Box(Protocol):
    """A place to run strangers' programs."""

    @property
    def isolated(self) -> bool:
        """False for `--unsafe`."""

    def run(self, command: Command, cancelled: Cancelled) -> Outcome:
        """Run to the end, again if the machine was too busy to tell how it ends.

        Raises Interrupted when cancelled, InfrastructureFailure when the box itself broke or the machine stays too busy.
        """

    def converse(self, one: Command, other: Command, cancelled: Cancelled) -> tuple[Outcome, Outcome]:
        """Run two programs, each reading what the other writes, until both have ended.

        Neither sees that the other is gone before its end was noted, so `ended_at` tells who ended first. What a program still
        writes to one that has ended goes nowhere, and breaks no pipe.
        """

    def run_once(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        """Run one command, or two that talk to each other, and do not repeat it however busy the machine was."""

    def discard_prepared(self) -> None:
        """Remove the boxes that were built ahead for this thread: it will not run the same programs again."""
