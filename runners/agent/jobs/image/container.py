"""The one container that a runner has at a time: its limits, its run, and its files."""

import contextlib
import io
import os
import shutil
import tarfile
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from runners.agent.errors import Interrupted, OutOfRoom, Shortage, Unjudgeable
from runners.agent.jobs.image.podman import OUTPUT_BYTES, PATIENCE_S, Called, Podman, PodmanFailed
from runners.agent.programs.disk import ENOUGH_BYTES
from runners.agent.sandbox import Cancelled, cgroup
from runners.agent.sandbox.limits import OPEN_FILES, inherited
from runners.agent.sandbox.room import SPARE_BYTES, room_in

NAME = "judge"
PROCESSES = 512
USERS_PROCESSES = 16384
"""The kernel counts these for the whole machine, so this limit must not bind before PROCESSES."""
LEAST_BYTES = 16 << 20
PODMAN_BYTES = 64 << 20
"""Podman's own processes take this much of the room."""
CAPABILITIES = "CHOWN,DAC_OVERRIDE,FOWNER,KILL,SETGID,SETUID"
"""With these a judge can run the submission as another user, stop it, and read its files."""
NO_NETWORK = "none"
OTHERS_BYTES = 1 << 30
"""Other programs may write this much to the disk during a run."""
TOO_MUCH_OUTPUT = f"The judge's container gave more than {OUTPUT_BYTES >> 20} MiB of output."


class NotStarted(PodmanFailed):
    """The container's command never ran. The image or the machine can be the cause."""


@dataclass(frozen=True, slots=True)
class Allowance:
    """A pool's hardware and a problem's time. Memory and disk are in bytes."""

    cpu: int
    memory: int
    disk: int
    network: str
    """Podman's name of the mode."""
    seconds: int


