"""A signal ends the demo and `start` whenever it comes."""

import subprocess
import sys

from config.launcher.launch import PROJECT

SIGNAL_DURING_A_FORK = """
import os, signal, subprocess, time
from config.operations.standalone import signals

signals.AGAIN_SECONDS = 0.1
signals.interrupt_at_signals()
os.register_at_fork(after_in_parent=lambda: signal.raise_signal(signal.SIGTERM))
try:
    subprocess.run(["true"], preexec_fn=lambda: None)
    time.sleep(30)
except KeyboardInterrupt:
    signals.ignore_signals()
    time.sleep(0.3)
    print("stopped in order")
"""


def test_a_signal_that_comes_while_a_part_is_started_is_not_lost():
    command = [sys.executable, "-c", SIGNAL_DURING_A_FORK]

    ended = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, check=False)

    assert "Exception ignored" in ended.stderr
    assert (ended.returncode, ended.stdout) == (0, "stopped in order\n")
