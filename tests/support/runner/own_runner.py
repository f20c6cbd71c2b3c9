"""Our runner as a process, which a test can kill and start again with the same state."""

import os
import subprocess
import sys
from pathlib import Path

from config.launcher.launch import PROJECT
from judging import queue
from runners.models import Runner, RunnerState
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import OPERATOR, stored


class OwnRunner:
    def __init__(self, port, folder, name="own"):
        self.name = name
        self.state = folder / "state"
        self.url = f"http://127.0.0.1:{port}"
        self.process = None
        self._key = folder / "channel-key"
        self._log = folder / "runner.log"

    @property
    def log(self):
        return self._log.read_text()

    @property
    def row(self):
        return Runner.objects.get(name=self.name)

    def start(self, *options, transport="channel", code=PROJECT, **variables):
        """Return when it has registered, and is approved. `code` is the folder that has `runners`."""
        command = [sys.executable, "-m", "runners.agent", "run", "--server", self.url, "--state", self.state, "--name", self.name]
        command += ["--transport", transport, "--channel-key", self._key, *options]
        with self._log.open("wb") as log:
            self.process = subprocess.Popen(command, cwd=code, env=os.environ | {"no_proxy": "*"} | variables, stdout=log, stderr=log)
        self.wait_for(lambda: "waiting for approval" in self.log or "approved:" in self.log)
        if self.row.state != RunnerState.APPROVED:
            queue.approve(self.row.id)
            self._key.write_text(queue.replace_channel_key(self.row.id, by=OPERATOR))

    def wait_for(self, condition):
        try:
            until(lambda: self.process.poll() is not None or condition(), pause=0.1)
            assert self.process.poll() is None
        except AssertionError:
            raise AssertionError(self.log) from None

    def outcome(self, job):
        """Return the job's verdict, or why it has none."""
        self.wait_for(lambda: stored(job).finished_at)
        ended = stored(job)
        return ended.result.verdict if ended.state == "completed" else ended.reason

    def kill(self):
        self.process.kill()
        self.process.wait()

    def close(self):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(60)
            finally:
                self.kill()


def processes_with(word):
    """Return the ids of the processes that have this word as an argument."""
    found = []
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            arguments = (folder / "cmdline").read_bytes().split(b"\0")
        except OSError:
            continue
        if str(word).encode() in arguments:
            found.append(int(folder.name))
    return found


def send(work, text):
    """Submit a text, and return its job's id."""
    return factories.submission(work, source=factories.stored_file(text.encode())).job