class Container:
    """It runs below a control group of ours, whose counters outlive it.

    Podman itself does not tell if the kernel killed one of a container's processes for memory.
    """

    def __init__(self, podman: Podman, hierarchy: cgroup.Hierarchy, key: str) -> None:
        self._podman = podman
        self._hierarchy = hierarchy
        self._room = room_in(hierarchy.folders)
        self._group_name = f"{key}-image"
        folder = hierarchy.folders[0] / self._group_name
        mount = next(parent for parent in folder.parents if parent.is_mount())
        self._group_path = folder.relative_to(mount)
        self._measured_at = 0.0

    def run(self, arguments: Sequence[str], allowed: Allowance, cancelled: Cancelled, *, repeats: int = 1) -> Called:
        """Run an image to its own end. `remove` must follow. Raises InfrastructureFailure, Interrupted."""
        memory = min(allowed.memory, max(self._room.free() - PODMAN_BYTES, LEAST_BYTES))
        # The group's own limits are wider, so that the kernel kills inside the container.
        group = self._hierarchy.create(self._group_name, memory_bytes=memory + PODMAN_BYTES, processes=2 * PROCESSES)
        short = OutOfRoom(f"The runner is short of memory: the container ran out below its limit of {allowed.memory >> 20} MiB.")
        deadline = time.monotonic() + allowed.seconds
        free_disk = shutil.disk_usage(self._podman.folder).free
        kills = _machine_kills()

        def watch() -> None:
            if cancelled():
                raise Interrupted
            if self._room.free() < -SPARE_BYTES // 2 or (group.oom_kills() and not group.reached_limit()):
                raise short
            if memory < allowed.memory and _was_full(group, memory):
                raise short
            if time.monotonic() > deadline:
                raise Unjudgeable(f"The judge's container did not end within {allowed.seconds} s.")
            self._check_disk(allowed.disk, free_before=free_disk)

        options = self._options(allowed, memory)
        called = self._podman.call("run", *options, *arguments, watch=watch, seconds=allowed.seconds + PATIENCE_S)
        self._measured_at = 0.0
        try:
            watch()
        except Unjudgeable as failure:
            raise Unjudgeable(str(failure), called.log) from None
        # On cgroup v1 the container's count of kills ends with it. The machine's count includes its neighbours.
        is_doubtful = _machine_kills() > kills and not _was_full(group, memory)
        if is_doubtful and repeats and deadline - time.monotonic() > allowed.seconds / 2:
            self.remove()
            return self.run(arguments, allowed, cancelled, repeats=repeats - 1)
        if called.has_flooded:
            raise Unjudgeable(TOO_MUCH_OUTPUT, called.log)
        if called.code != 0:
            self._require_own_end(called)
        return called

    def _options(self, allowed: Allowance, memory: int) -> list[str]:
        # Podman's own defaults can be above what this machine allows.
        ulimits = {"nofile": OPEN_FILES, "nproc": USERS_PROCESSES, "fsize": allowed.disk, "core": 0}
        return [
            f"--name={NAME}",
            "--pull=never",
            f"--cgroup-parent=/{self._group_path}",
            "--cgroups=no-conmon",
            f"--cpus={min(allowed.cpu, os.cpu_count() or 1)}",
            f"--memory={memory}",
            f"--memory-swap={memory}",
            f"--shm-size={memory}",
            "--oom-score-adj=1000",
            f"--pids-limit={PROCESSES}",
            *(f"--ulimit={name}={min(most, inherited(f'RLIMIT_{name.upper()}'))}" for name, most in ulimits.items()),
            f"--network={allowed.network}",
            "--cap-drop=all",
            f"--cap-add={CAPABILITIES}",
            "--security-opt=no-new-privileges",
            "--image-volume=ignore",
            "--systemd=false",
            "--no-healthcheck",
            # This ends the container of a runner that was killed and does not start again.
            f"--timeout={allowed.seconds + PATIENCE_S}",
        ]

    def _check_disk(self, most: int, *, free_before: int) -> None:
        """Podman has a quota only on XFS. Measuring is slow, so it waits until the disk has lost enough."""
        free = shutil.disk_usage(self._podman.folder).free
        too_much = Unjudgeable(f"The judge's container wrote more than {most >> 20} MiB of files.")
        if free_before - free > most and time.monotonic() - self._measured_at > 1:
            measured = self._podman.call("container", "inspect", "--size", "--format={{.SizeRw}}", NAME)
            self._measured_at = time.monotonic()
            if measured.code == 0 and int(measured.stdout) > most:
                raise too_much
        if free < ENOUGH_BYTES or free_before - free > most + OTHERS_BYTES:
            # Podman does not count deleted files that are still open. They end with the container.
            self.remove()
            if shutil.disk_usage(self._podman.folder).free - free > most:
                raise too_much
            raise Shortage("the runner's disk is too full for this container, or another program fills it")

    def _require_own_end(self, called: Called) -> None:
        """A container can exit with any of Podman's own codes, so ask for its state."""
        state = self._podman.call("container", "inspect", "--format={{.State.Status}} {{.State.ExitCode}}", NAME)
        status, _, code = state.stdout.decode().strip().partition(" ")
        if status in {"exited", "stopped"} and code == str(called.code):
            return
        if status in {"", "created", "initialized"}:
            raise NotStarted(f"podman run failed: {called.complaint}")
        raise PodmanFailed("podman run failed", quote=f": {called.complaint}")

    def read(self, path: str) -> bytes | None:
        """Return a plain file of the ended container, or None if it has no such file."""
        called = self._podman.call("cp", f"{NAME}:{path}", "-")
        if called.has_flooded:
            raise Unjudgeable(TOO_MUCH_OUTPUT)
        if called.code != 0:
            if "could not be found on container" in called.complaint:
                return None
            raise PodmanFailed("podman cp failed", quote=f": {called.complaint}")
        with tarfile.open(fileobj=io.BytesIO(called.stdout), mode="r:") as archive:
            member = archive.next()
            content = archive.extractfile(member) if member and member.isfile() else None
            return content.read() if content else None

    def remove(self) -> None:
        """Also remove what a killed runner has left. Raises InfrastructureFailure."""
        # On cgroup v1, Podman makes our group under every controller.
        groups = [mount / self._group_path for mount in (cgroup.MOUNTS, *cgroup.MOUNTS.iterdir())]
        folders = [Path(folder) for group in groups for folder, _, _ in os.walk(group, topdown=False)]
        # This stops the container even if Podman is broken.
        cgroup.signal_all({pid for folder in folders for pid in cgroup.read_pids(folder)})
        self._podman.ask("rm", "--all", "--force", "--time=0")
        for folder in folders:
            with contextlib.suppress(OSError):
                folder.rmdir()
        for left in self._hierarchy.leftovers(self._group_name):
            left.remove()


def _machine_kills() -> int:
    return cgroup.read_table("/proc", "vmstat").get("oom_kill", 0)


def _was_full(group: cgroup.Group, memory: int) -> bool:
    """cgroup v2 counts the events of the groups below. v1 has only their peak."""
    return group.was_full() or (group.peak_bytes() or 0) + cgroup.LARGEST_CHARGE >= memory
