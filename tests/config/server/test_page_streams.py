"""The streams of open pages, through the real server."""

import asyncio
import signal
import socket
import time
from contextlib import ExitStack
from functools import partial
from types import SimpleNamespace
from uuid import uuid4

import httpx
import pytest
from django.conf import settings

from config.operations.server.mass_writing import Updates
from config.operations.server.server_sent import Connection, Update, Version
from contests.features.clarifications import questions as clarifications
from contests.models import Clarification, Participant
from contests.serving import page_streams, watched_contest
from contests.serving.open_streams import CROWD, MOST_OF_A_TEAM
from contests.site.live.own_parts import OwnParts
from contests.site.live.page_state import PageState
from contests.site.live.rows import RowsState
from contests.site.live.subscription import PageKind, Reader, Subscription
from contests.site.live.watch import ContestWatch, Poll
from contests.visibility.access import Role
from judging.errors import StorageUnavailable
from tests.factories import ParticipantFactory, logged_in
from tests.support.harness.patience import ANSWER_SECONDS, SOON, until
from tests.support.pages.streams import OpenStream, stream_address
from tests.support.servers.live_server import Server


@pytest.fixture
def server(cup, tmp_path):
    cup.at("running")
    running = Server(tmp_path)
    running.start()
    yield running
    running.end(signal.SIGKILL)


def follow(server, client, door, **how):
    address = stream_address(client.get(f"/contests/cup{door}"))
    cookies = {name: cookie.value for name, cookie in client.cookies.items()}
    stream = OpenStream(f"http://127.0.0.1:{server.port}{address}", cookies, **how)
    assert stream.answer.status_code == 200
    until(lambda: stream.events)
    return stream


@pytest.mark.exhaustive
def test_streams_carry_changes_and_end_with_their_readers_right(cup, server):
    foxes = ParticipantFactory(activity=cup.activity, user__username="foxes", name="Foxes")
    visitor, ravens, otters, jury = cup.browser(Role.PUBLIC), cup.browser(Role.TEAM), logged_in(cup.otters.user), cup.browser(Role.JURY)
    board, wall = follow(server, visitor, "/scoreboard"), follow(server, jury, "/hall", encoding="identity")
    own, other, removed = follow(server, ravens, ""), follow(server, otters, ""), follow(server, logged_in(foxes.user), "")
    before = [stream.facts["fingerprints"]["own"] for stream in (own, other)]

    cup.judged(cup.ravens, "Accepted")
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    until(lambda: all("solved at minute" in stream.text for stream in (board, wall)) and "64 bits" in own.text, SOON)
    until(lambda: "64 bits" in other.text and "Accepted: A" in own.text, SOON)

    board.assert_shows(visitor.get("/contests/cup/scoreboard"))
    own.assert_shows(ravens.get("/contests/cup"))
    assert [stream.facts["fingerprints"]["own"] in before for stream in (own, other)] == [False, True]
    assert (board.answer.headers["content-encoding"], board.answer.headers["x-accel-buffering"]) == ("gzip", "no")

    cup.activity.public = False
    cup.activity.save()
    ravens.logout()
    Participant.objects.filter(id=foxes.id).delete()
    until(lambda: board.has_ended and own.has_ended and removed.has_ended, SOON)

    assert not wall.has_ended
    assert not other.has_ended
    for slug in ("cup", "unknown"):
        events = f"http://127.0.0.1:{server.port}/contests/{slug}/events?kind=scoreboard"
        assert httpx.get(events, timeout=ANSWER_SECONDS).status_code == 204


