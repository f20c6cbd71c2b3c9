"""The one list of what is wrong. Health, the mark, `doctor`, the metrics and messages all read it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from django.db.models import Count, Max, Min

from config.shared.database import database_now
from judging.health import blame, queries, receivers, waits
from judging.health.alerts import ALERTS, Alert, Mend
from judging.health.late_jobs import is_of_team, is_over_time, late_job_alerts
from judging.health.queue_alerts import AuditFacts, Facts, GivenUp, queue_alerts
from judging.health.runner_alerts import runner_alerts
from judging.health.work_alerts import work_alerts
from judging.ledger.audit import shown
from judging.models import Incident, Installation, Job

MOST_PROBLEMS = 10
_THREAD = re.compile(r"\bthread ([0-9a-f-]{36}), record")


def current_alerts(heaps: Sequence[waits.Heap] | None = None) -> list[Alert]:
    """Return all alerts, the gravest first. Pass the `heaps` if they were read already."""
    now = database_now()
    installation = Installation.read()
    waiting = waits.heaps() if heaps is None else heaps
    running = queries.running()
    found = [
        *work_alerts(waiting, level=installation.level, now=now),
        *runner_alerts(now),
        *late_job_alerts(running, now),
        *queue_alerts(_facts(installation, running, now)),
        *_of_receivers(),
    ]
    for find in ALERTS:
        found += find(now)
    began = dict(Incident.objects.values_list("key", "began_at"))
    dated = [replace(alert, since=alert.since or began.get(alert.key, now)) for alert in found]
    return sorted(dated, key=lambda alert: (not alert.red, not alert.stops_contest))


def is_a_contest_stopped() -> bool:
    """Return True if a running contest cannot be judged. Only the alerts about work can say so."""
    level = Installation.read().level
    alerts = work_alerts(waits.heaps(), level=level, now=database_now())
    return any(alert.stops_contest for alert in alerts)


def _facts(installation: Installation, running: Sequence[Job], now: datetime) -> Facts:
    # A submission with a wrong language or none is its team's to mend. A broken package is not.
    faults = queries.given_up().exclude(result__infrastructure_failure=False, result__failure_reason__contains="language")
    by_problem = faults.order_by("lane__problem__slug").values_list("lane__problem__slug")
    given_up = by_problem.annotate(jobs=Count("*"), first_at=Min("finished_at"), last_at=Max("finished_at"))
    return Facts(
        now=now,
        last_sweep_at=installation.last_sweep_at,
        audit=_audit_facts(),
        pending=queries.pending_runners(),
        overdue=sum(_is_overdue(job, now) for job in running),
        overtime=sum(is_over_time(job, now) and not is_of_team(job) for job in running),
        given_up=tuple(GivenUp(*row) for row in given_up[:MOST_PROBLEMS]),
        blame=blame.lately(),
    )


def _is_overdue(job: Job, now: datetime) -> bool:
    return job.lease_until is not None and job.lease_until <= now


def _audit_facts() -> AuditFacts:
    audits = shown()
    words = audits.diverged.words if audits.diverged else ""
    # A new site's first audit is not late yet.
    at = audits.newest.at if audits.newest else _first_verdict_at()
    thread = next(iter(_THREAD.findall(words)), "")
    return AuditFacts(at, audits.behind, words, thread)


def _first_verdict_at() -> datetime | None:
    return Job.objects.aggregate(first=Min("finished_at"))["first"]


def _of_receivers() -> Iterator[Alert]:
    for address, receiver in receivers.with_rows():
        if receiver.failing_since is not None:
            yield Alert(
                f"receiver {address.digest}",
                f"Alerts do not reach address {address.number} of ASSIZE_ALERT_URLS.",
                "Check the address and its service, then send a test.",
                Mend.HEALTH,
                red=False,
                since=receiver.failing_since,
            )
