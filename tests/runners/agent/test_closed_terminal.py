"""A runner whose terminal closes, as at the end of an SSH session."""

import contextlib
import os
import signal
import subprocess
import sys

import pytest

from tests.runners.agent.server import FakeServer
from tests.support.harness.patience import until
from tests.support.runner.judging import PLAIN, zipped
from tests.support.runner.other_user import ROOT

pytestmark = pytest.mark.languages("python3")


SECOND_HANGUP = """
import runpy, signal, sys, threading

notify_all = threading.Condition.notify_all

def interrupted(condition):
    is_main = threading.get_ident() == threading.main_thread().ident
    if is_main and callable(signal.getsignal(signal.SIGHUP)):
        threading.Condition.notify_all = notify_all
        signal.raise_signal(signal.SIGHUP)
    notify_all(condition)

threading.Condition.notify_all = interrupted
del sys.argv[1:4]  # python -m runners.agent
runpy.run_module("runners.agent", run_name="__main__")
"""
"""Starts a runner that gets a hangup while it sets an event, and so holds that event's lock."""


@pytest.fixture
def judging(package, tmp_path):
    """`judging(seconds, *launcher)`: the server, and a runner that holds a job of that length."""
    with contextlib.ExitStack() as stack:

        def start(seconds, *launcher, terminal=subprocess.DEVNULL, options=()):
            server = stack.enter_context(contextlib.closing(FakeServer()))
            content = zipped(package(PLAIN.replace("1000", "30000")), tmp_path / "package.zip").read_bytes()
            server.submit(content, f"import time\ntime.sleep({seconds})".encode())
            command = [*launcher, sys.executable, "-m", "runners.agent", "run", "--unsafe"]
            command += ["--server", server.url, "--state", tmp_path / "state", *options]
            runner = subprocess.Popen(command, cwd=ROOT, stdin=terminal, stdout=terminal, stderr=terminal)
            stack.enter_context(runner)
            stack.callback(runner.terminate)
            server.until(lambda: server.called("progress"))
            return server, runner

        yield start


@pytest.mark.exhaustive
def test_it_gives_its_job_back(judging):
    ours, terminal = os.openpty()
    server, runner = judging(80, "env", "--default-signal=HUP", "setsid", "--ctty", terminal=terminal)

    os.close(terminal)
    os.close(ours)
    runner.send_signal(signal.SIGHUP)

    assert runner.wait(60) == 0
    assert server.called("release")


def test_a_hangup_in_the_middle_of_stopping_does_not_freeze_it(judging):
    server, runner = judging(80, "env", "--default-signal=HUP", sys.executable, "-c", SECOND_HANGUP)

    runner.send_signal(signal.SIGHUP)

    assert runner.wait(60) == 0
    assert server.called("release")


def test_a_hangup_ends_a_drain(judging, tmp_path):
    log = tmp_path / "log"
    with log.open("w+") as terminal:
        options = ["--drain-seconds", "300"]
        server, runner = judging(80, "env", "--default-signal=HUP", terminal=terminal, options=options)
    runner.terminate()
    until(lambda: "draining" in log.read_text())

    runner.send_signal(signal.SIGHUP)

    assert runner.wait(60) == 0
    assert server.called("release")


@pytest.mark.exhaustive
def test_under_nohup_it_goes_on(judging):
    server, runner = judging(1, "nohup")

    runner.send_signal(signal.SIGHUP)

    server.until(lambda: server.results)
    assert runner.poll() is None
