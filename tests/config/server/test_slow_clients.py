"""Stalled clients and anonymous clients must not take the server from the others."""

import asyncio
import gc
import http.client
import json
import select
import socket
import time
import weakref
from contextlib import ExitStack, contextmanager
from functools import partial

import httpx
import pytest
from uvicorn.config import Config
from uvicorn.server import ServerState

from config.operations.server.uvicorn_http import Connection
from tests.support.harness.patience import ANSWER_SECONDS, until
from tests.support.servers.front import MEGABYTE, PATIENCE, peak_memory, serving

FILES = "/api/v1/runner/files"


def head(method, path, *, length=None, **headers):
    """A request up to its body."""
    told = {"Host": "x", **({} if length is None else {"Content-Length": length}), **headers}
    lines = [f"{method} {path} HTTP/1.1", *(f"{name}: {value}" for name, value in told.items())]
    return "\r\n".join([*lines, "", ""]).encode()


@contextmanager
def lines(site, count, sent, *, taking=None):
    """So many connections that have sent this and do nothing more. `taking` bounds what their kernel takes for them."""
    with ExitStack() as opened:
        made = []
        for _ in range(count):
            line = opened.enter_context(socket.socket())
            if taking is not None:
                line.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, taking)
            line.settimeout(30)
            line.connect(("127.0.0.1", site.port))
            line.sendall(sent)
            made.append(line)
        yield made


def answer(line):
    """The status, the media type and the document of the answer on a line."""
    response = http.client.HTTPResponse(line)
    response.begin()
    return response.status, response.getheader("Content-Type"), json.loads(response.read())


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "sent",
    [
        b"GET /echo/x HTTP/1.1\r\nHost:",
        head("POST", "/echo/x", length=10) + b"half",
        head("POST", FILES, length=MEGABYTE, Authorization="a"),
    ],
    ids=["head", "short body", "long body"],
)
def test_a_request_that_does_not_arrive_is_given_up(site, sent):
    with lines(site, 1, sent) as (line,):
        began = time.monotonic()
        status, media_type, problem = answer(line)

        assert (status, media_type, problem["code"]) == (408, "application/problem+json", "request.tooSlow")
        assert time.monotonic() - began > PATIENCE - 0.1
        assert line.recv(1) == b""


@pytest.mark.exhaustive
def test_a_head_that_comes_byte_by_byte_is_given_up_too(site):
    with lines(site, 1, b"GET /echo/x HTTP/1.1\r\nX: ") as (line,):
        for _ in range(int(4 * PATIENCE / 0.05)):
            line.sendall(b"y")
            if select.select([line], [], [], 0.05)[0]:
                break

        assert answer(line)[0] == 408


@pytest.mark.exhaustive
def test_the_next_request_of_a_connection_is_given_up_too(site):
    with lines(site, 1, head("GET", "/echo/x")) as (line,):
        assert answer(line)[0] == 200
        line.sendall(b"GET /echo/x HTTP/1.1\r\nHost:")

        assert answer(line)[0] == 408


@pytest.mark.exhaustive
def test_a_client_that_waits_to_be_asked_for_its_body_is_not_given_up(site):
    busy = [site.telling(site.get, "/slow", seconds=1.5 * PATIENCE) for _ in range(3)]
    until(lambda: site.count("slow") == 3)
    with lines(site, 1, head("POST", "/echo/x", length=5, Expect="100-continue")) as (line,):
        assert line.recv(100) == b"HTTP/1.1 100 Continue\r\n\r\n"
    assert {page.status for page in busy} == {200}


def test_a_connection_that_was_closed_is_not_kept_in_memory():
    made: list[Connection] = []

    def accept():
        made.append(Connection(Config(lambda: None), ServerState(), {}))
        return made[-1]

    async def closed():
        server = await asyncio.get_running_loop().create_server(accept, "127.0.0.1", 0)
        async with server:
            _, writer = await asyncio.open_connection(*server.sockets[0].getsockname())
            writer.close()
            await asyncio.sleep(0.2)
        return weakref.ref(made.pop())

    async def is_kept():
        found = await closed()
        gc.collect()
        return found() is not None

    assert not asyncio.run(is_kept())


@pytest.mark.exhaustive
def test_a_connection_that_is_never_used_is_closed_without_a_word(site):
    with lines(site, 1, b"") as (line,):
        assert line.recv(100) == b""


@pytest.mark.exhaustive
def test_a_client_is_not_blamed_for_the_time_the_server_takes(site):
    assert site.get("/slow", seconds=2 * PATIENCE).text == "done"


@pytest.mark.exhaustive
def test_an_upload_that_goes_on_slowly_is_taken(site, patience):
    patience(4)
    pieces, piece = 8, 70_000
    with lines(site, 1, head("POST", FILES, length=pieces * piece, Authorization="a")) as (line,):
        for _ in range(pieces):
            time.sleep(0.7)
            line.sendall(bytes(piece))

        assert answer(line)[::2] == (200, {"size": pieces * piece})


