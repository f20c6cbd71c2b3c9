"""A step of the reaper or a source of alerts that fails stops no other, and is named."""

import sys
import threading
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.test import Client

from config.operations.standalone import parts
from config.operations.standalone.needless_jobs import is_needless
from config.shared.registry import PERIODIC, Every
from judging import queue
from judging.alerts.checks.queue import of_the_ledger, of_the_reaper
from judging.alerts.checks.servers import note_server
from judging.alerts.checks.work.source import of_work
from judging.alerts.current import SOURCES, current_alerts
from judging.alerts.kinds import ALERTS
from judging.alerts.watch import watch
from judging.capacity.survey import Survey
from judging.errors import StorageBusy
from judging.models import Incident, Installation, Job, ReaperStep, Receiver
from judging.periodic import run as periodic
from judging.queue.background.batches import each_safely
from runners.models import Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.machines import send
from tests.support.jobs.queue import report
from tests.support.pages.reading import texts, words

LEASES = "ending expired leases"
STOPPED = "Programming 1 cannot be judged"


def broken(*_):
    raise RuntimeError("planted\nDETAIL: a pupil's name")


def plant(patch, name, fault=broken):
    def planted(step):
        def work():
            return fault()

        work.__module__ = step.work.__module__
        return replace(step, work=work)

    steps = [planted(step) if str(step) == name else step for step in periodic.PERIODIC]
    patch.setattr(periodic, "PERIODIC", steps)
    for source in (*SOURCES, *ALERTS):
        if source.name == name:
            patch.setattr(source, "find", fault)


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_each_step_and_each_source_fails_in_turn(lesson, hall_1, receiver, operator, clock):
    daily = [str(step) for step in periodic.steps_of(Every.DAY)]
    for name in [*map(str, PERIODIC), *(source.name for source in (*SOURCES, *ALERTS))]:
        for model in (Incident, Receiver, ReaperStep):
            model.objects.all().delete()
        receiver.messages.clear()
        job = send(lesson.problem).job
        queue.claim(hall_1.box.id, lease_seconds=60)
        Runner.objects.filter(id=hall_1.box.id).update(last_seen_at=clock.now())
        clock.forward(minutes=2)

        with pytest.MonkeyPatch.context() as patch:
            plant(patch, name)
            for _ in range(2):
                clock.forward(minutes=1)
                with suppress(CommandError):
                    call_command("reap", stdout=StringIO())
                if name in daily:
                    periodic.run_periodic(Every.DAY)
            health = operator.get("/admin/health/")

        assert (Job.objects.get(id=job).state == "queued") is (name != LEASES), name
        assert any(name in line and "planted" in line for line in texts(health, ".az-red")), name
        assert "hall-1" in words(health), name
        assert "pupil's name" not in words(health), name
        if name not in {"finding alerts", "sending alerts"}:
            assert ("hall-1 does not answer" if name == of_work.name else STOPPED) in receiver.messages[0], name
        queue.cancel(job, by="user:1", reason="done")


@pytest.mark.exhaustive
def test_a_locked_table_silences_no_alert(hall_1, receiver, minutes, clock, monkeypatch):
    options = connection.settings_dict["OPTIONS"]
    monkeypatch.setitem(options, "options", options["options"] + " -c lock_timeout=50")
    clock.forward(minutes=3)
    with connection.connect_beside_pool() as other, other.transaction():
        other.execute("LOCK TABLE judging_verification")
        for _ in range(3):
            with pytest.raises(CommandError, match="failed at judging jury solutions"):
                minutes(1)
    minutes(1)

    assert STOPPED in receiver.messages[0]
    assert "The reaper keeps failing at judging jury solutions." in receiver.messages[1]
    assert "lock timeout" in receiver.messages[1]
    assert "Resolved: The reaper keeps failing at judging jury solutions." in receiver.messages[2]


@pytest.mark.exhaustive
def test_a_step_that_hangs_stops_no_other_and_is_not_begun_twice(transactional_db, monkeypatch):
    released, begun = threading.Event(), []
    plant(monkeypatch, LEASES, lambda: begun.append(1) or released.wait(60))
    monkeypatch.setattr(periodic, "PATIENCE_SECONDS", 2)

    for _ in range(2):
        runs = periodic.run_periodic(Every.SWEEP)
        assert [run.step for run in runs] == periodic.steps_of(Every.SWEEP)
        assert [str(run.step) for run in runs if run.error] == [LEASES]
    monkeypatch.setattr(periodic, "LAST_WAITS", 1)
    ReaperStep.objects.all().delete()
    periodic.wait_for_slow_steps()
    assert {"marking idle queues", "sending alerts"} <= ReaperStep.objects.in_bulk().keys()
    assert begun == [1]

    released.set()
    periodic.wait_for_slow_steps()
    assert ReaperStep.objects.get(name=LEASES).failing_since is None


