"""Seeded contests of five hours, with unequal jobs, a rush at each end, and runners that two pools share.

Jobs are served as they come. The product's own SQL reads the pace, from rows that stand in for its tables.
"""

import heapq
import random
from collections import deque
from dataclasses import dataclass

import pytest
from django.db import connection

from judging.capacity.backlogs import BEARABLE, SHORT_BURST, Estimate
from judging.capacity.place_in_queue import LATEST_VERDICTS, PACE

pytestmark = pytest.mark.django_db
LENGTH, LOOK_EVERY = 18_000, 60
READ = f"""
WITH rivals AS (SELECT gen_random_uuid() AS id), clock AS MATERIALIZED (SELECT judge_now() AS now), leases AS (
    SELECT id, now + began * interval '1 s' AS claimed_at, now + ended * interval '1 s' AS ended_at, ended > 0 AS is_held
    FROM clock, unnest(%s::float[], %s::float[]) WITH ORDINALITY u (began, ended, id)
), judging_job AS (
    SELECT id, 1 AS fence, 1 AS priority, (TABLE rivals) AS lane_id, claimed_at, ended_at AS finished_at,
        CASE WHEN is_held THEN 'running' ELSE 'completed' END AS state FROM leases
), judging_delivery AS (SELECT id AS job_id, 1 AS fence, claimed_at, ended_at FROM leases), {PACE}
SELECT runners, took, verdicts FROM pace
"""


@dataclass
class Job:
    sent: float
    length: float
    began: float = 0


def arrivals(chance, runners):
    problems = [chance.uniform(3, 40) for _ in range(10)]
    rate = chance.uniform(0.6, 0.95) * runners * len(problems) / sum(problems)
    now = 0
    while now < LENGTH:
        now += chance.expovariate(rate * (0.9 if 1800 < now < LENGTH - 2700 else 1.4))
        yield Job(now, chance.choice(problems) * chance.uniform(0.1, 1.9))


def play(seed):
    """Return the jobs of each pool."""
    chance = random.Random(seed)
    runners = ["a"] * chance.randint(2, 6) + ["b"] * chance.randint(1, 4) + ["ab"] * chance.randint(1, 4)
    jobs = {pool: list(arrivals(chance, sum(1 / len(tags) for tags in runners if pool in tags))) for pool in "ab"}
    left = {pool: deque(found) for pool, found in jobs.items()}
    free = sorted((0, tags) for tags in runners)
    while free:
        now, tags = heapq.heappop(free)
        line = min((left[pool] for pool in tags if left[pool]), key=lambda line: line[0].sent, default=None)
        if line and line[0].sent > now:
            heapq.heappush(free, (line[0].sent, tags))
        elif line:
            job = line.popleft()
            job.began = now
            heapq.heappush(free, (now + job.length, tags))
    return jobs.values()


def looks(jobs):
    """Yield a job of every minute with a queue, the jobs before it, and the estimate at its arrival."""
    begun = looked_at = 0
    for place, job in enumerate(jobs):
        while begun < place and jobs[begun].began <= job.sent:
            begun += 1
        ahead = jobs[begun:place]
        # A shorter queue has neither a long wait nor an alert.
        if not ahead or job.began - ahead[0].sent < SHORT_BURST or job.sent < looked_at + LOOK_EVERY:
            continue
        looked_at = job.sent
        leases = jobs[:begun][-LATEST_VERDICTS - 10 :]
        starts = [lease.began - job.sent for lease in leases]
        ends = [lease.began + lease.length - job.sent for lease in leases]
        with connection.cursor() as cursor:
            cursor.execute(READ, [starts, ends])
            yield job, ahead, Estimate(*cursor.fetchone(), len(ahead), 0, job.sent - ahead[0].sent, ["a lane"])


@pytest.mark.exhaustive
def test_the_estimate_is_close_and_false_alarms_are_rare():
    connection.cursor().execute("SET LOCAL enable_nestloop = off; SET LOCAL jit = off")
    close, alarmed, falsely = [], set(), set()
    for seed in range(20):
        for jobs in play(seed):
            for job, ahead, estimate in looks(jobs):
                wait = job.began - job.sent
                if wait > 120:
                    close.append(1 / 1.5 <= estimate.wait / wait <= 1.5)
                if estimate.is_behind(was_behind=False):
                    alarmed.add(seed)
                    if max(each.began - each.sent for each in [*ahead, job]) < BEARABLE:
                        falsely.add(seed)

    assert len(close) > 1000
    assert sum(close) / len(close) >= 0.9
    assert len(alarmed) >= 10
    assert len(falsely) <= 1
