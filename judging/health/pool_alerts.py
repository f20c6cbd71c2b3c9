"""The alert about a pool that falls behind, with the runners that could help it."""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from typing import Any

from django.conf import settings
from django.db import connection
from django.urls import reverse_lazy

from config.shared.hooks import StartupHook
from judging.health.alerts import Alert, Kind, Mend
from judging.health.backlogs import ARRIVALS_WITHIN, LONG_WAIT, TOO_LONG, Backlog, Estimate
from judging.health.pools import pool_states
from judging.health.runner_states import by_name, status_of
from judging.health.survey import Survey
from judging.queue.pause_failing import held_back_runners
from judging.text import listed, many, roughly
from runners.models import Pool

RESERVED_POOLS = StartupHook[Callable[[], Iterable[str]]]()
"""Each returns the pools whose runners must not be proposed for other work."""
MOST_PROPOSED = 50
"""Their ids must fit into an address."""

# The kinds of runners that a claim would give four in five of the next jobs, but for their pools, and the memory that this takes.
_ABLE = """
WITH next AS (
    SELECT lane_id, head_needs FROM judging_thread WHERE claimable AND lane_id = ANY (%(lanes)s)
    ORDER BY head_priority, head_place LIMIT 50
), fitting AS (
    SELECT k.kind, judge_least_room(w.lane_id, w.head_needs) AS room, sum(w.jobs) AS jobs
    FROM (SELECT lane_id, head_needs, count(*) AS jobs FROM next GROUP BY 1, 2) w,
        judge_kinds_for(w.lane_id, w.head_needs, p_any_pool => true) k
    WHERE k.fits IN ('yes', 'unread') GROUP BY 1, 2)
SELECT kind, min(room) FROM (SELECT kind, room, sum(jobs) OVER (PARTITION BY kind ORDER BY room) AS jobs FROM fitting) up_to
WHERE jobs >= 0.8 * (SELECT count(*) FROM next) GROUP BY kind
"""


def _still_waiting(pool: str, survey: Survey) -> str:
    backlog = survey.backlogs.get(pool, Backlog())
    return "Jobs still wait there." if backlog.jobs and not backlog.estimate else ""


BEHIND = Kind(
    "behind",
    Mend.POOLS,
    "submissions-wait",
    _still_waiting,
    good_news=lambda pool, _: f"The pool {pool} keeps up again.",
    hidden_by_maintenance=True,
)


def behind_alerts(survey: Survey) -> Iterator[Alert]:
    works = {work.lane: work for work in survey.expected}
    for pool, backlog in survey.backlogs.items():
        estimate = backlog.estimate
        if not estimate or not estimate.is_behind(was_behind=BEHIND.key(pool) in survey.incidents):
            continue
        waiting = [works[lane] for lane in estimate.lanes if lane in works]
        titles = listed(sorted(work.title for work in waiting), most=2)
        gets = 60 * estimate.arrivals / ARRIVALS_WITHIN.seconds
        finishes = 60 * estimate.runners / estimate.took
        alert = Alert(
            BEHIND,
            f"The pool {pool} is behind: a new job waits about {roughly(estimate.wait)}.",
            f"It gets {gets:.1f} jobs a minute and finishes {finishes:.1f}.",
            subject=pool,
            cause=f"That delays {titles}." if titles else "",
            red=not survey.patient_lanes.issuperset(estimate.lanes),
            concerns=frozenset(estimate.lanes),
        )
        yield _with_remedy(alert, pool, estimate, survey)


