"""The newest PostgreSQL as a managed service offers it: nobody who uses it is a superuser."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from config.dev_postgres.binaries import DOWNLOADS
from config.dev_postgres.os_user import account_for
from config.launcher.launch import PROJECT
from runners import conda_forge
from tests.support.servers.deployment import DEPLOY
from tests.system.kill.standby import Server

pytestmark = [pytest.mark.timeout(600), pytest.mark.exhaustive]


@pytest.fixture
def service():
    """A server whose customer can only create roles and databases."""
    programs = conda_forge.obtain(conda_forge.Package("postgresql", DOWNLOADS[max(DOWNLOADS)]))
    with tempfile.TemporaryDirectory(prefix="assize-managed-", ignore_cleanup_errors=True) as name:
        folder = Path(name)
        account = account_for(folder)
        os.chown(folder, account.uid, account.gid)
        server = Server(folder / "cluster", account, programs)
        server.run("initdb", "-D", server.folder, "-U", "assize", "-E", "UTF8", "--locale=C", "--auth=trust", "--no-sync")
        try:
            server.start()
            server.ask("CREATE ROLE customer LOGIN CREATEROLE CREATEDB")
            server.ask("CREATE ROLE provider LOGIN SUPERUSER")
            # The script needs the name under which `Server` logs in.
            psql(server, "provider", "--command", "ALTER ROLE assize RENAME TO founder")
            yield server
        finally:
            server.end()


def succeed(*command, **variables):
    done = subprocess.run(command, cwd=PROJECT, env=os.environ | variables, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def psql(server, role, *arguments, **variables):
    address = f"postgresql://{role}@{server.address}/postgres"
    return succeed(server.programs / "psql", "--no-psqlrc", "--tuples-only", *arguments, address, **variables)


def test_the_site_is_set_up_migrated_audited_and_backed_up_without_a_superuser(service, tmp_path):
    def assize(role, *arguments):
        return succeed(
            *(sys.executable, "-m", "config", *arguments),
            DATABASE_URL=f"postgresql://{role}@{service.address}/assize",
            ASSIZE_DATA=str(tmp_path),
            ASSIZE_PG_BIN=str(service.programs),
            DJANGO_SETTINGS_MODULE="config.settings",
        )

    psql(service, "customer", "--file", DEPLOY / "database.sql", ASSIZE_OWNER_PASSWORD="one", ASSIZE_SITE_PASSWORD="another")
    assize("assize_owner", "migrate")

    assert "equal" in assize("assize", "audit")
    assize("assize", "backup", tmp_path / "backup.zip")
    assert "equal" in assize("assize_owner", "restore", tmp_path / "backup.zip")
    assert psql(service, "customer", "--command", "SELECT rolname FROM pg_roles WHERE rolsuper ORDER BY 1").split() == [
        "founder",
        "provider",
    ]
