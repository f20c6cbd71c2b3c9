"""A store that has only the verbs and names of the first release still keeps the contract."""

import os
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import replace

import pytest

from tests.contract.cases import QueueContract
from tests.contract.model import Model


class FirstClient:
    """Hides what was added later."""

    def __init__(self, client):
        self._client = client

    def __getattr__(self, verb):
        if verb in {"undo_delivery", "heartbeat", "pause_runner", "resume_runner"}:
            raise AttributeError(verb)
        return getattr(self._client, verb)

    def prune(self, lane, *, seconds):
        return self._client.prune(lane, seconds=seconds)

    def job(self, job):
        return replace(self._client.job(job), finished_at=None)


class FirstStore(Model):
    """Gives out such clients."""

    @contextmanager
    def client(self):
        with super().client() as client:
            yield FirstClient(client)


class FirstContract(QueueContract):
    """Runs in a process of its own, so that its skipped cases are not taken for missing tools."""

    @pytest.fixture
    def store(self):
        return FirstStore(urgent_ends_thread=True)


def test_the_cases_pass_or_are_skipped():
    command = [sys.executable, "-m", "pytest", f"{__file__}::FirstContract", "-o", "python_classes=FirstContract", "--noconftest", "-q"]
    command += ["-k", "not wherever"]  # the slowest races, which use nothing optional

    done = subprocess.run(command, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
    assert "the store has no heartbeat" in done.stdout
