"""A database that takes no writes gives 503, and the site goes on by itself afterwards."""

import os
import subprocess
import sys
from contextlib import ExitStack, contextmanager

import httpx
import psycopg
import pytest
from django.conf import settings
from django.db import connection
from psycopg.conninfo import make_conninfo

from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving

ROLE = f"read_only_{os.getpid()}"
SETTING = "default_transaction_read_only"
CAUSES = {
    "database": (f'ALTER DATABASE "{{name}}" SET {SETTING} = on', f'ALTER DATABASE "{{name}}" RESET {SETTING}'),
    "role": (f"ALTER ROLE {ROLE} SET {SETTING} = on", f"ALTER ROLE {ROLE} RESET ALL"),
    "rights": (f"REVOKE pg_write_all_data FROM {ROLE}", f"GRANT pg_write_all_data TO {ROLE}"),
}


@contextmanager
def read_only(owner, cause):
    begin, end = (statement.format(name=connection.settings_dict["NAME"]) for statement in CAUSES[cause])
    owner.execute(begin)
    try:
        yield
    finally:
        owner.execute(end)


@pytest.fixture
def owner(transactional_db):
    with psycopg.connect(settings.DATABASE_URL, dbname=connection.settings_dict["NAME"], autocommit=True) as owner:
        owner.execute(f"CREATE ROLE {ROLE} LOGIN PASSWORD 'test' IN ROLE pg_read_all_data, pg_write_all_data")
        yield owner
        owner.execute(f"DROP ROLE {ROLE}")


@first_in_gate("cause", list(CAUSES))
def test_the_site_says_so_and_recovers(owner, cause):
    box = factories.box()
    factories.submission()
    address = make_conninfo(settings.DATABASE_URL, dbname=connection.settings_dict["NAME"], user=ROLE, password="test")

    def ask(method, path):
        return httpx.request(method, f"http://127.0.0.1:{site.port}/api/v1/{path}", headers=box.bearer, timeout=30)

    with ExitStack() as stack:
        with read_only(owner, cause):
            site = stack.enter_context(serving(DATABASE_URL=address))
            claim = ask("POST", "runner/jobs/claim")
            until(lambda: "takes no writes" in ask("GET", "health/ready").text)
            readiness = [ask("GET", path).status_code for path in ("health/ready", "health/ready?for=reading")]
            command = [sys.executable, "manage.py", "reap"]
            reap = subprocess.run(command, env=os.environ | {"DATABASE_URL": address}, capture_output=True, text=True, check=False)

        until(lambda: ask("GET", "health/ready").status_code == 200)
        until(lambda: ask("POST", "runner/jobs/claim").status_code == 200)

    assert (claim.status_code, claim.json()["code"]) == (503, "storage.unavailable")
    assert readiness == [503, 200]
    assert reap.returncode == 1
    assert "takes no writes" in reap.stderr
    assert "Traceback" not in reap.stderr + reap.stdout
