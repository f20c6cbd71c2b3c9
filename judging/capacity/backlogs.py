"""Count each pool's waiting jobs, and estimate the wait of a new one."""

from collections import defaultdict
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from django.db import connection

from judging.capacity.place_in_queue import PACE
from judging.capacity.queries import JUDGED_CAP, PRIVATE_LANES, runner_groups
from judging.capacity.runner_states import ready_helpers, working
from judging.capacity.waits import AWAY, ReadGroups, silence_limits
from judging.capacity.why_waiting import ABOUT_RUNNERS
from judging.rules.states import Priority

TOO_LONG, BEARABLE, LONG_WAIT = 300, 180, 600
"""Seconds. A pool is behind once the expected wait is too long, until it is bearable again."""
SHORT_BURST = 40
"""Seconds. A backlog that is younger than this raises no alert, however long it is."""
FALLBACK_AFTER = 60
"""Seconds, as in judging/sql/fallbacks/fallback_jobs.sql."""
FEWEST_VERDICTS = 3
ARRIVALS_WITHIN = timedelta(minutes=3)
MOST_OF_A_BURST = 3
"""Only this many jobs count of a team's burst within a minute, and of the busiest team.

Teams take turns, so the other jobs delay only that team.
"""
_OF_TEAMS = f"coalesce(sum(jobs) - greatest(max(jobs) - {MOST_OF_A_BURST}, 0), 0)::int"

_WAITING = f"""
SELECT p.pool, sum(w.jobs)::int, min(w.since), sum(w.last)::int
FROM (SELECT lane_id, count(*) AS jobs, min(created_at) AS since, count(*) FILTER (WHERE priority > {Priority.PRACTICE:d}) AS last
        FROM judging_job WHERE state = 'queued' GROUP BY lane_id) w
    JOIN judging_lane l ON l.id = w.lane_id, unnest(l.pools) p (pool)
GROUP BY p.pool
"""
# The new job is one of the most urgent lane in which a runner of the pool or its fallback can claim something.
# `confined` gives a second estimate, as in `place_in_queue.waiting`.
_ESTIMATES = f"""
WITH served AS MATERIALIZED (
    SELECT l.id, l.pools, l.external, l.priority, w.needs, w.place, f.fallbacks, causes <> '{{}}' AS is_left
    FROM judging_lane l, judge_waiting_needs(l.id) w, judge_obstacles(l.id, w.needs, %(silent)s, %(connected)s, {AWAY}) causes,
        LATERAL (SELECT array_agg(pool) AS fallbacks FROM judge_fallbacks_for(l.id, w.needs, %(silent)s, %(connected)s)
            WHERE hindrance = '' AND w.priority <= {Priority.PRACTICE:d}
                AND l.pools && ARRAY(SELECT name FROM runners_pool WHERE fallback_id IS NOT NULL)) f
    WHERE l.active AND l.id NOT IN ({PRIVATE_LANES})
        AND (causes = '{{}}' OR causes <@ %(about_runners)s AND f.fallbacks IS NOT NULL)
), firsts AS (
    SELECT DISTINCT ON (pool) pool, pools, external, fallbacks, is_left, least(priority, {Priority.PRACTICE:d}) AS priority
    FROM served, unnest(pools) pool ORDER BY pool, priority, place
)
SELECT mine.pool, mine.fallbacks, mine.is_left, found.* FROM firsts mine, LATERAL (
    SELECT DISTINCT NOT pools <@ mine.pools AS confined FROM judging_lane WHERE pools && mine.pools) scope, LATERAL (
    WITH rivals AS MATERIALIZED (
        SELECT id FROM judging_lane WHERE external = mine.external AND pools && mine.pools AND paused_at IS NULL
            AND (NOT confined OR pools <@ mine.pools)
    ), {PACE}, heads AS (
        SELECT j.lane_id, j.created_at, j.attempt, j.submission_id
        FROM served w JOIN judging_thread t ON t.lane_id = w.id AND t.head_needs = w.needs
            JOIN judging_job j ON j.id = t.head
        WHERE w.external = mine.external AND w.pools && mine.pools AND t.claimable AND t.head_priority <= mine.priority
            AND (NOT confined OR w.pools <@ mine.pools)
        LIMIT {JUDGED_CAP}
    ), teams AS (
        SELECT least(count(*), CASE WHEN max(h.created_at) - min(h.created_at) < interval '1 minute' THEN {MOST_OF_A_BURST} END) AS jobs
        FROM heads h JOIN judging_submission s ON s.id = h.submission_id
        GROUP BY coalesce(CASE WHEN h.attempt = 1 THEN s.author END, s.id)
    ), arrivals AS (
        SELECT count(*) AS jobs FROM judging_job j
        WHERE created_at > %(now)s - %(within)s AND attempt = 1
            AND priority <= mine.priority AND (lane_id IN (SELECT id FROM rivals)) IS TRUE
        GROUP BY (SELECT coalesce(s.author, s.id) FROM judging_submission s WHERE s.id = j.submission_id)
    )
    SELECT pace.runners, pace.took, pace.verdicts,
        (SELECT {_OF_TEAMS} FROM teams) AS ahead,
        (SELECT {_OF_TEAMS} FROM arrivals) AS arrivals,
        (SELECT coalesce(extract(epoch FROM %(now)s - min(created_at)), 0)::float FROM heads WHERE attempt = 1) AS waited,
        ARRAY(SELECT DISTINCT lane_id FROM heads WHERE attempt = 1) AS lanes
    FROM pace) found
"""


