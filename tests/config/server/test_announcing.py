"""The announcements of a transaction, seen from another connection."""

import asyncio
import sys
from uuid import uuid4

import psycopg
import pytest
from django.db import connection, transaction

from config.operations.server.process import listen_parameters
from judging.notify import Everyone, Hub, Judged, Listener, Work, announce, attach, listener
from judging.notify.events import events_in
from tests.support.harness.patience import ANSWER_SECONDS, until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.quick]

WORK = Work("standard-io@1", False, frozenset({"default", "finals"}))


@pytest.fixture
def heard():
    """Return the notifications that have arrived so far."""
    with psycopg.connect(autocommit=True, **listen_parameters()) as listener:
        listener.execute("LISTEN assize")

        def events():
            # They arrive in the order of their commits, so all have come when this one has.
            listener.execute("NOTIFY assize, 'the last'")
            payloads = []
            # A later notification can arrive in the same packet, so ours need not end the list.
            while "the last" not in payloads:
                arrived = list(listener.notifies(timeout=20, stop_after=1))
                assert arrived, "waited in vain"
                payloads += [notification.payload for notification in arrived]
            payloads.remove("the last")
            return [event for payload in payloads for event in events_in(payload, origin="")]

        yield events


class Room:
    """A waiting room that keeps what it is told."""

    def __init__(self, *, gone=False):
        self.told = []
        self.gone = gone

    def tell(self, events):
        self.told += events
        return not self.gone


@pytest.fixture
def room():
    room = Room()
    attach(room)
    yield room
    attach(None)


def test_a_command_notifies_when_its_transaction_commits(heard):
    submission = uuid4()
    with transaction.atomic():
        announce(WORK, Judged(submission))
        assert heard() == []

    assert set(heard()) == {WORK, Judged(submission)}


def test_nothing_is_told_of_a_transaction_that_was_rolled_back(heard):
    with transaction.atomic():
        announce(WORK)
        transaction.set_rollback(True)

    assert heard() == []


def test_outside_a_transaction_it_is_told_at_once(heard):
    announce(Everyone())

    assert heard() == [Everyone()]


def test_announcing_nothing_tells_nothing(heard):
    announce()

    assert heard() == []


def test_a_server_process_tells_its_own_waiting_room_instead(heard, room):
    with transaction.atomic():
        announce(WORK)
        assert room.told == []

    assert room.told == [WORK]
    assert heard() == []


def test_a_server_process_that_is_ending_notifies(heard, room):
    room.gone = True

    announce(WORK)

    assert heard() == [WORK]


def test_a_wake_that_cannot_be_told_fails_nothing(monkeypatch, caplog):
    monkeypatch.setattr(sys.modules["judging.notify.announce"], "NOTIFY", "SELECT no_such_function(%s)")

    with transaction.atomic():
        announce(WORK)

    assert "could not announce" in caplog.text
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1")
        assert cursor.fetchone() == (1,)


@pytest.fixture
def process(monkeypatch):
    """A server's hub and its listener, not yet started. Only an announcement stirs that listener."""
    for patience in ("PROBE_SECONDS", "ANSWER_SECONDS", "CLOSE_SECONDS"):
        monkeypatch.setattr(listener, patience, 2 * ANSWER_SECONDS)
    parameters = listen_parameters()
    with asyncio.Runner() as runner:
        hub = Hub(runner.get_loop())
        made = Listener(hub, lambda: parameters)
        yield made
        runner.run(made.close())


def run_until(process, condition):
    def has_come():
        process.hub.loop.run_until_complete(asyncio.sleep(0))
        return condition()

    until(has_come)


def listening(process):
    process.start()
    # A listener that has connected lets everybody poll, which counts as an announcement.
    run_until(process, lambda: process.hub.index.heard == 1)
    return process.hub


@pytest.mark.gate
def test_a_server_process_tells_the_others_what_it_was_told_and_hears_it_once(heard, process):
    hub = listening(process)

    hub.tell((WORK,))
    run_until(process, lambda: hub.index.heard > 1 and not hub.unsent)
    hub.loop.run_until_complete(process.close())

    assert hub.index.heard == 2
    assert heard() == [WORK]


@pytest.mark.gate
def test_a_server_process_tells_what_is_left_before_it_ends(heard, process):
    hub = listening(process)
    hub.keep_unsent({WORK})

    hub.loop.run_until_complete(process.close())

    assert heard() == [WORK]


@pytest.mark.gate
def test_what_a_server_process_could_not_tell_is_told_on_its_next_connection(heard, process, monkeypatch, caplog):
    hub = listening(process)
    with monkeypatch.context() as broken:
        broken.setattr(listener, "NOTIFY", "SELECT no_such_function(%s)")
        hub.tell((WORK,))
        run_until(process, lambda: "not listening" in caplog.text)

    run_until(process, lambda: heard() == [WORK])