@pytest.mark.exhaustive
def test_in_a_crowd_verdicts_arrive_and_a_hidden_contest_disappears(cup, server):
    site = f"http://127.0.0.1:{server.port}"
    with ExitStack() as closing:
        crowd = [closing.enter_context(socket.create_connection(("127.0.0.1", server.port), 60)) for _ in range(CROWD)]
        for line in crowd:
            line.sendall(b"GET /contests/cup/events?kind=scoreboard HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept-Encoding: gzip\r\n\r\n")
        assert {line.recv(12) for line in crowd} == {b"HTTP/1.1 200"}
        visitor = cup.browser(Role.PUBLIC)
        board = follow(server, visitor, "/scoreboard")
        assert "A, solved at minute" not in httpx.get(f"{site}/contests/cup/scoreboard", timeout=ANSWER_SECONDS).text

        cup.judged(cup.ravens, "Accepted")
        until(lambda: "first to solve" in board.text, SOON)
        until(lambda: "A, solved at minute" in httpx.get(f"{site}/contests/cup/scoreboard", timeout=ANSWER_SECONDS).text, SOON)
        board.assert_shows(visitor.get("/contests/cup/scoreboard"))

        cup.activity.public = False
        cup.activity.save()
        until(lambda: board.has_ended and httpx.get(f"{site}/contests/cup/scoreboard", timeout=ANSWER_SECONDS).status_code != 200, SOON)


@pytest.mark.exhaustive
def test_a_teams_streams_are_limited_and_one_that_is_not_read_does_not_delay_the_end(cup, server):
    team = cup.browser(Role.TEAM)
    address = stream_address(team.get("/contests/cup/clarifications"))
    cookie = f"{settings.SESSION_COOKIE_NAME}={team.cookies[settings.SESSION_COOKIE_NAME].value}"
    unread = [socket.socket() for _ in range(MOST_OF_A_TEAM - 1)]
    for line in unread:
        line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        line.connect(("127.0.0.1", server.port))
        line.sendall(f"GET {address} HTTP/1.1\r\nHost: 127.0.0.1\r\nCookie: {cookie}\r\n\r\n".encode())
        assert line.recv(12) == b"HTTP/1.1 200"
    read = follow(server, team, "/clarifications")
    # More than the sockets' buffers take.
    rows = [{"activity": cup.activity, "to_all": True, "answered_at": cup.activity.opens_at, "answer": "<" * 4000} for _ in range(200)]
    Clarification.objects.bulk_create(Clarification(**row) for row in rows)
    until(lambda: len(read.text) > 5_000_000)

    refused = httpx.get(f"http://127.0.0.1:{server.port}{address}", headers={"Cookie": cookie}, timeout=ANSWER_SECONDS)
    began = time.monotonic()
    server.end(signal.SIGTERM)

    assert (refused.status_code, refused.headers["retry-after"]) == (503, "30")
    # The server would wait for half a minute before it gave a reader up.
    assert time.monotonic() - began < SOON
    until(lambda: read.has_ended)
    for line in unread:
        line.close()


def test_a_reader_that_missed_versions_gets_only_the_newest_one_whole():
    version = Version("rows", RowsState("", ["1"], ["first"]), poll=1)
    slow = quick = Update([version]).identities
    for poll in range(2, 5):
        quick = Update([version]).identities
        version = version.followed_by(RowsState("", ["1", "2"], ["first", uuid4().hex]), poll)
    update = Update([version])

    to_quick, to_slow, again = (update.body_after(had, compressed=False) for had in (quick, slow, update.identities))

    assert (to_quick, to_slow, again) == (version.changes.plain, version.whole.plain, b"")
    assert b"first" not in to_quick


def test_streams_end_when_polls_fail_even_if_the_task_wakes_between_them(monkeypatch):
    """uvloop's timers can fire a little early, and the task then finds nothing to do."""
    monkeypatch.setattr(watched_contest, "BLIND_SECONDS", 0.1)

    async def failing(_act):
        raise StorageUnavailable

    async def is_ended():
        contest = watched_contest.WatchedContest("cup", failing, failing, period=lambda: 0.02)
        connection = Connection({"headers": []}, send=None)
        contest.join(Subscription(Reader(), PageKind.SCOREBOARD, "en"), connection)
        polling = asyncio.create_task(contest.keep_polling())
        given_up_at = time.monotonic() + 3
        while not connection.is_over and time.monotonic() < given_up_at:
            contest.hurry(Subscription(Reader(Role.TEAM, "has left"), PageKind.CONTEST, "en"))
            await asyncio.sleep(0.002)
        polling.cancel()
        return connection.is_over

    assert asyncio.run(is_ended())


