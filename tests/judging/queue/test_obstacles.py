"""One answer to why a job cannot be claimed: the claim, the team's place and the operator's reasons agree."""

from datetime import timedelta

import pytest
from django.db import connection

from config.shared.database import database_now
from judging import queue
from judging.capacity import queries, waits
from judging.capacity.coverage import ExpectedWork, covers_of
from judging.capacity.place_in_queue import Waiting, waiting, waiting_of
from judging.capacity.why_waiting import STEPPED_OVER, Obstacle
from judging.models import Job, Lane, Maintenance
from judging.queue.background.carry_over import carry_over
from judging.rules.failures import LEASE_RAN_OUT
from runners.agent import PRODUCT
from runners.models import Runner
from runners.silence import is_silent
from tests.support.queue import OPERATOR, claimed, stored
from tests.support.versions import next_version, other_problem, our_runner, written_in

LONG_AGO = {"last_seen_at": None}


def causes(job):
    return [reason.obstacle for reason in waits.why([stored(job)])[job]]


def paused(hall, name="paused", **fields):
    queue.pause_runner(our_runner(hall, name, **fields), by=OPERATOR, reason="slow")


SCENES = [
    (Obstacle.NO_TYPE, lambda hall: None),
    (Obstacle.NO_TYPE, lambda hall: (our_runner(hall, problem_types=["other@1"]), our_runner(hall, approved=False))),
    (Obstacle.NO_FLAG, lambda hall: our_runner(hall, external=True)),
    (Obstacle.NO_POOL, lambda hall: (our_runner(hall, tags=["attic"]), our_runner(hall, external=True))),
    (Obstacle.NONE_CONNECTED, lambda hall: (our_runner(hall, **LONG_AGO), paused(hall, **LONG_AGO))),
    (Obstacle.ALL_PAUSED, lambda hall: paused(hall, **LONG_AGO)),
    (Obstacle.ALL_PAUSED, lambda hall: (our_runner(hall, **LONG_AGO), paused(hall))),
    (Obstacle.NO_LANGUAGE, lambda hall: (our_runner(hall, missing_languages=["python3"]), our_runner(hall, **LONG_AGO))),
    (Obstacle.TOO_OLD, lambda hall: (our_runner(hall), next_version(hall, features=["of-next-year"]))),
    (Obstacle.NO_LIMIT, lambda hall: (our_runner(hall), next_version(hall, limit=False))),
    (Obstacle.NO_TESTS, lambda hall: (our_runner(hall), next_version(hall, tests=False))),
    (Obstacle.PAUSED, lambda hall: (our_runner(hall), queue.pause(hall.lane, reason="a wrong test"))),
    (Obstacle.DRAINING, lambda hall: (our_runner(hall), queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade"))),
]


@pytest.mark.parametrize(("obstacle", "prepare"), SCENES, ids=[obstacle.name for obstacle, _ in SCENES])
def test_team_and_operator_read_the_same_cause_of_a_job_that_nobody_gets(hall, obstacle, prepare):
    prepare(hall)
    first, second = (hall.submit(**written_in("python3")).job for _ in range(2))

    assert causes(first) == [obstacle]
    assert waiting(stored(second)) == Waiting(None if obstacle in STEPPED_OVER else 2, None, obstacle)
    assert [(kind.wait.first.obstacle, kind.depth) for kind in waits.kinds()] == [(obstacle, 2)]
    for runner in Runner.objects.filter(state="approved").exclude(last_seen_at=None):
        assert isinstance(queue.claim(runner.id), queue.Nothing)


@pytest.mark.parametrize(
    ("config", "lacks_limit"),
    [
        ('{"overrideLimits":{"python":{"timeMs":3000}}}', True),
        ('{"limits":{"timeMs":null}}', True),
        ('{"timeMs":', True),
        (r'{"note":["\u0000\ud800\\u0000",1e999999],"limits": {"timeMs": 3000}}', False),
    ],
)
def test_only_a_time_limit_for_all_languages_ends_the_wait_for_one(hall, config, lacks_limit):
    our_runner(hall)
    next_version(hall, limit=False)
    job = hall.submit(**written_in("python3")).job
    Lane.objects.update(config=config)
    expected = ExpectedWork(hall.lane, "Cup", is_running=True, problem="A", lane=hall.lane)

    assert causes(job) == [Obstacle.NO_LIMIT if lacks_limit else Obstacle.IN_LINE]
    assert covers_of([expected])[expected, ""].lacks_limit is lacks_limit
    next_version(hall)
    assert carry_over() == int(lacks_limit)


def test_all_that_must_be_mended_is_told_at_once(hall):
    Lane.objects.update(external=True)
    next_version(hall, tests=False)
    job = hall.submit().job
    queue.pause(hall.lane, reason="a wrong test")

    assert causes(job) == [Obstacle.PAUSED, Obstacle.EXTERNAL_OFF, Obstacle.NO_TESTS, Obstacle.NO_TYPE]


def test_a_place_counts_only_jobs_that_can_be_claimed(hall):
    runner, ready = our_runner(hall), other_problem(hall)
    next_version(hall, tests=False)
    blocked = [hall.submit().job, ready.submit(**written_in("java")).job]
    first, second = (ready.submit(**written_in("python3")).job for _ in range(2))

    assert [waiting(stored(job)).place for job in (first, second)] == [1, 2]
    assert waiting_of(Job.objects.all()) == {
        blocked[0]: Waiting(None, None, Obstacle.NO_TESTS),
        blocked[1]: Waiting(None, None, Obstacle.NO_LANGUAGE),
        first: Waiting(1, None),
    }
    assert claimed(runner).row.id == first


def test_a_try_behind_one_that_nobody_gets_has_its_cause(hall):
    our_runner(hall)
    hall.submit(thread_key="ada", **written_in("java"))
    behind = hall.submit(thread_key="ada", **written_in("python3")).job

    assert causes(behind) == [Obstacle.NO_LANGUAGE, Obstacle.BEHIND_SIBLING]
    assert waiting(stored(behind)) == Waiting(None, None, Obstacle.NO_LANGUAGE)


def test_a_free_runner_without_the_language_is_not_said_to_take_the_job(hall):
    able = our_runner(hall, languages=["java"], missing_languages=[])
    our_runner(hall)
    jobs = [hall.submit(thread_key=key, **written_in("java")).job for key in ("ada", "ada", "bob")]
    assert causes(jobs[0]) == [Obstacle.IN_LINE]

    claimed(able)

    assert [causes(job) for job in jobs[1:]] == [[Obstacle.SIBLING_RUNNING, Obstacle.ALL_BUSY], [Obstacle.ALL_BUSY]]


def test_the_database_and_the_pages_agree_on_who_answers(hall, clock):
    def answering():
        with connection.cursor() as cursor:
            asked = "SELECT id FROM runners_runner WHERE judge_answers(id, product, last_seen_at, %(silent)s, %(connected)s)"
            cursor.execute(asked, waits.silence_limits())
            found = {runner for (runner,) in cursor.fetchall()}
        # Only the database knows that a lease has run out since the last contact.
        runners = queries.with_contact(Runner.objects.exclude(delivery_set__failure=LEASE_RAN_OUT))
        assert found == {runner.id for runner in runners if not is_silent(runner, now=runner.now, granted=runner.granted)}
        return len(found)

    for product in (PRODUCT, "another"):
        our_runner(hall, product=product)
        for seconds in (60, 600):
            hall.submit()
            claimed(our_runner(hall, product=product), lease_seconds=seconds)
    our_runner(hall, last_seen_at=database_now() - timedelta(days=1))

    counts = [answering()]
    for seconds in (50, 20, 100, 200):
        clock.forward(seconds=seconds)
        queue.sweep()
        counts.append(answering())

    assert counts == [6, 2, 2, 1, 0]
