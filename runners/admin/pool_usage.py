"""Find the runners that serve a pool, and the work that waits in it."""

from collections import defaultdict
from dataclasses import dataclass
from datetime import datetime

from django.db import connection
from django.db.models import Q

from judging.health import queries
from judging.health.runner_states import State
from runners.models import DEFAULT_POOL, Runner, RunnerState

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


@dataclass(slots=True)
class Staff:
    """The runners of a pool, of which a fleet is one. `working` ones take jobs, or start members that do."""

    members: int = 0
    working: int = 0

    def state(self, *, is_needed: bool) -> State:
        words = f"{self.working} of {self.members} working" if self.members else "no runner"
        if self.working:
            return State(words, "good" if self.working == self.members else "warn")
        return State(words, "bad" if is_needed else "off")


def staffs() -> dict[str, Staff]:
    found: dict[str, Staff] = defaultdict(Staff)
    for runner in queries.with_contact(Runner.objects.filter(fleet=None, state=RunnerState.APPROVED)):
        if queries.has_gone(runner):
            continue
        is_present = queries.answers(runner) or runner.can_start(runner.now)
        for pool in runner.pools:
            found[pool].members += 1
            found[pool].working += is_present and runner.paused_at is None and not runner.fault
    return found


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
