"""A clock that is set back stops nothing in silence."""

import io
from datetime import timedelta

import pytest
from django.db import connection

from config.shared.database import Clock, is_recent, recent
from config.shared.registry import Every
from contests.admin.submissions.waiting import why
from judging import queue
from judging.alerts.checks.clock import correct_future_times
from judging.alerts.current import current_alerts
from judging.alerts.watch import watch
from judging.models import Incident, Installation, Job, Maintenance, Receiver
from judging.periodic.run import run_periodic, sweep_if_due
from runners import channel_keys
from runners.models import ChannelKey, Runner
from runners.silence import is_silent
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.machines import FULL, describe, reference_runner, send
from tests.support.jobs.queue import BROKEN, claimed, report

AHEAD = 30


def answers(runner, clock):
    """Return whether a runner answers, on which SQL and Python must agree."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT judge_answers(id, product, last_seen_at, '45 s', '2 min') FROM runners_runner WHERE id = %s", [runner.box.id]
        )
        [in_sql] = cursor.fetchone()
    assert is_silent(Runner.objects.get(id=runner.box.id), now=clock.now()) is not in_sql
    return in_sql


def calls(runner):
    assert runner.post("runner/heartbeat", {}).status_code < 300


def red(kind):
    return [alert for alert in current_alerts() if alert.red and alert.kind.name == kind]


@pytest.mark.parametrize(("seconds", "expected"), [(-11, False), (-10, True), (0, True), (60, True), (61, False)])
def test_all_ways_of_asking_agree_on_what_is_recent(db, clock, seconds, expected):
    now, span = clock.now(), timedelta(seconds=10)
    at = now + timedelta(seconds=seconds)
    Installation.objects.update_or_create(id=1, defaults={"last_sweep_at": at})
    with connection.cursor() as cursor:
        cursor.execute("SELECT judge_is_recent(%s, %s, %s)", [at, span, now])
        [in_sql] = cursor.fetchone()
    in_query = Installation.objects.filter(recent("last_sweep_at", span, now=now)).exists()

    assert [is_recent(at, span, now=now), in_sql, in_query] == [expected] * 3


def test_the_servers_go_on_sweeping(one_problem, clock):
    clock.forward(minutes=AHEAD)
    assert sweep_if_due(timedelta(seconds=30)) is not None
    assert sweep_if_due(timedelta(seconds=30)) is None

    clock.reset()

    assert red("reaper")
    assert sweep_if_due(timedelta(seconds=30)) is not None
    assert not red("reaper")


def test_a_dead_runner_is_missed_for_good_and_a_live_one_is_back_with_its_next_call(hall_1, clock):
    live = reference_runner("hall-2")
    clock.forward(minutes=AHEAD)
    for runner in (hall_1, live):
        calls(runner)
    clock.reset()
    assert not answers(hall_1, clock)

    calls(live)
    assert answers(live, clock)

    run_periodic(Every.WATCH, may_wait=True)
    assert answers(live, clock)
    clock.forward(minutes=AHEAD)
    assert not answers(hall_1, clock)


def test_a_lease_that_ran_out_in_the_future_does_not_silence_a_live_runner(lesson, hall_1, clock):
    send(lesson.problem)
    claimed(hall_1.box.id)
    clock.forward(minutes=AHEAD)
    queue.sweep()
    clock.reset()

    Runner.objects.update(last_seen_at=Clock())

    assert answers(hall_1, clock)


def test_the_channel_forgets_future_attempts_and_replaces_a_future_time(one_problem, clock):
    runner, key = queue.add_channel_runner("container", problem_types=["image@1"], tags=[])
    future = Clock() + timedelta(minutes=AHEAD)
    ChannelKey.objects.update(attempts=1000, counted_from=future)
    Runner.objects.update(last_seen_at=future)

    caller = channel_keys.caller(key, "container")
    channel_keys.count_attempt(caller)
    channel_keys.standing(caller)

    assert ChannelKey.objects.get().attempts == 1
    assert Runner.objects.get(id=runner).last_seen_at <= clock.now()


def test_a_job_from_the_future_has_waited_its_minute_for_the_fallback(lesson, hall_1, clock):
    spare = reference_runner("spare-1", tags=["spare"])
    queue.name_fallback("default", "spare")
    clock.forward(minutes=AHEAD)
    job = send(lesson.problem).job
    clock.reset()

    assert claimed(spare.box.id).row.id == job


def test_a_broken_runner_still_leaves_a_job_from_the_future_to_others(lesson, hall_1, clock):
    clock.forward(minutes=AHEAD)
    send(lesson.problem)
    clock.reset()
    reference_runner("hall-2")

    report(claimed(hall_1.box.id), BROKEN)

    assert queue.claim(hall_1.box.id) is queue.Nothing.WANT_OF_WORK


def test_a_drain_ends_and_a_fleet_is_awaited_no_longer_than_usual(lesson, hall_1, clock, settings):
    fleet = Fleet.add()
    send(lesson.problem)
    claimed(hall_1.box.id)
    queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade")
    Installation.objects.update(since=Clock() + timedelta(minutes=AHEAD))
    Runner.objects.filter(id=fleet.id).update(member_due_at=Clock() + timedelta(minutes=AHEAD))

    correct_future_times()
    assert fleet.row.member_due_at <= clock.now() + settings.LIMITS.fleet_start
    queue.close_if_drained()
    assert Installation.read().level == Maintenance.CLOSED


def test_a_silent_runner_with_a_lease_from_the_future_is_a_red_alert_that_leads_to_its_job(lesson, hall_1, clock):
    clock.forward(minutes=AHEAD)
    job = send(lesson.problem).job
    clock.reset()
    claimed(hall_1.box.id, lease_seconds=60)
    send(lesson.problem)
    claimed(reference_runner("hall-2").box.id)
    assert not red("clock")

    clock.forward(seconds=46)

    [alert] = red("clock")
    assert alert.headline == "The server's clock was set back, so 1 job would stay too long with a silent runner: hall-1."
    assert alert.row == str(job)
    assert "clock was set back" in why(Job.objects.get(id=job), now=clock.now()).then
    queue.give_back(job, by="user:1", reason="the clock")
    assert not red("clock")


def test_alerts_and_pings_do_not_wait_for_the_clock_to_catch_up(hall_1, clock, receiver, settings, monkeypatch):
    pings = []
    settings.PING_URL = "http://127.0.0.1:1/"
    monkeypatch.setattr("urllib.request.urlopen", lambda *_, **__: pings.append(1) or io.BytesIO())
    reference_runner("hall-2")
    describe(hall_1, fault=FULL)
    watch()
    future = Clock() + timedelta(minutes=AHEAD)
    Incident.objects.update(began_at=future)
    Receiver.objects.update(busy_until=future)
    Installation.objects.update(last_ping_at=future)
    pings.clear()

    watch()
    clock.forward(seconds=40)
    watch()

    assert pings
    assert any(key.startswith("unwell") for key in Receiver.objects.get().told)
