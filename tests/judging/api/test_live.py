"""The real site behind its real server: what the test client cannot show. LongPoll itself is tests/config/server's."""

import hashlib
import os
import signal
import socket
import threading
import time
from uuid import uuid4

import httpx
import pytest
from django.db import connection
from django.test import Client

from judging import queue
from judging.models import Job, Maintenance
from runners.models import BearerToken, Runner
from tests import factories
from tests.factories import Box, UserFactory
from tests.support.harness.patience import SOON, until
from tests.support.servers.live_server import CountingServer, Waiting
from tests.support.servers.operating import store_in

JSON = {"Content-Type": "application/json"}


@pytest.fixture(scope="module")
def data(tmp_path_factory):
    return tmp_path_factory.mktemp("data")


@pytest.fixture(autouse=True)
def storage(settings, data):
    """The server takes no work unless it has the files that a test stores."""
    store_in(settings, data / "files")


@pytest.fixture(scope="module")
def running(django_db_setup, data):
    """One server for this module's tests."""
    server = CountingServer(data)
    server.start()
    yield server
    server.end(signal.SIGTERM)
    server.http.close()


@pytest.fixture
def server(running, box):
    """The server, after it has seen the tables empty."""
    return running


def test_an_empty_wait_ends_at_most_a_sixteenth_before_its_time(server, box):
    waiting = server.claiming(box, 2)

    assert waiting.answer().status_code == 204
    assert waiting.seconds >= 2 * 15 / 16


def test_of_two_that_wait_exactly_one_gets_the_job_at_once(server, box, box_2):
    waits = [server.claiming(each) for each in (box, box_2)]

    factories.submission()
    until(lambda: not all(wait.pending for wait in waits), SOON)
    until(lambda: server.waiting() == 1, SOON)
    assert sorted(wait.pending for wait in waits) == [False, True]

    factories.submission()
    assert [wait.answer().status_code for wait in waits] == [200, 200]


@pytest.mark.parametrize(("change", "status"), [("drain", 204), ("revocation", 403), ("expiry", 401), ("retag", 200)])
def test_a_change_while_a_runner_waits_is_obeyed_at_once(server, box, change, status):
    if change == "retag":
        factories.submission(factories.work(pools=("finals",)))
    if change == "expiry":
        BearerToken.objects.update(expires_at=_in_seconds(4))
    waiting = server.claiming(box)
    assert waiting.pending

    if change == "drain":
        queue.switch_maintenance(Maintenance.DRAINING)
    elif change == "revocation":
        queue.revoke(box.id, by="user:1", reason="stolen")
    elif change == "retag":
        queue.retag(box.id, tags=["finals"])

    assert waiting.answer().status_code == status


def _in_seconds(seconds: float):
    with connection.cursor() as cursor:
        cursor.execute("SELECT judge_now() + %s * interval '1 second'", [seconds])
        return cursor.fetchone()[0]


@pytest.mark.exhaustive
def test_one_broken_runner_of_four_fails_nobodys_submission_and_is_paused(server, box):
    into, work_left = factories.work(), threading.Event()
    work_left.set()

    def judge(by: Box, seconds: float, **said) -> None:
        """Be a runner until all is judged."""
        while work_left.is_set():
            answer = server.post("runner/jobs/claim", by, {"waitSeconds": 1})
            if answer.status_code == 200:
                job = answer.json()
                time.sleep(seconds)
                server.post(f"runner/jobs/{job['jobId']}/report", by, {"leaseToken": job["leaseToken"], **said})

    broken = threading.Thread(target=judge, args=(box, 0), kwargs={"infrastructureFailure": True, "failureReason": "no disk"})
    healthy = [threading.Thread(target=judge, args=(factories.box(), 0.05), kwargs={"verdict": "Accepted"}) for _ in range(3)]
    for runner in (broken, *healthy):
        runner.start()
    try:
        # One team alone must not be able to pause a runner.
        for _ in range(200):
            factories.submission(into, author=uuid4())
        until(lambda: not Job.objects.exclude(state__in=["completed", "failed"]).exists(), 100)
        until(lambda: Runner.objects.get(id=box.id).paused_at)
    finally:
        work_left.clear()
        for runner in (broken, *healthy):
            runner.join()

    assert Job.objects.filter(state="completed").count() == 200
    assert "no disk" in Runner.objects.get(id=box.id).paused_reason


