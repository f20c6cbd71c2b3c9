"""Health: whether judging is in order, at a glance. Its two live parts are fetched again by HTMX."""

from typing import Any
from uuid import uuid4

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from django.urls import path, reverse

from config.shared.admin.side_bar import Mark
from config.shared.database import database_now
from judging.admin import reaper
from judging.admin.charts import SECONDS, chart
from judging.health import incidents, queries, receivers, waits
from judging.health.alerts import Alert, Mend, first_of_each_kind
from judging.health.current_alerts import current_alerts
from judging.health.recent import Recent
from judging.health.why_waiting import WAITS_FOR, WaitsFor
from judging.models import Problem
from judging.text import many

SEE = "judging.view_job"
MOST_OF_A_KIND = 10
ROUTES = {
    Mend.MAINTENANCE: "admin:judging_installation_changelist",
    Mend.REAPER: "reaper",
    Mend.BACKUPS: "backups",
    Mend.RUNNERS: "admin:runners_runner_changelist",
    Mend.POOLS: "admin:runners_pool_changelist",
    Mend.PROBLEMS: "admin:judging_problem_changelist",
    Mend.LANES: "admin:judging_lane_changelist",
    Mend.JOBS: "admin:judging_job_changelist",
    Mend.LEDGER: "admin:judging_ledgerrecord_changelist",
}
STUCK = {obstacle for obstacle, what in WAITS_FOR.items() if what is not WaitsFor.PAUSE}
"""The causes that nobody chose."""


def callback(request: HttpRequest, context: dict[str, Any]) -> dict[str, Any]:
    """Return the facts of the dashboard, for accounts that may see jobs."""
    if not _may_see(request):
        return context | {"dashboard": False}
    return context | {"dashboard": True, "receivers": receivers.with_rows()} | _LIVE.get(is_polled=False) | _TEMPO.get(is_polled=False)


def live(request: HttpRequest) -> HttpResponse:
    """The part that is fetched every two seconds."""
    return _part(request, "operators/queue/live.html", _LIVE)


def tempo(request: HttpRequest) -> HttpResponse:
    """The charts, fetched less often: they read a whole hour."""
    return _part(request, "operators/queue/tempo.html", _TEMPO)


def health_mark(request: HttpRequest) -> Mark:
    """Return the number of red alerts, for the side bar and the title of every page. Asked once."""
    asked: Any = request
    if not hasattr(asked, "_health_mark"):
        count = incidents.red_count() if _may_see(request) else 0
        asked._health_mark = Mark(many(count, "alert") if count else "", "bad")
    return asked._health_mark


def _may_see(request: HttpRequest) -> bool:
    """The numbers are of all organizations together: not for accounts that see one."""
    site: Any = admin.site
    return site.has_permission(request) and request.user.has_perm(SEE) and site.limit(request) is None


def _part(request: HttpRequest, template: str, facts: Recent[dict[str, Any]]) -> HttpResponse:
    if not _may_see(request):
        raise PermissionDenied
    return TemplateResponse(request, template, dict(facts.get(is_polled=True)))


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
    heaps = waits.heaps()
    kinds = waits.kinds(heaps)
    squads = queries.squads()
    alerts = first_of_each_kind(current_alerts(heaps), MOST_OF_A_KIND)
    return {
        # The pages that share this answer share its rendered alerts too.
        "answer": uuid4(),
        "alerts": [(alert, address_of(alert), more) for alert, more in alerts],
        "counts": queries.counts(),
        "waits": kinds,
        "stuck": STUCK,
        "running": queries.running(),
        "waiting": sum(kind.depth for kind in kinds),
        "waiting_more": any(kind.more for kind in kinds),
        "oldest": min((kind.oldest for kind in kinds), default=None),
        "working": sum(squad.connected for squad in squads),
        "approved": sum(squad.approved - squad.at_zero for squad in squads),
    }


def address_of(alert: Alert) -> str:
    """Return the page that mends it, or else its section of the manual."""
    if alert.address:
        return str(alert.address)
    if alert.mend is Mend.HEALTH:
        return reverse("health") + "#receivers"
    if alert.mend not in ROUTES:
        return reverse("manual") + alert.kind.manual_section
    if alert.mend is Mend.PROBLEMS and not admin.site.is_registered(Problem):
        return reverse(ROUTES[Mend.JOBS])
    if alert.row:
        return reverse(ROUTES[alert.mend].replace("_changelist", "_change"), args=[alert.row])
    return reverse(ROUTES[alert.mend]) + (f"?{alert.filter}" if alert.filter else "")


def _tempo() -> dict[str, Any]:
    minutes = queries.tempo()
    now = database_now()
    medians = {row.at: row.median for row in minutes}
    slowest = {row.at: row.p95 for row in minutes}
    return {
        "backlog": chart(now, queries.backlog(now)),
        "judged": chart(now, {row.at: float(row.judged) for row in minutes}),
        "times": chart(now, medians, slowest, steps=SECONDS),
        "judged_total": sum(row.judged for row in minutes),
        "failed_total": sum(row.failed for row in minutes),
    }


_LIVE, _TEMPO = Recent(_live), Recent(_tempo)
