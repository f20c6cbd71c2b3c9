"""No verdict is lost while receiver, worker and server are killed in turn."""

import shutil
import signal
import socket
import subprocess
import sys
from functools import partial
from itertools import cycle

import pytest
from django.core.files.storage import default_storage

from contests.features.webhooks import managing
from contests.models import Assignment, WebhookMessage
from contests.tasks.status import live_workers
from contests.tasks.supervisor import COMMAND
from judging import queue
from judging.models import present_version
from judging.queue import NewSubmission, Report
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.queue import report
from tests.support.problems.dropping import archive, drop_from_page, problem
from tests.support.servers.live_server import PROJECT, Server
from tests.support.services.webhooks import receiving

VERDICTS, KILLS = 1000, 6
RECEIVER = """
import sys, time
from http.server import BaseHTTPRequestHandler, HTTPServer
from standardwebhooks import Webhook

class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        length = int(self.headers["Content-Length"])
        body = self.rfile.read(length)
        if len(body) < length:
            return  # The sender was killed between the headers and the body.
        data = Webhook(sys.argv[2]).verify(body, dict(self.headers))["data"]
        # A kill in this pause finds a message that was taken but not kept.
        time.sleep(0.01)
        print(self.headers["webhook-id"], data["submissionId"], data["verdict"], flush=True)
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass

HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
"""


class ReceiverProcess:
    """Writes a line for each message that passes the library's check."""

    def __init__(self, folder):
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = probe.getsockname()[1]
        _, self.secret = managing.add_webhook(f"http://127.0.0.1:{self.port}/", None)
        self.lines, self.errors = folder / "received", folder / "errors"

    def start(self):
        with self.lines.open("a") as lines, self.errors.open("a") as errors:
            self.process = subprocess.Popen([sys.executable, "-c", RECEIVER, str(self.port), self.secret], stdout=lines, stderr=errors)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def received(self):
        return {tuple(line.split()) for line in self.lines.read_text().splitlines()}


@pytest.fixture
def server(cup, tmp_path, monkeypatch):
    monkeypatch.setenv("ASSIZE_WEBHOOKS_ALLOW_PRIVATE", "1")
    server = Server(tmp_path / "data")
    server.start()
    yield server
    server.end(signal.SIGKILL)
    server.http.close()


class Worker:
    """The worker of background tasks. A test's server would start its own only for a task that it has deferred itself."""

    def __init__(self, server):
        self.environment = server._environment

    def start(self):
        self.process = subprocess.Popen(COMMAND, cwd=PROJECT, env=self.environment)

    def kill(self):
        self.process.kill()
        self.process.wait()


@pytest.fixture
def worker(server):
    worker = Worker(server)
    worker.start()
    yield worker
    worker.kill()


@pytest.mark.exhaustive
@pytest.mark.timeout(900)
def test_each_of_a_thousand_verdicts_arrives_signed(cup, server, worker, tmp_path):
    receiver, box, task = ReceiverProcess(tmp_path), factories.box(), Assignment.objects.get()
    new = partial(NewSubmission, lane=task.lane_id, version=present_version(task).id, files=(), author=cup.otters.id)
    reported = {}

    def judge(count):
        for number in range(count):
            verdict = "Accepted" if number % 2 else "Rejected"
            reported[str(queue.submit(new(), actor="user:1").submission)] = verdict
            report(factories.claimed(box), Report(verdict=verdict))

    kill_server = partial(server.end, signal.SIGKILL)
    turns = cycle([(receiver.kill, receiver.start), (worker.kill, worker.start), (kill_server, server.start)])
    each = VERDICTS // (2 * KILLS)
    receiver.start()
    try:
        for _ in range(KILLS):
            kill, start = next(turns)
            # Each kill meets a sender at work.
            before = len(receiver.received())
            judge(1)
            until(lambda before=before: len(receiver.received()) > before, 120, pause=0.2)
            judge(each - 1)
            kill()
            judge(each)
            start()
        judge(VERDICTS - len(reported))
        until(lambda: WebhookMessage.objects.filter(state="delivered").count() == VERDICTS, 240, pause=0.5)
    finally:
        receiver.kill()

    received = receiver.received()
    assert {submission: verdict for _, submission, verdict in received} == reported
    assert len(received) == VERDICTS, "a repeated message has another id"
    assert "WebhookVerificationError" not in receiver.errors.read_text()
    assert WebhookMessage.objects.filter(attempts__1__isnull=False).exists(), "no kill made an attempt fail"


@pytest.mark.exhaustive
def test_a_receiver_that_hangs_delays_no_other_receiver_and_no_import(cup, worker, settings, tmp_path):
    # The worker must find the files that this process stores.
    shared = shutil.copytree(default_storage.location, tmp_path / "data" / "files", dirs_exist_ok=True)
    files = {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": shared}}
    settings.STORAGES = settings.STORAGES | {"default": files}
    until(live_workers)
    with receiving() as hanging, receiving() as other:
        hanging.answering.clear()
        hanging.register()
        other.register()
        for _ in range(20):
            cup.judged(cup.otters, "Accepted")
        until(lambda: hanging.requests)

        drop_from_page(factories.logged_in(factories.UserFactory(superuser=True)), cup.activity, {"b.zip": archive(problem("Second"))})

        until(lambda: len(other.got) == 20 and Assignment.objects.count() == 2, pause=0.2)
        assert hanging.got == []
        assert len(hanging.requests) < 20
