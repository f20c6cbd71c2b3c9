"""Find a job's place in the queue and its expected wait, or why no runner can claim it."""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from config.shared.database import prepared_cursor
from judging.capacity.fallbacks import help_with_jobs, is_helped
from judging.capacity.queries import PRIVATE_LANES
from judging.capacity.why_waiting import ABOUT_RUNNERS, STEPPED_OVER, Obstacle
from judging.capacity.work import silence_limits
from judging.models import Job
from judging.rules.states import Priority

MOST_AHEAD = 1000
"""At most this many earlier jobs are counted, because each costs the database a few pages."""

LATEST_VERDICTS = 100
LATELY_SECONDS = 120

# How fast the lanes in `rivals` are served. The jury's long jobs give way, so they are no measure of that.
# Runners that also serve other pools come and go, so at least as many count as were at work lately, on average.
PACE = f"""
held AS (
    SELECT j.claimed_at, j.priority <> {Priority.JURY:d} AS is_of_team FROM judging_job j
    WHERE j.state = 'running' AND j.lane_id IN (SELECT id FROM rivals)
), latest AS (
    SELECT d.claimed_at, d.ended_at FROM (
        SELECT j.id, j.fence FROM judging_job j
        WHERE j.finished_at > (SELECT judge_now()) - interval '1 hour' AND j.state = 'completed'
            -- IS TRUE makes the planner hash the lanes. It would otherwise read them again for each job.
            AND (j.lane_id IN (SELECT id FROM rivals)) IS TRUE
            AND j.priority <> {Priority.JURY:d} AND j.lane_id NOT IN ({PRIVATE_LANES})
        ORDER BY j.finished_at DESC LIMIT {LATEST_VERDICTS}) j,
        LATERAL (SELECT claimed_at, ended_at FROM judging_delivery WHERE job_id = j.id AND fence = j.fence OFFSET 0) d
), lately AS (
    SELECT extract(epoch FROM sum(ended_at - greatest(claimed_at, since)))::float / {LATELY_SECONDS} AS runners
    FROM (SELECT judge_now() - interval '{LATELY_SECONDS} seconds' AS since OFFSET 0) s,
        (TABLE latest UNION ALL SELECT claimed_at, (SELECT judge_now()) FROM held WHERE is_of_team) leases
    WHERE ended_at > since
), pace AS (
    SELECT coalesce(extract(epoch FROM avg(ended_at - claimed_at)), 0)::float AS took, count(*) AS verdicts, greatest(
        (SELECT greatest(count(*) FILTER (WHERE is_of_team), least(count(*), 1)) FROM held),
        (SELECT greatest(runners, 1) FROM lately WHERE runners > 0)) AS runners
    FROM latest
)"""

# What competes for the same runners: lanes that have a pool in common. Of each thread only its next job is counted, which the
# index of claims has in order. While the whole line stands still, the jobs with the same obstacles will go first.
#
# Each other event can get a turn before this job, and one before each earlier job of its own event.
# The runs of a submission's own event wait behind it. judging/sql/__init__.py explains the BETWEEN.
_CAN_GO = "t.claimable AND t.lane_id IN (SELECT id FROM rivals) AND (t.lane_id, t.head_needs) NOT IN (SELECT lane, needs FROM blocked)"
_PLACE = f"""
WITH own AS MATERIALIZED (
    SELECT judge_obstacles_of(%(job)s, %(silent)s, %(connected)s) AS causes, judge_turn_of(l.problem_type, l.event) AS turn
    FROM judging_lane l WHERE l.id = %(lane)s
), rivals AS MATERIALIZED (
    SELECT o.id, o.active, o.event, judge_turn_of(o.problem_type, o.event) AS turn, NOT o.pools <@ mine.pools AS has_other_pools
    FROM judging_lane o, judging_lane mine
    WHERE mine.id = %(lane)s AND o.external = mine.external AND o.pools && mine.pools AND (o.paused_at IS NULL OR o.id = mine.id)
        AND (NOT %(confined)s OR o.pools <@ mine.pools)
), earlier AS MATERIALIZED (
    SELECT r.id AS lane, r.turn, w.needs FROM own, rivals r, judge_waiting_needs(r.id) w
    WHERE r.active AND (w.priority < %(priority)s OR w.priority = %(priority)s AND (r.turn <> own.turn OR w.place < %(place)s))
), blocked AS MATERIALIZED (
    SELECT e.lane, e.needs FROM earlier e, own WHERE NOT judge_obstacles(e.lane, e.needs, %(silent)s, %(connected)s) <@ own.causes
), more_urgent AS (
    SELECT FROM judging_thread t WHERE {_CAN_GO} AND t.head_priority < %(priority)s LIMIT {MOST_AHEAD}
), of_own_event AS (
    SELECT FROM judging_thread t
    WHERE {_CAN_GO} AND t.head_priority = %(priority)s AND t.head_turn = (SELECT turn FROM own) AND t.head_place < %(place)s
    LIMIT {MOST_AHEAD}
), of_other_events AS (
    SELECT FROM (SELECT DISTINCT e.turn FROM earlier e, own WHERE e.turn <> own.turn) other, LATERAL (
        SELECT FROM judging_thread t
        WHERE {_CAN_GO} AND t.head_priority = %(priority)s AND t.head_turn BETWEEN other.turn AND other.turn
            AND t.lane_id NOT IN (SELECT r.id FROM rivals r, own WHERE r.event = own.turn)
        ORDER BY t.head_turn, t.head_place LIMIT (SELECT count(*) + 1 FROM of_own_event)) turns
    LIMIT {MOST_AHEAD}
), {{pace}}
SELECT own.causes,
    least((SELECT count(*) FROM more_urgent) + (SELECT count(*) FROM of_own_event), {MOST_AHEAD}),
    (SELECT count(*) FROM of_other_events),
    pace.runners, pace.took, (SELECT bool_or(has_other_pools) FROM rivals)
FROM own, pace
"""
_NO_PACE = "pace AS (SELECT 0 AS runners, 0 AS took)"
_OBSTACLES = "SELECT job, judge_obstacles_of(job, %(silent)s, %(connected)s) FROM unnest(%(jobs)s::uuid[]) job"


