"""The scenario `verdicts` makes the calls of the real runner, and those stay few and cheap."""

import json
import re
import threading
from dataclasses import dataclass, field
from typing import NamedTuple
from unittest.mock import Mock

import httpx
import pytest
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from judging.models import Attachment, LedgerRecord, Result
from runners.agent.client.api import Api
from runners.agent.client.http import Http
from runners.agent.jobs.table import JobKinds
from runners.agent.machine.declaration import Declaration
from runners.agent.packages import icpc
from runners.agent.programs.cache import Cache
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.worker import lease, tests_done
from runners.agent.worker.loop import FIRST_LEASE_S, Habits, Worker
from runners.agent.worker.send_report import Outbox
from runners.agent.worker.spool import Spool
from runners.authentication import Bearer, seen
from runners.models import Runner
from tests import factories
from tests.benchmarks import runs, whole_verdicts
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.wire import Answer
from tests.support.harness import needs
from tests.support.jobs import protocol

AN_ID = re.compile(r"[0-9a-f-]{36}")


class Call(NamedTuple):
    path: str
    members: list[str]
    statements: int


@dataclass
class Recorder:
    """Passes the calls of the scenario and of the runner to the site, and lists them."""

    api: protocol.Api
    is_old: bool = False
    calls: list[Call] = field(default_factory=list)

    def send(self, method, path, body=b"", content_type=""):
        if self.is_old:
            # An older server takes this word for a file's id.
            path = path.replace("files/batch", "files/unknown")
            body = body.replace(b"machineSha256", b"unknown")
        with CaptureQueriesContext(connection) as queries:
            answer = self.api.send(method, path.removeprefix(protocol.PREFIX), body, content_type)
        # These two come by the clock, not with each call.
        statements = [query for query in queries if not re.search(r"^\s*UPDATE.*last_seen_at|pg_notify", query["sql"], re.DOTALL)]
        members = sorted(json.loads(body)) if content_type == "application/json" else []
        self.calls.append(Call(AN_ID.sub("ID", path.removeprefix(whole_verdicts.PREFIX)), members, len(statements)))
        return Answer(answer.status_code, b"", answer.body if answer.streaming else answer.content)

    def handle_request(self, request):
        answer = self.send(request.method, request.url.path, request.read(), request.headers.get("content-type", ""))
        return httpx.Response(answer.status, stream=httpx.ByteStream(answer.body))

    async def post(self, path, body, content_type="application/json"):
        return self.send("POST", path, body, content_type)

    async def download(self, path):
        return self.send("GET", path)

    def calls_of(self, judge):
        whole_verdicts.submit(1)
        self.calls = []
        judge()
        return self.calls

    def calls_of_scenario(self, **how):
        # Nothing waits here, and Django would refuse queries in an event loop.
        return self.calls_of(lambda: list(whole_verdicts.verdict(self, **how).__await__()))  # type: ignore[arg-type]


@pytest.fixture
def site(transactional_db, tmp_path):
    with stored_in(tmp_path):
        team_sessions(runs._class_with_a_problem(), 1)
        box = factories.box()
        Runner.objects.update(problem_types=[icpc.TYPE])
        yield Recorder(protocol.Api(box))


@pytest.fixture
def api(site, monkeypatch):
    monkeypatch.setattr(httpx.HTTPTransport, "handle_request", site.handle_request)
    client = Api(Http("http://127.0.0.1"), Mock())
    client._token = "the recorder has the real one"
    return client


@pytest.fixture
def judge_one(api, tmp_path, monkeypatch):
    """One turn of a real worker. Its job counts as short on any machine."""
    needs.open_files()
    monkeypatch.setattr(tests_done, "EVERY_S", 600)
    monkeypatch.setattr(lease, "SHORTEST_S", 600)
    box = open_box(BoxSettings(tmp_path / "scratch", "verdicts", unsafe=True))
    worker = Worker(
        api=api,
        kinds=JobKinds(Tools(box, find_installations(languages()), Cache(tmp_path / "cache").open())),
        outbox=Outbox(Spool(tmp_path / "spool").open(), api),
        enrolment=Mock(times=1),
        checkup=Mock(fault=""),
        declaration=Declaration(api, {}, dict),
        habits=Habits(),
        stop=threading.Event(),
    )
    return lambda: worker._turn(lambda *_: None)