def _with_remedy(alert: Alert, pool: str, estimate: Estimate, survey: Survey) -> Alert:
    def saying(remedy: str, **changes: Any) -> Alert:
        return replace(alert, remedy=f"{alert.remedy} {remedy}", **changes)

    able = _able_idle_runners(estimate, survey)
    fleets = [runner for runner in able.values() if runner.is_fleet and pool in runner.pools]
    if fleet := _growing_fleet(fleets, estimate, survey):
        return saying(f"The fleet {fleet} is still growing.", red=False)
    alone = estimate.catch_up()
    if alone is not None and estimate.wait <= TOO_LONG:
        return saying(f"It catches up in about {roughly(alone)}.")

    # Runners that were retagged a moment ago have claimed nothing yet, so the estimate lacks them.
    idle = {key: runner for key, runner in able.items() if not runner.is_fleet}
    own = [runner for runner in idle.values() if pool in runner.pools]
    busy = pool_states(survey)[pool].counts["busy"]
    soon = replace(estimate, runners=busy + sum(runner.workers for runner in own))
    if own and soon.catch_up() and soon.wait <= TOO_LONG:
        return saying(f"With its {many(len(own), 'idle runner')} at work, it catches up in about {roughly(soon.catch_up())}.")

    # Enough for what arrives, and to work off the backlog in ten minutes.
    wanted = estimate.load + estimate.ahead * estimate.took / LONG_WAIT
    lacking = max(math.ceil(wanted - estimate.runners), 1)
    donor, workers = _spare_runners(pool, idle, lacking, survey)
    row = Pool.objects.filter(name=pool).first()
    if not workers or row is None:
        return saying(f"No other runner is free for this work. It needs {many(lacking, 'more runner')}.")

    helped = estimate.catch_up(workers.total())
    outcome = f"still need {lacking - workers.total()} more"
    if helped is not None:
        outcome = f"catch up in about {roughly(helped)}"
    all_fleets = by_name(group for group in survey.groups if group.sample.is_fleet)
    whole = [f"the fleet {runner.name}" for key, runner in all_fleets.items() if key in workers]

    def named(noun: str) -> str:
        singles = len(workers) - len(whole)
        return listed([many(singles, noun), *whole] if singles else whole)

    chosen = {"add": sorted(workers)}
    return saying(
        f"With {named('idle runner')} of {donor}, it would {outcome}.",
        button=f"Add {named('runner')} to {pool}",
        permission="runners.retag_runner",
        dialog=reverse_lazy("admin:runners_pool_retag_runners", args=[row.pk], query=chosen),
    )


def _growing_fleet(fleets: list[Any], estimate: Estimate, survey: Survey) -> str:
    """Return a fleet with room that has just grown, or has had no time to."""
    patience = settings.LIMITS.fleet_start.total_seconds()
    for fleet in fleets:
        unchanged_for = (survey.now - (fleet.joined_at or fleet.registered_at)).total_seconds()
        has_time = min(unchanged_for, estimate.waited) < patience and estimate.waited < LONG_WAIT
        if has_time and fleet.members_answering < fleet.max_members:
            return fleet.name
    return ""


def _able_idle_runners(estimate: Estimate, survey: Survey) -> dict[str, Any]:
    """Return their ids by name, each with its group's sample."""
    with connection.cursor() as cursor:
        cursor.execute(_ABLE, {"lanes": estimate.lanes})
        rooms = dict(cursor.fetchall())
    idle = [group for group in survey.groups if status_of(group.sample) == "idle" and group.sample.kind in rooms]
    able = by_name(group.with_room(rooms[group.sample.kind]) for group in idle)
    for held_back in held_back_runners():
        able.pop(str(held_back), None)
    return able


def _spare_runners(pool: str, idle: dict[str, Any], lacking: int, survey: Survey) -> tuple[str, Counter[str]]:
    """Return the pool that can best spare runners, and their workers by the runner or fleet to retag."""
    barred = {pool}.union(*(find() for find in RESERVED_POOLS))
    free = {key: runner for key, runner in idle.items() if barred.isdisjoint(runner.pools)}
    in_use = {name for work in survey.expected for name in work.pools}
    offers: dict[str, Counter[str]] = defaultdict(Counter)
    for key, runner in free.items():
        for donor in sorted(runner.pools):
            # A pool with a contest of its own gives no more than is lacking.
            is_enough = donor in in_use and offers[donor].total() >= lacking
            if not is_enough and len(offers[donor]) < MOST_PROPOSED:
                offers[donor][str(runner.fleet_id or key)] += runner.workers

    def merit(donor: str) -> tuple[bool, bool, int]:
        workers = offers[donor].total()
        return workers > 0, donor not in in_use, workers

    best = max(offers, key=merit, default="")
    return best, offers[best]
