"""`doctor`, and `serve` on a database that needs `migrate`."""

import errno
from contextlib import closing, suppress
from datetime import timedelta
from io import StringIO
from unittest.mock import Mock

import httpx
import pytest
import time_machine
from django.core.management import CommandError, call_command
from django.db import connection, transaction
from django.test import override_settings
from django.utils import timezone
from msgspec.structs import replace

from config.operations.doctor import database, proxy
from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from tests import factories
from tests.support.harness.sample_tasks import note_priority
from tests.support.jobs.channel import serving
from tests.support.jobs.ledger import damage, diverged, role_of_application
from tests.support.jobs.queue import report
from tests.support.servers.operating import run, store_in
from tests.support.servers.releases import new_database, using

pytestmark = pytest.mark.django_db(transaction=True)


def doctor():
    output = StringIO()
    with suppress(CommandError):
        call_command("doctor", stdout=output)
    return " ".join(output.getvalue().split())


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_following_the_remedies_ends_the_warnings(tmp_path):
    factories.submission()
    report(factories.claimed(factories.box()))
    before = run("doctor")
    with pytest.raises(CommandError, match="tasks, reaper, backup"):
        run("doctor", "--fail-level=WARNING")

    for command in (["reap"], ["backup", tmp_path]):
        assert f"manage.py {command[0]}" in before
        run(*command)
    assert "No worker is running" in before
    Worker().step()

    assert doctor().endswith("ok storage ok files ok proxy ok tasks ok reaper ok audit ok judging ok backup")
    with time_machine.travel(timezone.now() + timedelta(days=3, minutes=1)), override_settings(EXPECTS_BACKUPS=True):
        later = doctor()
    assert "The last backup is 3 days old" in later
    assert "WARNING clock" in later


@pytest.mark.quick
def test_a_task_that_waits_too_long_is_found():
    Worker().step()
    note_priority.defer(folder="unused")
    assert "ok tasks" in doctor()

    rows("UPDATE procrastinate_events SET at = at - interval '11 minutes' RETURNING id")

    assert "A task of the queue mail has waited for 11 minutes." in doctor()


def test_without_a_database_the_rest_is_still_checked():
    with using("no_such_database"):
        said = doctor()
        with pytest.raises(CommandError, match="Not in order: database"):
            run("doctor")
    assert '"no_such_database" does not exist Remedy' in said
    assert "skipped migrations" in said
    assert "ok storage" in said


def test_too_few_and_too_many_rights_are_found(settings):
    settings.EMBEDDED = False
    assert "can switch off the triggers" in doctor()
    with role_of_application("SELECT, INSERT, DELETE"):
        assert "lacks UPDATE on" in doctor()
    with role_of_application():
        said = doctor()
    assert "REVOKE TEMPORARY" in said
    assert "ERROR" not in said


@pytest.mark.parametrize(
    ("change", "finding"),
    [
        ("DELETE FROM django_migrations WHERE name = '0002_tests_done'", "ERROR migrations: The database lacks 1 migration"),
        ("DROP FUNCTION judge_server", "ERROR migrations: The database's function judge_server"),
        ("INSERT INTO django_migrations (app, name, applied) VALUES ('judging', '9999', now())", "ERROR migrations: A newer version"),
    ],
)
def test_a_database_of_another_version_is_found(change, finding):
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(change)
        assert finding in doctor()
        transaction.set_rollback(True)


def test_serve_refuses_a_database_that_needs_migrating(monkeypatch):
    monkeypatch.setattr("gunicorn.app.base.Application.run", lambda _: pytest.fail("it serves"))
    with new_database() as name, using(name), pytest.raises(CommandError, match=r"no tables.*manage\.py migrate"):
        run("serve")


@pytest.mark.exhaustive
def test_a_wrong_folder_a_broken_storage_and_a_full_disk_are_found(settings, tmp_path, monkeypatch):
    factories.stored_file()
    store_in(settings, tmp_path / "other")
    assert "ERROR storage: This server does not have the site's files. Its storage has no marker" in doctor()
    factories.stored_file(b"another")
    assert "ERROR files: The storage lacks 1 of 2" in doctor()
    (tmp_path / "no folder").touch()
    store_in(settings, tmp_path / "no folder")
    assert "The file assize-storage-id cannot be read: [Errno 20]" in doctor()
    monkeypatch.setattr("config.operations.disk.free_bytes", lambda _: 1024)
    assert "ERROR disk: The disk of" in doctor()


