"""The alerts about runners that are short of something, miss a package, share a key or take too long."""

import pytest

from judging import queue
from judging.models import Job, present_version
from judging.queue import Nothing
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs import ledger
from tests.support.jobs.machines import alerts, describe, reference_runner, send
from tests.support.scenes.runs import SUM

SHORT = "It has 150 MB of memory. Give it 300 MB."


def beat(runner, name, *, uptime, process=None):
    body = {"processId": process or name, "name": name, "uptimeSeconds": uptime}
    assert runner.post("runner/heartbeat", body).status_code == 204


@first_in_gate("place", [0, 1])
def test_a_shortage_is_red_while_no_other_runner_judges_the_problem(lesson, hall_1, place):
    problem = [lesson.problem, lesson.add(SUM)][place]
    describe(hall_1, shortages=[SHORT, 7], withheldVersions=[str(present_version(problem).id)])

    stopped, short = alerts()
    assert stopped.endswith(
        " of Programming 1 cannot be judged. hall-1 is unable to judge this work, and the pool default has no other runner for it."
    )
    assert short == f"hall-1 cannot do all of its work. {SHORT}"

    reference_runner("hall-2")
    assert (alerts(), alerts(red=False)) == ([], [short])


@pytest.mark.exhaustive
def test_a_lost_package_is_one_alert_and_costs_no_lease_however_many_runners_meet_it(lesson, hall_1):
    version = present_version(lesson.problem)
    assert [each["problemVersionId"] for each in hall_1.get("runner/packages").json()["packages"]] == [str(version.id)]
    job = send(lesson.problem).job

    for runner in [hall_1, *(reference_runner(f"more-{number}") for number in range(8))]:
        held = factories.claimed(runner.box).row
        describe(runner, withheldVersions=[str(version.id)], unfetchedVersions={str(version.id): "503", "odd": "x"})
        queue.release(job, token=held.token, runner=runner.box.id)
        assert queue.claim(runner.box.id) is Nothing.WANT_OF_WORK

    assert Job.objects.values_list("state", "deliveries").get(id=job) == ("queued", 0)
    assert alerts()[0].endswith("The runners do not get its package from the server.")
    assert alerts()[1:] == [f"The server does not deliver the package of {version.problem.slug}. hall-1 cannot fetch it: 503."]
    ledger.equal()


@pytest.mark.quick
def test_two_machines_with_one_key_are_named_until_one_stops(hall_1, clock):
    beat(hall_1, "hall-1", uptime=3000)
    beat(hall_1, "copy", uptime=15)
    assert alerts() == ["Two computers use one key: copy at 127.0.0.1 and hall-1 at 127.0.0.1."]

    for _ in range(3):
        clock.forward(seconds=41)
        beat(hall_1, "hall-1", uptime=4000)
    clock.forward(seconds=41)
    beat(hall_1, "hall-1", uptime=4000)
    assert alerts() == []


def test_restarts_are_not_taken_for_a_second_machine(hall_1, clock):
    for process in "abc":
        clock.forward(seconds=16)
        beat(hall_1, "hall-1", uptime=15, process=process)
        assert alerts() == []


@pytest.mark.parametrize(
    "body", [[], {"processId": 7}, {"processId": "\0", "uptimeSeconds": -(10**400)}, {"processId": "a", "uptimeSeconds": 10**400}]
)
def test_a_heartbeat_may_have_any_body(hall_1, body):
    assert hall_1.post("runner/heartbeat", body).status_code == 204


@pytest.mark.exhaustive
def test_a_submission_that_takes_too_long_over_rest_names_its_runner(lesson, hall_1, clock):
    job = send(lesson.problem).job
    held = factories.claimed(hall_1.box).row
    for _ in range((held.timeout + 60) // 500 + 1):
        assert alerts() == []
        queue.renew(job, token=held.token, runner=hall_1.box.id, lease_seconds=600)
        clock.forward(seconds=500)
        Runner.objects.update(last_seen_at=clock.now())

    assert alerts() == ["1 submission taking longer than the problem allows, on hall-1."]


@pytest.mark.exhaustive
def test_a_submission_that_the_clock_cancels_names_its_runner_until_it_is_rejudged(lesson, hall_1, clock):
    sent = send(lesson.problem)
    held = queue.claim_on_channel(hall_1.box.id).row
    for _ in range((held.timeout + 60) // 80 + 1):
        queue.start(sent.job, token=held.token)
        clock.forward(seconds=80)
    Runner.objects.update(last_seen_at=clock.now())

    assert alerts() == ["1 submission cancelled for taking too long, on hall-1."]

    queue.rejudge(sent.submission, by="user:1", reason="the runner hung")
    assert alerts() == []
