"""A test run has a site of its own, leaves every other alone, and removes what it stored."""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

import psycopg
import pytest
from django.conf import settings

from config import dev_postgres
from config.launcher.launch import PROJECT
from tests.support.harness.patience import until
from tests.support.servers.front import empty_database
from tests.support.servers.standalone import Standalone

pytestmark = pytest.mark.exhaustive

MANAGE = [sys.executable, "manage.py", "test"]
PYTEST = [sys.executable, "-m", "pytest"]
STORES_FILES = "tests/judging/api/test_files.py::test_an_upload_is_kept_and_described"
PROBE = Path("tests", "test_probe.py")
PROBE_SOURCE = """
import os, pathlib, subprocess, sys, tempfile
from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from tests.support.scenes import scene

def test_a_contest(transactional_db, tmp_path):
    scene.play()
    report(tmp_path)

def test_only_a_file(tmp_path):
    default_storage.save("probe", ContentFile(b"probe"))
    report(tmp_path)

def report(tmp_path):
    assert any((settings.DATA_DIR / "files").iterdir())
    assert not settings.SENDS_MAIL and not settings.OPENID and not settings.DEMO

    ask = [sys.executable, "-c", "from config import settings; print(settings.DATA_DIR)"]
    folders = [settings.DATA_DIR, subprocess.check_output(ask, text=True).strip(), tmp_path, tempfile.mkdtemp()]
    draft = pathlib.Path(os.environ["REPORT"] + ".new")
    draft.write_text("\\n".join(map(str, folders)))
    draft.rename(os.environ["REPORT"])
    if os.environ.get("WAIT"):
        sys.stdin.read()
"""
"""Tests that store files, and report the folders in which they and their programs may write."""
WITH_TABLES = f"{PROBE}::test_a_contest"
WITHOUT_TABLES = f"{PROBE}::test_only_a_file"
"""This one starts the database too, but saves its migration."""


@pytest.fixture(scope="module")
def checkout():
    """A copy of the project, with the probe among its tests."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder).chmod(0o755)  # root's PostgreSQL runs as another user
        yield copy_project(Path(folder) / "checkout")


def copy_project(copy):
    for name in ("config", "contests", "judging", "runners", "templates", "tests"):
        shutil.copytree(PROJECT / name, copy / name)  # with the compiled files
    for name in ("manage.py", "pyproject.toml", "requirements.txt"):
        shutil.copy(PROJECT / name, copy)
    (copy / PROBE).write_text(PROBE_SOURCE)
    return copy


def environment(report, **variables):
    """Return the variables of a user's shell."""
    ours = ("ASSIZE_DATA", "ASSIZE_TEST", "DATABASE_", "PYTEST_")
    plain = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    return plain | {"REPORT": str(report)} | variables


