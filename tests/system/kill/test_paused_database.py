"""The database pauses in each phase of a statement: the call goes on afterwards, or ends with an error that says what is certain."""

import select
import socket
import threading
from contextlib import closing, suppress

import psycopg
import pytest
from django.db import connection

from config.db_backend import availability, call
from config.db_backend.call import NotInTime, Unanswered
from config.db_backend.connection import Connection

pytestmark = pytest.mark.django_db
LARGE = "x" * 2_000_000


class Relay:
    """Pass bytes between one client and the tests' database, and pause after a number of them."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        self.pause_after = float("inf")
        self.paused, self.resume = threading.Event(), threading.Event()
        connection.ensure_connection()
        with socket.socket(fileno=socket.dup(connection.connection.fileno())) as known:
            self.server = socket.socket(known.family)
            self.server.connect(known.getpeername())

    def run(self):
        with self.listener, self.server, self.listener.accept()[0] as client, suppress(ConnectionError):
            other = {client: self.server, self.server: client}
            while data := (source := select.select(other, [], [])[0][0]).recv(65536):
                self.pause_after -= len(data)
                if self.pause_after < 0:
                    self.paused.set()
                    self.resume.wait()
                other[source].sendall(data)


@pytest.fixture
def relay(monkeypatch):
    monkeypatch.setattr("config.db_backend.connection.SUSPICIOUS_SECONDS", 0.01)
    monkeypatch.setattr("config.db_backend.connection.CLOSING_SECONDS", 0.05)
    monkeypatch.setattr(availability, "suspect", lambda: None)
    monkeypatch.setattr(Connection, "_answered_last", None)
    relay = Relay()
    thread = threading.Thread(target=relay.run, daemon=True)
    thread.start()
    yield relay
    relay.resume.set()
    thread.join(30)


@pytest.fixture
def session(relay):
    address = {"host": "127.0.0.1", "port": relay.listener.getsockname()[1], "cursor_factory": psycopg.Cursor}
    with closing(Connection.connect(**connection.get_connection_params() | address)) as session:
        with socket.socket(fileno=socket.dup(session.fileno())) as own:
            own.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65536)
        session.execute("CREATE TEMPORARY TABLE notes (body text)")
        yield session


def sending(session):
    assert session.execute("SELECT length(%s)", [LARGE]).fetchone() == (len(LARGE),)


def sending_many(session):
    session.cursor().executemany("INSERT INTO notes VALUES (%s)", [[LARGE[:10_000]]] * 200)
    assert session.execute("SELECT sum(length(body)) FROM notes").fetchone() == (len(LARGE),)


def waiting(session):
    assert session.execute("SELECT 7").fetchone() == (7,)


def fetching(session):
    assert session.execute("SELECT repeat('x', %s)", [len(LARGE)]).fetchone() == (LARGE,)


def copying_in(session):
    with session.cursor().copy("COPY notes FROM STDIN") as copy:
        copy.write_row([LARGE])
    assert session.execute("SELECT length(body) FROM notes").fetchall() == [(len(LARGE),)]


def copying_out(session):
    with session.cursor().copy(f"COPY (SELECT repeat('x', {len(LARGE)})) TO STDOUT") as copy:
        assert list(copy.rows()) == [(LARGE,)]


def committing(session):
    session.commit()
    session.rollback()
    assert session.execute("SELECT count(*) FROM notes").fetchone() == (0,)


BYTES_BEFORE_PAUSE = {waiting: 0, committing: 0} | dict.fromkeys([sending, sending_many, fetching, copying_in, copying_out], 100_000)


def pause_briefly(relay, *, after):
    relay.pause_after = after
    resume = threading.Timer(0.25, relay.resume.set)
    threading.Thread(target=lambda: relay.paused.wait(30) and resume.start(), daemon=True).start()


@pytest.mark.parametrize("phase", BYTES_BEFORE_PAUSE)
def test_a_statement_goes_on_after_a_short_pause(relay, session, phase):
    pause_briefly(relay, after=BYTES_BEFORE_PAUSE[phase])

    with call.limited(60):
        phase(session)

    assert relay.paused.is_set()
    waiting(session)


@pytest.mark.parametrize("phase", BYTES_BEFORE_PAUSE)
def test_a_pause_past_the_limit_closes_the_connection_and_says_what_is_certain(relay, session, phase):
    relay.pause_after = BYTES_BEFORE_PAUSE[phase]

    with call.limited(0.1), pytest.raises(Unanswered if phase is committing else NotInTime):
        phase(session)

    assert session.closed


def test_a_statement_outside_a_transaction_may_have_been_committed(relay, session):
    session.commit()
    session.autocommit = True
    relay.pause_after = 0

    with call.limited(0.05), pytest.raises(Unanswered):
        sending(session)


def test_a_statement_goes_on_when_the_server_that_comes_back_still_has_its_session(relay, session, monkeypatch):
    pause_briefly(relay, after=0)

    with psycopg.connect(**connection.get_connection_params()) as probe, call.limited(60):
        monkeypatch.setattr(availability, "suspect", lambda: availability._note_return(probe))
        sending(session)
