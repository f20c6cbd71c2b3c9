"""Deal with a database clock that was set back: correct stored times, and alert about leases."""

from collections.abc import Iterator
from typing import Any

from django.conf import settings

from config.shared.database import CLOCK_SLACK, prepared_cursor
from judging.alerts.kinds import Alert, FixPage, Kind, measured_again, source
from judging.capacity.survey import Survey
from judging.models import Thread
from judging.text import listed, many
from judging.transactions import one_transaction
from runners.silence import is_silent

CLOCK = Kind("clock", FixPage.JOBS, "the-clock-was-set-back", measured_again)

# A runner gets a time at which it is just silent (judging/sql/runners/answers.sql). If it is alive, its next call replaces that.
# Without this, a dead runner would seem to call again when the clock reaches its stored time.
_CORRECT = """
WITH clock AS (SELECT at AS now, at + %(slack)s AS future FROM judge_now() at),
runners AS (
    UPDATE runners_runner u SET last_seen_at = clock.now - greatest(%(connected)s, (
        SELECT make_interval(secs => max(j.granted) / 2.0) FROM judging_job j WHERE j.runner_id = u.id AND j.state = 'running'))
    FROM clock WHERE u.id IN (
        SELECT id FROM runners_runner WHERE last_seen_at > (SELECT future FROM clock) FOR NO KEY UPDATE SKIP LOCKED)
    RETURNING 1),
fleets AS (
    UPDATE runners_runner SET member_due_at = clock.now + %(fleet_start)s FROM clock WHERE id IN (
        SELECT id FROM runners_runner WHERE max_members IS NOT NULL AND member_due_at > (SELECT future FROM clock) + %(fleet_start)s
        FOR NO KEY UPDATE SKIP LOCKED)
    RETURNING 1),
incidents AS (UPDATE judging_incident SET began_at = clock.now FROM clock WHERE began_at > clock.future RETURNING 1),
receivers AS (UPDATE judging_receiver SET busy_until = NULL FROM clock WHERE busy_until > clock.future RETURNING 1),
pings AS (UPDATE judging_installation SET last_ping_at = NULL FROM clock WHERE last_ping_at > clock.future RETURNING 1)
SELECT count(*) FROM (
    TABLE runners UNION ALL TABLE fleets UNION ALL TABLE incidents UNION ALL TABLE receivers UNION ALL TABLE pings) corrected
"""


def correct_future_times() -> str:
    """Correct stored times that lie in the future.

    They would hide a silent runner or fleet, and delay alerts and pings.
    """
    limits = settings.LIMITS
    spans: dict[str, Any] = {"slack": CLOCK_SLACK, "connected": limits.connected_within, "fleet_start": limits.fleet_start}
    with one_transaction(), prepared_cursor() as cursor:
        cursor.execute(_CORRECT, spans)
        [count] = cursor.fetchone()
    return f"{many(count, 'time')} in the future corrected" if count else ""


@source("the clock", CLOCK)
def of_the_clock(survey: Survey) -> Iterator[Alert]:
    """Yield an alert if silent runners hold leases that will expire too late.

    A lease counts from its thread's last record, and the ledger's times cannot be corrected.
    """
    silent = {}
    for job in survey.running:
        if job.runner and is_silent(job.runner, now=survey.now, granted=job.granted):
            silent[job.id] = job.runner.name

    if not silent:
        return
    ahead = Thread.objects.filter(jobs__in=list(silent), last_at__gt=survey.now + CLOCK_SLACK)
    lanes = dict(ahead.values_list("jobs", "lane"))
    if not lanes:
        return
    names = listed(sorted({silent[job] for job in lanes}))
    yield Alert(
        CLOCK,
        f"The server's clock was set back, so {many(len(lanes), 'job')} would stay too long with a silent runner: {names}.",
        "Open each of these jobs, and return it to the queue.",
        row=str(next(iter(lanes))) if len(lanes) == 1 else "",
        filter="state__exact=running",
        concerns=frozenset(lanes.values()),
    )
