"""`--exit-when-idle` counts from the first request for a job, so a slow start does not use it up."""

import threading
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from runners.agent.worker import agent, loop


class IdleAgent(agent.Agent):
    """An agent with one worker, whose server has no job. Only the test moves its clock."""

    def __init__(self, monkeypatch, *, idle_s):
        self.now = 0
        for module in (agent, loop):
            monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=lambda: self.now))
        self._settings = SimpleNamespace(exit_when_idle_s=idle_s)
        self._drain = threading.Event()
        parts = {name: Mock() for name in ("kinds", "outbox", "enrolment", "checkup", "declaration")}
        api = Mock(claim=Mock(return_value=None))
        self._workers = [loop.Worker(api=api, habits=loop.Habits(), stop=self._drain, **parts)]

    def asks_at(self, second):
        self.now = second
        self._workers[0]._claim()

    def has_ended_at(self, second):
        self.now = second
        self._drain_if_idle()
        return self._drain.is_set()


@pytest.fixture
def runner(monkeypatch):
    return IdleAgent(monkeypatch, idle_s=10)


def test_it_counts_from_the_first_claim(runner):
    assert not runner.has_ended_at(30)
    runner.asks_at(30)
    runner.asks_at(35)

    assert not runner.has_ended_at(39)
    assert runner.has_ended_at(40)


def test_a_runner_that_never_gets_to_ask_still_ends(runner):
    assert not runner.has_ended_at(agent.FIRST_CLAIM_S - 1)
    assert runner.has_ended_at(agent.FIRST_CLAIM_S)
