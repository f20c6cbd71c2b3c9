"""The announcements of a transaction, seen from another connection."""

import sys
from uuid import uuid4

import psycopg
import pytest
from django.db import connection, transaction

from config.server.process import listen_parameters
from judging.notify import Everyone, Judged, Work, announce, attach
from judging.notify.events import events_in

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
            payloads = [notification.payload for notification in listener.notifies(timeout=20, stop_after=1)]
            while payloads[-1] != "the last":
                payloads += [notification.payload for notification in listener.notifies(timeout=20, stop_after=1)]
            return [event for payload in payloads[:-1] for event in events_in(payload, origin="")]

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