def test_a_paused_runner_that_waits_is_given_work_as_soon_as_it_is_resumed(server, box, box_2):
    queue.pause_runner(box.id, reason="dust")
    paused = server.claiming(box)
    other = server.claiming(box_2)

    factories.submission()
    assert other.answer().status_code == 200
    factories.submission()
    assert paused.pending
    queue.resume_runner(box.id)

    assert paused.answer().status_code == 200


def test_tokens_and_held_jobs_survive_a_killed_server(server, box):
    factories.submission()
    job = server.post("runner/jobs/claim", box, {}).json()

    server.end(signal.SIGKILL)
    server.start()

    said = {"leaseToken": job["leaseToken"], "verdict": "Accepted"}
    answer = server.post(f"runner/jobs/{job['jobId']}/report", box, said)
    assert answer.json()["state"] == "completed"
    assert Job.objects.get().state == "completed"


def test_no_call_fails_for_connections_that_ended_while_nobody_used_them(server, box):
    # Enough at once that the pool holds several.
    for waiting in [Waiting(lambda: server.post("runner/jobs/claim", box, {})) for _ in range(8)]:
        waiting.answer()
    ended = _of_the_server(server, "pid, pg_terminate_backend(pid)")
    until(lambda: not set(ended) & set(_of_the_server(server, "pid")))

    answers = [server.post("runner/jobs/claim", box, {}).status_code for _ in range(2 * len(ended))]

    assert len(ended) >= 2
    assert answers == [204] * len(answers)


def _of_the_server(server: CountingServer, columns: str) -> list[int]:
    """The first of these columns for each of the server's connections. Older ones belong to this process, and later tests need them."""
    with connection.cursor() as cursor:
        cursor.execute(
            f"SELECT {columns} FROM pg_stat_activity"
            " WHERE datname = current_database() AND application_name = 'assize' AND pid <> pg_backend_pid()"
            " AND backend_start > to_timestamp(%s)",
            [server.started_at],
        )
        return [row[0] for row in cursor.fetchall()]


def test_megabytes_travel_both_ways_whole(server, box):
    content = os.urandom(3_000_000)
    factories.submission()
    job = server.post("runner/jobs/claim", box, {}).json()

    parts = {"sha256": hashlib.sha256(content).hexdigest()}
    sent = server.http.post(f"{server.url}runner/files", data=parts, files={"file": ("log", content)}, headers=box.bearer)
    file = sent.json()["id"]
    server.post(f"runner/jobs/{job['jobId']}/files", box, {"leaseToken": job["leaseToken"], "fileId": file, "name": "log"})
    whole = server.http.get(f"{server.url}runner/files/{file}", headers=box.bearer)
    part = server.http.get(f"{server.url}runner/files/{file}", headers={**box.bearer, "Range": "bytes=-5"})

    assert whole.content == content
    assert (part.status_code, part.content) == (206, content[-5:])


def test_machines_that_fall_silent_in_an_upload_keep_neither_files_nor_the_database_from_others(server, box):
    source = factories.stored_file()
    head = f"Host: x\r\nAuthorization: Bearer {box.token}\r\nContent-Type: multipart/form-data; boundary=b\r\nContent-Length: 999\r\n"
    lines = [socket.create_connection(("127.0.0.1", server.port)) for _ in range(9)]
    for line in lines:
        line.sendall(f"POST /api/v1/runner/files HTTP/1.1\r\n{head}\r\n--b\r\n".encode())
    time.sleep(0.5)

    factories.submission(source=source)
    claimed = server.post("runner/jobs/claim", box, {}, timeout=15)
    file = server.http.get(f"{server.url}runner/files/{source.id}", headers=box.bearer, timeout=15)

    assert (claimed.status_code, file.status_code) == (200, 200)
    for line in lines:
        line.close()


def first_words(server, path: str, *, length: int, headers: dict[str, str]) -> bytes:
    """The status line that answers a request whose body waits to be asked for."""
    told = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    with socket.create_connection(("127.0.0.1", server.port), timeout=30) as line:
        line.sendall(f"POST {path} HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: {length}\r\n{told}\r\n".encode())
        return line.recv(65536).partition(b"\r\n")[0][9:]


