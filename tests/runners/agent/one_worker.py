"""One worker on a thread, and the fake server that it calls."""

import threading
from unittest.mock import Mock

import pytest

from runners.agent.client import backoff
from runners.agent.client.api import Api, Profile
from runners.agent.client.finished import Finished, failed
from runners.agent.client.http import Http
from runners.agent.client.identity import load_identity
from runners.agent.client.registration import Enrolment
from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.machine.declaration import Declaration
from runners.agent.worker.loop import Habits, Worker
from runners.agent.worker.send_report import Outbox
from runners.agent.worker.spool import Spool
from tests.runners.agent.server import FakeServer


@pytest.fixture
def server(monkeypatch):
    monkeypatch.setattr(backoff, "SHORTEST_S", 0.01)
    fake = FakeServer()
    yield fake
    fake.close()


class Bench:
    """Stands for all kinds of job: it does what the test says and reports that."""

    by_type = {}

    def __init__(self, judge):
        self.judge = judge
        self.began = threading.Event()

    def do(self, job, cancelled):
        claim, fetch = job.claim, job.fetch
        job.began()
        self.began.set()
        try:
            self.progress, self.on_test = job.progress, job.on_test
            report = self.judge(claim, fetch, cancelled) or {"verdict": "Accepted", "score": 1, "maxScore": 1}
        except InfrastructureFailure as failure:
            return failed(claim, str(failure))
        return Finished(claim.job_id, claim.lease_token, report, {"log": b"the log", "details": b"{}"})


class Running:
    """One worker on a thread."""

    def __init__(self, server, state, judge, wait_s, limit=None):
        self.stop = threading.Event()
        self.error = None
        identity = load_identity(state / "key")
        self.server, self.http = server, Http(server.url)
        api = Api(self.http, identity)
        self.spool = Spool(state / "spool").open()
        profile = Profile("box", "test", "1", ("standard-io@1",), ("a",), {})
        self.bench = Bench(judge)
        self.checkup = Mock(fault="", is_to_blame=Mock(return_value=False))
        self.worker = Worker(
            api=api,
            kinds=self.bench,  # type: ignore[arg-type]
            outbox=Outbox(self.spool, api),
            enrolment=Enrolment(api, profile, fingerprint=identity.fingerprint, sleep=lambda s: not self.stop.wait(s)),
            checkup=self.checkup,
            declaration=Declaration(api, {}, lambda: {"fault": self.checkup.fault}),
            habits=Habits(lease_s=600, wait_s=wait_s),
            stop=self.stop,
            limit=limit,
        )
        self.thread = threading.Thread(target=self._work, daemon=True)
        self.thread.start()

    def _work(self):
        try:
            self.worker.work(lambda done, total: None)
        except Interrupted:
            pass
        except Exception as error:
            self.error = error

    def end(self):
        self.stop.set()
        self.server.end_waits()
        self.thread.join(60)
        self.http.close()
        self.server.hurry = False
        assert not self.thread.is_alive()


@pytest.fixture
def start(server, tmp_path):
    """`start(judge)`: a worker whose judging is the test's function."""
    started = []

    def begin(judge=lambda *_: None, wait_s=1, state=tmp_path, limit=None):
        started.append(Running(server, state, judge, wait_s, limit))
        return started[-1]

    yield begin
    for running in started:
        running.end()
