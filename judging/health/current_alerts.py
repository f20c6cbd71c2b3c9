"""The one list of what is wrong. Health, the overviews, `doctor`, the metrics and messages all read it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from django.db.models import Min

from config.shared.database import database_now
from judging.health import blame, queries, receivers, server_alerts, waits
from judging.health.alerts import ALERTS, Alert, Mend
from judging.health.coverage import ExpectedWork, covers_of, expected_work
from judging.health.given_up import given_up_lately
from judging.health.late_jobs import holding_alerts, is_of_team, is_over_time, late_job_alerts
from judging.health.queue_alerts import AuditFacts, Facts, queue_alerts
from judging.health.recent import Recent
from judging.health.runner_alerts import runner_alerts
from judging.health.work_alerts import maintenance_alert, work_alerts
from judging.ledger.audit import shown
from judging.models import Incident, Installation, Job, Maintenance

_THREAD = re.compile(r"\bthread ([0-9a-f-]{36}), record")


def current_alerts(heaps: Sequence[waits.Heap] | None = None) -> list[Alert]:
    """Return all alerts, the gravest first. Pass the `heaps` if they were read already."""
    now = database_now()
    installation = Installation.read()
    incidents = Incident.objects.in_bulk()
    expected = expected_work()
    running = queries.running()

    # While no server answers, every runner seems dead.
    found = list(server_alerts.no_server(installation, now))
    found = found or _of_judging(installation, expected, heaps, now)
    found += [
        *late_job_alerts(running, now),
        *queue_alerts(_facts(installation, expected, running, now)),
        *server_alerts.of_machines(incidents),
        *_of_receivers(),
    ]
    for find in ALERTS:
        found += find(now)

    began = {key: incident.began_at for key, incident in incidents.items()}
    dated = [alert if alert.since else replace(alert, since=began.get(alert.key, now)) for alert in found]
    return sorted(dated, key=lambda alert: (not alert.red, not alert.stops_contest))


RECENT_ALERTS = Recent(current_alerts)


def _of_judging(
    installation: Installation, expected: Sequence[ExpectedWork], heaps: Sequence[waits.Heap] | None, now: datetime
) -> list[Alert]:
    covers = covers_of(expected)
    if installation.level != Maintenance.OPEN:
        return [maintenance_alert(installation.level, expected), *runner_alerts(covers, now)]
    waiting = waits.heaps() if heaps is None else heaps
    return [*work_alerts(expected, covers, waiting, now), *holding_alerts(waiting, now), *runner_alerts(covers, now)]


def _facts(installation: Installation, expected: Sequence[ExpectedWork], running: Sequence[Job], now: datetime) -> Facts:
    return Facts(
        now=now,
        last_sweep_at=installation.last_sweep_at,
        audit=_audit_facts(),
        pending=queries.pending_runners(),
        overdue=sum(_is_overdue(job, now) for job in running),
        overtime=sum(is_over_time(job, now) and not is_of_team(job) for job in running),
        given_up=given_up_lately((work.lane for work in expected), now),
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
                "Check the address, each of its recipients and its service, then send a test.",
                Mend.HEALTH,
                red=False,
                since=receiver.failing_since,
            )
