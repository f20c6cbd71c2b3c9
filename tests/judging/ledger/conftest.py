"""The queue's small hall, some history in it, and the means to damage what the triggers protect."""

from dataclasses import dataclass

import pytest

from judging.models import Job, Thread
from tests.support.queue import ACCEPTED, BROKEN, Hall, claimed, release, renew, report

__all__ = ["Hall"]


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
def past(hall, box_1, box_2) -> Past:
    jobs = []
    judged = hall.submit(key="k1", scope="s")
    release(claimed(box_1))
    held = claimed(box_2)
    renew(held, 700)
    report(held, ACCEPTED)
    jobs.append(judged.job)
    jobs.append(hall.submit().job)
    for _ in range(5):
        report(claimed(box_1), BROKEN)
    jobs.append(hall.submit().job)
    claimed(box_1)
    waiting = hall.submit()
    jobs.append(hall.rejudge(waiting.submission))
    return Past(*(Job.objects.get(id=job) for job in jobs))
