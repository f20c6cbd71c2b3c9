"""Leases that expired together say nothing about their problem."""

import pytest

from judging import queue
from judging.queue.runners.blame import blamed_problems, blamed_runners, recent_leases
from tests import factories


def lose_leases(runners, clock):
    for runner in runners:
        job = factories.claimed(runner)
        queue.progress(job.row.id, token=job.row.token, runner=runner.id, outside_id=None)
    clock.forward(minutes=11)
    queue.sweep()


@pytest.fixture
def work(clock):
    work = factories.work()
    for _ in range(3):
        factories.submission(work)
    return work


def test_a_hall_that_loses_its_power_blames_no_problem(work, clock):
    lose_leases([factories.box() for _ in range(3)], clock)

    assert blamed_problems(recent_leases()) == {}


def test_a_runner_that_loses_several_leases_at_once_is_not_blamed(work, clock):
    cut, sound = factories.box(), factories.box()
    lose_leases([cut] * 3, clock)
    for _ in range(3):
        job = factories.claimed(sound)
        queue.report(job.row.id, queue.Report(verdict="Accepted"), token=job.row.token, runner=sound.id)

    assert blamed_runners(recent_leases()) == {}


def test_jobs_that_kill_one_runner_after_another_blame_their_problem(work, clock):
    for _ in range(3):
        lose_leases([factories.box() for _ in range(3)], clock)

    assert blamed_problems(recent_leases()).keys() == {work.problem.id}
