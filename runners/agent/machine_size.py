"""The cores and the memory that this process can use. In a container, the machine has more."""

import contextlib
import logging
import os
from collections.abc import Iterator
from pathlib import Path

from runners.agent.errors import Unavailable

log = logging.getLogger(__name__)
MOUNTS = Path("/sys/fs/cgroup")
OWN_GROUPS = Path("/proc/self/cgroup")


def usable_cores() -> int:
    """Return the number of whole cores, and at least 1."""
    quotas = [*_limits("cpu.max"), *_limits("cpu.cfs_quota_us", "cpu.cfs_period_us")]
    allowed = [max(quota // period, 1) for quota, period in quotas]
    return min([len(os.sched_getaffinity(0)), *allowed])


def usable_memory() -> int:
    """Return the bytes, whether they are free or not. Swap does not count."""
    installed = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    limits = [*_limits("memory.max"), *_limits("memory.high"), *_limits("memory.limit_in_bytes")]
    return min([installed, *(limit for (limit,) in limits)])


def _limits(*files: str) -> Iterator[list[int]]:
    """Yield the numbers in these files, for each control group that limits this process by them."""
    for line in _words(OWN_GROUPS):
        controllers, _, path = line.partition(":")[2].partition(":")
        group = Path(path.lstrip("/"))
        for above in (group, *group.parents):
            words = [word for file in files for word in _words(MOUNTS / controllers / above / file)]
            # No limit is written as "max" or -1.
            if words and all(map(str.isdigit, words)):
                yield [int(word) for word in words]


def _words(file: Path) -> list[str]:
    with contextlib.suppress(OSError):
        return os.fsdecode(file.read_bytes()).split()
    return []


def require_cores(*, workers: int, parallel_tests: int) -> None:
    """Raise Unavailable if the machine has too few cores for so many runs at a time."""
    cores = os.cpu_count() or 1
    most = max(cores - 1, 1)
    if not 1 <= workers <= most:
        reason = f"--workers {workers} on {cores} cores: runs would disturb each other's times"
        raise Unavailable(reason, _up_to(most))
    if not 1 <= parallel_tests <= cores:
        raise Unavailable(f"--parallel-tests {parallel_tests} on {cores} cores", _up_to(cores))


def warn_of_shared_cores(*, workers: int, parallel_tests: int) -> None:
    """Warn if this process may use too few of the machine's cores. A refusal would stop existing runners."""
    cores = usable_cores()
    for option, count in (("--workers", workers), ("--parallel-tests", parallel_tests)):
        if count > cores:
            log.warning("%s %d needs as many cores, but this runner may use only %d", option, count, cores)


def _up_to(most: int) -> str:
    return "1" if most == 1 else f"1 to {most}"
