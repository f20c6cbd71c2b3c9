"""Whether real processes pause, or wait for the other side of a dialogue."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from runners.agent.sandbox.pauses import is_pausing
from tests.support.patience import until

SLEEPS = "time.sleep(600)"
SLEEPING_THREAD = "threading.Thread(target=time.sleep, args=[600]).start()"
READS = "os.read(0, 1)"
WAITS = "os.read(os.pipe()[0], 1)"
WATCHES = "watcher = select.epoll(); watcher.register(0, select.EPOLLIN); watcher.poll()"
START = "import os, select, threading, time; print(flush=True); "


@pytest.fixture
def pause_of():
    """Start a process for each statement, with the dialogue's pipe as its input. Return whether they pause."""
    pipe = os.pipe()
    processes = []

    def pause_of(*statements):
        for statement in statements:
            command = [sys.executable, "-I", "-S", "-c", START + statement]
            process = subprocess.Popen(command, stdin=pipe[0], stdout=subprocess.PIPE)
            processes.append(process)
            process.stdout.readline()
        until(lambda: all(map(is_blocked, processes)))
        return is_pausing([process.pid for process in processes], pipe)

    yield pause_of
    for process in processes:
        process.kill()
        process.communicate()
    for end in pipe:
        os.close(end)


def is_blocked(process):
    threads = list(Path(f"/proc/{process.pid}/task").iterdir())
    if not all((thread / "wchan").exists() for thread in threads):
        pytest.skip("this kernel does not tell where a thread waits")
    return all(map(waits, threads))


def waits(thread):
    """A thread that waits for the disk has another state, and one that runs has no place."""
    is_sleeping = "State:\tS" in (thread / "status").read_text()
    return is_sleeping and (thread / "wchan").read_text() != "0"


@pytest.mark.parametrize(
    ("statements", "pauses"),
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
        pytest.param([WAITS], False, id="waits for something else"),
        pytest.param([f"{SLEEPING_THREAD}; {WAITS}"], False, id="sleeps in one thread only"),
    ],
)
def test_an_interactor_pauses_if_it_sleeps_and_nothing_of_it_waits_for_the_program(pause_of, statements, pauses):
    assert pause_of(*statements) is pauses
