"""A quiet job of the jury's is excused only by the job to which it gave way."""

import pytest

from judging import queue
from judging.alerts.current import current_alerts
from judging.rules.states import Priority
from tests.support.jobs.queue import claimed, renew, report
from tests.support.jobs.versions import other_problem, our_runner


@pytest.fixture
def runner(one_problem, still_clock):
    return our_runner(one_problem, workers=4)


@pytest.fixture
def long(one_problem, runner):
    other_problem(one_problem, priority=Priority.JURY).submit()
    return claimed(runner, lease_seconds=600)


@pytest.fixture
def stalled_after(still_clock, long):
    def wait(minutes, *working):
        still_clock.forward(minutes=minutes)
        renew(long, 600)
        for job in working:
            renew(job, 600)
            queue.note_tests(job.row.id, token=job.row.token, runner=job.row.runner, done=minutes, tests=20)
        return [alert.row for alert in current_alerts() if alert.kind.name == "stalled"]

    return wait


def test_a_hung_job_is_named_while_other_workers_are_busy(one_problem, runner, long, stalled_after):
    assert stalled_after(6) == []
    one_problem.submit()
    beside = claimed(runner, lease_seconds=600)

    assert stalled_after(5, beside) == [str(long.row.id)]


def test_a_job_that_gave_way_is_named_only_when_it_does_not_go_on(one_problem, runner, long, stalled_after):
    assert stalled_after(6) == []
    one_problem.submit()
    urgent = queue.give_way(long.row.id, token=long.row.token, runner=runner, lease_seconds=600)

    assert [stalled_after(5, urgent), stalled_after(6, urgent)] == [[], []]
    report(urgent)
    assert [stalled_after(9), stalled_after(2)] == [[], [str(long.row.id)]]
