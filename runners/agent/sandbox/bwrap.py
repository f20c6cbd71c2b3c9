"""The box proper: bubblewrap's namespaces around a control group, resource limits and a seccomp filter.

The order of a start matters. bwrap builds the namespaces and then waits (`--block-fd`); the agent takes
hold of the sandbox's only writable directory, moves the process into the run's control group and lets
go. So the set-up costs the run no CPU time, nothing of the run is ever outside its group, and the
directory outlives the run until the agent has looked at it, without ever being on the agent's disk.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, Shortage
from runners.agent.rules.mounts import Mount
from runners.agent.sandbox import artefacts, cgroup, limits
from runners.agent.sandbox.ahead import Ahead
from runners.agent.sandbox.arguments import arguments, out_of_reach, shown, system_view
from runners.agent.sandbox.memfd import Blob
from runners.agent.sandbox.prepared import Prepared
from runners.agent.sandbox.process import Descriptors, Passed, Vessel, readable
from runners.agent.sandbox.room import require_own
from runners.agent.sandbox.run import HOME, Command, Usage
from runners.agent.sandbox.running import VesselBox, out_of_room
from runners.agent.sandbox.start_boxes import pidfd_kill, pidfd_open
from runners.agent.sandbox.starter import ENDED, Starter
from runners.agent.text import first_line

READY_WITHIN_S = 20.0
SETTLE_WITHIN_S, SETTLE_EVERY_S = 10.0, 0.1
UNUSED_S = 20.0
NOT_STARTED = 127
FIRST_TO_BE_KILLED = 1000
BACK = ("/bin/sh", "-c", 'exec "$@" <&3 >&4 3<&- 4>&-', "sh")
"""bwrap's own processes keep their standard input and output open until the program ends. In a dialogue the other side would
not see that the program closed its own. So its pipes are passed by bwrap as descriptors 3 and 4, which bwrap does not keep."""


@dataclass(frozen=True, slots=True)
class BwrapBox(VesselBox):
    """Runs commands in bubblewrap. Safe for several threads."""

    bwrap: str
    hierarchy: cgroup.Hierarchy
    key: str
    """Begins every group's name, so that the next start of the same agent can find what was left."""

    uid: int | None
    """The user that a root agent becomes before bwrap; None when the agent is not root."""

    isolated: bool = True
    _numbers: itertools.count[int] = field(default_factory=itertools.count)
    _starters: dict[tuple[tuple[str, ...], tuple[Mount, ...]], Starter] = field(default_factory=dict)
    """One for each set of files that some languages need beside the system's programs."""

    _ahead: Ahead = field(default_factory=Ahead)

    def starter(self, sees: tuple[str, ...], mounts: tuple[Mount, ...] = ()) -> Starter:
        """Return what starts the boxes in which these files can be seen."""
        if (sees, mounts) not in self._starters:
            every = shown(sees, mounts)
            staged = out_of_reach(every, self.uid)
            view = [self.bwrap, *system_view(every, staged, self.bwrap)]
            self._starters.setdefault((sees, mounts), Starter(self.uid, view, staged))
        return self._starters[sees, mounts]

    def close_unused(self) -> None:
        """End the processes for installations that no job uses. Each takes memory, and keeps a deleted folder on the disk."""
        for (_, mounts), starter in self._starters.copy().items():
            if mounts:
                starter.close_if_unused(UNUSED_S)

    @property
    def groups(self) -> tuple[Path, ...]:
        return self.hierarchy.folders

    def prepare(self, commands: Sequence[Command]) -> Prepared:
        return self._ahead.take(commands, self.vessel) or Prepared(commands, self.vessel)

    def discard_prepared(self) -> None:
        self._ahead.discard()

    def close(self) -> None:
        """Remove what waits, and end the processes that start boxes."""
        self._ahead.close()
        for starter in self._starters.values():
            starter.close()

    def vessel(self, command: Command) -> Vessel:
        return BwrapVessel(self, command, name=f"{self.key}.{next(self._numbers)}")


