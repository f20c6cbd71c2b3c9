"""A real `manage.py start`, with a database of its own."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from config import dev_postgres
from config.launcher.launch import PROJECT
from tests.support.harness.patience import until

HOST = "127.0.0.2"
"""Stands for an address in the local network."""


class Standalone:
    def __init__(self, folder, *, project=PROJECT, data=None):
        self.data = data or folder / "data"
        self._manage = project / "manage.py"
        self._log = folder / "output"
        self.process = None
        with socket.create_server((HOST, 0)) as free, socket.create_server((HOST, 0)) as also_free:
            self.port, self.https_port = free.getsockname()[1], also_free.getsockname()[1]
        self.https_url = f"https://{HOST}:{self.https_port}"
        self.url = f"http://{HOST}:{self.port}"
        of_the_tests = re.compile("DATABASE_|DJANGO_|ASSIZE_(?!CI_RUN|ENV_FILE|PG_BIN)")
        self.env = {name: value for name, value in os.environ.items() if not of_the_tests.match(name)} | {"ASSIZE_DATA": str(self.data)}

    def start(self, *options, launcher=()):
        command = [*launcher, sys.executable, self._manage, "start", "--lan", HOST, "--port", str(self.port)]
        command += ["--https-port", str(self.https_port), *options]
        with self._log.open("w") as output:
            self.process = subprocess.Popen(command, cwd=self._log.parent, env=self.env, stdout=output, stderr=output)
        self.wait_for("Running until")

    def run(self, *arguments):
        """Run another command on the same data."""
        command = [sys.executable, self._manage, *arguments]
        return subprocess.run(command, env=self.env, capture_output=True, text=True, timeout=400, check=False)

    @property
    def output(self):
        return self._log.read_text()

    def wait_for(self, words):
        with contextlib.suppress(AssertionError):
            until(lambda: words in self.output or self.process.poll() is not None, 240)
        assert words in self.output, self.output

    def parts(self):
        """Return the ids of all processes below the command."""
        parents = {}
        for stat in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError, IndexError):  # it ended meanwhile
                parents[int(stat.parent.name)] = int(stat.read_text().rpartition(")")[2].split()[1])
        found, level = [], [self.process.pid]
        while level := [pid for pid, parent in parents.items() if parent in level]:
            found += level
        return found

    def kill(self, *, itself=True):
        for pid in [*([self.process.pid] if itself else []), *self.parts()]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        if itself:
            self.process.wait()

    def stop(self):
        self.process.terminate()
        try:
            return self.process.wait(120)
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f"It did not stop:\n{self.output}") from None


@contextlib.contextmanager
def standalone():
    with tempfile.TemporaryDirectory(prefix="assize-test-") as folder:
        Path(folder).chmod(0o755)  # root's PostgreSQL runs as another user
        made = Standalone(Path(folder))
        try:
            yield made
        finally:
            if made.process:
                made.stop()
            dev_postgres.destroy(made.data / "postgres")