def test_only_a_finished_run_counts(clock, monkeypatch):
    plant(monkeypatch, LEASES)
    for _ in range(2):
        clock.forward(minutes=3)
        assert queue.sweep_if_due(timedelta(seconds=60)) is not None
        assert queue.sweep_if_due(timedelta(seconds=60)) is None
    note_server()
    watch()

    assert Installation.read().last_sweep_at is None
    assert not is_needless("reap")
    assert [alert.words for alert in current_alerts()] == [f"The reaper keeps failing at {LEASES}. RuntimeError: planted"]


def test_the_page_and_the_command_list_the_steps(lesson, hall_1, operator, clock, monkeypatch):
    send(lesson.problem)
    factories.claimed(hall_1.box)
    clock.forward(minutes=11)
    with monkeypatch.context() as patch:
        plant(patch, "continuing rejudgings")
        with pytest.raises(RuntimeError):
            queue.sweep()
    printed = StringIO()

    call_command("reap", verbosity=2, stdout=printed)

    for text in printed.getvalue().lower(), " ".join(texts(operator.get("/admin/reaper/"), "#steps tr")).lower():
        assert [step for step in PERIODIC if str(step).lower() not in text] == []
        assert "1 lease expired, 1 job returned to the queue" in text
        assert "runtimeerror: planted" in text


@pytest.mark.exhaustive
def test_the_alerts_of_a_failed_source_stand(hall_1, receiver, minutes, operator, monkeypatch):
    minutes(4)
    plant(monkeypatch, of_work.name)
    minutes(3)

    stopped, unchecked = receiver.messages
    assert STOPPED in stopped
    assert "cannot check waiting work" in unchecked
    assert "Programming 1" not in unchecked
    assert Client().get("/api/v1/health/judging").status_code == 503
    listed = operator.get("/api/v1/alerts").json()["alerts"]
    assert {alert["kind"] for alert in listed if alert["stopsContest"]} == {"contest", "unchecked"}
    assert "cannot check waiting work" in words(operator.get("/admin/contest/school/"))


def test_reaper_and_audit_are_late_just_after_their_limits(lesson, hall_1):
    send(lesson.problem)
    report(factories.claimed(hall_1.box))
    queue.sweep()
    sweep_due = Installation.read().last_sweep_at + timedelta(minutes=2)
    audit_due = Job.objects.get().finished_at + timedelta(hours=2)

    for source, due, is_red in [(of_the_reaper, sweep_due, True), (of_the_ledger, audit_due, False)]:
        assert list(source.find(Survey(due))) == []
        assert [alert.red for alert in source.find(Survey(due + timedelta(seconds=1)))] == [is_red]


@pytest.mark.exhaustive
def test_reap_does_not_wait_for_a_backup(monkeypatch, tmp_path):
    program = "import sys, time; print(flush=True); time.sleep(60 * (sys.argv[1] == 'backup'))"
    monkeypatch.setattr(parts, "ASSIZE", [sys.executable, "-S", "-c", program])
    reaper, others = (parts.PeriodicJobs(tmp_path, print, jobs) for jobs in parts.SIDE_BY_SIDE)
    try:
        until(lambda: others.check() or (tmp_path / "backup-daily.running").exists())
        until(lambda: reaper.check() or (tmp_path / "reap.log").exists())
        assert others._child.exit_code is None
    finally:
        others.stop()


def test_a_step_whose_items_meet_locks_has_failed(db, monkeypatch):
    def locked(_item):
        raise StorageBusy

    plant(monkeypatch, LEASES, lambda: each_safely([1], locked, of="leases"))
    queue.sweep()

    assert ReaperStep.objects.get(name=LEASES).succeeded_at is None


def test_the_overview_opens_while_a_features_troubles_cannot_be_read(hall_1, operator, monkeypatch):
    monkeypatch.setattr("contests.notices.ALERTED", [broken])

    assert "cannot check the contests' problems" in words(operator.get("/admin/contest/school/"))
    assert "unchecked" in [alert["kind"] for alert in operator.get("/api/v1/alerts").json()["alerts"]]


@pytest.mark.quick
def test_a_red_alert_reaches_its_receiver_once_it_has_lasted(receiver, clock):
    for messages in (0, 1, 1):
        watch()
        assert len(receiver.messages) == messages
        clock.forward(minutes=1)

    assert "The reaper has not run lately" in receiver.messages[0]
