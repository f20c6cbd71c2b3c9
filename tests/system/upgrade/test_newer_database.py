"""An older program never works on a database that a newer version has migrated."""

import json
import os
import subprocess
import sys

import pytest
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder
from psycopg.conninfo import make_conninfo

from config.launcher.launch import PROJECT
from contests.tasks.tables import rows as task_rows
from contests.tasks.worker import Worker
from judging.schema import is_from_newer_version
from runners.agent import VERSION
from tests.support.harness.levels import first_in_gate
from tests.support.harness.sample_tasks import fail
from tests.support.harness.template_database import template
from tests.support.servers.releases import FIRST, new_database, restored, rows, using

REFUSAL = f"A newer version of Assize has migrated this database, so Assize {VERSION} in {PROJECT} refuses to work on it."


@pytest.fixture
def assize(transactional_db, tmp_path):
    """Run a command as cron does, on a database of its own. Django works on that database too."""
    with new_database(template()) as name, using(name):
        site = {"DATABASE_URL": make_conninfo(os.environ["DATABASE_URL"], dbname=name), "ASSIZE_DATA": str(tmp_path)}

        def run(*arguments):
            command = [sys.executable, "-m", "config", *map(str, arguments)]
            environment = os.environ | site | {"ASSIZE_SECRET_KEY": "for-tests-only"}
            return subprocess.run(command, cwd=PROJECT, env=environment, capture_output=True, text=True, timeout=300, check=False)

        yield run


def migrate_further():
    MigrationRecorder(connection).record_applied("judging", "9999_later")


def is_newer():
    with connection.cursor() as cursor:
        return is_from_newer_version(cursor)


@first_in_gate("command", ["reap", "prune", "backup --daily", "work", "serve --port 0", "rejudge", "fleet add cloud", "clearsessions"])
def test_a_command_refuses_in_one_sentence_and_leaves_no_trace(assize, tmp_path, command):
    migrate_further()
    before = rows()

    done = assize(*command.split())

    assert (done.returncode, done.stdout, done.stderr) == (1, "", f"CommandError: {REFUSAL}\n")
    assert rows() == before
    assert list(tmp_path.iterdir()) == []


def test_a_refused_audit_could_not_run_and_is_no_divergence(assize):
    migrate_further()
    before = rows()

    done = assize("audit", "--since-mark", "--json")

    assert done.returncode == 2
    assert REFUSAL in json.loads(done.stdout).values()
    assert rows() == before


@pytest.mark.exhaustive
def test_only_a_restore_that_replaces_the_database_works(assize, tmp_path):
    backup = tmp_path / "before.zip"
    assert assize("backup", backup).returncode == 0
    migrate_further()
    connection.close()
    connection.close_pool()

    assert REFUSAL in assize("restore", backup).stderr
    done = assize("restore", "--replace", backup)

    assert done.returncode == 0, done.stderr
    assert not is_newer()


@pytest.mark.usefixtures("assize")
def test_a_running_worker_stops_and_leaves_the_tasks_to_the_newer_one(tmp_path):
    worker = Worker()
    worker.step()
    migrate_further()
    fail.defer(folder=str(tmp_path), how="bug")

    worker.run()

    assert task_rows("SELECT status, attempts FROM procrastinate_jobs") == [("todo", 0)]


def test_the_first_release_is_not_newer_although_its_migrations_are_unknown(transactional_db):
    with restored(FIRST) as name, using(name):
        assert not is_newer()
