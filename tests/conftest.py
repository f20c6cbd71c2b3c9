"""Set up every test run: a PostgreSQL, and Django on it."""

import gc
import logging
import os
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import django
import django.conf
import pytest
from django.core.signals import request_finished
from django.db import connection
from django.db.backends.signals import connection_created
from django.test import TransactionTestCase
from django.test import client as test_client

from config.db_backend.base import lives
from config.db_backend.call import Call, begin
from config.launcher.launch import OBJECTS_BETWEEN_COLLECTIONS
from config.shared.apps import load_pages_and_hooks
from config.shared.registry import COMPANIONS
from tests.support.harness import own_site
from tests.support.harness.budget import METER
from tests.support.harness.emptying import empty_tables
from tests.support.harness.patience import ANSWER_SECONDS
from tests.support.harness.progress import Progress
from tests.support.harness.template_database import template
from tests.support.pages.confirming import post_and_confirm

pytest_plugins = ["tests.fixtures", "tests.support.harness.without_server"]


def _set_up() -> None:
    """Settle the environment, then load the settings: nothing may have read them before."""
    if django.conf.settings.configured:
        raise pytest.UsageError("Django's settings were loaded too early. Leave out --ds.")
    gc.set_threshold(OBJECTS_BETWEEN_COLLECTIONS)
    run = own_site.enter()
    own_site.start_database(run)
    os.environ |= {
        "ASSIZE_TESTING": "1",
        "DJANGO_SETTINGS_MODULE": "config.settings",
        "ASSIZE_TEST_DATABASE": run.database,
    }
    connection_created.connect(METER.attach)
    django.setup()
    # Some tests take their cases from the registered pages.
    load_pages_and_hooks()
    # The test client gives runners' calls their own middleware, as the site does.
    from config.operations.handlers import TwoMiddlewareLists, runners_handler

    runners_handler()
    test_client.ClientHandler = type("ClientHandler", (TwoMiddlewareLists, test_client.ClientHandler), {})
    test_client.Client.post = post_and_confirm
    # Hashing for real makes every test with a login slow and proves nothing about ours.
    from config.shared.accounts.passwords import PasswordHasher

    PasswordHasher.memory_cost = 16
    # This process runs its tasks itself. A worker of its own would not know the test's database.
    from contests.tasks import limits
    from tests.support.harness.tasks import run_here

    limits._run_apart = run_here
    # A thread that one test's request started would write into the database of later tests.
    for companion in COMPANIONS:
        companion.start = lambda: None
    from config.operations.server import ticker

    ticker.start = lambda: None
    # The processes of pytest-xdist inherit the environment, and must choose their own database before settings are read.
    del os.environ["DJANGO_SETTINGS_MODULE"]


_set_up()
DATABASE_SERVER = os.environ["DATABASE_URL"]
"""Kept here, because a test may change the environment."""


def _wait_as_a_command(**_: object) -> None:
    """Forget how long the last request might still wait for the database: a server forgets it with the request's context."""
    begin(Call())


request_finished.connect(_wait_as_a_command)


@pytest.hookimpl(trylast=True)  # the terminal must be there
def pytest_configure(config: pytest.Config) -> None:
    """Show progress where pytest does not."""
    if config.getoption("numprocesses", None) and config.option.verbose <= 0:
        config.pluginmanager.register(Progress(config.pluginmanager.getplugin("terminalreporter")))


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Spare the garbage collector the modules and tests, which live to the end. It would search them again and again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


def pytest_unconfigure() -> None:
    """Silence threads that still ask for the stopped database: pytest has closed the output."""
    logging.raiseExceptions = False


LONGEST_FIRST = (
    "tests/system/tutorials/",
    "tests/contests/demo/",
    "tests/config/bootstrap/",
    "tests/system/kill/",
    "tests/benchmarks/",
    "tests/system/jury/",
    "tests/system/term/",
    "tests/system/features/",
    "tests/system/overlaps/",
    "tests/contract/",
)


