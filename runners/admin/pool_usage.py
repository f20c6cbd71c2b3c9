"""Find the runners that serve a pool, and the work that waits in it."""

from collections import Counter
from dataclasses import dataclass
from datetime import datetime

from django.db import connection
from django.db.models import Q

from runners.models import DEFAULT_POOL, Runner, RunnerState, pools_of

_BACKLOGS = """
SELECT p.pool, sum(w.jobs)::int, min(w.since)
FROM (SELECT lane_id, count(*) AS jobs, min(created_at) AS since FROM judging_job WHERE state = 'queued' GROUP BY lane_id) w
    JOIN judging_lane l ON l.id = w.lane_id, unnest(l.pools) p (pool)
GROUP BY p.pool
"""


def serves(pool: str) -> Q:
    """Return the condition that a runner is in a pool."""
    named = Q(tags__contains=[pool])
    return named | Q(tags=[]) if pool == DEFAULT_POOL else named


def members() -> Counter[str]:
    """Return how many runners serve each pool. A fleet counts as one."""
    tagged = Runner.objects.filter(fleet=None).exclude(state=RunnerState.REVOKED).values_list("tags", flat=True)
    return Counter(pool for tags in tagged for pool in pools_of(tags))


@dataclass(frozen=True, slots=True)
class Backlog:
    """The jobs that wait in a pool: how many, and when the oldest was made."""

    jobs: int = 0
    since: datetime | None = None


def backlogs() -> dict[str, Backlog]:
    """Return the waiting jobs by pool. A job in several pools counts in each."""
    with connection.cursor() as cursor:
        cursor.execute(_BACKLOGS)
        return {pool: Backlog(jobs, since) for pool, jobs, since in cursor.fetchall()}
