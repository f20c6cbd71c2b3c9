"""The alert about jobs whose runners keep their leases, but finish no test."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q
from django.db.models.functions import Coalesce

from judging.health.alerts import Alert, Kind, Mend, source
from judging.health.job_times import busy_seconds, with_lease
from judging.health.late_jobs import MOST_JOBS, is_of_team, is_over_time
from judging.health.queries import RUNNING_CAP
from judging.health.survey import Survey
from judging.models import Delivery, Lane, Result
from judging.rules.states import JobState
from judging.text import listed, many

QUIET = timedelta(minutes=10)
TIMES_THE_LONGEST = 3
"""A team's quiet job is red once it has taken this many times its problem's longest job."""
STALLED = Kind("stalled", Mend.JOBS, "jobs-fail")


@source("stuck jobs", STALLED)
def of_stalled_jobs(survey: Survey) -> Iterator[Alert]:
    longest: dict[UUID, float | None] = {}
    by_redness: dict[bool, list[Delivery]] = defaultdict(list)
    for lease in _quiet_leases(survey):
        lane = lease.job.lane
        if lane.id not in longest:
            longest[lane.id] = _longest_seconds(lane)
        seconds, known = (survey.now - lease.claimed_at).total_seconds(), longest[lane.id]
        is_unusual = known is not None and seconds >= TIMES_THE_LONGEST * known
        by_redness[is_unusual and is_of_team(lease.job)].append(lease)

    for is_red, leases in by_redness.items():
        names = listed(sorted(lease.runner.name for lease in leases if lease.runner))
        yield Alert(
            STALLED,
            f"{many(len(leases), 'job')} without progress for over ten minutes, on {names}.",
            "If the runner hangs, pause it and return its jobs to the queue.",
            subject="unusual" if is_red else "long",
            red=is_red,
            row=str(leases[0].job_id) if len(leases) == 1 else "",
            filter="state__exact=running",
            concerns=frozenset(lease.job.lane_id for lease in leases),
        )


def _quiet_leases(survey: Survey) -> Iterator[Delivery]:
    """Expired leases, and jobs past their problem's limit, have alerts of their own."""
    since = survey.now - QUIET
    has_old = any(job.claimed_at and job.claimed_at < since for job in survey.running)
    if not has_old and len(survey.running) < RUNNING_CAP:
        return
    held = Delivery.objects.filter(
        ended_at=None,
        job__lease_until__gt=survey.now,
        job__lane__external=False,
    )
    # Only the lease that `give_way` has noted excuses a job: the runner's other workers say nothing about it.
    passing = Delivery.objects.filter(
        Q(ended_at=None) | Q(ended_at__gt=since),
        ~Q(token=OuterRef("token")),
        runner=OuterRef("runner"),
        claimed_at=OuterRef("tested_at"),
    )
    quiet = held.alias(moved_at=Coalesce("tested_at", "claimed_at")).filter(moved_at__lt=since)
    leases = quiet.filter(~Exists(passing)).select_related("job__lane", "runner")
    for lease in leases.order_by("claimed_at")[:MOST_JOBS]:
        if not is_over_time(lease.job, survey.now):
            yield lease


def _longest_seconds(lane: Lane) -> float | None:
    results = Result.objects.filter(
        job__state=JobState.COMPLETED,
        job__lane__problem=lane.problem_id,
        job__lane__problem_type=lane.problem_type,
    )
    longest = with_lease(results).only("props").order_by("-lease")[:MOST_JOBS]
    return max(map(busy_seconds, longest), default=None)