@pytest.mark.exhaustive
def test_a_download_that_goes_on_slowly_is_sent_whole(site, patience):
    patience(4)
    with lines(site, 1, head("GET", f"{FILES}/zeros?size={MEGABYTE}"), taking=32_768) as (line,):
        received = 0
        while received < MEGABYTE:
            time.sleep(0.35)
            piece = line.recv(65_536, socket.MSG_WAITALL)
            assert piece, f"cut after {received} bytes"
            received += len(piece)


@pytest.mark.exhaustive
def test_stalled_downloads_hold_up_no_other(site, patience):
    patience(60)
    with lines(site, 12, head("GET", f"{FILES}/endless", Authorization="a"), taking=4096):
        time.sleep(0.3)
        other = site.telling(site.http.get, f"{site.url}{FILES}/zeros", params={"size": 5 * MEGABYTE}, headers={"Authorization": "b"})
        page = site.telling(site.get, "/slow")

        assert (other.status, page.status) == (200, 200)
    until(lambda: site.count("ended") == 12)


@pytest.mark.exhaustive
def test_stalled_downloads_end(site):
    with lines(site, 12, head("GET", f"{FILES}/endless", Authorization="a"), taking=4096):
        until(lambda: site.count("ended") == 12)
    # The kernel would take megabytes for each of them.
    assert site.count("blocks") * 2**16 < MEGABYTE


@pytest.mark.exhaustive
def test_a_client_that_stalls_all_its_transfers_waits_for_itself_alone(site, patience):
    patience(60)
    stalled = head("POST", FILES, length=MEGABYTE, Authorization="a") + bytes(100_000)
    with lines(site, 20, stalled):
        time.sleep(0.3)
        upload = partial(site.http.post, f"{site.url}{FILES}", content=bytes(MEGABYTE))
        other = site.telling(upload, headers={"Authorization": "b"})
        assert other.status == 200
        own = site.telling(upload, headers={"Authorization": "a"})
        time.sleep(0.3)
        assert own.pending

    assert own.status == 200


@pytest.mark.exhaustive
def test_a_long_body_of_nobody_is_refused_and_not_received(site):
    with lines(site, 1, head("POST", f"{FILES}/refuse", length=50 * MEGABYTE)) as (line,):
        response = http.client.HTTPResponse(line)
        response.begin()

        assert response.status == 401


@pytest.mark.exhaustive
def test_a_long_body_of_nobody_is_too_large_where_everybody_may_write(site):
    for content in (bytes(100_000), iter([bytes(50_000)] * 10)):
        assert httpx.post(f"{site.url}/echo/x", content=content, timeout=ANSWER_SECONDS).status_code == 400


@pytest.mark.exhaustive
@pytest.mark.parametrize("length", [5, 5 * MEGABYTE])
def test_credentials_are_looked_at_before_a_body_is_asked_for(site, length):
    with lines(site, 1, head("POST", f"{FILES}/refuse", length=length, Expect="100-continue")) as (line,):
        assert line.recv(100).startswith(b"HTTP/1.1 401")


@pytest.mark.exhaustive
@pytest.mark.parametrize("headers", [{}, {"Authorization": "a"}], ids=["nobody", "somebody"])
def test_a_body_that_may_be_sent_is_asked_for(site, headers):
    with lines(site, 1, head("POST", "/echo/x", length=5, Expect="100-continue", **headers)) as (line,):
        assert line.recv(100) == b"HTTP/1.1 100 Continue\r\n\r\n"
        line.sendall(b"hello")

        assert answer(line)[2]["body"] == "hello"


@pytest.mark.exhaustive
def test_stalled_bodies_of_nobody_hold_little_memory(site, patience):
    patience(60)
    before = peak_memory(site)
    with (
        lines(site, 200, head("POST", "/echo/x", length=60_000) + bytes(59_999)),
        lines(site, 200, head("POST", "/echo/x", length=MEGABYTE) + bytes(100_000)),
    ):
        time.sleep(0.3)

        assert site.telling(site.claim).status == 204
    assert peak_memory(site) - before < 64 * MEGABYTE


@pytest.mark.exhaustive
def test_a_request_whose_caller_has_gone_is_not_begun(site):
    busy = [site.telling(site.get, "/slow", held=1) for _ in range(3)]
    until(lambda: site.count("slow") == 3)
    with lines(site, 50, head("GET", "/slow")):
        time.sleep(0.1)
    site.waiting()  # by then the server knows that they have gone
    site.let_go()
    assert {page.status for page in busy} == {200}

    assert site.get("/slow").text == "done"
    assert site.count("slow") == 4


@pytest.mark.exhaustive
def test_a_stream_may_ask_the_database_for_each_piece(site):
    assert site.get("/pieces", n=50).text == "".join(str(number) for number in range(50))


@pytest.mark.exhaustive
def test_requests_cut_off_at_the_end_are_told_so():
    upload = head("POST", FILES, length=MEGABYTE, Authorization="a") + bytes(1000)
    with serving(graceful=3) as site:
        site.get("/patience", seconds=60)
        with lines(site, 1, head("GET", "/slow?held")) as pages, lines(site, 1, upload) as uploads:
            until(lambda: site.count("slow") == 1)
            site.terminate()

            for line in (*pages, *uploads):
                status, media_type, problem = answer(line)
                assert (status, media_type, problem["code"]) == (503, "application/problem+json", "server.stopping")
