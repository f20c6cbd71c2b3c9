"""A job that a runner has too little memory for goes to a larger one, or fails with that reason."""

from dataclasses import replace
from datetime import timedelta

import pytest

from judging import queue
from judging.alerts.current import current_alerts
from judging.models import Job, LeaseToken, Problem
from judging.queue import Nothing
from judging.queue.claim import waits_for
from runners.models import Runner
from tests.support.jobs import ledger
from tests.support.jobs.fleets import Fleet, demand
from tests.support.jobs.machines import alerts, describe, fall_silent, reference_runner, send
from tests.support.pages.reading import words

MIB = 1 << 20
REASON = "The runner is short of memory."


@pytest.fixture
def small(hall_1):
    describe(hall_1, roomBytes=400 * MIB)
    return hall_1


def run_out(runner, mib=400):
    """Claim a job, report that it does not fit, and return its state."""
    report = {"infrastructureFailure": True, "failureReason": REASON, "roomBytes": mib * MIB}
    return runner.about(runner.claim(), "report", **report).json()["state"]


@pytest.mark.quick
def test_only_that_job_goes_to_a_larger_runner(lesson, small):
    equal = reference_runner("equal", roomBytes=416 * MIB)
    large = reference_runner("large", roomBytes=900 * MIB)
    greedy, modest = send(lesson.problem), send(lesson.problem)

    assert run_out(small) == "queued"

    assert small.claim()["jobId"] == str(modest.job)
    assert queue.claim(equal.box.id) is Nothing.WANT_OF_WORK
    assert large.claim()["jobId"] == str(greedy.job)
    assert not LeaseToken.objects.exclude(failure="").exists()


def test_without_a_larger_runner_for_it_the_job_fails_at_once_and_blames_nobody(lesson, small):
    reference_runner("other pool", tags=["lab"], roomBytes=900 * MIB)
    reference_runner("other language", languages=["cpp"], roomBytes=900 * MIB)
    jobs = [send(lesson.problem).job for _ in range(3)]

    assert [run_out(small) for _ in jobs] == ["failed"] * 3

    assert Job.objects.get(id=jobs[0]).unjudgeable_because == REASON
    (alert,) = current_alerts_after_sweep()
    assert alert.cause == "The runners had too little memory for 3 jobs."
    assert alert.remedy.startswith("Give a runner more memory")
    ledger.equal()


def test_the_page_of_such_a_job_names_the_remedy(lesson, small, operator):
    job = send(lesson.problem).job
    run_out(small)

    assert "Give a runner more memory" in words(operator.get(f"/admin/judging/job/{job}/change/"))


def current_alerts_after_sweep():
    queue.sweep()
    return [alert for alert in current_alerts() if alert.red]


def test_it_waits_for_a_larger_runner_that_is_away_until_that_is_revoked(lesson, small):
    large = reference_runner("large", roomBytes=900 * MIB)
    fall_silent(large)
    send(lesson.problem)

    assert run_out(small) == "queued"
    assert any("large is not connected" in alert and "too little memory" in alert for alert in alerts())
    assert not any(alert.stops_contest for alert in current_alerts())

    queue.revoke(large.box.id, reason="Sold.", by="operator:1")
    assert run_out(small) == "failed"


def test_a_runner_that_declares_no_room_counts_as_larger_while_it_is_at_work(lesson, small, clock):
    reference_runner("older")
    send(lesson.problem)

    assert run_out(small) == "queued"
    assert queue.claim(small.box.id) is Nothing.WANT_OF_WORK

    clock.forward(seconds=180)
    assert run_out(small) == "failed"


def test_the_setting_says_for_how_long_such_a_runner_counts(lesson, small, clock, settings):
    settings.LIMITS = replace(settings.LIMITS, connected_within=timedelta(minutes=10))
    reference_runner("older")
    send(lesson.problem)
    run_out(small)

    clock.forward(seconds=180)

    assert queue.claim(small.box.id) is Nothing.WANT_OF_WORK


def test_a_crowded_runner_gets_one_more_try(lesson, small):
    send(lesson.problem)

    assert [run_out(small, 50), run_out(small, 50)] == ["queued", "failed"]


def test_the_last_lease_ends_the_job_as_always(lesson, small):
    reference_runner("large", roomBytes=900 * MIB)
    Problem.objects.update(max_deliveries=1)
    send(lesson.problem)

    assert run_out(small) == "failed"


def test_a_language_cannot_pose_as_a_need_for_memory(lesson, small):
    reference_runner("large", roomBytes=900 * MIB)
    jobs = [send(lesson.problem, language).job for language in ("MIB800", "MIBx")]

    assert [small.claim()["jobId"] for _ in jobs] == list(map(str, jobs))


def test_only_a_larger_fleet_grows_for_it(lesson, small):
    for name, mib in [("tiny", 400), ("huge", 4000)]:
        member = Fleet.add(name).join(problemTypes=["icpc@1"])
        describe(member, roomBytes=mib * MIB)
    queue.learn_abilities()
    send(lesson.problem)

    assert run_out(small) == "queued"
    assert (demand("tiny"), demand("huge")) == (0, 1)


def test_a_wake_that_a_small_runner_cannot_use_goes_on_to_a_larger_one(small):
    reference_runner("large", roomBytes=900 * MIB)

    one, other = (waits_for(runner, Nothing.WANT_OF_WORK) for runner in Runner.objects.all())

    assert one.abilities != other.abilities


def test_a_run_that_does_not_fit_says_so(lesson, small):
    address = lesson.start()

    assert run_out(small) == "failed"
    assert REASON in words(lesson.read(address))
