"""Shadow a primary over HTTP."""

import json
import os
import signal
import subprocess
import sys
from contextlib import contextmanager
from functools import partial

import httpx
import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from psycopg.conninfo import make_conninfo

from contests.features.contest_api.keys import create_key
from contests.models import Shadow, ShadowObject
from judging import queue
from judging.models import Submission
from tests.support.harness.holds import leave_out_trials
from tests.support.harness.patience import until
from tests.support.pages.reading import texts, words
from tests.support.problems.dropping import archive
from tests.support.servers.live_server import PROJECT, Server

pytestmark = pytest.mark.quick


@pytest.fixture
def primary(cup, tmp_path):
    cup.at("frozen")
    server = Server(tmp_path)
    server.start()
    yield server
    server.http.close()
    server.end(signal.SIGKILL)


@contextmanager
def running(arguments, data):
    database = make_conninfo(os.environ["DATABASE_URL"], dbname=connection.settings_dict["NAME"])
    variables = os.environ | {"DATABASE_URL": database, "ASSIZE_DATA": str(data)}
    with subprocess.Popen([sys.executable, "manage.py", *arguments], cwd=PROJECT, env=variables) as process:
        try:
            yield
        finally:
            process.kill()


@pytest.mark.exhaustive
def test_one_assize_shadows_another_and_lists_only_the_planted_difference(primary, cup, second, jury, *, tmp_path, monkeypatch):
    monkeypatch.setenv("ASSIZE_PRIMARY_PASSWORD", key := create_key(cup.activity, name="shadow", role="analyst"))
    command = ["shadow", "second", f"http://127.0.0.1:{primary.port}/api/ccs/contests/cup", "--user", "shadow"]
    copies = second.submissions.all()
    leave_out_trials()
    rejudged = cup.judged(cup.otters, "Wrong answer")
    with running(command, tmp_path):
        until(copies.filter(lane__hold="").exists)
        cup.judge("Accepted")
        queue.rejudge(rejudged.id, by="system", reason="A test was wrong.")
        cup.judge("Accepted")
        until(ShadowObject.objects.filter(type="judgements", data__judgement_type_id="AC").exists)

        primary.end(signal.SIGKILL)
        until(Shadow.objects.exclude(error="").exists)
        planted = cup.judged(cup.ravens, "Time limit exceeded")
        primary.start()
        until(lambda: copies.count() == 2)
        cup.judge("Runtime error")

    cup.judged(cup.ravens, "Accepted")
    call_command(*command, "--once")
    cup.judge("Accepted")

    page = jury.get("/admin/contest/second/shadow/")
    assert "1 different, 2 the same, 0 waiting" in words(page)
    assert "gave no scoreboard" not in words(page)
    assert texts(page, "#verdicts td a") == [str(planted.number)]
    assert texts(page, "#ranks td, #awards td, #warnings p") == []
    assert copies.count() == 3
    assert key not in str([*Shadow.objects.values(), *ShadowObject.objects.values()])
    call_command("audit")


def answer_with(monkeypatch, answer):
    monkeypatch.setattr(httpx, "Client", partial(httpx.Client, transport=httpx.MockTransport(answer)))


def test_a_forgotten_position_starts_over_and_the_login_stays_with_the_primary(second, monkeypatch):
    submission = {"id": "a", "team_id": "1", "problem_id": "sum", "language_id": "c", "time": "2020-03-01T10:10:00Z"}
    objects = {
        "contests": {"id": "final", "start_time": "2020-03-01T10:00:00Z", "duration": "5:00:00"},
        "teams": {"id": "1", "name": "Owls"},
        "state": {"end_of_updates": "2020-03-01T16:00:00Z"},
        "submissions": submission | {"files": [{"href": "http://elsewhere.test/a.zip"}]},
    }
    asked = []

    def answer(request):
        asked.append(request.url)
        lines = [json.dumps({"type": kind, "id": f"e-{kind}", "op": "create", "data": data}) for kind, data in objects.items()]
        bodies = {"event-feed": "\n".join([*lines, '{"type": "cut of']), "files": archive({"a.c": "int main(){}"}), "submissions": "[]"}
        body = bodies.get(request.url.path.rpartition("/")[2])
        return httpx.Response(400 if request.url.query else 200 if body else 404, content=body)

    answer_with(monkeypatch, answer)
    call_command("shadow", "second", "http://primary.test/api/contests/final/")
    assert Submission.objects.get().excluded_at is None

    del objects["submissions"]
    call_command("shadow", "second", "http://primary.test/api/contests/final/event-feed")

    assert Submission.objects.get().excluded_at
    assert {(url.host, url.query) for url in asked} == {("primary.test", b""), ("primary.test", b"since_id=e-submissions")}
    assert not ShadowObject.objects.exclude(warning="").exists()


def test_an_outage_is_reported_once_and_so_is_its_end(second, monkeypatch, capsys):
    monkeypatch.setattr("contests.features.shadow.follow.RECONNECT_SECONDS", 0)
    statuses, over = [503, 503], json.dumps({"type": "state", "data": {"end_of_updates": "2020-03-01T16:00:00Z"}})
    answer_with(monkeypatch, lambda _: httpx.Response(statuses.pop() if statuses else 200, content=f"{over}\n"))

    call_command("shadow", "second", "http://primary.test/api/contests/final")

    assert capsys.readouterr().err.splitlines() == ["The primary answers 503. Trying again.", "Connected again."]
    assert Shadow.objects.get().error == ""


def test_a_wrong_address_or_login_is_named_and_leaves_nothing(second, monkeypatch):
    answer_with(monkeypatch, lambda request: httpx.Response(int(request.url.path.split("/")[1])))
    causes = {"primary.test/401": "refuses the login", "primary.test/404": "no event feed", "me:secret@primary.test/200": "without a login"}
    for address, cause in causes.items():
        with pytest.raises(CommandError, match=cause):
            call_command("shadow", "second", f"http://{address}")

    assert not Shadow.objects.exists()


def test_a_proxy_that_cannot_be_used_is_named(second, monkeypatch):
    monkeypatch.setenv("http_proxy", "socks5://127.0.0.1:9")
    monkeypatch.setenv("no_proxy", "fd00::/8")

    with pytest.raises(CommandError, match="the variable http_proxy names a SOCKS proxy"):
        call_command("shadow", "second", "http://127.0.0.1:9/contests/cup", "--once")