@dataclass(frozen=True, slots=True)
class Estimate:
    """The numbers from which a new job's wait follows.

    `runners` work off the jobs `ahead` of it. The latest `verdicts` each `took` this many seconds.
    Submissions of the `lanes` wait for their first verdict, and the oldest has `waited` this many
    seconds.
    """

    runners: float
    took: float
    verdicts: int
    ahead: int
    arrivals: int
    waited: float
    lanes: list[UUID]
    least_wait: int = 0

    @property
    def wait(self) -> float:
        return max(self.ahead * self.took / self.runners if self.ahead else 0, self.least_wait)

    @property
    def load(self) -> float:
        """Return how many runners the arriving jobs would keep busy."""
        return self.arrivals * self.took / ARRIVALS_WITHIN.seconds

    def catch_up(self, more_runners: int = 0) -> float | None:
        """Return the seconds until nothing waits, or None if the backlog grows."""
        spare = self.runners + more_runners - self.load
        return self.ahead * self.took / spare if spare > 0 else None

    def is_behind(self, *, was_behind: bool) -> bool:
        if not self.lanes:
            return False
        if was_behind:
            return self.wait > BEARABLE or self.waited > LONG_WAIT
        # A contest's first verdicts can be unusually slow ones.
        patience = SHORT_BURST if self.verdicts >= FEWEST_VERDICTS else BEARABLE
        return self.wait > TOO_LONG and self.waited > patience


@dataclass(slots=True)
class Backlog:
    """How many jobs wait in a pool, and since when. Only a queue that moves has an `estimate`."""

    jobs: int = 0
    since: datetime | None = None
    going_last: int = 0
    """How many of the jobs are rejudgings or jury solutions. A new job does not wait for them."""
    estimate: Estimate | None = None
    has_claimable: bool = False


def backlogs(now: datetime, read_groups: ReadGroups = runner_groups) -> dict[str, Backlog]:
    """Return the backlogs by pool. A job in several pools counts in each."""
    found: dict[str, Backlog] = defaultdict(Backlog)
    with connection.cursor() as cursor:
        cursor.execute(_WAITING)
        found.update({pool: Backlog(*counted) for pool, *counted in cursor.fetchall()})
        if found:
            times: dict[str, Any] = {"now": now, "within": ARRIVALS_WITHIN, "about_runners": list(map(str, ABOUT_RUNNERS))}
            cursor.execute(_ESTIMATES, times | silence_limits())
            for pool, fallbacks, is_left, *numbers in cursor.fetchall():
                estimate = Estimate(*numbers)
                if is_left or (fallbacks and estimate.runners and estimate.wait > FALLBACK_AFTER):
                    estimate = _with_fallbacks(estimate, fallbacks, read_groups)
                backlog = found[pool]
                backlog.has_claimable = True
                if not estimate.ahead or (estimate.runners and estimate.took):
                    backlog.estimate = max(estimate, backlog.estimate or estimate, key=lambda each: each.wait)
    return found


def _with_fallbacks(estimate: Estimate, fallbacks: list[str], read_groups: ReadGroups) -> Estimate:
    """Add the fallbacks' idle workers to an estimate.

    Workers that stay idle beside old jobs evidently cannot take those jobs, so they do not count.
    """
    helpers = working(group for name in fallbacks for group in ready_helpers(name, read_groups()))
    idle = sum(group.workers for group in helpers if group.sample.granted is None)
    if estimate.runners and estimate.waited > BEARABLE:
        idle = 0
    return replace(estimate, runners=estimate.runners + idle, least_wait=FALLBACK_AFTER)
