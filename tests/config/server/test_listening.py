"""Test how a server process finds its database again, with fake connections and a fake clock."""

import asyncio
import itertools
import socket
from unittest.mock import Mock

import psycopg
import pytest

from judging.notify import Hub, Listener
from tests.config.server.leaping import LeapingLoop


class Database:
    """Is its own connection. It keeps when it was connected to."""

    closed = False

    def __init__(self, loop, quiet_socket):
        self.loop = loop
        self.fileno = quiet_socket.fileno
        self.add_notify_handler = Mock()
        self.is_away = False
        self.is_silent = False
        self.attempts = []

    async def connect(self, **_):
        self.attempts.append(self.loop.time())
        if self.is_away:
            raise psycopg.OperationalError("connection refused")
        return self

    async def execute(self, *_):
        if self.is_silent:
            await asyncio.Event().wait()

    async def close(self):
        pass

    def wait(self, seconds):
        self.loop.run_until_complete(asyncio.sleep(seconds))


@pytest.fixture
def database(monkeypatch):
    """The database of a listener that has been started."""
    one_end, other_end = socket.socketpair()
    with one_end, other_end, asyncio.Runner(loop_factory=LeapingLoop) as runner:
        made = Database(runner.get_loop(), one_end)
        monkeypatch.setattr(psycopg.AsyncConnection, "connect", made.connect)
        Listener(Hub(runner.get_loop()), dict).start()
        yield made


def test_a_database_that_answers_keeps_its_listener(database):
    database.wait(600)

    assert database.attempts == [0]


def test_a_database_that_went_silent_is_connected_to_again_within_eight_seconds(database):
    database.wait(1)
    database.is_silent = True

    # The probe is sent at 5 s and given up at 7.5 s. A pause of at most 0.1 s follows.
    database.wait(6.4)
    assert len(database.attempts) == 1
    database.wait(0.3)

    assert len(database.attempts) == 2


def test_a_database_that_is_away_is_tried_soon_and_then_every_few_seconds(database):
    database.is_away = True

    database.wait(120)

    pauses = [later - earlier for earlier, later in itertools.pairwise(database.attempts)]
    assert pauses[0] <= 0.2
    assert 2.5 <= min(pauses[5:]) <= max(pauses) <= 5
