"""Notice memory that the kernel refuses here, and would grant on a larger machine.

No control group counts such a refusal, and the program then crashes like a wrong one.
"""

import contextlib
import functools
import math
import signal
import struct

from runners.agent.sandbox import cgroup
from runners.agent.sandbox.memfd import Blob
from runners.agent.sandbox.room import machine_bytes
from runners.agent.sandbox.run import Command, Outcome

HEURISTIC, STRICT = 0, 2
"""Values of `vm.overcommit_memory`."""

ELF_64 = b"\x7fELF\x02"
ELF_HEADER = struct.Struct("=32xQ16xH")
"""Where the table of segments begins, and how many it has."""
ELF_SEGMENT = struct.Struct("=40xQ8x")
"""A segment's size in memory."""


@functools.cache
def _overcommit() -> int | None:
    return cgroup.read_number("/proc/sys/vm", "overcommit_memory")


@functools.cache
def largest_request() -> float:
    """By default, Linux refuses one request for more than all its memory, used or not."""
    if _overcommit() != HEURISTIC:
        return math.inf
    return machine_bytes("MemTotal") + machine_bytes("SwapTotal")


def fatal_request(command: Command) -> int:
    """Return the size beyond which the seccomp filter ends a run, so that the refusal shows.

    It is 0 if the machine grants all that the command's limit allows.
    """
    return int(largest_request()) if largest_request() < command.limits.memory_bytes else 0


def was_refused(command: Command, outcome: Outcome) -> bool:
    """Return True if a refusal within the command's limit can explain how it ended."""
    if _overcommit() == STRICT and command.limits.are_promised and outcome.has_crashed:
        # All requests of all processes count together, so any of them may have been refused.
        left = machine_bytes("CommitLimit") - machine_bytes("Committed_AS")
        return left < command.limits.memory_bytes
    largest = fatal_request(command)
    if not largest:
        return False
    if outcome.status == 128 + signal.SIGSEGV:
        # Static arrays are requested while the program is loaded, where no filter sees that.
        return any(_largest_segment(file) > largest for file in (*command.files.values(), *command.copies.values()))
    return outcome.status == 128 + signal.SIGSYS


def _largest_segment(file: Blob) -> int:
    header = file.read(ELF_HEADER.size)
    if header.startswith(ELF_64):
        # A team's file can begin like a program without being one.
        with contextlib.suppress(struct.error, OverflowError, OSError):
            start, count = ELF_HEADER.unpack(header)
            table = file.read(count * ELF_SEGMENT.size, start=start)
            return max((size for (size,) in ELF_SEGMENT.iter_unpack(table)), default=0)
    return 0