def cookie_of(name: str, **more) -> dict[str, str]:
    """The session of a new account that has logged in."""
    client = Client()
    client.force_login(UserFactory(username=name, **more))
    return {"Cookie": f"sessionid={client.cookies['sessionid'].value}"}


def test_a_runner_is_asked_for_a_body_and_nobody_else_is(server, box, box_2):
    queue.revoke(box_2.id, by="user:1", reason="stolen")
    for path in ("/api/v1/runner/files", "/api/v1/runner/heartbeat", f"/api/v1/runner/jobs/{box.id}/report"):
        for length in (1000, 1_000_000):
            assert first_words(server, path, length=length, headers=box.bearer) == b"100 Continue"
            assert first_words(server, path, length=length, headers=box_2.bearer) == b"403 Forbidden"
            assert first_words(server, path, length=length, headers={}) == b"401 Unauthorized"
            assert first_words(server, path, length=length, headers={"Authorization": "Bearer stale"}) == b"401 Unauthorized"


def test_a_participant_is_asked_for_a_program_and_an_operator_for_a_package(server, box):
    path, team = "/api/v1/activities/SPRING/problems/A/submissions", cookie_of("team")

    assert first_words(server, path, length=8_000_000, headers=team) == b"100 Continue"
    assert first_words(server, path, length=80_000_000, headers=team) != b"100 Continue"
    assert first_words(server, path, length=8_000_000, headers={}) == b"401 Unauthorized"
    assert first_words(server, path, length=8_000_000, headers={"Cookie": "sessionid=forged"}) == b"401 Unauthorized"
    operator = cookie_of("operator", is_staff=True)
    assert first_words(server, "/admin/x", length=3 << 30, headers=operator) == b"100 Continue"
    assert first_words(server, "/admin/x", length=5 << 30, headers=operator).startswith(b"413 ")


def test_everybody_is_asked_for_a_login_and_for_no_more(server, box):
    assert first_words(server, "/api/v1/identity/login", length=1000, headers=JSON) == b"100 Continue"
    assert first_words(server, "/api/v1/identity/login", length=1_000_000, headers=JSON).startswith(b"413 ")


RAW = {
    "a chunked body": b'POST /api/v1/runner/jobs/claim HTTP/1.1\r\nTransfer-Encoding: chunked\r\n%s\r\n7\r\n{"a":1}\r\n0\r\n\r\n',
    "an unknown charset": b"POST /api/v1/runner/heartbeat HTTP/1.1\r\nContent-Type: a/b; x*=bogus''x\r\nContent-Length: 0\r\n%s\r\n",
    "a path that is no text": b"GET /api/v1/runner/files/%%ff%%00\xff HTTP/1.1\r\n%s\r\n",
    "two tokens": b"POST /api/v1/runner/heartbeat HTTP/1.1\r\nAuthorization: Bearer x\r\nContent-Length: 0\r\n%s\r\n",
    "another host": b"GET /api/v1/schema/ HTTP/1.1\r\nHost: a_b:c\r\n%s\r\n",
    "an absolute address": b"GET http://elsewhere/api/v1/runner/heartbeat HTTP/1.1\r\n%s\r\n",
    "a method of its own": b"BREW /api/v1/health HTTP/1.1\r\n%s\r\n",
}


@pytest.mark.parametrize("name", RAW)
def test_no_bytes_on_the_line_are_a_server_error(server, box, name):
    head = f"Host: x\r\nAuthorization: Bearer {box.token}\r\nConnection: close\r\n".encode()
    with socket.create_connection(("127.0.0.1", server.port), timeout=30) as line:
        line.sendall(RAW[name].replace(b"%s", head).replace(b"%%", b"%"))
        answer = b""
        while chunk := line.recv(65536):
            answer += chunk

    assert answer.startswith(b"HTTP/1.1 ")
    assert int(answer[9:12]) < 500, answer[:500]


@pytest.mark.parametrize("path", ["runner/jobs/claim", "runner/heartbeat", "runner/register", "runner/files"])
def test_ten_megabytes_of_json_are_answered_not_cut_off(server, box, path):
    with httpx.Client(timeout=30) as fresh:
        answer = fresh.post(f"{server.url}{path}", content=b'{"a":"' + b"x" * 10_000_000 + b'"}', headers=box.bearer)

    assert answer.status_code in (204, 413, 422)
