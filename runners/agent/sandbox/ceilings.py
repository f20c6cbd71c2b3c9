"""The limits above all runs: those that the agent inherited, and those of its control groups.

A program under a lower limit than its problem's would fail on this machine and pass on others.
"""

import contextlib
import functools
import math
import os
from collections.abc import Iterator
from pathlib import Path

from runners.agent.sandbox import cgroup
from runners.agent.sandbox.limits import inherited, needed
from runners.agent.sandbox.run import Limits

MEMORY_FILES = ("memory.max", "memory.high", "memory.limit_in_bytes")
PROCESSES_FILE = "pids.max"
KEPT_IN_MEMORY = ("anon", "shmem", "total_rss", "total_shmem")
"""What `memory.stat` calls the pages that the kernel cannot drop, in cgroup v2 and v1."""

RESOURCES = {
    "RLIMIT_AS": ("address space", "-v"),
    "RLIMIT_CPU": ("processor time", "-t"),
    "RLIMIT_DATA": ("data segment", "-d"),
    "RLIMIT_FSIZE": ("file size", "-f"),
    "RLIMIT_MEMLOCK": ("locked memory", "-l"),
    "RLIMIT_NOFILE": ("open files", "-n"),
    "RLIMIT_NPROC": ("processes", "-u"),
    "RLIMIT_SIGPENDING": ("pending signals", "-i"),
    "RLIMIT_STACK": ("stack", "-s"),
}
"""Each inherited limit's name for people, and its option of `ulimit`."""


def shortage(limits: Limits, groups: tuple[Path, ...], uid: int | None, *, beside_others: bool) -> str:
    """Return why a run of that user in these groups cannot have its limits, with the remedy, or an empty text.

    With `beside_others`, what other processes use at this moment counts too.
    """
    for name in _inherited_too_low(limits, uid, beside_others=beside_others):
        resource, option = RESOURCES[name]
        setting = name.replace("RLIMIT_", "Limit")
        remedy = f"Restart it without “ulimit {option}”, or with {setting}=infinity in its systemd unit."
        return f"The runner was started with a limit on {resource} that is too low for teams' programs. {remedy}"

    memory = f"{math.ceil(limits.memory_bytes / (1 << 20))} MiB of memory"
    for file in _limit_files(groups):
        is_for_processes = file.name == PROCESSES_FILE
        need = limits.processes if is_for_processes else limits.memory_bytes
        if _room(file, beside_others=beside_others) < need:
            what = f"{need} threads" if is_for_processes else memory
            return f"The runner's control group has no room for a program with {what}. Raise {file}."

    if beside_others and _available_bytes() < limits.memory_bytes:
        return f"This machine is short of memory: a program may use {memory}. End other work there, or add memory."
    return ""


def _inherited_too_low(limits: Limits, uid: int | None, *, beside_others: bool) -> Iterator[str]:
    needs = needed(limits)
    if not limits.are_promised:
        # A compiler does not need its memory as stack.
        del needs["RLIMIT_STACK"]
    # This one counts all threads of the user.
    needs["RLIMIT_NPROC"] = limits.processes + (_threads_of(uid) if beside_others else 0)
    return (name for name, need in needs.items() if inherited(name) < need)


@functools.cache
def _limit_files(groups: tuple[Path, ...]) -> list[Path]:
    """Return the files that limit these groups, and the groups above them."""
    folders = [folder for group in groups for folder in (group, *group.parents)]
    files = [folder / name for folder in folders for name in (*MEMORY_FILES, PROCESSES_FILE)]
    return [file for file in files if os.access(file, os.R_OK)]


def _room(file: Path, *, beside_others: bool) -> float:
    most = cgroup.read_number(file.parent, file.name)
    if most is None:
        return math.inf
    if not beside_others:
        return most
    if file.name == PROCESSES_FILE:
        return most - (cgroup.read_number(file.parent, "pids.current") or 0)
    used = cgroup.read_table(file.parent, "memory.stat")
    return most - sum(used.get(name, 0) for name in KEPT_IN_MEMORY)


def _available_bytes() -> int:
    lines = Path("/proc/meminfo").read_text().splitlines()
    return next(int(line.split()[1]) << 10 for line in lines if line.startswith("MemAvailable:"))


def _threads_of(uid: int | None) -> int:
    user = os.getuid() if uid is None else uid
    threads = 0
    for folder in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            status = (folder / "task").stat()
            # A folder has two links, and one more for each folder in it.
            threads += status.st_nlink - 2 if status.st_uid == user else 0
    return threads
