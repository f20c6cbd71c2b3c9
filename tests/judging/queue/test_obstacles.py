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
from judging.capacity.work import silence_limits
from judging.models import Job, Lane, Maintenance
from judging.queue.background.carry_over import carry_over
from judging.rules.failures import LEASE_RAN_OUT
from runners.agent import PRODUCT
from runners.models import Runner
from runners.silence import is_silent
from tests.support.jobs.queue import OPERATOR, claimed, stored
from tests.support.jobs.versions import next_version, other_problem, our_runner, written_in

LONG_AGO = {"last_seen_at": None}


def causes(job):
    return [reason.obstacle for reason in waits.why([stored(job)])[job]]


def paused(one_problem, name="paused", **fields):
    queue.pause_runner(our_runner(one_problem, name, **fields), by=OPERATOR, reason="slow")


SCENES = [
    (Obstacle.NO_TYPE, lambda one_problem: None),
    (Obstacle.NO_TYPE, lambda one_problem: (our_runner(one_problem, problem_types=["other@1"]), our_runner(one_problem, approved=False))),
    (Obstacle.NO_FLAG, lambda one_problem: our_runner(one_problem, external=True)),
    (Obstacle.NO_POOL, lambda one_problem: (our_runner(one_problem, tags=["attic"]), our_runner(one_problem, external=True))),
    (Obstacle.NONE_CONNECTED, lambda one_problem: (our_runner(one_problem, **LONG_AGO), paused(one_problem, **LONG_AGO))),
    (Obstacle.ALL_PAUSED, lambda one_problem: paused(one_problem, **LONG_AGO)),
    (Obstacle.ALL_PAUSED, lambda one_problem: (our_runner(one_problem, **LONG_AGO), paused(one_problem))),
    (
        Obstacle.NO_LANGUAGE,
        lambda one_problem: (our_runner(one_problem, missing_languages=["python3"]), our_runner(one_problem, **LONG_AGO)),
    ),
    (Obstacle.TOO_OLD, lambda one_problem: (our_runner(one_problem), next_version(one_problem, features=["of-next-year"]))),
    (Obstacle.NO_LIMIT, lambda one_problem: (our_runner(one_problem), next_version(one_problem, limit=False))),
    (Obstacle.NO_TESTS, lambda one_problem: (our_runner(one_problem), next_version(one_problem, tests=False))),
    (Obstacle.PAUSED, lambda one_problem: (our_runner(one_problem), queue.pause(one_problem.lane, reason="a wrong test"))),
    (Obstacle.DRAINING, lambda one_problem: (our_runner(one_problem), queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade"))),
]


@pytest.mark.parametrize(("obstacle", "prepare"), SCENES, ids=[obstacle.name for obstacle, _ in SCENES])
def test_team_and_operator_read_the_same_cause_of_a_job_that_nobody_gets(one_problem, obstacle, prepare):
    prepare(one_problem)
    first, second = (one_problem.submit(**written_in("python3")).job for _ in range(2))

    assert causes(first) == [obstacle]
    assert waiting(stored(second)) == Waiting(None if obstacle in STEPPED_OVER else 2, None, obstacle)
    assert [(group.wait.first.obstacle, group.depth) for group in waits.heap_groups()] == [(obstacle, 2)]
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
def test_only_a_time_limit_for_all_languages_ends_the_wait_for_one(one_problem, config, lacks_limit):
    our_runner(one_problem)
    next_version(one_problem, limit=False)
    job = one_problem.submit(**written_in("python3")).job
    Lane.objects.update(config=config)
    expected = ExpectedWork(one_problem.lane, "Cup", is_running=True, problem="A", lane=one_problem.lane)

    assert causes(job) == [Obstacle.NO_LIMIT if lacks_limit else Obstacle.IN_LINE]
    assert covers_of([expected])[expected, ""].lacks_limit is lacks_limit
    next_version(one_problem)
    assert carry_over() == int(lacks_limit)


def test_all_that_must_be_mended_is_told_at_once(one_problem):
    Lane.objects.update(external=True)
    next_version(one_problem, tests=False)
    job = one_problem.submit().job
    queue.pause(one_problem.lane, reason="a wrong test")

    assert causes(job) == [Obstacle.PAUSED, Obstacle.EXTERNAL_OFF, Obstacle.NO_TESTS, Obstacle.NO_TYPE]


def test_a_place_counts_only_jobs_that_can_be_claimed(one_problem):
    runner, ready = our_runner(one_problem), other_problem(one_problem)
    next_version(one_problem, tests=False)
    blocked = [one_problem.submit().job, ready.submit(**written_in("java")).job]
    first, second = (ready.submit(**written_in("python3")).job for _ in range(2))

    assert [waiting(stored(job)).place for job in (first, second)] == [1, 2]
    assert waiting_of(Job.objects.all()) == {
        blocked[0]: Waiting(None, None, Obstacle.NO_TESTS),
        blocked[1]: Waiting(None, None, Obstacle.NO_LANGUAGE),
        first: Waiting(1, None),
    }
    assert claimed(runner).row.id == first


def test_a_try_behind_one_that_nobody_gets_has_its_cause(one_problem):
    our_runner(one_problem)
    one_problem.submit(thread_key="ada", **written_in("java"))
    behind = one_problem.submit(thread_key="ada", **written_in("python3")).job

    assert causes(behind) == [Obstacle.NO_LANGUAGE, Obstacle.BEHIND_SIBLING]
    assert waiting(stored(behind)) == Waiting(None, None, Obstacle.NO_LANGUAGE)


def test_a_free_runner_without_the_language_is_not_said_to_take_the_job(one_problem):
    able = our_runner(one_problem, languages=["java"], missing_languages=[])
    our_runner(one_problem)
    jobs = [one_problem.submit(thread_key=key, **written_in("java")).job for key in ("ada", "ada", "bob")]
    assert causes(jobs[0]) == [Obstacle.IN_LINE]

    claimed(able)

    assert [causes(job) for job in jobs[1:]] == [[Obstacle.SIBLING_RUNNING, Obstacle.ALL_BUSY], [Obstacle.ALL_BUSY]]


def test_the_database_and_the_pages_agree_on_who_answers(one_problem, clock):
    def answering():
        with connection.cursor() as cursor:
            asked = "SELECT id FROM runners_runner WHERE judge_answers(id, product, last_seen_at, %(silent)s, %(connected)s)"
            cursor.execute(asked, silence_limits())
            found = {runner for (runner,) in cursor.fetchall()}
        # Only the database knows that a lease has run out since the last contact.
        runners = queries.with_contact(Runner.objects.exclude(leases__failure=LEASE_RAN_OUT))
        assert found == {runner.id for runner in runners if not is_silent(runner, now=runner.now, granted=runner.granted)}
        return len(found)

    for product in (PRODUCT, "another"):
        our_runner(one_problem, product=product)
        for seconds in (60, 600):
            one_problem.submit()
            claimed(our_runner(one_problem, product=product), lease_seconds=seconds)
    our_runner(one_problem, last_seen_at=database_now() - timedelta(days=1))

    counts = [answering()]
    for seconds in (50, 20, 100, 200):
        clock.forward(seconds=seconds)
        queue.sweep()
        counts.append(answering())

    assert counts == [6, 2, 2, 1, 0]
