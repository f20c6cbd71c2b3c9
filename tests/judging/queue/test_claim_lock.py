"""A claim takes its turn at its runner's row, and reads only afterwards."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from config.shared.database import Clock
from judging import queue
from judging.errors import RunnerNotApproved
from judging.models import LeaseToken
from judging.queue import Nothing
from judging.transactions import joint_transaction
from runners.models import Runner
from tests.support.jobs.locks import PATIENCE_SECONDS, in_own_session, until_waiting
from tests.support.jobs.queue import BROKEN, OPERATOR, claimed, report


@pytest.fixture
def start():
    """Return a function that starts a verb on its own connection."""
    with ThreadPoolExecutor(2) as pool:
        yield lambda verb, *arguments, **options: pool.submit(in_own_session, verb, *arguments, **options)


@contextmanager
def claim_under_way(runner):
    with joint_transaction():
        queue.claim(runner)
        yield


@contextmanager
def row_locked(runner):
    with joint_transaction():
        Runner.objects.select_for_update().get(id=runner)
        yield


def test_a_claim_does_not_pass_a_revocation_that_waits_for_an_earlier_claim(one_problem, box_1, start):
    first, second = one_problem.submit(), one_problem.submit()
    with claim_under_way(box_1):
        revocation = start(queue.revoke, box_1, by=OPERATOR, reason="lost")
        until_waiting(1)
        later_claim = start(queue.claim, box_1)
        until_waiting(2)

    assert revocation.result(PATIENCE_SECONDS) == [first.job]
    with pytest.raises(RunnerNotApproved):
        later_claim.result(PATIENCE_SECONDS)
    assert not LeaseToken.objects.filter(job=second.job).exists()


def test_a_claim_that_waited_leaves_the_job_that_its_runner_failed_meanwhile(one_problem, box_1, box_2, start):
    one_problem.submit()
    job = claimed(box_1)
    Runner.objects.update(last_seen_at=Clock())
    with row_locked(box_1):
        waiting = start(queue.claim, box_1)
        until_waiting(1)
        report(job, BROKEN)

    assert waiting.result(PATIENCE_SECONDS) is Nothing.WANT_OF_WORK
    assert claimed(box_2).row.id == job.row.id


@pytest.mark.parametrize(
    ("change", "answer"),
    [
        (lambda runner: queue.pause_runner(runner, reason="noisy"), Nothing.PAUSED),
        (lambda runner: queue.retag(runner, tags=["finals"]), Nothing.WANT_OF_WORK),
    ],
    ids=["pause", "retag"],
)
def test_a_claim_waits_for_a_change_of_its_runner_and_obeys_it(one_problem, box_1, start, change, answer):
    one_problem.submit()
    with joint_transaction():
        change(box_1)
        waiting = start(queue.claim, box_1)
        until_waiting(1)

    assert waiting.result(PATIENCE_SECONDS) is answer


def test_a_claim_that_waited_sees_the_approval_of_its_runner(one_problem, start):
    receipt = one_problem.submit()
    newcomer = one_problem.runner(approved=False)
    with row_locked(newcomer):
        waiting = start(queue.claim, newcomer)
        until_waiting(1)
        queue.approve(newcomer)

    assert waiting.result(PATIENCE_SECONDS).row.id == receipt.job
