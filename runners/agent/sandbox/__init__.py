"""The box in which strangers' programs run: `open_box` finds the means, proves them, and refuses without them."""

import atexit
import os
import shutil
from dataclasses import dataclass
from pathlib import Path

from runners.agent.errors import Unavailable
from runners.agent.sandbox import limits, remedies, seccomp
from runners.agent.sandbox.bwrap import BwrapBox
from runners.agent.sandbox.hierarchy import open_hierarchy
from runners.agent.sandbox.run import Box, Cancelled, Command, Ended, Limits, Outcome
from runners.agent.sandbox.selftest import prove, prove_kernel
from runners.agent.sandbox.sweep import remove_tree, sweep
from runners.agent.sandbox.unsafe import UnsafeBox

__all__ = ["UNPRIVILEGED_UID", "Box", "BoxSettings", "Cancelled", "Command", "Ended", "Limits", "Outcome", "open_box"]

UNPRIVILEGED_UID = 64999
"""A user id of no account. Other services may run processes as `nobody`, but none as this one."""


@dataclass(frozen=True, slots=True)
class BoxSettings:
    """An operator's settings for the sandbox."""

    scratch: Path
    """Of the agent alone. Used by `--unsafe` only; swept at every start."""

    key: str
    """Names this agent's control groups."""

    unsafe: bool = False
    uid: int = UNPRIVILEGED_UID
    cgroup: str | None = None


def open_box(settings: BoxSettings) -> Box:
    """Sweep what an earlier agent left, then open a proven box. Raises Unavailable; never answers a weaker box than asked."""
    settings.scratch.mkdir(parents=True, exist_ok=True, mode=0o700)
    for left in settings.scratch.iterdir():
        remove_tree(left)
    limits.raise_own()
    prove_kernel()
    if settings.unsafe:
        return UnsafeBox(found("prlimit", remedies.install("util-linux")), settings.scratch)
    bwrap = found(os.environ.get("ASSIZE_BWRAP") or "bwrap", remedies.install("bubblewrap"))
    seccomp.program()
    hierarchy = open_hierarchy(settings.cgroup)
    sweep(hierarchy, settings.key)
    box = BwrapBox(
        bwrap=os.path.realpath(bwrap),
        hierarchy=hierarchy,
        key=settings.key,
        uid=settings.uid if os.geteuid() == 0 else None,
    )
    atexit.register(box.close)
    try:
        prove(box)
    except Unavailable:
        close_box(box)
        raise
    return box


def close_box(box: Box) -> None:
    """End a box's processes before the agent ends."""
    if isinstance(box, BwrapBox):
        atexit.unregister(box.close)
        box.close()


def found(program: str, remedy: str) -> str:
    """The path of a program the box is made of. Raises Unavailable."""
    path = shutil.which(program, path="/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin")
    if path is None:
        raise Unavailable(f"{program} is not installed", remedy)
    return path
