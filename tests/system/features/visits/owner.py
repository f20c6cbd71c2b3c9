"""Approve and retag a runner, and let it work over both protocols, on a site without contests."""

import base64
import json
import re
import socket
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

import django

django.setup()

import httpx
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from django.contrib.auth.models import User
from django.test import Client
from websockets.sync.client import connect

from judging import queue
from judging.ledger.audit import audit
from judging.models import AuditResult, Job
from runners import authentication
from runners.models import Runner
from tests.system.features.visits.crawling import crawl

TYPE = "sum@1"


def until(is_done):
    for _ in range(1200):
        if is_done():
            return
        time.sleep(0.1)
    raise TimeoutError


@contextmanager
def served():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    server = subprocess.Popen([sys.executable, "-m", "config", "serve", "--port", str(port), "--workers", "1"])

    def is_up():
        assert server.poll() is None
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    try:
        until(is_up)
        yield f"127.0.0.1:{port}"
    finally:
        server.terminate()
        server.wait()


[EXAMPLE] = re.findall(r"(?s)```python\n(.*?)```", Path("docs/develop/queue-alone.md").read_text())
example = {}
exec(EXAMPLE, example)
unsent = [example["receipt"].job]


def submitted():
    """Return the job of the manual's example, and later further jobs like it."""
    if unsent:
        return unsent.pop()
    first = example["submission"]
    new = queue.NewSubmission(lane=first.lane, version=first.version, files=first.files)
    return queue.submit(new, actor="user:1").job


User.objects.create_superuser("operator", password="correct horse")
operator = Client()
assert operator.post("/admin/login/", {"username": "operator", "password": "correct horse"}).status_code == 302

with served() as host, httpx.Client(base_url=f"http://{host}/api/v1/runner/", timeout=120, trust_env=False) as api:
    key = Ed25519PrivateKey.generate()
    public = base64.b64encode(key.public_key().public_bytes_raw()).decode()
    api.post("register", json={"publicKey": public, "name": "box", "problemTypes": [TYPE]}).raise_for_status()
    runner = Runner.objects.get()
    page = f"/admin/runners/runner/{runner.id}"
    assert operator.post(f"{page}/approve/", {"compared": "on"}).status_code == 302
    assert operator.post(f"{page}/retag/", {"more": "hall", "anyway": "on"}).status_code == 302
    assert Runner.objects.get().tags == ["hall"]

    tagged = operator.post(f"/api/v1/runners/{runner.id}/tags", {"tags": ["hall"]}, content_type="application/json")
    assert tagged.json() == {"tags": ["hall"]}
    assert [row["name"] for row in operator.get("/api/v1/runners").json()["runners"]] == ["box"]
    assert operator.post("/api/v1/maintenance", {"level": "open"}, content_type="application/json").status_code == 200

    nonce = authentication.challenge(runner.fingerprint).text
    token = authentication.token(runner.fingerprint, nonce=nonce, signature=base64.b64encode(key.sign(nonce.encode())).decode())
    api.headers["Authorization"] = f"Bearer {token.text}"
    by_rest = submitted()
    job = api.post("jobs/claim", json={}).json()
    api.post(f"jobs/{job['jobId']}/report", json={"leaseToken": job["leaseToken"], "verdict": "Accepted"}).raise_for_status()

    by_channel = submitted()
    headers = {"Authorization": f"Bearer {queue.replace_channel_key(runner.id, by='user:1')}"}
    with connect(f"ws://{host}/v0/runners/{runner.id}/channel", additional_headers=headers, proxy=None) as line:
        output = [{"exit_code": 0, "stdout": '{"verdict": "Accepted"}'}]
        for message in ({"event": "ready"}, {"event": "running"}, {"event": "completed", "job": str(by_channel), "results": output}):
            line.send(json.dumps(message))
            line.recv(120)
    until(lambda: Job.objects.filter(id__in=[by_rest, by_channel], result__verdict="Accepted").count() == 2)
    assert [api.get(f"http://{host}{address}").status_code for address in ("/", "/contests/cup/events", "/admin/login/")] == [404, 404, 200]

waiting = Job.objects.get(id=submitted())
assert (
    operator.post(f"/api/v1/submissions/{waiting.submission_id}/attempts/{waiting.id}/cancel", {}, "application/json").json()["state"]
    == "cancelled"
)
assert operator.post(f"/api/v1/submissions/{waiting.submission_id}/rejudge", {}, "application/json").status_code == 201
opened = crawl(operator, "/admin/")
for address in ("/admin/search/?s=job", f"/admin/judging/job/{by_rest}/change/"):
    assert operator.get(address, follow=True).status_code == 200, address
assert audit().result == AuditResult.EQUAL
print(*opened)