def run_tests(checkout, command, **variables):
    """Run the probe, and check that the folders which it wrote in are gone."""
    report = checkout.parent / "report"
    env = environment(report, **variables)
    report.unlink(missing_ok=True)
    done = subprocess.run([*command, WITH_TABLES], cwd=checkout, env=env, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
    assert remains(report) == []


def remains(report):
    return [folder for folder in map(Path, report.read_text().splitlines()) if folder.exists()]


@contextmanager
def waiting_run(checkout, report, probe, **variables):
    """Yield a run that has stored files and waits in its test until the block ends."""
    env = environment(report, WAIT="1", **variables)
    with subprocess.Popen([*MANAGE, "-s", probe], cwd=checkout, env=env, stdin=subprocess.PIPE) as process:
        until(lambda: report.exists() or process.poll() is not None, 200)
        yield process


def contents(folder):
    """Return everything below a folder, with its bytes and the time of its last change."""
    return {path: (path.lstat().st_mtime_ns, path.is_file() and path.read_bytes()) for path in [folder, *folder.rglob("*")]}


@pytest.mark.quick
def test_this_run_stores_nothing_in_the_checkout():
    assert not settings.DATA_DIR.is_relative_to(PROJECT)


@pytest.mark.quick
def test_every_test_has_an_id_of_its_own(request):
    """Of the tests that share one, a parallel run takes only the first."""
    ids = Counter(test.nodeid for test in request.session.items)

    assert [name for name, count in ids.items() if count > 1] == []


def test_a_real_contest_in_the_checkout_is_the_same_after_the_tests(checkout, request):
    request.addfinalizer(lambda: shutil.rmtree(checkout / ".data"))
    site = Standalone(checkout.parent, project=checkout, data=checkout / ".data")
    del site.env["ASSIZE_DATA"]
    try:
        site.start("--no-runner")
        filled = site.run("shell", "-c", "from tests.support.scenes import scene; scene.play()")
    finally:
        site.stop()
    assert filled.returncode == 0, filled.stderr
    assert any((site.data / "files").iterdir())
    before = contents(site.data)

    run_tests(checkout, [*MANAGE, "-n", "2", STORES_FILES])

    after = contents(site.data)
    assert [path for path in before | after if before.get(path) != after.get(path)] == []
    assert [path.name for path in checkout.glob(".data*")] == [".data"]


def test_the_variables_of_a_site_lead_no_test_to_it(checkout):
    data = checkout.parent / "site"
    with socket.create_server(("127.0.0.1", 0)) as services:
        port = services.getsockname()[1]
        address = f"127.0.0.1:{port}"
        variables = {
            "ASSIZE_DATA": str(data),
            "ASSIZE_DEMO": "1",
            "ASSIZE_LEASE_MIN_SECONDS": "not a number",
            "ASSIZE_MAIL_URL": f"smtp://{address}",
            "ASSIZE_OPENID_ISSUER": f"http://{address}",
            "ASSIZE_S3_URL": f"http://{address}",
            "DATABASE_URL": f"postgresql://{address}/assize",
            "DATABASE_LISTEN_URL": f"postgresql://{address}/assize",
            "DJANGO_SETTINGS_MODULE": "config.settings",
            "PGHOSTADDR": "127.0.0.1",
            "PGPORT": str(port),
        }
        run_tests(checkout, PYTEST, **variables)

        services.setblocking(False)
        with pytest.raises(BlockingIOError):
            services.accept()
    assert not data.exists()
    assert list(checkout.glob(".data*")) == []


def test_a_run_removes_the_remains_of_a_killed_one_and_spares_a_living_one(checkout):
    living_report, killed_report = checkout.parent / "living", checkout.parent / "killed"
    with waiting_run(checkout, living_report, WITHOUT_TABLES) as living:
        with waiting_run(checkout, killed_report, WITHOUT_TABLES) as killed:
            database = remains(killed_report)[0].with_name("postgres")
            assert dev_postgres.running(database)
            killed.kill()

        subprocess.run([*MANAGE, "--collect-only", PROBE], cwd=checkout, check=True)

        # Another run on this machine may have begun with them.
        until(lambda: not database.parent.exists())
        assert remains(killed_report) == []
        assert len(remains(living_report)) == 4
    assert living.returncode == 0
    assert remains(living_report) == []


def test_a_server_of_ones_own_is_left_as_it_was(checkout):
    report = checkout.parent / "waiting"
    with empty_database() as address, psycopg.connect(address, autocommit=True) as named:
        tables = named.execute("SELECT count(*) FROM pg_tables").fetchone()
        with waiting_run(checkout, report, WITH_TABLES, ASSIZE_TEST_DATABASE_URL=address) as run:
            run_id = remains(report)[0].parent.name.rpartition("-")[2]
            of_the_run = f"SELECT datname FROM pg_database WHERE datname ~ '{run_id}'"
            assert named.execute(of_the_run).fetchall()

        assert run.returncode == 0
        assert named.execute(of_the_run).fetchall() == []
        assert named.execute("SELECT count(*) FROM pg_tables").fetchone() == tables