@dataclass(frozen=True, slots=True)
class Waiting:
    """A job's place in line, where 1 is its event's next, and the seconds until its verdict.

    The place also counts all more urgent jobs. The seconds also allow for other events' turns.

    With an `obstacle`, no runner can claim the job now, and there is no estimate. If claims skip
    the job, it has no place either. A job that only a fallback will take has none of the three.
    """

    place: int | None
    seconds: int | None
    obstacle: Obstacle | None = None

    @property
    def exact_place(self) -> int | None:
        """Return None if more jobs are ahead than were counted."""
        return self.place if self.place and self.place <= MOST_AHEAD else None


def waiting(job: Job) -> Waiting:
    """Return a queued job's present place. Urgent jobs can still overtake it."""
    found, has_other_pools = _among_rivals(job, confined=False)
    if found.seconds and has_other_pools:
        # The runners of a rival's other pools do nothing for the work that is confined to this job's.
        confined, _ = _among_rivals(job, confined=True)
        return Waiting(found.place, max(found.seconds, confined.seconds or 0))
    return found


def _among_rivals(job: Job, *, confined: bool, pace: str = PACE) -> tuple[Waiting, bool]:
    values: dict[str, Any] = {"job": job.id, "lane": job.lane_id, "priority": job.priority, "place": job.place}
    with prepared_cursor() as cursor:
        cursor.execute(_PLACE.format(pace=pace), {**values, **silence_limits(), "confined": confined})
        causes, ahead, of_other_events, runners, took, has_other_pools = cursor.fetchone()
    if causes and _left_to_fallback({job.id: causes}):
        return Waiting(None, None), has_other_pools
    if causes:
        place = ahead + 1 if STEPPED_OVER.isdisjoint(causes) else None
        return Waiting(place, None, Obstacle(causes[0])), has_other_pools
    rounds = 1 + (ahead + of_other_events) / runners if runners else 0
    return Waiting(ahead + 1, math.ceil(rounds * took) if rounds and took else None), has_other_pools


def _left_to_fallback(stopped: Mapping[UUID, Sequence[str]]) -> set[UUID]:
    """Return the stopped jobs that a fallback will take."""
    lacking_runners = [job for job, causes in stopped.items() if ABOUT_RUNNERS.issuperset(causes)]
    return {job for job, helps in help_with_jobs(lacking_runners).items() if is_helped(helps)}


def obstacles_of(jobs: list[UUID]) -> dict[UUID, list[Obstacle]]:
    """Return the obstacles of those waiting jobs that no runner can claim."""
    with prepared_cursor() as cursor:
        cursor.execute(_OBSTACLES, {"jobs": jobs, **silence_limits()})
        return {job: list(map(Obstacle, causes)) for job, causes in cursor.fetchall() if causes}


def waiting_of(jobs: Iterable[Job]) -> dict[UUID, Waiting]:
    """Return the obstacles of a team's queued jobs, and the place of the first job that has none.

    Only one place is computed, because each costs a query and a team can have a hundred jobs.
    The seconds are left out.
    """
    in_order = sorted(jobs, key=lambda job: (job.priority, job.place))
    # The query for a place finds that job's obstacles too.
    stopped = obstacles_of([job.id for job in in_order]) if len(in_order) > 1 else {}
    helped = _left_to_fallback(stopped)
    found = {}
    for job_id, causes in stopped.items():
        obstacle = None if job_id in helped else causes[0]
        found[job_id] = Waiting(None, None, obstacle)
    if first := next((job for job in in_order if job.id not in found), None):
        found[first.id], _ = _among_rivals(first, confined=False, pace=_NO_PACE)
    return found
