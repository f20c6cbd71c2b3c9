"""The database's machine goes silent, or its standby does: no call waits for long, and no accepted submission is lost."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from uuid import uuid4

import httpx
import psycopg
import pytest

from config.launcher import launch
from contests.demo.seed import ACTIVITY, STUDENTS
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.pages.streams import OpenStream, stream_address
from tests.support.services.alert_receiver import receiving
from tests.system.kill.standby import Filled, Server, filled, prepared

pytestmark = pytest.mark.exhaustive

DROPS_PACKETS = pytest.mark.skipif(os.geteuid() != 0 or shutil.which("iptables") is None, reason="only root can drop packets, by iptables")
SUBMISSIONS = f"activities/{ACTIVITY}/submissions"
ENTRANCE = f"activities/{ACTIVITY}/problems/A/submissions"
UNAVAILABLE = (HTTPStatus.SERVICE_UNAVAILABLE, "storage.unavailable")


@dataclass
class Site:
    """A site on a pair of database servers, as its student and its runner know it."""

    primary: Server
    standby: Server
    address: str
    data: Path
    student: httpx.Client
    runner: httpx.Client

    def submit(self, key: str) -> httpx.Response:
        """Send a program in under this idempotency key."""
        form = {"props": '{"type": "standard-io@1", "language": "python3"}'}
        return self.student.post(ENTRANCE, data=form, files={"file": ("a.py", b"print(1)")}, headers={"Idempotency-Key": key})

    def accepted(self) -> list[str]:
        """The ids of all submissions, newest first."""
        return [row["id"] for row in self.student.get(SUBMISSIONS).json()["submissions"]]


@pytest.fixture(scope="module")
def original() -> Iterator[Filled]:
    with filled() as made:
        yield made


@pytest.fixture
def site(original) -> Iterator[Site]:
    bearer = original.bearer
    with prepared(original) as (primary, standby, data):
        address = f"postgresql://assize@{primary.address},{standby.address}/assize"
        with serving(DATABASE_URL=address, ASSIZE_DATA=str(data)) as served:
            base = served.http("/api/v1/")
            with httpx.Client(base_url=base, timeout=20) as student, httpx.Client(base_url=base, timeout=20, headers=bearer) as runner:
                name, password = STUDENTS[0]
                student.post("identity/login?useSessionCookies=true", json={"email": name, "password": password}).raise_for_status()
                yield Site(primary, standby, address, data, student, runner)


def told(answer: httpx.Response) -> tuple[int, str]:
    """The status and the code of a refusal."""
    return answer.status_code, answer.json()["code"]


@contextmanager
def stopped_at_the_lane(site: Site) -> Iterator[None]:
    """Hold every lane, which a submission needs after its file is kept and before it is committed."""
    with psycopg.connect(f"postgresql://assize@{site.primary.address}/assize") as other:
        other.execute("SELECT 1 FROM judging_lane FOR UPDATE")
        yield
        other.rollback()


def test_what_no_standby_confirms_is_answered_503_and_a_retry_finds_it_done(site):
    assert site.submit("before").status_code == HTTPStatus.CREATED
    waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
    with ThreadPoolExecutor(1) as pool:
        with stopped_at_the_lane(site):
            asked = pool.submit(site.submit, "during")
            until(lambda: site.primary.ask(waiting) == 1, 60)
            site.standby.signal(signal.SIGSTOP)
        unconfirmed = asked.result()
    refused = [site.submit("during"), site.submit("before"), site.runner.post("runner/jobs/claim", json={})]
    refused += [site.student.get("health/ready"), site.student.get("health")]
    reading = site.student.get(SUBMISSIONS)
    left = site.primary.ask("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
    site.standby.signal(signal.SIGCONT)
    until(lambda: site.student.get("health/ready").status_code == HTTPStatus.OK, 60)
    again = site.submit("during")

    assert told(unconfirmed) == UNAVAILABLE
    assert "not known whether this was done" in unconfirmed.json()["detail"]
    assert [told(answer) for answer in refused] == [UNAVAILABLE] * 5
    assert "standby" in refused[-1].json()["detail"]
    assert not any("not known whether" in answer.json()["detail"] for answer in refused), "only the first had to wait"
    assert (reading.status_code, len(reading.json()["submissions"])) == (HTTPStatus.OK, 1), "what could still be lost is not shown"
    assert left <= 2
    assert again.status_code == HTTPStatus.OK, "it was done, and once"
    assert site.accepted()[0] == again.json()["id"]
    assert len(site.accepted()) == 2


@dataclass
class Callers:
    """People who submit and runners who judge, each saying everything again until it is answered."""

    site: Site
    stopped: threading.Event = field(default_factory=threading.Event)
    submitted: dict[str, float] = field(default_factory=dict)
    judged: dict[str, float] = field(default_factory=dict)

    def submit(self) -> None:
        """Send one program after the other."""
        while not self.stopped.is_set():
            key = uuid4().hex
            answer = self._insist(lambda key=key: self.site.submit(key))  # type: ignore[misc]
            if answer is not None:
                # If the primary vanishes just after the commit, the answer is a 204 without a body.
                submission = answer.headers["Location"].rpartition("/")[2]
                self.submitted[submission] = time.monotonic()

    def judge(self) -> None:
        """Claim and report one job after the other."""
        while not self.stopped.is_set():
            job = self._insist(lambda: self.site.runner.post("runner/jobs/claim", json={"waitSeconds": 1}))
            if job is None or job.status_code == HTTPStatus.NO_CONTENT:
                continue
            told = job.json()
            said = {"leaseToken": told["leaseToken"], "verdict": "Accepted"}
            path = f"runner/jobs/{told['jobId']}/report"
            if self._insist(lambda path=path, said=said: self.site.runner.post(path, json=said)) is not None:  # type: ignore[misc]
                self.judged[told["jobId"]] = time.monotonic()

    def _insist(self, call: Callable[[], httpx.Response]) -> httpx.Response | None:
        """The answer that is no 503, or None when the test is over before."""
        while not self.stopped.is_set():
            answer = call()
            if answer.status_code != HTTPStatus.SERVICE_UNAVAILABLE:
                assert answer.is_success, answer.text
                return answer
            time.sleep(0.2)
        return None


@contextmanager
def calling(site: Site) -> Iterator[Callers]:
    """Three people and two runners at work."""
    callers = Callers(site)
    threads = [threading.Thread(target=act) for act in [callers.submit] * 3 + [callers.judge] * 2]
    for thread in threads:
        thread.start()
    try:
        yield callers
    finally:
        callers.stopped.set()
        for thread in threads:
            thread.join(30)


@contextmanager
def stopped(server: Server) -> Iterator[None]:
    """Let the server answer nothing any more, while its machine still confirms each packet."""
    server.signal(signal.SIGSTOP)
    yield


@pytest.mark.parametrize("vanished", [stopped, pytest.param(Server.cut_off, marks=DROPS_PACKETS)])
def test_when_the_primary_vanishes_and_its_standby_is_promoted_calls_go_on_and_nothing_is_lost(site, vanished):
    with ExitStack() as until_the_end:
        _fail_over(site, lambda: until_the_end.enter_context(vanished(site.primary)))


def test_a_promoted_standby_has_its_new_name_before_its_first_checkpoint(original):
    """A name that changed later would look like a second restart, which ends a running audit."""
    name = "SELECT judge_server()"
    with prepared(original) as (primary, standby, _):
        of_primary = primary.ask(name, database="assize")
        checkpointer = standby.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
        os.kill(checkpointer, signal.SIGSTOP)
        assert standby.ask("SELECT pg_promote()")
        at_once = standby.ask(name, database="assize")
        os.kill(checkpointer, signal.SIGCONT)
        standby.ask("CHECKPOINT")
        later = standby.ask(name, database="assize")

    assert at_once != of_primary
    assert at_once == later


def test_a_server_announces_its_silent_database_once_and_then_its_return(original):
    def heard(words: str) -> int:
        return sum(words in message for message in receiver.messages)

    with prepared(original) as (primary, _, data), receiving() as receiver:
        address = f"postgresql://assize@{primary.address}/assize"
        with serving(DATABASE_URL=address, ASSIZE_DATA=str(data), ASSIZE_ALERT_URLS=receiver.url, ASSIZE_TICKER_SECONDS="5"):
            until(lambda: primary.ask("SELECT last_watch_at FROM judging_installation", database="assize"), 60)
            primary.signal(signal.SIGSTOP)
            until(lambda: heard("The database is away"), 150)
            primary.signal(signal.SIGCONT)
            until(lambda: heard("The database answers again"), 150)

    assert heard("The database is away") == 1


class OpenPage:
    """One of the student's pages. Like its script, it connects again when its stream has ended."""

    def __init__(self, site: Site, door: str) -> None:
        self._student = site.student
        self._address = site.student.base_url.join(f"/contests/{ACTIVITY}{door}")
        self._events = self._address.join(stream_address(self._student.get(self._address)))
        self._stream = OpenStream(self._events, self._student.cookies)
        until(lambda: self._stream.events, 60)

    def equals_a_fresh_one(self) -> bool:
        if self._stream.has_ended:
            self._stream = OpenStream(self._events, self._student.cookies)
        try:
            self._stream.assert_shows(self._student.get(self._address))
        except AssertionError, KeyError:
            time.sleep(0.5)
            return False
        return True


