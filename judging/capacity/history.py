"""Backlog, verdicts and their times over a period, by pool. They are read from the jobs' own rows."""

from collections import defaultdict
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from django.db import connection

from judging.capacity.queries import JUDGED_CAP, PRIVATE_LANES
from judging.rules.states import Priority

STEPS, SLICES = 60, 300
MOST_READ = 10_000
ALL_POOLS = ""

# The index counts the jobs that ended in each slice of time. Of too many, only the first of each slice are read, and
# their weight stands for the rest. A job adds its weight to the backlog when it is made, and takes it away at its end.
_STEPS = f"""
WITH slices AS MATERIALIZED (
    SELECT at, (SELECT count(*) FROM judging_job WHERE finished_at > at AND finished_at <= at + %(slice)s) AS jobs
    FROM generate_series(%(since)s, %(now)s - %(slice)s, %(slice)s) at
), shares AS (
    SELECT at, jobs, ceil(jobs * least(%(most)s / sum(jobs) OVER (), 1))::int AS read FROM slices WHERE jobs > 0
), jobs AS (
    SELECT j.*, s.jobs::float / s.read AS weight FROM shares s, LATERAL (
        SELECT lane_id, priority, state, created_at, finished_at FROM judging_job
        WHERE finished_at > s.at ORDER BY finished_at LIMIT s.read) j
    UNION ALL (SELECT lane_id, priority, state, created_at, NULL, 1 FROM judging_job
        WHERE state IN ('queued', 'running') LIMIT {JUDGED_CAP})
), events AS (
    SELECT l.pools, e.change, e.ending, date_part('epoch', e.at - j.created_at) AS took,
        greatest(date_part('epoch', e.at - %(since)s), 0) / %(step)s AS step
    FROM jobs j JOIN judging_lane l ON l.id = j.lane_id,
        LATERAL (VALUES (j.created_at, j.weight, ''), (j.finished_at, -j.weight, j.state)) e (at, change, ending)
    WHERE e.at < %(now)s AND j.priority <> {Priority.JURY:d} AND j.lane_id NOT IN ({PRIVATE_LANES})
)
SELECT pool COLLATE "C", floor(step)::int, sum(change), sum(change * (floor(step) + 1 - step)),
    coalesce(-sum(change) FILTER (WHERE ending = 'completed'), 0), coalesce(-sum(change) FILTER (WHERE ending = 'failed'), 0),
    percentile_cont(0.5) WITHIN GROUP (ORDER BY took) FILTER (WHERE ending = 'completed'), max(abs(change)) > 1
FROM events, unnest(array_append(pools, '{ALL_POOLS}')) pool GROUP BY 1, 2
"""


@dataclass(slots=True)
class History:
    """A value for each step: the mean backlog, the verdicts a minute, and their median seconds."""

    backlog: list[float] = field(default_factory=lambda: [0] * STEPS)
    verdicts: list[float] = field(default_factory=lambda: [0] * STEPS)
    times: list[float | None] = field(default_factory=lambda: [None] * STEPS)
    judged: float = 0
    failed: float = 0
    is_sampled: bool = False


def histories(period: timedelta, now: datetime) -> dict[str, History]:
    """Return the history of each pool that had jobs, and of ALL_POOLS.

    The jury's programs and private work are left out.
    """
    seconds = period.total_seconds() / STEPS
    times: dict[str, Any] = {"since": now - period, "now": now, "slice": period / SLICES, "step": seconds}
    found: dict[str, History] = defaultdict(History)
    with connection.cursor() as cursor:
        cursor.execute(_STEPS, times | {"most": MOST_READ})
        for pool, step, change, mean_change, judged, failed, median, is_sampled in cursor.fetchall():
            history = found[pool]
            history.backlog[step] += mean_change
            for later in range(step + 1, STEPS):
                history.backlog[later] += change
            history.verdicts[step] = 60 * judged / seconds
            history.times[step] = median
            history.judged += judged
            history.failed += failed
            history.is_sampled |= is_sampled
    return dict(found)
