"""What a runner's row shows: its state, its speed, and how often it has brought no verdict."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.conf import settings
from django.db import connection
from django.db.models import Min

from config.shared.database import Clock
from judging.admin.pool_rows import add_jobs
from judging.capacity import UNEQUAL_SPEED, Survey, state_of
from runners.models import Runner, RunnerState

RECENT = 200

# Bounded by the index on (runner, claimed_at): a machine that judged a million jobs is read no further back.
_RECORDS = f"""
SELECT r.id, count(d.job_id), count(*) FILTER (WHERE judge_is_fault(d.failure)),
    count(*) FILTER (WHERE d.failure <> '' AND d.ending = 'expired'),
    avg(extract(epoch FROM d.ended_at - d.claimed_at)::float) FILTER (WHERE d.ending = 'reported' AND d.failure = '')
FROM unnest(%s::uuid[]) r (id) LEFT JOIN LATERAL (
    SELECT o.job_id, o.failure, o.ending, o.ended_at, o.claimed_at FROM judging_delivery o
    WHERE o.runner_id = r.id AND o.ended_at IS NOT NULL ORDER BY o.claimed_at DESC LIMIT {RECENT}) d ON true
GROUP BY r.id
"""


@dataclass(frozen=True, slots=True)
class Performance:
    """`failed` of its last `leases` brought no verdict, the `expired` ones among them. `blame.py` says whose fault that was.

    `seconds` is the mean time to a report. `speed` is a share of the fastest connected runner's.
    """

    leases: int
    failed: int
    expired: int
    seconds: float | None
    speed: float | None

    @property
    def percent(self) -> int | None:
        return None if self.speed is None else round(100 * self.speed)

    @property
    def is_slow(self) -> bool:
        return self.speed is not None and self.speed <= 1 / UNEQUAL_SPEED


def add_standing(runners: Sequence[Any]) -> None:
    """Give runners that were read `with_contact` their `standing`, `job` and `performance`, in a few queries."""
    add_jobs(runners)
    with connection.cursor() as cursor:
        cursor.execute(_RECORDS, [[runner.id for runner in runners]])
        records = {runner: record for runner, *record in cursor.fetchall()}
    least_ms = _least_ms() if any(runner.speed_ms for runner in runners) else None
    for runner in runners:
        leases, failed, expired, seconds = records[runner.id]
        speed = None
        if runner.speed_ms and least_ms and runner.state != RunnerState.REVOKED:
            # A runner that is away or pending can be faster than all connected ones.
            speed = min(1, least_ms / runner.speed_ms)
        runner.standing = state_of(runner)
        runner.performance = Performance(leases, failed, expired, seconds, speed)
    if any(runner.granted is not None for runner in runners):
        Survey().mark_stalled(runners)


def _least_ms() -> float | None:
    seen_since = Clock() - settings.LIMITS.connected_within
    connected = Runner.objects.filter(state=RunnerState.APPROVED, last_seen_at__gt=seen_since)
    return connected.aggregate(least=Min("speed_ms"))["least"]