class BwrapVessel:
    """One bwrap and what runs in it."""

    def __init__(self, box: BwrapBox, command: Command, *, name: str) -> None:
        self._box = box
        self._starter = box.starter(command.sees, command.mounts)
        self._command = command
        self._name = name
        self._ours = Descriptors()
        self._group: cgroup.Group | None = None
        self._parent: subprocess.Popen[bytes] | None = None
        self._init = self._home = self._gate = -1
        self._first_pid = 0
        self._base_bytes = 0
        self._is_confined = False
        self._said = b""
        self._over = False
        self._is_killed = False
        self._settled = False
        self.stdout: int | None = None
        self.stderr = self.done = -1
        self.has_started = True

    def start(self) -> None:
        """Up to the moment before the command begins. `clear` must follow, whatever happens."""
        require_own(self._command.copied_bytes)
        with Descriptors() as theirs, Passed() as passed:
            self._spawn(theirs, passed)
        wanted = self._command.limits
        self._group = self._box.hierarchy.create(self._name, memory_bytes=wanted.memory_bytes, processes=wanted.processes)
        self._first_pid = pid = self._child_pid()
        self._init = self._ours.add(pidfd_open(pid))
        self._take_home(pid)
        self._starter.limit(self._name, pid, limits.wanted(wanted), self._gate)
        self._group.add(pid)

    def _spawn(self, theirs: Descriptors, passed: Passed) -> None:
        self.stderr, stderr = self._ours.pipe(theirs)
        nothing = theirs.add(os.open(os.devnull, os.O_RDWR | os.O_CLOEXEC))
        stdin, stdout = self._command.stdin, self._command.stdout
        if isinstance(stdin, Blob):
            stdin = theirs.add(stdin.reopened())
        if stdin is None:
            stdin = nothing
        if stdout is None:
            self.stdout, stdout = self._ours.pipe(theirs)
        if self._command.talks:
            for end in (stdin, stdout):
                passed.add(os.dup(end))
            stdin = stdout = nothing
        argv = self._arguments(passed)
        self._parent = self._starter.start(self._name, argv, [stdin, stdout, stderr, *passed.numbers])

    def _arguments(self, passed: Passed) -> list[str]:
        """bwrap's command line. `passed` collects the descriptors it names."""
        # These two pipes carry a few bytes, so they keep their usual size.
        self.done, status = os.pipe()
        self._ours.add(self.done)
        status = passed.add(status)
        gate, self._gate = os.pipe()
        gate = passed.add(gate)
        inside = arguments(self._command, passed, host_name=self._name)
        program = (*BACK, *self._command.argv) if self._command.talks else self._command.argv
        return [self._box.bwrap, *inside, "--block-fd", str(gate), "--json-status-fd", str(status), "--", *program]

    def _child_pid(self) -> int:
        """The sandbox's first process, as bwrap tells it."""
        deadline = time.monotonic() + READY_WITHIN_S
        while b"\n" not in self._said:
            if not readable(self.done, max(deadline - time.monotonic(), 0)) or not self._hear():
                raise self._broken()
        return int(json.loads(self._said.partition(b"\n")[0])["child-pid"])

    def _hear(self) -> bool:
        piece = os.read(self.done, 4096)
        self._said += piece
        return bool(piece)

    def _take_home(self, pid: int) -> None:
        """Hold the working directory. It can be reached once bwrap has finished building, not before."""
        deadline, pause = time.monotonic() + READY_WITHIN_S, 0.002
        while not readable(self._init, pause) and time.monotonic() < deadline:
            pause = min(2 * pause, 0.02)
            with contextlib.suppress(FileNotFoundError):
                self._home = self._ours.add(os.open(f"/proc/{pid}/root{HOME}", artefacts.FOLDER))
                self._base_bytes = self._space()
                return
        raise self._broken()

    def _broken(self) -> InfrastructureFailure:
        self.kill()
        said = b""
        if readable(self.stderr, 1):
            said = os.read(self.stderr, 4096)
        return InfrastructureFailure(f"the box did not start: {first_line(said) or 'no reason given'}")

    def go(self, memory_bytes: int) -> None:
        self._is_confined = memory_bytes < self._command.limits.memory_bytes
        if self._group and self._is_confined:
            self._group.limit_memory(memory_bytes)
        # Several runs together can still fill the room. The kernel must then not choose the agent.
        with contextlib.suppress(OSError):
            cgroup.write(f"/proc/{self._first_pid}", "oom_score_adj", FIRST_TO_BE_KILLED)
        self._starter.limit_now(self._name)
        self._open_gate()

    def _open_gate(self) -> None:
        os.close(self._gate)
        self._gate = -1

    def usage(self) -> Usage:
        if self._group is None:
            return Usage()
        oom_kills = self._group.oom_kills()
        if oom_kills and (self._is_confined or not self._group.reached_limit()):
            raise out_of_room(self._command)
        return Usage(
            cpu_ns=self._group.cpu_ns(),
            oom_kills=oom_kills,
            file_bytes=max(self._space() - self._base_bytes, 0),
            memory_bytes=self._group.peak_bytes(),
        )

    def was_full(self) -> bool:
        return self._group is not None and self._group.was_full()

    def _space(self) -> int:
        held = os.fstatvfs(self._home)
        return (held.f_blocks - held.f_bfree) * held.f_frsize

    def waited_ns(self) -> int:
        if self._group is None:
            return 0
        counted = self._group.waited_ns()
        if counted is not None:
            return counted
        # The first process is bubblewrap's own, and waited while it built the box.
        return cgroup.waited_ns(set(self._group.pids()) - {self._first_pid}, self._group.cpu_ns())

    def read_bytes(self) -> int:
        return cgroup.read_bytes(self._group.pids()) if self._group else 0

    def pids(self) -> list[int]:
        return self._group.pids() if self._group else []

    def sleeps(self) -> bool:
        return self._group is not None and cgroup.sleep(set(self._group.pids()) - {self._first_pid})

    def lacked_processes(self) -> bool:
        peak = self._group.processes_at_refusal() if self._group else None
        limit = self._command.limits.processes
        if peak is not None and peak < limit:
            raise Shortage(f"this machine is short of processes: a run got {peak} of its {limit}")
        return peak is not None

    def ended(self) -> bool:
        self._over = not self._hear() or b"exit-code" in self._said
        return self._over

    def kill(self) -> None:
        """The first process of a process namespace takes all others with it, at once and wherever they hide."""
        if self._init >= 0 and not self._is_killed:
            with contextlib.suppress(ProcessLookupError):
                pidfd_kill(self._init)
            self._is_killed = True

    def settle(self) -> int:
        if not self._settled:
            self.kill()
            self._wait()
            self._hear_out()
            self._settled = True
        said = [json.loads(line) for line in self._said.splitlines() if b"exit-code" in line]
        if said:
            return int(said[0]["exit-code"])
        if self._parent and self._parent.poll() is not None:
            raise InfrastructureFailure(ENDED)
        # bwrap tells no exit code of a command that it could not start.
        self.has_started = not self._over
        return NOT_STARTED if self._over else 128 + signal.SIGKILL

    def _hear_out(self) -> None:
        """Wait until bwrap itself has ended, which closes its pipe."""
        while readable(self.done, SETTLE_WITHIN_S) and self._hear():
            pass

    def _wait(self) -> None:
        """Wait until everything in the box has ended: only then are the counters final. The first process outlives all others.

        A program can leave the kernel seconds of work to clean up after it. That work is counted as the run's own CPU time, and
        while the count grows there is nothing wrong with the machine.
        """
        used_ns, silent_looks = -1, 0
        while not readable(self._init, SETTLE_EVERY_S):
            now_ns = self._group.cpu_ns() if self._group else 0
            # Looks and not seconds: a machine that stands still does not look either.
            used_ns, silent_looks = now_ns, 0 if now_ns > used_ns else silent_looks + 1
            if silent_looks > SETTLE_WITHIN_S / SETTLE_EVERY_S:
                raise InfrastructureFailure(f"processes of a run do not die: {self._group.pids() if self._group else self._first_pid}")

    def kept(self, name: str, limit: int) -> Mapping[str, Blob]:
        return artefacts.gather(self._home, name, limit)

    def clear(self) -> None:
        self.kill()
        if self._parent and not self._settled:
            if self._init < 0 and self._parent.poll() is None:
                self._starter.end(self._name)
            self._hear_out()
        if self._gate >= 0:
            self._starter.forget(self._name)
            self._open_gate()
        if self._group:
            self._group.remove()
            self._group = None
            self._starter.leave(self._name)
        self._starter.release(self._name)
        self._ours.close()
