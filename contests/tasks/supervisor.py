"""Run the worker as a child of a server process, and start it again when it ends. So no installation needs a service for it.

The server processes that share a data folder take turns: only the one that holds a lock file has a worker.
"""

import atexit
import fcntl
import os
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial

import structlog
from django.conf import settings

from contests.tasks import processes, status

log = structlog.get_logger()

COMMAND = [sys.executable, "-m", "config", "work"]
STOP_SECONDS = 4
"""A worker that has not ended so long after TERM is killed."""
LONGEST_PAUSE_SECONDS = 30


class Supervisor:
    """The thread that keeps one worker running. The kernel kills the worker when this thread ends, however it ends."""

    def __init__(self) -> None:
        self.wanted = threading.Event()
        self._stopping = threading.Event()
        self._starting = threading.Lock()
        self._worker: subprocess.Popen[bytes] | None = None
        if settings.OWN_WORKER:
            with suppress(OSError):
                status.lock_file().touch()
            threading.Thread(target=self._run, name="supervisor", daemon=True).start()

    def stop(self) -> None:
        with self._starting:
            self._stopping.set()
        self.wanted.set()
        if self._worker is None:
            return
        self._worker.terminate()
        try:
            self._worker.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._worker.kill()

    def _run(self) -> None:
        # The server's own start goes first, unless a task is waiting.
        self.wanted.wait(settings.WORKER_DELAY_SECONDS)
        pause = 0.5
        while not self._stopping.is_set():
            began = time.monotonic()
            try:
                self._run_worker()
            except (OSError, subprocess.SubprocessError) as error:
                log.warning("worker_not_started", error=str(error))
            if time.monotonic() - began > LONGEST_PAUSE_SECONDS:
                pause = 0.5
            self._stopping.wait(pause)
            pause = min(2 * pause, LONGEST_PAUSE_SECONDS)

    def _run_worker(self) -> None:
        """Wait for this process's turn, then run a worker until it ends."""
        with _turn():
            with self._starting:
                if self._stopping.is_set():
                    return
                self._worker = _start_worker()
            # A worker lowers its priority once it has loaded its code. If no task is waiting, it can load it slowly too.
            if not self.wanted.is_set():
                processes.lower_priority(self._worker.pid)
            code = self._worker.wait()
        self.wanted.set()
        if not self._stopping.is_set():
            log.warning("worker_ended", code=code)


@contextmanager
def _turn() -> Iterator[None]:
    """Wait until no other process of this data folder has a worker."""
    if not settings.DATA_DIR.is_dir():
        # Making it would hide from `serve` that a disk is not mounted. Several workers do no harm.
        yield
        return
    with status.lock_file().open("a") as lock:
        # Unlike flock, this lock is not inherited by a process that is forked meanwhile.
        fcntl.lockf(lock, fcntl.LOCK_EX)
        yield


def _start_worker() -> subprocess.Popen[bytes]:
    return subprocess.Popen(
        COMMAND,
        cwd=settings.BASE_DIR,
        env=os.environ | {"ASSIZE_DATA": str(settings.DATA_DIR)},
        stdin=subprocess.DEVNULL,
        # Out of the reach of Ctrl-C. In a new session, Linux would give it its own share of the processor whatever its priority.
        process_group=0,
        preexec_fn=partial(processes.follow, os.getpid()),  # noqa: PLW1509 - it takes no lock
    )


_supervisors: dict[int, Supervisor] = {}
"""By process, because a server may fork after it has loaded the site."""
_lock = threading.Lock()


def start() -> None:
    """Keep a worker running for as long as this process serves. Further calls do nothing."""
    if is_started():
        return
    with _lock:
        if not is_started():
            _supervisors[os.getpid()] = Supervisor()
            atexit.register(stop)


def is_started() -> bool:
    """Return True in a server process. A command has no worker to wait for."""
    return os.getpid() in _supervisors


def hurry() -> None:
    """Start the worker now if it is not running yet."""
    if supervisor := _supervisors.get(os.getpid()):
        supervisor.wanted.set()


def stop() -> None:
    if supervisor := _supervisors.get(os.getpid()):
        supervisor.stop()