def _fail_over(site: Site, vanish: Callable[[], object]) -> None:
    pages = [OpenPage(site, door) for door in ("", "/scoreboard")]
    with calling(site) as callers:
        until(lambda: len(callers.judged) > 5, 60)
        vanish()
        time.sleep(1)  # until the monitor of the servers has noticed
        site.standby.ask("SELECT pg_promote()")
        promoted = time.monotonic()
        until(lambda: all(max(moments.values()) > promoted for moments in (callers.submitted, callers.judged)), 60)
        enough = len(callers.judged) + 5
        until(lambda: len(callers.judged) > enough, 60)

    kept = site.standby.ask("SELECT array_agg(id::text) FROM judging_submission", database="assize")
    scored = site.standby.ask("SELECT array_agg(job_id::text) FROM judging_result", database="assize")
    assert set(callers.submitted) <= set(kept)
    assert set(callers.judged) <= set(scored)
    assert audit(site) == 0
    for page in pages:
        until(page.equals_a_fresh_one, 60)


def audit(site: Site) -> int:
    """The exit code of an audit of everything."""
    ours = {**os.environ, "DATABASE_URL": site.address, "ASSIZE_DATA": str(site.data), "DJANGO_SETTINGS_MODULE": "config.settings"}
    return subprocess.run([sys.executable, "manage.py", "audit"], cwd=launch.PROJECT, env=ours, check=False).returncode
