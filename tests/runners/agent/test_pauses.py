"""Test that a process that sleeps is told from one that waits for a dialogue's pipe."""

import contextlib
import os
import subprocess
import sys
from pathlib import Path

import pytest

from runners.agent.sandbox.pauses import is_pausing
from tests.support.harness.patience import until

SLEEPS = "time.sleep(600)"
SLEEPING_THREAD = "threading.Thread(target=time.sleep, args=[600]).start()"
READS = "os.read(0, 1)"
WAITS = "os.read(os.pipe()[0], 1)"
WATCHES = "watcher = select.epoll(); watcher.register(0, select.EPOLLIN); watcher.poll()"


@contextlib.contextmanager
def started(program, stdin=None):
    """Yield the pid of a Python program that has come to the last of its statements."""
    *first, last = program.split("; ")
    source = "\n".join(["import os, select, threading, time", *first, "print(flush=True)", last])
    command = [sys.executable, "-I", "-S", "-c", source]
    with subprocess.Popen(command, stdin=stdin, stdout=subprocess.PIPE) as process:
        try:
            process.stdout.readline()
            yield process.pid
        finally:
            process.kill()


def threads_of(pid):
    return list(Path(f"/proc/{pid}/task").iterdir())


def waits(thread):
    """A thread that waits for the disk has another state, and one that runs has no place."""
    is_sleeping = "State:\tS" in (thread / "status").read_text()
    return is_sleeping and (thread / "wchan").read_text() != "0"


@pytest.fixture(scope="module", autouse=True)
def _kernel_tells():
    with started(SLEEPS) as pid:
        (thread,) = threads_of(pid)
        try:
            until(lambda: waits(thread), 10)
            (thread / "syscall").read_text()
        except (AssertionError, OSError):
            pytest.skip("this kernel does not tell where a thread waits")


@pytest.fixture
def pipe():
    ends = os.pipe()
    yield ends
    for end in ends:
        os.close(end)


@pytest.mark.parametrize(
    ("programs", "pauses"),
    [
        pytest.param([SLEEPS], True, id="sleeps"),
        pytest.param(["threading.Event().wait(600)"], True, id="sleeps as Java does"),
        pytest.param(["select.select([], [], [], 600)"], True, id="sleeps as PyPy does"),
        pytest.param(["select.epoll().poll(600)"], True, id="sleeps as Go does"),
        pytest.param([SLEEPS, WAITS], True, id="sleeps below a wrapper"),
        pytest.param([READS], False, id="reads"),
        pytest.param([WATCHES], False, id="reads as Go does"),
        pytest.param(["select.select([0], [], [])"], False, id="selects its input"),
        pytest.param([SLEEPS, READS], False, id="reads beside a watchdog"),
        pytest.param([SLEEPS, WATCHES], False, id="reads as Go does beside a watchdog"),
        pytest.param([WAITS], False, id="waits for something else"),
        pytest.param([f"{SLEEPING_THREAD}; {WAITS}"], False, id="sleeps in one thread only"),
    ],
)
def test_an_interactor_pauses_if_it_sleeps_and_does_not_wait_for_the_pipe(pipe, programs, pauses):
    with contextlib.ExitStack() as running:
        pids = [running.enter_context(started(program, pipe[0])) for program in programs]
        threads = [thread for pid in pids for thread in threads_of(pid)]
        until(lambda: all(map(waits, threads)))

        assert is_pausing(pids, pipe) is pauses
