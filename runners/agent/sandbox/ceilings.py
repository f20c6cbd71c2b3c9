"""The limits above all runs: those that the agent inherited, and those of its control groups.

A program under a lower limit than its problem's would fail on this machine and pass on others.
`room.py` deals with memory.
"""

import contextlib
import math
import os
from collections.abc import Iterator
from pathlib import Path

from runners.agent.sandbox import cgroup
from runners.agent.sandbox.limits import inherited, needed
from runners.agent.sandbox.run import Limits

PROCESSES_FILE = "pids.max"
SMALLEST_STACK = 16 << 20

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

    for file in cgroup.files_above(groups, (PROCESSES_FILE,)):
        if _threads_left(file, beside_others=beside_others) < limits.processes:
            program = f"a program with {limits.processes} threads"
            return f"The runner's control group has no room for {program}. Raise {file}."
    return ""


def _inherited_too_low(limits: Limits, uid: int | None, *, beside_others: bool) -> Iterator[str]:
    needs = needed(limits)
    # Few programs need their memory as stack, so only one that crashes goes to another runner.
    needs["RLIMIT_STACK"] = SMALLEST_STACK
    # This one counts all threads of the user.
    needs["RLIMIT_NPROC"] = limits.processes + (_threads_of(uid) if beside_others else 0)
    return (name for name, need in needs.items() if inherited(name) < need)


def _threads_left(file: Path, *, beside_others: bool) -> float:
    most = cgroup.read_number(file.parent, file.name)
    if most is None:
        return math.inf
    if not beside_others:
        return most
    return most - (cgroup.read_number(file.parent, "pids.current") or 0)


def _threads_of(uid: int | None) -> int:
    user = os.getuid() if uid is None else uid
    threads = 0
    for folder in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            status = (folder / "task").stat()
            # A folder has two links, and one more for each folder in it.
            threads += status.st_nlink - 2 if status.st_uid == user else 0
    return threads
