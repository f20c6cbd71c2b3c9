"""The room: the memory that the machine and its control groups leave for programs.

A run gets no more than that, so the kernel ends a greedy program and not the agent.
"""

import functools
import math
import time
from collections.abc import Callable
from pathlib import Path

from runners.agent.errors import Interrupted, OutOfRoom
from runners.agent.sandbox import cgroup

LIMIT_FILES = ("memory.max", "memory.high", "memory.limit_in_bytes")
UNLIMITED = 1 << 60
"""cgroup v1 shows a larger number for a group without a limit."""
KEPT_IN_MEMORY = (("total_rss", "anon"), ("total_shmem", "shmem"))
"""What `memory.stat` calls the pages that the kernel cannot drop, in cgroup v1 and v2."""

SPARE_BYTES = 24 << 20
"""For the kernel, and for what the agent takes while a program runs."""
LARGE = 8 << 20
"""The agent looks at its room before it takes this much more."""
PERIOD_S = 300.0
PATIENCE_S, LOOK_EVERY_S = 30.0, 0.05
ROUNDED_BITS = 6

CACHES: list[Callable[[], None]] = []
"""Each empties a cache in the agent's memory."""


class Room:
    """The room in some control groups. Safe for several threads."""

    def __init__(self, groups: tuple[Path, ...]) -> None:
        self._files = cgroup.files_above(groups, LIMIT_FILES)
        self._limits: dict[Path, int] = {}
        self._read_at = self._period_at = -math.inf
        self._most = self._most_before = 0
        """The most that was free in this period and in the last. One look can meet a large run."""

    def free(self) -> int:
        """Return the bytes that a program could take now. Below zero, the spare is in use."""
        now = time.monotonic()
        free = min(self._free_by_file().values()) - SPARE_BYTES
        if now - self._period_at > PERIOD_S:
            self._period_at = now
            self._most_before, self._most = self._most, 0
        self._most = max(self._most, free)
        return free

    def usual(self) -> int:
        """Return the most that was free lately. It is rounded down, so that it seldom changes."""
        self.free()
        most = max(self._most, self._most_before)
        dropped = max(most.bit_length() - ROUNDED_BITS, 0)
        return most >> dropped << dropped

    def is_crowded(self) -> bool:
        """Return True if other work holds a good part of the usual room."""
        return self.free() < self.usual() * 0.8

    def recover(self, cancelled: Callable[[], bool]) -> None:
        """Empty the caches, and give other work some time to end. Raises Interrupted."""
        _empty_caches()
        deadline = time.monotonic() + PATIENCE_S
        while self.is_crowded() and time.monotonic() < deadline:
            if cancelled():
                raise Interrupted
            time.sleep(LOOK_EVERY_S)

    def remedy(self) -> str:
        """Return how an operator makes more room."""
        free = self._free_by_file()
        tightest = min(free, key=free.__getitem__)
        return f"Raise {tightest}." if tightest else "End other work there, or add memory."

    def _free_by_file(self) -> dict[Path | None, int]:
        """Return what is left below each limit. None stands for the whole machine."""
        free: dict[Path | None, int] = {None: machine_bytes("MemAvailable")}
        for file, limit in self._present_limits().items():
            used = cgroup.read_table(file.parent, "memory.stat")
            free[file] = limit - sum(used.get(v1, used.get(v2, 0)) for v1, v2 in KEPT_IN_MEMORY)
        return free

    def _present_limits(self) -> dict[Path, int]:
        """Look once a second: a look for each short test would add a fiftieth to its time."""
        if time.monotonic() - self._read_at > 1:
            limits = {}
            for file in self._files:
                limit = cgroup.read_number(file.parent, file.name)
                if limit is not None and limit < UNLIMITED:
                    limits[file] = limit
            if limits != self._limits:
                self._most = self._most_before = 0
            self._limits, self._read_at = limits, time.monotonic()
        return self._limits


room_in = functools.cache(Room)


@functools.cache
def own_room() -> Room:
    """Return the room of the agent itself, whose groups need not be those of its runs."""
    return room_in(cgroup.own_folders())


def require_own(size: int) -> None:
    """Raise OutOfRoom unless the agent can hold so many bytes more.

    A team decides the size of its program and of its output, and the agent holds copies of both.
    """
    if size < LARGE or size <= own_room().free():
        return
    _empty_caches()
    free = max(own_room().free(), 0)
    if size > free:
        sentence = "The runner has too little memory to hold this program or its output."
        raise OutOfRoom(sentence, free)


def _empty_caches() -> None:
    for empty in CACHES:
        empty()


def machine_bytes(name: str) -> int:
    """Return a number of /proc/meminfo."""
    _, _, rest = cgroup.read("/proc", "meminfo").partition(f"{name}:")
    return int(rest.split(maxsplit=1)[0]) << 10
