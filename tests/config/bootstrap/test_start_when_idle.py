"""`start` skips a periodic job only while it would find nothing to do."""

import os
import time
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.db import OperationalError, connection, transaction

from config.operations.standalone import parts
from config.operations.standalone.needless_jobs import LATELY, is_needless
from config.shared.database import Clock
from judging.alerts.checks.servers import SERVER_LATE, note_server
from judging.alerts.watch import note_alerts
from judging.ledger.audit import audit
from judging.models import Installation
from judging.queue import sweep
from tests.support.harness.patience import until

pytestmark = pytest.mark.quick


@pytest.fixture
def served(db):
    sweep()
    note_server()
    note_alerts()


def test_servers_do_the_work_of_reap_and_of_no_other_job(served):
    assert [job for job in parts.JOBS if is_needless(job)] == ["reap"]


@pytest.mark.parametrize("sign", ["last_server_at", "last_sweep_at", "last_watch_at"])
@pytest.mark.parametrize("moment", [None, Clock() - LATELY - timedelta(seconds=1)], ids=["never", "late"])
def test_reap_is_needed_when_one_sign_of_the_servers_is_missing(served, sign, moment):
    Installation.objects.update(**{sign: moment})

    assert not is_needless("reap")
    assert LATELY < SERVER_LATE


def test_reap_is_needed_when_the_database_is_away(served):
    def refuse(*_):
        raise OperationalError("the server closed the connection")

    with connection.execute_wrapper(refuse):
        assert not is_needless("reap")


def test_an_audit_is_needless_only_from_one_audit_until_the_next_record(one_problem):
    one_problem.submit()
    assert not is_needless("audit --since-mark")

    audit()
    assert is_needless("audit --since-mark")
    assert not is_needless("audit")

    one_problem.submit()
    assert not is_needless("audit --since-mark")


def test_an_audit_is_needed_when_a_trigger_of_the_ledger_is_off(one_problem):
    audit()

    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("ALTER TABLE judging_ledgerrecord DISABLE TRIGGER ledger_rows_stay")
        assert not is_needless("audit --since-mark")
        transaction.set_rollback(True)

    assert is_needless("audit --since-mark")


@pytest.fixture
def reaper(tmp_path, monkeypatch):
    """`reap` as the only job. It last ran two minutes ago, and the servers do its work."""
    state = SimpleNamespace(is_needless=True, asked=0, ahead=0)

    def is_needless(_):
        state.asked += 1
        return state.is_needless

    def last_ran(*, minutes_ago):
        (tmp_path / "reap.log").touch()
        os.utime(tmp_path / "reap.log", (0, time.time() - minutes_ago * 60))

    def runs(*, after_seconds=0, program="true"):
        state.ahead += after_seconds
        monkeypatch.setattr(parts, "ASSIZE", [program])
        jobs.check()
        began = jobs._child is not None
        until(lambda: jobs._child is None or jobs.check())
        return began

    monkeypatch.setattr(parts, "JOBS", {"reap": parts.JOBS["reap"]})
    monkeypatch.setattr(parts, "time", SimpleNamespace(time=time.time, monotonic=lambda: time.monotonic() + state.ahead))
    jobs = parts.PeriodicJobs(tmp_path, lambda _: None, list(parts.JOBS), is_needless=is_needless)
    last_ran(minutes_ago=2)
    state.runs, state.last_ran = runs, last_ran
    return state


def test_a_skipped_job_is_considered_again_at_its_next_turn(reaper):
    assert not reaper.runs()
    reaper.is_needless = False

    assert not reaper.runs(after_seconds=30)
    assert reaper.runs(after_seconds=30)
    assert reaper.asked == 2


def test_a_job_is_skipped_for_an_hour_at_most(reaper):
    reaper.last_ran(minutes_ago=59)
    assert not reaper.runs()

    reaper.last_ran(minutes_ago=60)
    assert reaper.runs(after_seconds=60)


def test_a_job_that_failed_is_not_skipped(reaper):
    reaper.is_needless = False
    assert reaper.runs(program="false")
    reaper.is_needless = True

    assert reaper.runs(after_seconds=60)
