"""The loop on a machine that hangs, behind a proxy that answers by itself, and with a server that has lost a package."""

import threading
import time
from unittest.mock import Mock

import pytest
from websockets.datastructures import Headers
from websockets.exceptions import InvalidStatus
from websockets.http11 import Response

from runners.agent import watchdog
from runners.agent.client import backoff, websocket
from runners.agent.client.responses import Refused, Unreachable
from runners.agent.packages.cache import Cache
from runners.agent.worker.troubles import HUNG
from tests.runners.agent.server import Problem
from tests.runners.agent.test_loop import often, only_result, server, start

__all__ = ["often", "server", "start"]
pytestmark = pytest.mark.slow
TICK_S, HUNG_TICKS = 0.05, 8
LONG_S = 3 * TICK_S * HUNG_TICKS
FOREIGN = [
    *(401, 403, 404, 409, 410, 413),
    (200, b"<html>Welcome</html>"),
    (404, b'{"code": 404, "message": "no route"}'),
    (404, b'{"code": "not_found"}'),
    (403, b'{"code": "Forbidden", "message": "blocked"}'),
]


@pytest.fixture
def impatient(monkeypatch):
    monkeypatch.setattr(watchdog, "TICK_S", TICK_S)
    monkeypatch.setattr(watchdog, "HUNG_TICKS", HUNG_TICKS)


def test_a_worker_that_hangs_gives_its_job_up_and_is_unwell_until_it_goes_on(server, start, impatient):
    disk = threading.Event()
    server.submit()
    start(lambda *_: disk.wait(60) and None)

    assert only_result(server)["failureReason"] == "the runner made no progress with this job"
    assert server.machines[-1]["fault"] == HUNG

    disk.set()
    server.until(lambda: server.machines[-1]["fault"] == "")
    server.submit()
    server.until(lambda: [result.get("verdict") for result in server.results.values()] == [None, "Accepted"])


def test_a_worker_that_computes_without_end_gives_its_job_up_at_last(server, start, impatient, monkeypatch):
    monkeypatch.setattr(watchdog, "EXCUSED_TICKS", 2 * HUNG_TICKS)

    def spin(*_):
        while not server.results:
            pass

    server.submit()
    start(spin)

    assert only_result(server)["infrastructureFailure"] is True


@pytest.mark.parametrize("work", ["watches", "computes", "waits for the cache", "waits for the server"])
def test_an_honest_long_job_is_not_taken_away(server, start, impatient, tmp_path, work):
    cache = Cache(tmp_path / "cache").open()

    def judge(claim, fetch, cancelled):
        until = time.monotonic() + LONG_S
        if work == "waits for the cache":
            making = threading.Event()

            def make_slowly():
                with cache.entry("package", lambda _: making.set() or time.sleep(LONG_S)):
                    pass

            threading.Thread(target=make_slowly).start()
            making.wait(60)
            with cache.entry("package", lambda _: None):
                return
        if work == "waits for the server":
            server.misbehave(Problem(503, "server.busy", {"Retry-After": "2"}), "runner/files/")
            fetch(claim.source, tmp_path / "source")
        while time.monotonic() < until:
            if work == "watches":
                cancelled()
                time.sleep(0.01)

    server.submit()
    start(judge)

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.parametrize("how", FOREIGN, ids=str)
def test_a_proxy_that_answers_everything_for_a_while_costs_no_lease_and_no_file(server, start, often, how):
    def judge(_claim, _fetch, cancelled):
        server.misbehave(how, times=100_000)
        server.tokens.clear()
        server.until(lambda: len(server.faults) < 100_000 - 3)
        assert not cancelled()
        judged.set()

    judged = threading.Event()
    server.submit()
    start(judge)
    assert judged.wait(60)
    left = len(server.faults)
    server.until(lambda: len(server.faults) < left - 15)
    server.faults.clear()

    assert only_result(server)["verdict"] == "Accepted"
    assert [role for _, role, _ in server.attached] == ["log", "details"]
    assert len(server.called("register")) == 1


@pytest.mark.parametrize("how", [404, Problem(404, "route_missing"), Problem(410, "gone")], ids=["bare", "404", "410"])
def test_a_gateway_that_answers_the_report_costs_no_result(server, start, how):
    server.misbehave(how, "report")
    server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.parametrize("how", [413, 403, "drop", Problem(503, "storage.unavailable")], ids=["413", "403", "drop", "storage"])
def test_uploads_that_never_pass_hold_no_verdict_back_and_the_operator_reads_why(server, start, how):
    server.misbehave(how, "runner/files", times=1000)
    job = server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"
    server.until(lambda: server.machines[-1]["shortages"])
    assert server.machines[-1]["shortages"][0].startswith(f"Job {job} was reported without its file details of 2 bytes: ")


def test_a_server_whose_404_is_bare_still_gets_a_registration_and_claims(server, start):
    server.misbehave(404, "challenge")
    server.misbehave(404, "runner/machine", times=1000)
    server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"


def test_a_damaged_package_is_withheld_and_a_server_that_ignores_that_gets_one_release(server, start, tmp_path, monkeypatch):
    monkeypatch.setattr(backoff, "LONGEST_S", 0.05)
    job = server.submit(package=b"PK", problemVersionId="v1")
    server.files[server.queue[0]["packageFileId"]] = b"other bytes"
    start(lambda claim, fetch, _: fetch(claim.package, tmp_path / "package.zip"))

    assert "checksum" in only_result(server)["failureReason"]
    assert server.released == [job]
    assert server.machines[-1]["withheldVersions"] == ["v1"]


@pytest.mark.parametrize(("body", "raised"), [(b"<html>", Unreachable), (b'{"status": 401, "code": "unauthenticated"}', Refused)])
def test_only_the_servers_own_refusal_of_the_channel_counts_while_a_result_waits(monkeypatch, body, raised):
    monkeypatch.setattr(websocket, "connect", Mock(side_effect=InvalidStatus(Response(401, "", Headers(), body))))
    api = websocket.ChannelApi(Mock(), Mock(), server="http://127.0.0.1", key=None)

    with pytest.raises(raised):
        api._complete("job", {"verdict": "Accepted"})
