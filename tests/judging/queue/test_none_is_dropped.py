"""Every submission that was accepted and not withdrawn gets a verdict, during any acts of operators."""

import random
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from uuid import UUID

import pytest
from django.db import connections

from judging import queue
from judging.errors import JobStateWrong, LeaseStale, NotFound
from judging.models import Job, Result, Submission
from judging.queue import ClaimedJob
from tests.support.jobs.queue import ACCEPTED, BROKEN, OPERATOR, OneProblem, claimed, release, report, stored
from tests.support.jobs.soundness import assert_sound

pytestmark = pytest.mark.quick

CONTESTANTS, TRIES, RUNNERS, WITHDRAWN = 12, 5, 12, 5


def test_a_cancelled_rejudge_leaves_a_waiting_submission_waiting(one_problem, box_1):
    receipt = one_problem.submit()
    urgent = one_problem.rejudge(receipt.submission, urgent=True)
    instead = queue.cancel(urgent, by=OPERATOR, reason="not needed")

    job = claimed(box_1)
    assert (job.row.id, job.row.priority, job.row.urgent) == (instead, stored(receipt.job).priority, False)
    report(job)
    assert queue.claim(box_1) is queue.Nothing.WANT_OF_WORK


def test_a_cancelled_job_that_had_replaced_nothing_is_not_judged(one_problem, box_1):
    receipt = one_problem.submit()

    assert queue.cancel(receipt.job, by=OPERATOR, reason="it hangs") is None
    assert queue.claim(box_1) is queue.Nothing.WANT_OF_WORK


class Contest:
    """One problem, where each contestant's tries are judged in order. What each part does is drawn from the seed."""

    def __init__(self, one_problem: OneProblem, seed: int) -> None:
        self.one_problem, self.seed = one_problem, seed
        self.runners = [one_problem.runner(f"box {n}") for n in range(RUNNERS)]
        self.submitted = threading.Event()

    def send(self) -> None:
        """All tries of all contestants, in a random order."""
        dice = random.Random(f"{self.seed} contestants")
        for who in dice.sample(range(CONTESTANTS * TRIES), CONTESTANTS * TRIES):
            self.one_problem.submit(thread_key=f"contestant:{who % CONTESTANTS}")
        self.submitted.set()

    def judge(self, runner: UUID) -> None:
        """Judge what there is until everything was sent in and nothing is left; now and then fail or give it back."""
        dice = random.Random(f"{self.seed} {self.runners.index(runner)}")
        while True:
            over = self.submitted.is_set() and not Job.objects.filter(state__in=["queued", "running"]).exists()
            job = queue.claim(runner)
            if isinstance(job, ClaimedJob):
                _end(job, dice)
            elif over:
                return

    def operate(self) -> None:
        """Rejudge urgently, cancel some of these rejudges, and withdraw a few submissions, until everything was sent in."""
        dice = random.Random(f"{self.seed} operators")
        withdrawn = 0
        while not self.submitted.is_set():
            submissions = list(Submission.objects.filter(deleted_at=None).values_list("id", flat=True))
            if not submissions:
                continue
            chosen = dice.choice(submissions)
            again = self.one_problem.rejudge(chosen, urgent=True)
            if dice.random() < 0.3:
                _try(partial(queue.cancel, again, by=OPERATOR, reason="not needed"))
            if withdrawn < WITHDRAWN and dice.random() < 0.1:
                withdrawn += queue.delete_submission(chosen, by=OPERATOR, reason="left")


def _end(job: ClaimedJob, dice: random.Random) -> None:
    """Report a verdict, mostly. An operator may have cancelled or withdrawn the job meanwhile."""
    luck = dice.random()
    if luck < 0.1:
        _try(lambda: release(job))
    else:
        _try(lambda: report(job, BROKEN if luck < 0.15 and job.row.deliveries < 3 else ACCEPTED))


def _try(act: Callable[[], object]) -> None:
    try:
        act()
    except JobStateWrong, LeaseStale, NotFound:
        return


def everything_gets_its_verdict(one_problem: OneProblem, seed: int) -> None:
    contest = Contest(one_problem, seed)
    acts: list[Callable[[], None]] = [contest.send, contest.operate, *(partial(contest.judge, box) for box in contest.runners)]

    def run(act: Callable[[], None]) -> None:
        try:
            act()
        finally:
            connections.close_all()

    with ThreadPoolExecutor(len(acts)) as pool:
        for future in [pool.submit(run, act) for act in acts]:
            future.result(120)
    accepted = set(Submission.objects.filter(deleted_at=None).values_list("id", flat=True))
    judged = set(Result.objects.exclude(verdict="").values_list("submission", flat=True))
    assert len(accepted) >= CONTESTANTS * TRIES - WITHDRAWN
    assert accepted - judged == set(), f"seed {seed}"
    assert_sound()


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", range(1, 7))
def test_whatever_operators_do_everything_accepted_gets_a_verdict(one_problem, seed):
    everything_gets_its_verdict(one_problem, seed)
