"""The server's own faults reach the receivers, and a dead site is noticed from outside."""

import os
import threading
import time
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.test import Client

from config.db_backend import availability
from config.operations import disk
from config.operations.backup import stored
from config.operations.doctor.judging import check_judging
from contests.tasks import status
from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from judging.alerts import incidents, lost_database, recent
from judging.alerts.checks import servers as server_alerts
from judging.alerts.watch import tell_receivers, watch
from judging.errors import StorageUnavailable
from judging.files import uploads
from tests.support.jobs.machines import alerts, fall_silent
from tests.support.servers.operating import store_in

UPTIME_CHECK = "/api/v1/health/judging"


def beginnings(receiver):
    return [message.partition(".")[0] for message in receiver.messages]


@pytest.fixture
def free(monkeypatch):
    """`free(150)`: so many MB are free on each disk."""
    return lambda megabytes: monkeypatch.setattr(disk, "free_bytes", lambda _: megabytes * disk.MIB)


@pytest.mark.exhaustive
def test_a_disk_is_told_once_before_it_is_full_although_its_room_goes_up_and_down(hall_1, receiver, minutes, free):
    for megabytes in (1000, 199, 190, 210, 190, 399, 400):
        free(megabytes)
        minutes(1, hall_1)

    begun, ended = receiver.messages
    assert "is nearly full. Only 190 MB are free." in begun
    assert ended.startswith("Resolved: The disk of")


@pytest.mark.exhaustive
def test_another_machine_does_not_call_a_disk_mended_that_it_cannot_see(hall_1, receiver, minutes, free, monkeypatch):
    free(100)
    minutes(2, hall_1)

    free(1000)
    for module in (server_alerts, incidents):
        monkeypatch.setattr(module, "this_host", lambda: "another")
    minutes(2, hall_1)
    assert any("nearly full" in words for words in alerts())
    minutes(3, hall_1)

    assert [message.partition(":")[0] for message in receiver.messages[1:]] == ["No longer an alert"]


@pytest.mark.exhaustive
def test_while_the_storage_takes_no_file_the_uptime_check_fails(hall_1, receiver, minutes, monkeypatch):
    def refuse():
        raise StorageUnavailable

    with monkeypatch.context() as patch:
        patch.setattr(uploads, "storage", refuse)
        minutes(2, hall_1)
        assert Client().get(UPTIME_CHECK).status_code == 503
    minutes(1, hall_1)

    assert Client().get(UPTIME_CHECK).status_code == 200
    assert ["Teams cannot submit" in message for message in receiver.messages] == [True, True]


@pytest.mark.exhaustive
def test_a_failed_and_an_overdue_backup_are_told(hall_1, receiver, minutes, clock, *, tmp_path, settings):
    settings.EXPECTS_BACKUPS = True
    with pytest.raises(CommandError):
        call_command("backup", f"{tmp_path}/unmounted/", stdout=StringIO())
    minutes(2, hall_1)
    stored.note_backup(clock.now())
    minutes(1, hall_1)
    clock.forward(days=2)
    minutes(2, hall_1)

    assert beginnings(receiver) == ["The last backup failed", "Resolved: The last backup failed", "The last backup is 2 days old"]
    assert "There is no folder" in receiver.messages[0]


def test_a_hanging_worker_is_told(hall_1, receiver, minutes):
    Worker().step()
    rows("UPDATE procrastinate_workers SET last_heartbeat = now() - interval '1 minute' RETURNING id")
    minutes(2, hall_1)
    rows("UPDATE procrastinate_workers SET last_heartbeat = now() + interval '1 minute' RETURNING id")
    minutes(1, hall_1)

    assert [words.partition(": imports")[0] for words in beginnings(receiver)] == ["No worker is running", "Resolved: No worker is running"]


@pytest.mark.exhaustive
def test_cron_says_that_no_server_answers_and_blames_no_runner(hall_1, receiver, minutes, settings):
    settings.TICKER_SECONDS = 5
    minutes(1, hall_1)
    server_alerts.note_server()

    minutes(3)

    assert beginnings(receiver) == ["No server answers, so nobody can submit"]
    assert "hall-1" not in receiver.messages[0]
    assert [finding.id for finding in check_judging() if finding.is_serious()] == ["assize.server"]


def test_a_lasting_loss_of_the_database_is_told_once_and_a_restart_is_not(hall_1, receiver, monkeypatch, settings):
    def away_for(seconds):
        with monkeypatch.context() as patch:
            patch.setattr(availability, "ask", lambda within: availability.SILENT)
            lost_database.tell_if_lasting()
            os.utime(settings.DATA_DIR / "database-away-seen", (time.time() - seconds,) * 2)
            for _ in range(2):
                # The watch goes on during an outage, and reading may still work.
                tell_receivers()
                lost_database.tell_if_lasting()
        tell_receivers()

    away_for(30)
    assert receiver.messages == []

    away_for(60)
    assert [words.partition(",")[0] for words in beginnings(receiver)] == ["The database is away", "Resolved: The database answers again"]
    assert list(settings.DATA_DIR.glob("database-away-*")) == []


@pytest.fixture
def pings(settings):
    called = []

    class Check(BaseHTTPRequestHandler):
        def do_GET(self):
            called.append(self.path)
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Check) as server:
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        settings.PING_URL = f"http://127.0.0.1:{server.server_port}/ping/secret?status=up"
        yield called
        server.shutdown()


@pytest.mark.exhaustive
def test_the_site_pings_once_a_minute_while_it_can_judge(hall_1, pings, minutes):
    minutes(2, hall_1)
    watch()
    assert pings == ["/ping/secret?status=up"] * 2

    minutes(3)
    assert len(pings) == 2

    minutes(1, hall_1)
    assert len(pings) == 3


def test_uptime_checks_and_open_pages_share_a_recent_answer(hall_1, operator, monkeypatch, django_assert_num_queries):
    for name in ("SHORTEST_SECONDS", "LONGEST_SECONDS", "CHEAP_SECONDS"):
        monkeypatch.setattr(recent, name, timedelta(hours=1).total_seconds())
    for page in ("/admin/contest/school/", "/admin/health/"):
        operator.get(page)
    fall_silent(hall_1)

    with django_assert_num_queries(0):
        assert Client().get(UPTIME_CHECK).status_code == 200
    assert b"cannot be judged" not in operator.get("/admin/live/").content

    # A person who opens a page gets a new answer, and the others share that.
    assert b"cannot be judged" in operator.get("/admin/contest/school/").content
    assert Client().get(UPTIME_CHECK).status_code == 503


@pytest.mark.exhaustive
def test_a_storage_that_cannot_even_be_looked_at_is_an_alert_and_mends_no_backup(hall_1, receiver, minutes, settings, tmp_path):
    stored.note_failure("No room.")
    minutes(2, hall_1)
    (tmp_path / "no folder").touch()
    store_in(settings, tmp_path / "no folder")

    # Other steps of the reaper need the storage.
    for _ in range(2):
        with pytest.raises(CommandError, match="removing old exports; the log"):
            minutes(1, hall_1)

    assert Client().get(UPTIME_CHECK).status_code == 503
    assert [words.partition(" to the")[0] for words in beginnings(receiver)] == ["The last backup failed", "Teams cannot submit"]


def test_a_task_that_was_given_up_is_a_note(db, monkeypatch):
    monkeypatch.setattr(status, "failures", lambda within: [status.Failure("mail", "451 Try again later")])

    assert alerts(red=False) == ["1 background task given up in the last day. The last was in the queue mail. 451 Try again later"]