@pytest.hookimpl(trylast=True)  # also after a shuffle
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Begin with the files that take minutes. At the end of a run, the other processes would wait for them."""
    items.sort(key=lambda test: not (test.nodeid.startswith(LONGEST_FIRST) or test.get_closest_marker("browser")))


@pytest.fixture(scope="session")
def django_db_modify_db_settings(request, worker_id, django_db_modify_db_settings_parallel_suffix, django_db_blocker):
    """Copy the test database from a migrated one, unless the caller keeps it between runs on a server of their own."""
    if request.config.getoption("reuse_db"):
        connection.settings_dict["TEST"]["NAME"] = f"test_assize_kept_{worker_id}"
        return
    with django_db_blocker.unblock():
        connection.settings_dict["TEST"]["TEMPLATE"] = template()


@pytest.fixture(scope="session")
def django_db_keepdb():
    """Leave the database to the end of the run, which removes it without waiting for connections that a thread left open."""
    return True


def _empty_tables(self):
    """Leave the next test empty tables, and a connection that works and has its usual settings."""
    _wait_as_a_command()
    if connection.connection is not None and not lives(connection.connection):
        connection.close()
    with connection.cursor() as cursor:
        cursor.execute("RESET ALL")
    empty_tables(DATABASE_SERVER)


TransactionTestCase._fixture_teardown = _empty_tables  # type: ignore[attr-defined]
# A new connection knows no table and no plan yet: that took longer than most tests.
TransactionTestCase._should_reload_connections = lambda self: False  # type: ignore[attr-defined]


@pytest.fixture(scope="session")
def movable_clock(django_db_setup, django_db_blocker):
    """Put a clock that tests can move in the place of `judge_now()`, for the whole run."""
    with django_db_blocker.unblock(), connection.cursor() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS test_clock (ahead interval NOT NULL)")
        cursor.execute("INSERT INTO test_clock SELECT '0' WHERE NOT EXISTS (SELECT FROM test_clock)")
        _make_clock_movable(cursor)


def _make_clock_movable(cursor):
    cursor.execute("SELECT pg_get_functiondef('judge_now'::regproc)")
    if "test_clock" not in cursor.fetchone()[0]:
        cursor.execute(
            "CREATE OR REPLACE FUNCTION judge_now() RETURNS timestamptz LANGUAGE sql VOLATILE AS"
            " 'SELECT clock_timestamp() + (SELECT ahead FROM test_clock)'"
        )


@pytest.fixture
def clock(movable_clock, transactional_db):
    """The store's clock: `clock.forward(seconds=61)`. Back to the true time when the test ends."""
    with connection.cursor() as cursor:
        _make_clock_movable(cursor)  # An earlier test's `migrate` may have installed the true one.
    moved = Clock()
    yield moved
    moved.reset()


DAWN = datetime(2037, 3, 2, 8, tzinfo=UTC)


@pytest.fixture
def still_clock(clock):
    """The database's clock, standing at DAWN until `forward` is called: a seed then always gives the same run."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_get_functiondef('judge_now'::regproc)")
        [running] = cursor.fetchone()
        cursor.execute(
            "CREATE OR REPLACE FUNCTION judge_now() RETURNS timestamptz LANGUAGE sql VOLATILE AS"
            f" $$SELECT '{DAWN.isoformat()}'::timestamptz + (SELECT ahead FROM test_clock)$$"
        )
    yield clock
    with connection.cursor() as cursor:
        cursor.execute(running)


class Clock:
    """Moves the database's clock for every connection; never sleeps, never rewrites a stored deadline."""

    def forward(self, **span: float) -> None:
        """Move the clock on by a timedelta's arguments."""
        with connection.cursor() as cursor:
            cursor.execute("UPDATE test_clock SET ahead = ahead + %s", [timedelta(**span)])  # type: ignore[list-item]

    def reset(self) -> None:
        """The true time again."""
        with connection.cursor() as cursor:
            cursor.execute("UPDATE test_clock SET ahead = '0'")

    def now(self) -> datetime:
        """Return the time of the database's clock."""
        with connection.cursor() as cursor:
            cursor.execute("SELECT judge_now()")
            return cursor.fetchone()[0]


@pytest.fixture(autouse=True)
def _no_recent_answers(monkeypatch):
    """A test changes the site faster than pages expect."""
    monkeypatch.setattr("judging.alerts.recent.LONGEST_SECONDS", 0)


@pytest.fixture(autouse=True)
def _nothing_known_of_the_storage():
    """An earlier test may have left this process without its storage."""
    from judging.files import presence

    presence._known = presence.Known()


@pytest.fixture(autouse=True)
def _no_failed_submissions(monkeypatch, tmp_path_factory):
    """All tests share the data folder, so the failures of other tests would raise an alert in this one."""
    note = tmp_path_factory.getbasetemp() / "submissions-fail"
    note.unlink(missing_ok=True)
    monkeypatch.setattr("judging.alerts.checks.failing_submissions.failures_file", lambda: note)


@pytest.fixture(autouse=True)
def _no_idle_steps(monkeypatch):
    """An earlier test may have swept with other limits."""
    monkeypatch.setattr("judging.periodic.idle_steps._empty_queries", {})


@pytest.fixture(autouse=True)
def _no_noted_visits(monkeypatch):
    """An earlier test may have had an account with the same id."""
    monkeypatch.setattr("contests.accounts.login_addresses._noted_until", {})


@pytest.fixture(autouse=True)
def _no_recent_restart(monkeypatch):
    """All tests share the data folder, so another test's server would look like a restart of this one's site."""
    name = f"worker-{uuid4().hex}.lock"
    monkeypatch.setattr("contests.tasks.status.lock_file", lambda: django.conf.settings.DATA_DIR / name)


@pytest.fixture(autouse=True)
def _patient_health_checks(monkeypatch):
    """Health calls a busy machine slow, and tests that run side by side keep it busy."""
    for limit in ("DATABASE_SECONDS", "STORAGE_SECONDS", "PROOF_SECONDS"):
        monkeypatch.setattr(f"judging.api.health.{limit}", ANSWER_SECONDS)
