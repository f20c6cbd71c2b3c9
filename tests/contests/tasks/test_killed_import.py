"""A real worker is killed in the transaction that adds a problem. The next one finishes the import."""

import signal
import subprocess
import sys
import time
from datetime import timedelta

import pytest
from django.conf import settings
from django.contrib.admin.models import LogEntry
from django.db import connection
from django.utils import timezone

from contests.models import Assignment, Drop
from contests.tasks.tables import rows
from judging.models import Problem, ProblemVersion
from tests.factories import ActivityFactory, UserFactory, logged_in
from tests.support.problems.dropping import archive, drop_from_page, problem, under
from tests.support.servers.live_server import PROJECT, Server

pytestmark = pytest.mark.django_db(transaction=True)
TITLES = ["Oak", "Elm", "Ash", "Fir"]
GATE = """
CREATE FUNCTION wait_at_gate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_advisory_xact_lock(38); RETURN NEW; END $$;
CREATE TRIGGER gate BEFORE UPDATE ON contests_dropcandidate FOR EACH ROW WHEN (NEW.position = 2) EXECUTE FUNCTION wait_at_gate();
SELECT pg_advisory_lock(38);
"""
"""Stops the third problem after its rows are written, and before its candidate is marked."""


def until(condition):
    deadline = time.monotonic() + 180
    while not condition():
        assert time.monotonic() < deadline, "it did not happen"
        time.sleep(0.05)


@pytest.fixture
def gate():
    with connection.cursor() as cursor:
        cursor.execute(GATE)
    yield
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_unlock_all(); DROP FUNCTION wait_at_gate CASCADE")


@pytest.fixture
def start_worker(gate):
    server = Server(settings.DATA_DIR)
    server.http.close()
    workers = []

    def start():
        workers.append(subprocess.Popen([sys.executable, "manage.py", "work"], cwd=PROJECT, env=server._environment))
        return workers[-1]

    yield start
    for worker in workers:
        worker.kill()
        worker.wait()


@pytest.mark.exhaustive
def test_an_import_that_is_killed_loses_no_problem_and_doubles_none(start_worker):
    contest = ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    files = {}
    for number, title in enumerate(TITLES):
        files |= under(f"p{number}", problem(title))
    drop_from_page(logged_in(UserFactory(superuser=True)), contest, {"cup.zip": archive(files)})
    worker = start_worker()
    until(lambda: rows("SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objid = 38 AND NOT granted"))

    worker.send_signal(signal.SIGKILL)
    worker.wait()
    assert Assignment.objects.count() == 2
    rows("SELECT pg_advisory_unlock(38)")
    # Spares the test the ten seconds of silence.
    rows("UPDATE procrastinate_workers SET last_heartbeat = now() - interval '1 minute' RETURNING id")
    start_worker()
    until(lambda: Drop.objects.get().ended_at)

    problems = Assignment.objects.order_by("position").values_list("slug", "problem__title")
    assert list(problems) == list(zip("ABCD", TITLES, strict=True))
    assert Problem.objects.count() == ProblemVersion.objects.count() == LogEntry.objects.count() == 4
    assert list(Drop.objects.get().candidates.values_list("state", flat=True)) == ["added"] * 4
