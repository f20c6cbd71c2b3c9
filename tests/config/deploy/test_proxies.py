"""Production servers behind the shipped proxy files, with TLS."""

import io
import itertools
import os
import signal
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx
import pytest
from django.core.management import call_command

from config.operations.doctor.proxy import refuses_uploads
from judging.models import Job, Submission
from runners.agent.client import tls
from tests import factories
from tests.support.harness.patience import ANSWER_SECONDS, until
from tests.support.scenes.contests import PASSWORD, PYTHON, account, participant
from tests.support.servers import deployment
from tests.support.servers.deployment import ProductionServer, caddy, nginx

pytestmark = pytest.mark.exhaustive
TEAMS, EACH = 6, 8


@pytest.fixture
def start(tmp_path, transactional_db):
    servers = []

    def start_one(**variables):
        servers.append(ProductionServer(tmp_path / f"server-{len(servers)}", **variables))
        servers[-1].start()
        return servers[-1]

    yield start_one
    for server in servers:
        server.http.close()
        server.end(signal.SIGKILL)


def trusting(folder):
    return ssl.create_default_context(cafile=folder / "fullchain.pem")


def browser(url, folder):
    return httpx.Client(base_url=url, verify=trusting(folder), trust_env=False, timeout=60)


def log_in(client, url, name):
    form = {"username": name, "password": PASSWORD, "csrfmiddlewaretoken": "t" * 32}
    answer = client.post("/login", data=form, headers={"Origin": url, "Cookie": f"csrftoken={'t' * 32}"})
    assert answer.status_code == 302, answer.text


def submit(client, contest, team, number):
    """Repeat a call that broke off, with the same key. Return the submission's id and its source."""
    source = f"print('{team}', {number})\n".encode()
    for _ in range(5):
        with suppress(httpx.TransportError):
            key = {"Idempotency-Key": f"{team}-{number}"}
            answer = client.post(contest.sending, data={"props": PYTHON}, files={"file": ("main.py", source)}, headers=key)
            if answer.status_code != 502:
                assert answer.is_success, answer.text
                return answer.json()["id"], source
    raise AssertionError("no server answers")


def judge_all(client):
    """Be a runner. Return the source that it got for each submission."""
    client.headers.update(factories.box().bearer)
    sources = {}
    while (answer := client.post("/api/v1/runner/jobs/claim", json={"waitSeconds": 0})).status_code == 200:
        job = answer.json()
        sources[job["submissionId"]] = client.get(f"/api/v1/runner/files/{job['files'][0]['fileId']}").content
        report = {"leaseToken": job["leaseToken"], "verdict": "Accepted"}
        client.post(f"/api/v1/runner/jobs/{job['jobId']}/report", json=report).raise_for_status()
    return sources


def test_no_accepted_submission_is_lost_when_one_of_two_servers_is_killed(s3, contest, start, tmp_path):
    teams = [f"team{number}" for number in range(TEAMS)]
    for team in teams:
        participant(contest, team)
    victim, survivor = start(**s3.variables), start(**s3.variables)
    accepted, counter = {}, itertools.count(1)

    def compete(team):
        with browser(url, tmp_path) as client:
            log_in(client, url, team)
            for number in range(EACH):
                accepted.update([submit(client, contest, team, number)])
                if next(counter) == TEAMS * EACH // 2:
                    victim.end(signal.SIGKILL)

    with nginx(tmp_path, [victim.port, survivor.port]) as (url, _), ThreadPoolExecutor(TEAMS) as hall, browser(url, tmp_path) as runner:
        list(hall.map(compete, teams))
        assert judge_all(runner) == accepted

    assert f"127.0.0.1:{victim.port} 201" in (tmp_path / "access.log").read_text()
    assert victim.process.returncode == -signal.SIGKILL
    assert Submission.objects.count() == Job.objects.filter(state="completed").count() == len(accepted) == TEAMS * EACH
    assert list(tmp_path.glob("server-*/files")) == []
    call_command("audit", stdout=io.StringIO())


@pytest.mark.parametrize("proxy", [nginx, caddy])
def test_a_proxy_passes_logins_and_huge_uploads_and_refuses_programs_plain_http(proxy, start, tmp_path):
    account("jury", superuser=True)
    server = start()
    with proxy(tmp_path, [server.port]) as (url, plain), browser(url, tmp_path) as client:
        log_in(client, url, "jury")
        assert client.get(f"{plain}/api/v1/health").status_code == 403
        assert client.get(f"{plain}/login").headers["Location"] == "https://127.0.0.1/login"

        head = f"POST /admin/ HTTP/1.1\r\nHost: 127.0.0.1\r\nCookie: sessionid={client.cookies['sessionid']}\r\n"
        line = socket.create_connection(("127.0.0.1", client.base_url.port), 60)
        with trusting(tmp_path).wrap_socket(line, server_hostname="127.0.0.1") as upload:
            upload.sendall(f"{head}Content-Length: {2 << 30}\r\n\r\n".encode() + bytes(4 << 20))
            until(lambda: largest_open_file(server, tmp_path) > 2 << 20)


@pytest.mark.parametrize("proxy", [nginx, caddy])
def test_runners_get_their_own_server_and_the_sites_while_that_is_away(proxy, start, tmp_path):
    site, for_runners = start(), start(ASSIZE_FOR_RUNNERS="1")
    bearer = factories.box().bearer

    def claim():
        return client.post("/api/v1/runner/jobs/claim", json={"waitSeconds": 0}, headers=bearer, timeout=10).status_code

    with proxy(tmp_path, [site.port], for_runners.port) as (url, _), browser(url, tmp_path) as client:
        with standing_still(site):
            assert claim() == 204
        with standing_still(for_runners):
            until(lambda: client.get("/api/v1/health").status_code == 200)
        for_runners.end(signal.SIGTERM)
        assert claim() == 204


@contextmanager
def standing_still(server):
    """The server takes connections, and answers none."""
    os.kill(worker_of(server), signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(worker_of(server), signal.SIGCONT)


def worker_of(server):
    return int(Path(f"/proc/{server.process.pid}/task/{server.process.pid}/children").read_text().split()[0])


def largest_open_file(server, folder):
    """An upload under way waits in a file without a name."""
    worker = worker_of(server)
    sizes = [0]
    for descriptor in Path(f"/proc/{worker}/fd").iterdir():
        with suppress(OSError):
            if descriptor.readlink().is_relative_to(folder):
                sizes.append(descriptor.stat().st_size)
    return max(sizes)


@pytest.mark.parametrize(("limit", "is_found"), [("0", False), ("1m", True)])
def test_doctor_finds_a_proxy_that_limits_uploads(start, tmp_path, monkeypatch, limit, is_found):
    shipped = (deployment.DEPLOY / "nginx.conf").read_text()
    (tmp_path / "changed").mkdir()
    (tmp_path / "changed" / "nginx.conf").write_text(shipped.replace("client_max_body_size 0", f"client_max_body_size {limit}"))
    site = start()
    monkeypatch.setattr(deployment, "DEPLOY", tmp_path / "changed")

    with nginx(tmp_path, [site.port]) as (url, _):
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "fullchain.pem"))
        with httpx.Client(verify=tls.context(), trust_env=False, timeout=ANSWER_SECONDS) as client:
            until(lambda: client.get(f"{url}/api/v1/health").is_success)
        assert refuses_uploads(url) == is_found