@pytest.mark.exhaustive
def test_a_brief_stream_ends_after_the_whole_page(cup, server):
    team = cup.browser(Role.TEAM)
    address = stream_address(team.get("/contests/cup/scoreboard"))
    cookies = {name: cookie.value for name, cookie in team.cookies.items()}

    stream = OpenStream(f"http://127.0.0.1:{server.port}{address}&brief=1", cookies, encoding="identity")
    until(lambda: stream.has_ended, SOON)

    stream.assert_shows(team.get("/contests/cup/scoreboard"))


def test_while_first_events_are_late_new_streams_are_refused_and_afterwards_taken_again(monkeypatch):
    monkeypatch.setattr(page_streams, "LATE_SECONDS", -page_streams.POLL_SECONDS + 0.01)

    async def never_polled(_contest):
        await asyncio.Event().wait()

    monkeypatch.setattr(watched_contest.WatchedContest, "keep_polling", never_polled)

    async def play():
        pools = SimpleNamespace(shared=None, pages=None)
        streams = page_streams.PageStreams(None, pools, SimpleNamespace(stopping=False), Updates(), None)
        answers = asyncio.Queue()

        def ask(query=b""):
            scope = {"headers": [], "query_string": b"kind=scoreboard" + query}
            return asyncio.create_task(streams.serve("cup", scope, asyncio.Queue().get, answers.put))

        waiting = ask()
        await ask(b"&brief=1")
        await ask()
        refusals = [message for message in (answers.get_nowait() for _ in range(answers.qsize())) if "status" in message]
        assert [(one["status"], dict(one["headers"])[b"retry-after"]) for one in refusals] == [(503, b"30")] * 2

        waiting.cancel()
        await asyncio.wait({waiting})
        taken = ask()
        await asyncio.sleep(0)
        assert not taken.done()

    asyncio.run(asyncio.wait_for(play(), SOON))


async def wait_until_sent(sent, wanted, text):
    while text not in sent[wanted]:
        await asyncio.sleep(0.001)


def test_a_slow_rendering_delays_nobody_and_is_not_sent_after_a_further_change(monkeypatch):
    slow, quick = (Subscription(Reader(Role.TEAM, name), PageKind.CONTEST, "en") for name in ("slow", "quick"))
    fingerprints = {slow: {"own": "waiting"}, quick: {"own": "waiting"}}
    rows = {}

    def poll(*_, **__):
        pages = {wanted: PageState({}, {"fingerprints": told}, None, "") for wanted, told in fingerprints.items()}
        renders = {wanted: rows.pop(wanted) for wanted in list(rows)}
        return Poll(pages, own_parts=renders)

    monkeypatch.setattr(ContestWatch, "poll", poll)

    async def play():
        may_finish = asyncio.Event()
        sent = {slow: b"", quick: b""}

        async def call(act):
            return act()

        async def call_apart(html):
            if html == "slow verdict":
                await may_finish.wait()
            return OwnParts({"sent": html})

        told = partial(wait_until_sent, sent)
        contest = watched_contest.WatchedContest("cup", call, call_apart, period=lambda: 0.005)
        tasks = [asyncio.create_task(contest.keep_polling())]
        for wanted in sent:

            async def send(message, wanted=wanted):
                sent[wanted] += message.get("body", b"")

            connection = Connection({"headers": []}, send)
            contest.join(wanted, connection)
            tasks.append(asyncio.create_task(connection.follow()))
            await told(wanted, b"waiting")

        fingerprints.update({slow: {"own": "judged"}, quick: {"own": "judged"}})
        rows.update({slow: "slow verdict", quick: "quick verdict"})
        await told(quick, b"quick verdict")
        fingerprints[slow] = {"own": "judged", "setup": "exam"}
        await told(slow, b"exam")
        may_finish.set()
        for mark in ("later", "last"):
            fingerprints[quick] = {"own": mark}
            await told(quick, mark.encode())
        return sent[slow]

    assert b"verdict" not in asyncio.run(asyncio.wait_for(play(), SOON))
