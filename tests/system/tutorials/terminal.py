"""Run a tutorial's commands as its reader does, in a home folder of their own."""

import contextlib
import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from config import dev_postgres
from config.launcher.launch import PROJECT

PATIENCE_SECONDS = 600
TUTORIALS_URL = "http://127.0.0.1:8000"
COMMANDS = {"assize": "config", "assize-runner": "runners.agent"}
"""What `pip install` gives the reader, and the module behind each."""
OF_THE_TESTS = re.compile("DATABASE_|DJANGO_|ASSIZE_(?!CI_RUN|ENV_FILE|PG_BIN|BWRAP)")


class Program:
    """A command that keeps running in a terminal of its own."""

    def __init__(self, process, log):
        self.process = process
        self._log = log

    @property
    def output(self):
        return self._log.read_text()

    def wait_for(self, words):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while words not in self.output and self.process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.25)
        assert words in self.output, self.output

    def stop(self):
        self.process.terminate()
        return self.process.wait(120)


class Terminal:
    def __init__(self, home):
        self.home = home
        self._programs = []
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.url = f"http://127.0.0.1:{self.port}"

        commands = home / "bin"
        commands.mkdir()
        for name, module in COMMANDS.items():
            (commands / name).write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -m {module} "$@"\n')
            (commands / name).chmod(0o755)
        self._env = {name: value for name, value in os.environ.items() if not OF_THE_TESTS.match(name)}
        self._env |= {"PATH": f"{commands}:{os.environ['PATH']}", "PYTHONPATH": str(PROJECT), "no_proxy": "*"}

    def run(self, script):
        """Run a script to its end, and return what it printed."""
        done = subprocess.run(self._argv(script), cwd=self.home, env=self._env, capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def start(self, command):
        """Start one command that keeps running. It replaces its shell, so that it gets the signals."""
        log = self.home / f"output-{len(self._programs)}"
        with log.open("w") as output:
            process = subprocess.Popen(self._argv(f"exec env {command}"), cwd=self.home, env=self._env, stdout=output, stderr=output)
        self._programs.append(Program(process, log))
        return self._programs[-1]

    def serve(self, command):
        """Start a command that serves a site, on a port that is free."""
        return self.start(f"{command.strip()} --port {self.port}")

    def close(self):
        for program in reversed(self._programs):
            program.stop()
        for cluster in self.home.glob("*/postgres"):
            dev_postgres.destroy(cluster)

    def _argv(self, script):
        # HOME itself stays, because the programs that Assize has downloaded are below it.
        script = script.replace("~/", f"{self.home}/").replace(TUTORIALS_URL, self.url)
        return ["bash", "-e", "-c", script]


@contextlib.contextmanager
def new_terminal():
    with tempfile.TemporaryDirectory(prefix="assize-test-") as folder:
        Path(folder).chmod(0o755)  # root's PostgreSQL runs as another user
        with contextlib.closing(Terminal(Path(folder))) as terminal:
            yield terminal
