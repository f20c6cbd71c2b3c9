"""Give each test run a site of its own: a folder, a PostgreSQL and an environment that names nothing else.

The folder is removed when the run ends. That of a killed run is removed by the next one of the same user.
pytest loads this file as a plugin (see pyproject.toml), so that it acts before anything reads the environment.
"""

import atexit
import contextlib
import fcntl
import functools
import os
import re
import secrets
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

import psycopg
import pytest
from psycopg.conninfo import make_conninfo

from config import dev_postgres
from runners.agent.sandbox.sweep import remove_tree

RUNS = Path("/tmp")
"""Not TMPDIR: the other users whom root's tests become must reach it, and paths of sockets must stay short."""
PREFIX = "assize-tests-"
SERVER = "ASSIZE_TEST_DATABASE_URL"
"""The variable that names a PostgreSQL to use instead of the embedded one."""

OF_A_SITE = ("ASSIZE_", "DATABASE_", "DJANGO_", "PG", "AWS_", "GUNICORN_", "WEB_CONCURRENCY", "PYTEST_XDIST_WORKER")
"""How the variables begin that a site, its libraries or a surrounding test run may have set."""
FOR_TESTS = {
    SERVER,
    "ASSIZE_ARTEFACTS",
    "ASSIZE_BWRAP",
    "ASSIZE_CHROMIUM",
    "ASSIZE_CI_RUN",
    "ASSIZE_CONTEST_API_SCHEMAS",
    "ASSIZE_CROWD_SEED",
    "ASSIZE_FUZZ_INPUTS",
    "ASSIZE_JURY_SEEDS",
    "ASSIZE_JURY_STEPS",
    "ASSIZE_MACHINE_EXAMPLES",
    "ASSIZE_MACHINE_SEED",
    "ASSIZE_OTHER_COMPILERS",
    "ASSIZE_PG_BIN",
    "ASSIZE_SECRETS_SEEDS",
    "ASSIZE_TERM_SEEDS",
    "ASSIZE_TERM_STEPS",
}
"""These stay. They say where a program is, or how to test."""
OWN_HOSTS = ("localhost", "127.0.0.1", "::1", ".test", ".example", ".invalid")
NO_ENV_FILE = {"ASSIZE_ENV_FILE": ""}
"""Keeps a program from reading the checkout's .env. Add it to each environment that a test makes anew."""


@dataclass(frozen=True)
class Run:
    folder: Path

    @property
    def database(self):
        """Return how the names of all its databases begin."""
        return f"test_assize_{self.folder.name.removeprefix(PREFIX)}"


@pytest.hookimpl(wrapper=True)
def pytest_load_initial_conftests():
    """Act before pytest-django, which loads whatever settings the environment names."""
    enter()
    return (yield)


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config):
    """Put `tmp_path` into the run's folder too, unless --basetemp asks to keep it somewhere."""
    config.option.basetemp = config.option.basetemp or str(enter().folder / "pytest")


@functools.cache
def enter():
    """Point this process, and every program that it starts, at the run's folder. Return the run."""
    worker = os.environ.get("PYTEST_XDIST_WORKER")
    # A worker takes the variable away, so that a pytest which one of its tests starts is a run of its own.
    shared_folder = os.environ.pop("ASSIZE_TEST_RUN", None)
    if worker and shared_folder:
        run = Run(Path(shared_folder))
    else:
        run, worker = _begin_run(), "main"

    data = run.folder / worker
    data.mkdir()
    os.environ["ASSIZE_DATA"] = str(data)
    os.environ["TMPDIR"] = tempfile.tempdir = str(run.folder / "tmp")
    return run


def start_database(run):
    """Make DATABASE_URL name an empty database of this run. Raises UsageError."""
    if "DATABASE_URL" in os.environ:
        return  # a worker has inherited it
    if server := os.environ.get(SERVER):
        os.environ["DATABASE_URL"] = _create_database(server, f"{run.database}_empty")
        return

    try:
        dev_postgres.export(run.folder / "postgres", durable=False)
    except dev_postgres.Impossible as reason:
        raise pytest.UsageError(str(reason).replace("DATABASE_URL", SERVER)) from reason


def _create_database(server, name):
    """Return the URL of a new database, so that no program works in the one that the user named."""
    try:
        with psycopg.connect(server, autocommit=True) as connection:
            connection.execute(f'CREATE DATABASE "{name}"')
    except psycopg.Error as error:
        raise pytest.UsageError(f"Cannot create a database on the server that {SERVER} names: {error}") from error
    return make_conninfo(server, dbname=name)


def _begin_run():
    for name in list(os.environ):
        if name.startswith(OF_A_SITE) and name not in FOR_TESTS:
            del os.environ[name]
    os.environ |= NO_ENV_FILE
    _bypass_proxies()
    # Root's tests become other users, who must read the files.
    os.umask(0o022)
    _remove_ended_runs()

    lock = None
    while lock is None:  # another start can take a folder that is not locked yet for remains
        folder = RUNS / f"{PREFIX}{secrets.token_hex(4)}"
        folder.mkdir(mode=0o700)
        lock = _lock(folder)
    atexit.register(_end_run, lock)

    # Root runs PostgreSQL and some programs as other users.
    folder.chmod(0o755)
    (folder / "tmp").mkdir()
    (folder / "tmp").chmod(0o1777)
    os.environ["ASSIZE_TEST_RUN"] = str(folder)
    return Run(folder)


def _bypass_proxies():
    """Keep the user's proxy for downloads, but not for the servers and mocks of tests."""
    given = os.environ.get("no_proxy") or os.environ.get("NO_PROXY")
    if given != "*":
        hosts = ",".join(filter(None, [given, *OWN_HOSTS]))
        os.environ |= {"no_proxy": hosts, "NO_PROXY": hosts}


def _end_run(lock):
    os.close(lock)
    _remove_ended_runs()


def _lock(folder):
    """Return a descriptor that locks a folder of this user until it is closed. Return None if the folder is in use, gone or not ours."""
    try:
        lock = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    except OSError:
        return None
    with contextlib.suppress(BlockingIOError, FileNotFoundError):
        if os.fstat(lock).st_uid == os.geteuid():
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            folder.lstat()  # the run that had the lock a moment ago may have removed it
            return lock
    os.close(lock)
    return None


def _remove_ended_runs():
    for folder in RUNS.glob(f"{PREFIX}*"):
        if not re.fullmatch(f"{PREFIX}[0-9a-f]{{8}}", folder.name):
            continue
        lock = _lock(folder)
        if lock is None:
            continue
        # A program that outlived its run may still write there. Then a later run finishes the work.
        with contextlib.suppress(OSError, dev_postgres.Impossible):
            _drop_databases(Run(folder))
            dev_postgres.destroy(folder / "postgres")
            _remove(folder)
        os.close(lock)


def _remove(folder):
    with contextlib.suppress(RecursionError):
        shutil.rmtree(folder, ignore_errors=True)
    # This is half as fast, but also removes the trees that tests made to resist.
    remove_tree(folder)


def _drop_databases(run):
    """Drop what a run made on the user's server. If that does not answer, `start_database` says so."""
    if server := os.environ.get(SERVER):
        with contextlib.suppress(psycopg.Error), psycopg.connect(server, autocommit=True) as connection:
            names = connection.execute("SELECT datname FROM pg_database WHERE starts_with(datname, %s)", [run.database])
            for (name,) in names.fetchall():
                connection.execute(f'DROP DATABASE "{name}" WITH (FORCE)')
