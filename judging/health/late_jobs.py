"""The alerts about teams' jobs that take longer than their problem allows, or were cancelled for that."""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.db.models import F, OuterRef, QuerySet, Subquery

from judging.health.alerts import Alert, Mend
from judging.health.queue_alerts import FRESH
from judging.models import Delivery, Job
from judging.models.submissions import PRIVATE_WORK
from judging.rules.failures import OVER_LIMIT
from judging.rules.states import JobState, Priority
from judging.text import listed, many
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE

MOST_JOBS = 100


def late_job_alerts(running: Sequence[Job], now: datetime) -> Iterator[Alert]:
    late = [job.runner.name for job in running if job.runner and is_of_team(job) and is_over_time(job, now)]
    if late:
        yield Alert(
            "late running",
            f"{many(len(late), 'submission')} taking longer than the problem allows, on {listed(sorted(set(late)))}.",
            "If the runner hangs, pause it and return its jobs to the queue.",
            Mend.JOBS,
            filter="state__exact=running",
        )
    cancelled = [job.runner_name or "a forgotten runner" for job in _cancelled(now) if is_of_team(job)]
    if cancelled:
        yield Alert(
            "late cancelled",
            f"{many(len(cancelled), 'submission')} cancelled for taking too long, on {listed(sorted(set(cancelled)))}.",
            "Check the runner and the problem's longest run, then rejudge.",
            Mend.JOBS,
            filter="state__exact=cancelled",
        )


def is_of_team(job: Job) -> bool:
    return job.priority != Priority.JURY and job.lane.problem_type not in {*PRIVATE_WORK, GENERATING_TYPE}


def is_over_time(job: Job, now: datetime) -> bool:
    limit = timedelta(seconds=settings.LIMITS.hard_limit(job.timeout))
    return job.claimed_at is not None and job.claimed_at + limit < now


def _cancelled(now: datetime) -> QuerySet[Any]:
    """Return the jobs that the clock cancelled lately, and whose submissions have had no attempt since."""
    jobs = Job.objects.filter(state=JobState.CANCELLED, finished_at__gt=now - FRESH, reason__startswith=OVER_LIMIT)
    last = jobs.filter(attempt=F("submission__attempts"), submission__deleted_at=None)
    lease = Delivery.objects.filter(job=OuterRef("id"), fence=OuterRef("fence"))
    return last.annotate(runner_name=Subquery(lease.values("runner__name")[:1])).select_related("lane")[:MOST_JOBS]
