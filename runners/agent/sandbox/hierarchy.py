"""Find the control groups of this machine, and the place where the agent may make its own."""

import os
from pathlib import Path

from runners.agent.sandbox import cgroup, systemd
from runners.agent.sandbox.cgroup import AGENT_LEAF, Hierarchy1, Hierarchy2

PODS = "kubepods"
"""Part of the path of every group that Kubernetes makes for a container."""


def open_hierarchy(parent: str | None = None) -> cgroup.Hierarchy:
    """Return the place for this agent's groups, ready to use. Raises Unavailable.

    On v2 an ordinary user's agent first moves into a scope of its own, unless its group is delegated already.
    """
    hierarchy = find_hierarchy(parent)
    if isinstance(hierarchy, Hierarchy2) and not parent and os.geteuid() != 0 and not systemd.is_delegated(hierarchy.parent):
        systemd.enter_delegated_scope()
        hierarchy = find_hierarchy()
    hierarchy.prepare()
    return hierarchy


def find_hierarchy(parent: str | None = None, *, mountinfo: str | None = None, own: str | None = None) -> cgroup.Hierarchy:
    """v2 where it has the controllers, else v1. `parent` names the group to work below, relative to the mount.

    Raises Unavailable when neither is mounted. Nothing is made yet: see `prepare`.
    """
    found = cgroup.mounted(mountinfo if mountinfo is not None else Path("/proc/self/mountinfo").read_text())
    if found.unified and set(cgroup.NEEDED) <= _controllers(found.unified):
        return Hierarchy2(_parent2(found.unified, parent, own))
    if found.controllers:
        return Hierarchy1(found.controllers, (parent or cgroup.PARENT).strip("/"))
    raise cgroup.unavailable("no control groups are mounted")


def _controllers(unified: Path) -> set[str]:
    try:
        return set((unified / "cgroup.controllers").read_text().split())
    except OSError:
        return set()


def _parent2(unified: Path, parent: str | None, own: str | None) -> Path:
    """Return what was asked; else the agent's own group. Root takes one at the top unless its own is delegated, or a pod's.

    "/" is the top of the agent's container. A privileged pod sees all groups of its node, and the top of those would be
    outside the pod's limits and shared with its neighbours. So where no systemd owns the groups, "/" is the agent's own.
    """
    path = own if own is not None else cgroup.own_path()
    group = unified / path.removesuffix(f"/{AGENT_LEAF}").strip("/")
    if parent == "/" and not systemd.is_running() and group.is_dir():
        return group
    if parent:
        return unified / parent.strip("/")
    if os.geteuid() != 0 or PODS in path:
        return group
    if systemd.is_marked_delegated(group) and set(cgroup.NEEDED) <= _controllers(group):
        return group
    return unified / cgroup.PARENT