def test_a_full_disk_is_named_in_each_remedy_and_logs_no_traceback(monkeypatch, settings, caplog):
    factories.stored_file()
    full = Mock(side_effect=OSError(errno.ENOSPC, "No space left on device"))
    monkeypatch.setattr("config.operations.disk.free_bytes", lambda _: 0)
    monkeypatch.setattr("django.core.files.storage.FileSystemStorage.save", full)
    monkeypatch.setattr("django.core.files.storage.FileSystemStorage.exists", full)
    settings.EMBEDDED = True

    assert "No space left on device Remedy: The disk of" in doctor()
    assert caplog.records == []
    with using("no_such_database"):
        assert "does not exist Remedy: The disk of" in doctor()


def test_session_options_that_a_pooler_loses_are_found(monkeypatch):
    lost = {"options": "-c default_transaction_isolation=serializable -c lock_timeout=0 -c jit=on"}
    parameters = connection.get_connection_params() | lost
    monkeypatch.setattr(connection, "get_connection_params", lambda: parameters)

    said = [(one.is_serious(), one.hint) for one in database.check_server()]

    assert [is_error for is_error, hint in said if "isolation = 'read committed'" in hint] == [True]
    assert [is_error for is_error, hint in said if "SET lock_timeout" in hint] == [False]
    assert [is_error for is_error, hint in said if "SET jit = 'off'" in hint] == [False]


def test_behind_a_pooler_each_transaction_names_its_level():
    pooled = connection.copy()
    pooled.settings_dict["DISABLE_SERVER_SIDE_CURSORS"] = True
    pooled.settings_dict["OPTIONS"]["options"] = "-c default_transaction_isolation=serializable"
    pooled.set_autocommit(False)

    with closing(pooled), pooled.cursor() as cursor:
        cursor.execute("SHOW transaction_isolation")
        assert cursor.fetchone() == ("read committed",)


def test_uncollected_static_files_are_found(settings, tmp_path):
    settings.STATIC_ROOT = tmp_path
    settings.STORAGES = settings.STORAGES | {"staticfiles": {"BACKEND": "whitenoise.storage.CompressedManifestStaticFilesStorage"}}
    assert "manage.py collectstatic" in doctor()


def test_plain_http_is_a_finding_only_where_cookies_need_https(settings):
    direct = httpx.URL("http://hall"), proxy.SeenRequest("http", "hall", "198.51.100.7", proxy.CLAIMED_ADDRESS, proxies=0)
    assert list(proxy.compare(*direct)) == []
    settings.SESSION_COOKIE_SECURE = True
    assert [found.id for found in proxy.compare(*direct)] == ["assize.plain_http"]


def test_a_divergence_is_an_error():
    factories.submission()
    damage("UPDATE judging_submission SET late = true")
    diverged()
    assert "ERROR audit" in doctor()


@pytest.mark.parametrize(
    ("fault", "findings"),
    [
        ({}, []),
        ({"forwarded_for": "198.51.100.7"}, []),
        ({"scheme": "http"}, ["assize.scheme"]),
        ({"host": "judge.example"}, ["assize.host"]),
        ({"proxies": 0}, ["assize.shared_address"]),
        ({"forwarded_for": ""}, ["assize.shared_address"]),
        ({"proxies": 2, "address": proxy.CLAIMED_ADDRESS}, ["assize.forged_address"]),
    ],
)
def test_each_wrong_header_of_a_proxy_has_its_finding(fault, findings):
    right = proxy.SeenRequest("https", "judge.example:8443", "198.51.100.7", f"{proxy.CLAIMED_ADDRESS}, 198.51.100.7", proxies=1)
    assert [found.id for found in proxy.compare(httpx.URL("https://judge.example:8443"), replace(right, **fault))] == findings


@pytest.mark.exhaustive
def test_a_site_that_trusts_a_missing_proxy_is_found_by_calling_it(settings):
    with serving(ASSIZE_PROXIES="1", ASSIZE_SECRET_KEY=settings.SECRET_KEY) as site:
        settings.PUBLIC_URL = f"http://127.0.0.1:{site.port}"
        assert "ERROR proxy: Clients can choose the address" in doctor()
        settings.SECRET_KEY = "of another installation"
        assert "status 404" in doctor()


@pytest.mark.exhaustive
def test_trying_the_proxy_leaves_no_warning_in_the_log_of_the_site(settings, tmp_path):
    log = tmp_path / "site.log"
    with serving(log=log, ASSIZE_SECRET_KEY=settings.SECRET_KEY) as site:
        settings.PUBLIC_URL = f"http://127.0.0.1:{site.port}"
        findings = list(proxy.check_proxy())

    assert findings == []
    assert "/api/doctor" not in log.read_text()
