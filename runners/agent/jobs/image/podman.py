"""Call Podman on a storage of the runner's own, so that it never touches other containers."""

import os
import selectors
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, Unavailable, Unjudgeable
from runners.agent.text import printable
from runners.agent.watchdog import resting

OUTPUT_BYTES = 8 << 20
"""In JSON a byte can take six, and a message on the channel can usually have 64 MiB."""
LOGGED_BYTES = 32 << 10
PATIENCE_S, LOOK_EVERY_S = 60, 0.1
CONFIGURATION = """
[containers]
base_hosts_file = "none"
host_containers_internal_ip = "none"
http_proxy = false
log_driver = "none"

[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
lock_type = "file"
"""
"""It replaces the machine's own, which can give every container volumes and variables."""
PODMANS_VARIABLES = ("PATH=", "HOME=", "XDG_", "CONTAINERS_", "STORAGE_DRIVER=", "STORAGE_OPTS=")


class PodmanFailed(InfrastructureFailure):
    """Podman did not do what it was asked."""


@dataclass(frozen=True, slots=True)
class Called:
    """An ended command. After more than OUTPUT_BYTES it was killed, and `has_flooded`."""

    code: int
    stdout: bytes
    stderr: bytes

    @property
    def has_flooded(self) -> bool:
        return len(self.stdout) + len(self.stderr) > OUTPUT_BYTES

    @property
    def complaint(self) -> str:
        last_line = self.stderr.strip().rpartition(b"\n")[2]
        return printable(last_line, 1000) or f"exit code {self.code}"

    @property
    def log(self) -> str:
        """Return the end of both streams."""
        ends = [stream[-LOGGED_BYTES:] for stream in (self.stdout, self.stderr) if stream]
        return b"\n".join(ends).decode(errors="replace")


class Podman:
    def __init__(self, folder: Path, key: str) -> None:
        self.folder = folder.resolve()
        self.scratch = self.folder / "scratch"
        # Podman wants a short path that a reboot empties.
        usual = os.environ.get("XDG_RUNTIME_DIR") or tempfile.gettempdir()
        self.runtime = Path("/run" if os.geteuid() == 0 else usual, f"assize-{key}")

    def prepare(self) -> None:
        for folder in (self.folder, self.scratch, self.runtime):
            folder.mkdir(exist_ok=True, mode=0o700)
        if self.runtime.lstat().st_uid != os.geteuid():
            raise Unavailable(f"{self.runtime} belongs to another user", "remove it")
        configuration = CONFIGURATION
        if shutil.which("runc") or shutil.which("/usr/sbin/runc"):
            # Podman prefers crun, with which AppArmor can forbid a judge to stop a program.
            configuration += 'runtime = "runc"\n'
        (self.folder / "containers.conf").write_text(configuration)

    def ask(self, *arguments: str) -> str:
        """Return what a command prints. Raises PodmanFailed."""
        called = self.call(*arguments)
        if called.code != 0:
            raise PodmanFailed(f"podman {arguments[0]} failed: {called.complaint}")
        return called.stdout.decode().strip()

    def call(self, *arguments: str, watch: Callable[[], None] = lambda: None, seconds: float = PATIENCE_S) -> Called:
        """Run a command, and call `watch` meanwhile, which stops it by raising. Raises PodmanFailed."""
        deadline = time.monotonic() + seconds
        with resting(), self._start(arguments) as process, selectors.DefaultSelector() as pipes:
            stdout, stderr = bytearray(), bytearray()
            for pipe, content in ((process.stdout, stdout), (process.stderr, stderr)):
                assert pipe is not None
                pipes.register(pipe, selectors.EVENT_READ, content)
            try:
                while pipes.get_map() and len(stdout) + len(stderr) <= OUTPUT_BYTES:
                    watch()
                    if time.monotonic() > deadline:
                        raise PodmanFailed(f"podman {arguments[0]} did not end within {seconds} s")
                    for ready, _ in pipes.select(LOOK_EVERY_S):
                        if piece := os.read(ready.fd, 1 << 16):
                            ready.data.extend(piece)
                        else:
                            pipes.unregister(ready.fd)
            except Unjudgeable as failure:
                failure.details = Called(0, bytes(stdout), bytes(stderr)).log
                raise
            finally:
                if pipes.get_map():
                    process.kill()
        return Called(process.returncode, bytes(stdout), bytes(stderr))

    def _start(self, arguments: tuple[str, ...]) -> subprocess.Popen[bytes]:
        places = [f"--root={self.folder}/storage", f"--runroot={self.runtime}/run", f"--tmpdir={self.runtime}/tmp"]
        variables = {"CONTAINERS_CONF": f"{self.folder}/containers.conf", "TMPDIR": str(self.scratch)}
        for name, value in os.environ.items():
            # An image gets the value of each variable that it names without one.
            if arguments[0] != "run" or f"{name}=".startswith(PODMANS_VARIABLES):
                variables.setdefault(name, value)
        return subprocess.Popen(
            ["podman", *places, *arguments],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=variables,
            # After a kill for memory, Podman leaves a file in its working folder.
            cwd=self.scratch,
            # Podman would pass a terminal's Ctrl-C on, and the container would seem to have failed.
            start_new_session=True,
        )
