"""Real workers under real servers."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import httpx
import pytest
from django.db import connection

from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from judging.models import Installation, Maintenance
from tests.support.harness.patience import until
from tests.support.harness.sample_tasks import fail, lines, note_priority, wait_for_file
from tests.support.servers.live_server import PROJECT, Server

pytestmark = pytest.mark.django_db(transaction=True)


def is_gone(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
    except FileNotFoundError, ProcessLookupError:
        return True


def attempt(folder, number):
    """Wait for this attempt at `wait_for_file`, and return the process ids of its worker and its own."""
    until(lambda: len(lines(folder, "begun")) >= number, 180)
    return [int(pid) for pid in lines(folder, "begun")[number - 1].split()]


def jobs():
    return rows("SELECT status, attempts FROM procrastinate_jobs")


@pytest.fixture
def server(tmp_path):
    """A server that starts its worker unasked, as it does outside tests."""
    (tmp_path / "data").mkdir()
    server = Server(tmp_path / "data")
    del server._environment["ASSIZE_TESTING"]
    server._environment["ASSIZE_EMBEDDED"] = "1"
    yield server
    server.end(signal.SIGKILL)
    server.http.close()


@pytest.mark.exhaustive
def test_a_task_outlasts_a_kill_a_lost_connection_maintenance_and_a_stop(server, tmp_path):
    folder = str(tmp_path)
    wait_for_file.defer(folder=folder)
    ((before_server,),) = rows("SELECT clock_timestamp()")
    server.start()
    worker, process = attempt(folder, 1)

    os.kill(worker, signal.SIGKILL)
    until(lambda: is_gone(process))
    # Spares the test the ten seconds of silence.
    rows("UPDATE procrastinate_workers SET last_heartbeat = now() - interval '10 seconds' RETURNING id")
    worker, process = attempt(folder, 2)
    assert jobs() == [("doing", 1)]

    # Older connections are idle ones of this process, which a later test would find dead.
    others = f"datname = current_database() AND pid <> pg_backend_pid() AND backend_start > '{before_server}'"
    assert rows(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {others}")
    connection.close()
    connection.close_pool()
    note_priority.defer(folder=folder)
    fail.defer(folder=folder, how="memory")
    until(lambda: lines(folder, "priority") and lines(folder, "failures"))
    assert int(lines(folder, "priority")[0]) >= 10
    assert lines(folder, "failures") == ["This needs more than 2048 MB of memory."]
    assert not is_gone(process)

    Installation.objects.update_or_create(id=1, defaults={"level": Maintenance.CLOSED})
    until(lambda: ("todo", 1) in jobs())
    assert is_gone(process)
    Installation.objects.update(level=Maintenance.OPEN)
    assert attempt(folder, 3)[0] == worker

    server.end(signal.SIGTERM)
    assert is_gone(worker)
    assert sorted(jobs()) == [("failed", 1), ("todo", 1)]
    assert rows("SELECT id FROM procrastinate_workers WHERE last_heartbeat > now() - interval '10 seconds'") == []


@pytest.mark.exhaustive
def test_plain_gunicorn_has_one_worker_that_dies_with_it(server, tmp_path):
    folder = str(tmp_path)
    wait_for_file.defer(folder=folder)
    command = [sys.executable, "-m", "gunicorn", "--preload", "--workers=2", f"--bind=127.0.0.1:{server.port}", "config.wsgi"]
    server.process = subprocess.Popen(command, cwd=PROJECT, env=server._environment, start_new_session=True)
    until(lambda: answers(server))
    worker, _ = attempt(folder, 1)

    (tmp_path / "go").touch()
    until(lambda: jobs() == [])
    assert lines(folder, "done") == ["open"]
    assert len(rows("SELECT id FROM procrastinate_workers")) == 1

    server.end(signal.SIGKILL)
    until(lambda: is_gone(worker))


def answers(server):
    try:
        return server.http.get(f"{server.url}health")
    except httpx.TransportError:
        return None


def test_a_worker_waits_although_an_attempt_has_lost_its_process(monkeypatch):
    waited = []
    monkeypatch.setattr("multiprocessing.connection.wait", lambda sentinels, _: waited.append(sentinels))
    worker = Worker()
    worker._attempts = [SimpleNamespace(child=None), SimpleNamespace(child=SimpleNamespace(sentinel=7))]

    worker._wait(1)

    assert waited == [[7]]
