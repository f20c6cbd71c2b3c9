"""The agent as the first process of a container, whose children only it can wait for."""

import os
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.support.harness import needs

pytestmark = pytest.mark.quick

ROOT = Path(__file__).resolve().parents[3]
START = ["unshare", "--map-root-user", "--user", "--pid", "--fork", "--mount-proc", "--kill-child", sys.executable, "-c"]
HEAD = """
import os, signal, sys, time
from runners.agent.worker.init import below_an_init

def orphan():
    'Somebody whose parent is gone before it ends.'
    parent = os.fork()
    if parent == 0:
        if os.fork() == 0:
            time.sleep(0.05)
        os._exit(0)
    os.waitpid(parent, 0)

def zombies():
    stats = [open(f'/proc/{name}/stat').read().rpartition(')')[2].split() for name in os.listdir('/proc') if name.isdigit()]
    return [stat for stat in stats if stat[0] == 'Z']
"""


@contextmanager
def begun(code):
    needs.namespaces()
    command = [*START, HEAD + code]
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def said(code):
    with begun(code) as process:
        output, _ = process.communicate(timeout=60)
    return process.returncode, output.split()


def test_what_loses_its_parent_is_waited_for():
    work = """
def work():
    for _ in range(5):
        orphan()
    deadline = time.monotonic() + 10
    # They end after a moment, and are gone soon after that or never.
    while len([name for name in os.listdir('/proc') if name.isdigit()]) > 2 and time.monotonic() < deadline:
        time.sleep(0.02)
    print(os.getpid(), len(zombies()))
    return 0
sys.exit(below_an_init(work))
"""

    assert said(work) == (0, ["2", "0"])


@pytest.mark.parametrize(("work", "code"), [("lambda: 3", 3), ("lambda: os.kill(os.getpid(), 9)", 137), ("lambda: sys.exit(2)", 2)])
def test_the_works_end_is_its_own(work, code):
    assert said(f"sys.exit(below_an_init({work}))")[0] == code


def test_the_works_end_is_seen_even_if_the_starter_ignored_its_children():
    code = """
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
sys.exit(below_an_init(lambda: 3))
"""

    assert said(code)[0] == 3


@pytest.mark.parametrize("blocked", ["[]", "[signal.SIGTERM]"])
def test_the_work_begins_with_no_signal_blocked(blocked):
    code = f"""
def work():
    print(len(signal.pthread_sigmask(signal.SIG_BLOCK, [])))
    return 0
signal.pthread_sigmask(signal.SIG_SETMASK, {blocked})
sys.exit(below_an_init(work))
"""

    assert said(code) == (0, ["0"])


def test_it_is_stopped_as_the_work_is():
    code = """
def work():
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    print('ready', flush=True)
    signal.sigwait({signal.SIGTERM})
    print('told to stop')
    return 0
sys.exit(below_an_init(work))
"""
    with begun(code) as process:
        assert process.stdout.readline() == "ready\n"
        (first,) = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()

        os.kill(int(first), signal.SIGTERM)

        assert process.communicate(timeout=60)[0] == "told to stop\n"


def test_no_signal_is_lost_while_it_begins_to_wait_again():
    """Each signal follows the last one at once, so many arrive just before the next wait."""
    code = """
def work():
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    end = time.monotonic() + 1
    while time.monotonic() < end:
        os.kill(os.getppid(), signal.SIGTERM)
        if signal.sigtimedwait({signal.SIGTERM}, 30) is None:
            print('lost')
    return 0
sys.exit(below_an_init(work))
"""

    assert said(code) == (0, [])


def test_elsewhere_it_is_no_init():
    code = HEAD + "sys.exit(below_an_init(lambda: print(os.getppid()) or 0))"
    process = subprocess.Popen([sys.executable, "-c", code], cwd=ROOT, stdout=subprocess.PIPE, text=True)
    output, _ = process.communicate(timeout=60)

    assert (process.returncode, int(output) > 1) == (0, True)
