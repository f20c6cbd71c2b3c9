"""The queue's small hall, some history in it, and the means to damage what the triggers protect."""

from dataclasses import dataclass

import pytest

from judging.models import Job, Thread
from tests.support.jobs.queue import ACCEPTED, BROKEN, OneProblem, claimed, release, renew, report

__all__ = ["OneProblem"]


@dataclass(frozen=True, slots=True)
class Past:
    """Jobs with a history: judged on the second delivery, given up, running now, waiting now."""

    judged: Job
    failed: Job
    running: Job
    waiting: Job

    def thread(self, job: Job) -> Thread:
        return Thread.objects.get(id=job.thread_id)


@pytest.fixture
def past(one_problem, box_1, box_2) -> Past:
    jobs = []
    judged = one_problem.submit(key="k1", scope="s")
    release(claimed(box_1))
    held = claimed(box_2)
    renew(held, 700)
    report(held, ACCEPTED)
    jobs.append(judged.job)
    jobs.append(one_problem.submit().job)
    for _ in range(5):
        report(claimed(box_1), BROKEN)
    jobs.append(one_problem.submit().job)
    claimed(box_1)
    waiting = one_problem.submit()
    jobs.append(one_problem.rejudge(waiting.submission))
    return Past(*(Job.objects.get(id=job) for job in jobs))
