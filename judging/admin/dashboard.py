"""The dashboard: whether judging is healthy, at a glance. Its two live parts are fetched again by HTMX."""

import re
from collections.abc import Callable, Iterable
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from django.urls import path, reverse

from config.shared.hooks import Hook
from judging.admin import reaper
from judging.admin.charts import Chart, chart
from judging.health import blame, queries
from judging.health.alerts import Alarm, AuditFacts, Facts, Mend, alarms
from judging.health.queries import Counts
from judging.health.waits import Kind, kinds
from judging.health.why_waiting import STEPPED_OVER, WAITS_FOR, Obstacle, Squad, Strength, WaitsFor
from judging.ledger.audit import Shown, shown
from judging.models import Installation, Job, Problem

ALARMS = Hook[Callable[[datetime], Iterable[tuple[Alarm, str]]]]()
"""Further alarms at a moment, each with the address of its remedy."""
SEE = "judging.view_job"
ROUTES = {
    Mend.MAINTENANCE: "admin:judging_installation_changelist",
    Mend.REAPER: "reaper",
    Mend.RUNNERS: "admin:runners_runner_changelist",
    Mend.PROBLEMS: "admin:judging_problem_changelist",
    Mend.LANES: "admin:judging_lane_changelist",
    Mend.JOBS: "admin:judging_job_changelist",
    Mend.LEDGER: "admin:judging_ledgerrecord_changelist",
}
_THREAD = re.compile(r"\bthread ([0-9a-f-]{36}), record")
_TOLD = 300
STUCK = {obstacle for obstacle, what in WAITS_FOR.items() if what is not WaitsFor.PAUSE}
"""The causes that nobody chose. Pauses have alarms of their own."""


def callback(request: HttpRequest, context: dict[str, Any]) -> dict[str, Any]:
    """Return the facts of the dashboard, for accounts that may see jobs."""
    if not _may_see(request):
        return context | {"dashboard": False}
    return context | {"dashboard": True} | _live() | _tempo()


def live(request: HttpRequest) -> HttpResponse:
    """The part that is fetched every two seconds."""
    return _part(request, "operators/queue/live.html", _live)


def tempo(request: HttpRequest) -> HttpResponse:
    """The charts, fetched less often: they read a whole hour."""
    return _part(request, "operators/queue/tempo.html", _tempo)


def _may_see(request: HttpRequest) -> bool:
    """The numbers are of all organizations together: not for accounts that see one."""
    site: Any = admin.site
    return request.user.has_perm(SEE) and site.organization(request) is None


def _part(request: HttpRequest, template: str, facts: Any) -> HttpResponse:
    if not _may_see(request):
        raise PermissionDenied
    return TemplateResponse(request, template, facts())


def urls() -> list[Any]:
    """The addresses of the page and of its live parts, behind the site's login."""
    site: Any = admin.site
    return [
        path("health/", site.admin_view(site.health), name="health"),
        path("reaper/", site.admin_view(reaper.page), name="reaper"),
        path("live/", admin.site.admin_view(live), name="live"),
        path("live/tempo/", admin.site.admin_view(tempo), name="live_tempo"),
    ]


def _live() -> dict[str, Any]:
    counts, switches, fleet, audits = queries.counts(), Installation.read(), queries.squads(), shown()
    waits = kinds()
    running = queries.running()
    overdue = sum(job.lease_until is not None and job.lease_until <= counts.now for job in running)
    blamed = blame.lately()
    facts = replace(
        _facts(counts, switches, waits, overdue=overdue, audited=_audited(audits)),
        overtime=sum(_is_over_time(job, counts.now) for job in running),
        blame=blamed,
        paused=queries.paused_runners(),
        late_fleets=queries.late_fleets(),
    )
    fleet_now = _total(fleet)
    return {
        "counts": counts,
        "installation": switches,
        "audit": audits.newest,
        "behind_audit": audits.behind,
        "waits": waits,
        "stuck": STUCK,
        "running": running,
        "behind": queries.behind_siblings(),
        "waiting": sum(kind.depth for kind in waits),
        "waiting_more": any(kind.more for kind in waits),
        "oldest": min((kind.oldest for kind in waits), default=None),
        "fleet": fleet_now,
        "busy": fleet_now.connected - fleet_now.idle,
        "came_back": blamed.came_back,
        "alarms": _with_further(alarms(facts), counts.now),
    }


def _with_further(found: list[Alarm], now: datetime) -> list[tuple[Alarm, str]]:
    """Return all alarms with their addresses, the red ones first."""
    linked = [(alarm, _address(alarm)) for alarm in found]
    for further in ALARMS:
        linked += further(now)
    return sorted(linked, key=lambda pair: not pair[0].red)


def _is_over_time(job: Job, now: datetime) -> bool:
    limit = timedelta(seconds=settings.LIMITS.hard_limit(job.timeout))
    return job.claimed_at is not None and job.claimed_at + limit < now


def _facts(counts: Counts, switches: Installation, waits: list[Kind], *, overdue: int, audited: AuditFacts) -> Facts:
    return Facts(
        now=counts.now,
        level=switches.level,
        last_sweep_at=switches.last_sweep_at,
        pending=counts.pending,
        paused_lanes=counts.paused_lanes,
        stuck=tuple(dict.fromkeys(_stuck(kind) for kind in waits if kind.wait.first.obstacle in STUCK)),
        oldest=min((kind.oldest for kind in waits), default=None),
        overdue=overdue,
        failed=counts.failed - counts.failed_private,
        audit=audited,
        external_waits=any(kind.wait.first.obstacle is Obstacle.EXTERNAL_OFF for kind in waits),
    )


def _stuck(kind: Kind) -> Alarm:
    first = kind.wait.first
    if WAITS_FOR[first.obstacle] is WaitsFor.PROBLEM:
        return Alarm(f"Submissions wait. {first.words}", Mend.JOBS, filter="state__exact=queued")
    return Alarm(f"Submissions wait. {first.words}" if first.obstacle in STEPPED_OVER else first.words, Mend.RUNNERS)


def _audited(audits: Shown) -> AuditFacts:
    words = audits.diverged.words if audits.diverged else ""
    at = audits.newest.at if audits.newest else None
    return AuditFacts(at, audits.behind, _shortened(words), next(iter(_THREAD.findall(words)), ""))


def _shortened(words: str) -> str:
    return words if len(words) <= _TOLD else f"{words[:_TOLD]}…"


def _total(fleet: tuple[Squad, ...]) -> Strength:
    names = ("approved", "connected", "idle", "pending", "at_zero")
    return Strength(**{name: sum(getattr(squad, name) for squad in fleet) for name in names})


def _address(alarm: Alarm) -> str:
    if alarm.mend is Mend.PROBLEMS and not admin.site.is_registered(Problem):
        return reverse(ROUTES[Mend.JOBS])
    if alarm.row:
        return reverse(ROUTES[alarm.mend].replace("_changelist", "_change"), args=[alarm.row])
    return reverse(ROUTES[alarm.mend]) + (f"?{alarm.filter}" if alarm.filter else "")


def _tempo() -> dict[str, Any]:
    minutes = queries.tempo()
    now = queries.counts().now
    judged: Chart = chart(now, {row.at: float(row.judged) for row in minutes})
    median: Chart = chart(now, {row.at: row.median for row in minutes}, {row.at: row.p95 for row in minutes})
    return {
        "judged": judged,
        "times": median,
        "judged_total": sum(row.judged for row in minutes),
        "failed_total": sum(row.failed for row in minutes),
        "worst": max((row.p95 for row in minutes if row.p95 is not None), default=None),
    }
