"""A database without room is announced, and the site goes on by itself afterwards. A trigger imitates the full disk."""

import errno
import os
import time
from contextlib import contextmanager

import psycopg
import pytest
from django.db import OperationalError, connection
from django.test import Client

from config.db_backend import availability
from config.db_backend.base import DatabaseWrapper
from judging.alerts.current import current_alerts
from judging.alerts.watch import note_alerts, show_life, tell_receivers
from judging.errors import StorageUnavailable
from judging.models import Incident, LedgerRecord
from tests import factories
from tests.support.harness.patience import until
from tests.support.services.alert_receiver import receiving

FILL = """
CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE {error}; END $$;
CREATE TRIGGER no_room BEFORE INSERT ON judging_ledgerrecord FOR EACH ROW EXECUTE FUNCTION no_room()
"""


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None


@contextmanager
def full(error="disk_full"):
    execute(FILL.format(error=error))
    try:
        yield
    finally:
        execute("DROP FUNCTION no_room CASCADE")
        until(lambda: availability.ask(within=5) is None)


@pytest.fixture(autouse=True)
def own_folder(transactional_db, settings, tmp_path):
    settings.DATA_DIR = tmp_path


def statuses():
    paths = ("health", "health/ready", "health/ready?for=reading", "health/judging")
    return [Client().get(f"/api/v1/{path}").status_code for path in paths]


def test_it_is_told_once_and_ends_although_nobody_submits(settings):
    with receiving() as receiver:
        settings.ALERT_URLS = [receiver.url]
        with full():
            with pytest.raises(StorageUnavailable, match="not stored; send it again"):
                factories.submission()
            assert statuses() == [503, 503, 200, 503]
            assert "The database is full" in Client().get("/api/v1/health").json()["detail"]
            factories.UserFactory()  # Writes are still tried.
            show_life()
            assert receiver.messages == []

            os.utime(settings.DATA_DIR / "database-away-seen", (time.time() - 60,) * 2)
            for step in (show_life, note_alerts, tell_receivers, show_life):
                step()
            assert not Incident.objects.filter(key__startswith="database").exists()
        Incident.objects.all().delete()  # This test runs no reaper, and that alert would delay the ending.
        tell_receivers()

    begun, ended = receiver.messages
    assert begun.startswith("Submissions are not stored. The database is full")
    assert ended.startswith("Resolved: The database has room again")
    assert statuses()[:3] == [200, 200, 200]
    assert not LedgerRecord.objects.exists()
    assert list(settings.DATA_DIR.glob("database-*")) == []


def test_a_process_learns_of_it_from_another_one_of_the_machine(settings):
    with full():
        assert statuses()[:2] == [200, 200]
        (settings.DATA_DIR / "database-full").touch()
        assert statuses()[:2] == [503, 503]


def test_a_server_without_room_for_a_new_session_is_full_and_not_silent(monkeypatch):
    def refuse(_):
        raise psycopg.OperationalError("connection failed: FATAL:  could not write init file")

    with monkeypatch.context() as patch:
        patch.setattr(DatabaseWrapper, "connect_beside_pool", refuse)
        assert availability.ask(within=30) is availability.FULL
        assert statuses()[:3] == [503, 503, 200]

    until(lambda: statuses()[:3] == [200, 200, 200])


@pytest.fixture
def no_vacuum():
    """Autovacuum could otherwise shrink the ledger at any moment, by the pages that earlier tests have left empty."""
    execute("ALTER TABLE judging_ledgerrecord SET (autovacuum_enabled = false, toast.autovacuum_enabled = false)")
    yield
    execute("ALTER TABLE judging_ledgerrecord RESET (autovacuum_enabled, toast.autovacuum_enabled)")


def test_a_single_failure_raises_nothing_and_the_test_write_takes_a_new_page(no_vacuum):
    size = "SELECT pg_table_size('judging_ledgerrecord')"
    before = execute(size)

    with pytest.raises(OperationalError):
        execute("DO $$ BEGIN RAISE disk_full; END $$")

    assert statuses()[:3] == [200, 200, 200]
    assert [alert for alert in current_alerts() if alert.kind.name == "database"] == []
    assert execute(size) > before
    assert not LedgerRecord.objects.exists()


def test_a_disk_quota_counts_as_full_although_it_has_no_code():
    with full(f"internal_error USING MESSAGE = 'could not extend file: {os.strerror(errno.EDQUOT)}'"):
        with pytest.raises(StorageUnavailable, match="not stored; send it again"):
            factories.submission()
        assert statuses() == [503, 503, 200, 503]
        assert [alert.kind.name for alert in current_alerts() if alert.red] == ["database"]
