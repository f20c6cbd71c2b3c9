"""A server process to be measured, as an installation starts it; ended with the block that started it."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from django.conf import settings
from django.core.files.storage import FileSystemStorage

from tests.benchmarks.load import put_source

_UP_SECONDS = 60
_END_SECONDS = 15
SITE = "tests.benchmarks.site:application"
RAW = "tests.benchmarks.raw:application"


@dataclass(frozen=True, slots=True)
class Server:
    """The server's address, and its process."""

    port: int
    process: subprocess.Popen[bytes]

    @property
    def worker(self) -> Path:
        """The first worker's entry in /proc."""
        return self.workers[0]

    @property
    def workers(self) -> list[Path]:
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()
        return [Path(f"/proc/{child}") for child in children]

    @property
    def kilobytes(self) -> int:
        """Return the workers' own memory."""
        return self._status("RssAnon")

    @property
    def threads(self) -> int:
        """Count the workers' threads."""
        return self._status("Threads")

    def busy(self, seconds: float) -> float:
        """Return the share of a core that the workers use in the next so many seconds."""
        before = self._cpu_seconds()
        time.sleep(seconds)
        return (self._cpu_seconds() - before) / seconds

    def _cpu_seconds(self) -> float:
        ticks = 0
        for worker in self.workers:
            user, system = (worker / "stat").read_text().rpartition(")")[2].split()[11:13]
            ticks += int(user) + int(system)
        return ticks / os.sysconf("SC_CLK_TCK")

    def _status(self, name: str) -> int:
        lines = [line for worker in self.workers for line in (worker / "status").read_text().splitlines()]
        return sum(int(line.split()[1]) for line in lines if line.startswith(f"{name}:"))


@contextmanager
def serving(address: str, application: str = SITE, *, processes: int = 1, **environment: str) -> Iterator[Server]:
    """So many worker processes on a free port of the loopback, on this database."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = [sys.executable, "-m", "gunicorn", "-c", "config/gunicorn.py", "--log-level", "critical"]
    command += ["--bind", f"127.0.0.1:{port}", "--workers", str(processes), application]
    ours = {"DATABASE_URL": address, "ASSIZE_EMBEDDED": "1", "ASSIZE_LOG_LEVEL": "ERROR", **environment}
    if data := environment.get("ASSIZE_DATA"):
        put_source(FileSystemStorage(Path(data, "files")))
    server = Server(port, subprocess.Popen(command, cwd=settings.BASE_DIR, env={**os.environ, **ours}))
    try:
        come_up(server)
        yield server
    finally:
        end(server)


def end(server: Server) -> float:
    """End it as an operator does; seconds until it was gone."""
    began = time.perf_counter()
    server.process.terminate()
    try:
        server.process.wait(_END_SECONDS)
    except subprocess.TimeoutExpired:
        server.process.kill()
        server.process.wait()
    return time.perf_counter() - began


def come_up(server: Server) -> None:
    deadline = time.monotonic() + _UP_SECONDS
    while time.monotonic() < deadline:
        if server.process.poll() is not None:
            break
        if _answers(server.port):
            return
        time.sleep(0.05)
    raise RuntimeError("the server to be measured did not start")


def _answers(port: int) -> bool:
    """Return True if a worker answers; the socket exists before any worker. Every application refuses nonsense."""
    with socket.socket() as probe:
        probe.settimeout(5)
        if probe.connect_ex(("127.0.0.1", port)) != 0:
            return False
        probe.sendall(b"nonsense\r\n\r\n")
        try:
            return probe.recv(16) != b""
        except OSError:
            return False