@pytest.mark.languages("python3")
@pytest.mark.parametrize("is_old", [False, True], ids=["this server", "an older server"])
def test_the_scenario_makes_the_calls_of_the_real_runner(site, judge_one, is_old):
    site.is_old = is_old
    site.calls_of(judge_one)  # This one also fetches the package, and learns what the server takes.

    real = site.calls_of(judge_one)
    real[-1].members.remove("extra")  # It says that this runner has no sandbox.

    assert real == site.calls_of_scenario(one_by_one=is_old)
    assert [result.verdict for result in Result.objects.all()] == ["Accepted"] * 3
    assert sorted(file.name for file in Attachment.objects.all()) == ["details"] * 3 + ["log"] * 3


def test_a_long_job_adds_the_calls_of_the_runners_timers(site, api):
    seconds = whole_verdicts.LONG_JOB_NOTES * tests_done.EVERY_S
    assert seconds == 20
    assert seconds // (FIRST_LEASE_S / lease.RENEWALS_PER_LEASE) == 1

    def hold():
        claim = api.claim(lease_s=FIRST_LEASE_S, wait_s=0)
        api.progress(claim)
        api.tell_tests(claim, done=1, tests=2, runs=[{"no": 1, "status": "Accepted", "timeMs": 1}])
        api.renew(claim, lease_s=Habits().lease_s)

    long = site.calls_of_scenario(notes=whole_verdicts.LONG_JOB_NOTES)
    *_, note, renewal = site.calls_of(hold)

    assert long[3:-2] == [note] * whole_verdicts.LONG_JOB_NOTES + [renewal]
    assert (note.statements, renewal.statements) == (2, 5)


@pytest.mark.quick
def test_a_whole_verdict_has_five_calls_with_few_statements(site):
    calls = site.calls_of_scenario()

    # BEGIN and COMMIT count.
    assert [(call.path, call.statements) for call in calls] == [
        ("jobs/claim", 5),
        ("jobs/ID/progress", 5),
        ("files/ID", 2),
        ("files/batch", 9),
        ("jobs/ID/report", 6),
    ]


def test_a_batch_leaves_the_same_records_and_files_as_single_calls(site):
    def left_by(**how):
        site.calls_of_scenario(**how)
        result = Result.objects.latest("created_at")
        records = LedgerRecord.objects.filter(job=result.job_id).order_by("n").values_list("type", flat=True)
        columns = ("name", "file__name", "file__mime_type", "file__size_bytes", "file__uploaded_by")
        return list(records), list(Attachment.objects.filter(delivery=result.token).order_by("id").values_list(*columns))

    records, files = left_by()

    assert records == ["submitted", "leased", "renewed", "reported"]
    assert (records, files) == left_by(one_by_one=True)


@pytest.mark.parametrize("is_old", [False, True], ids=["this server", "an older server"])
def test_a_heartbeat_repeats_the_description_unless_the_server_confirms_it(site, api, is_old):
    declaration = Declaration(api, {"host": 'Gr\xf6\xdfe "1"/\n', "speedMs": 1e-7}, dict)
    declaration.tell(enrolments=1)
    site.is_old = is_old

    def calls():
        site.calls = []
        declaration.heartbeat("hall-1", enrolments=1)
        declaration.tell(enrolments=1)
        return [call.path for call in site.calls]

    assert calls() == (["heartbeat", "machine"] if is_old else ["heartbeat"])
    site.api.post("runner/machine", {"machine": {"fault": "The disk of a copy is full."}})
    assert calls() == ["heartbeat", "machine"]
    assert Runner.objects.get().fault == ""


def test_a_sign_of_life_rewrites_no_index(site):
    with transaction.atomic(), connection.cursor() as cursor:

        def updates_in_place():
            cursor.execute("SELECT pg_stat_get_xact_tuples_hot_updated('runners_runner'::regclass)")
            return cursor.fetchone()[0]

        before = updates_in_place()
        seen(Bearer(site.api.box.runner, seconds_left=60, unseen=None), address="127.0.0.1")

        assert updates_in_place() == before + 1
