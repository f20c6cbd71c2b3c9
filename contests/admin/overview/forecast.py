"""The panel Judging before the start: whether the runners are enough, and what else is amiss."""

import math
from collections.abc import Iterator
from typing import Any

from django.conf import settings
from django.http import HttpRequest
from django.template.defaultfilters import pluralize
from django.urls import reverse

from contests.admin.shared.page import contests_of, limit_in
from contests.matters import WARNING, Check
from contests.models import Activity
from contests.models.options import ContestKind, kind_of
from contests.pools.forecast import RUSH_SECONDS, Forecast, overlapping
from judging.health.coverage import ExpectedWork
from judging.health.queries import RunnerGroup
from judging.health.runner_states import working
from judging.health.sandboxes import NO_SANDBOX, sandbox_warning
from judging.health.spare_runners import RETAG, Offer, offer_for
from judging.text import listed, many
from runners.models import Pool

MANY_TEAMS = 30


def forecast_panel(request: HttpRequest, contest: Activity) -> dict[str, Any]:
    """Return nothing for a contest without problems. The problem with the fewest workers decides."""
    forecast = Forecast(contest)
    if not forecast.able:
        return {}
    work = min(forecast.able, key=forecast.workers_for)
    runners = working(forecast.serving(work))
    fleets = [group.sample for group in forecast.serving(work) if group.sample.is_fleet]
    unit = "runner" if all(group.sample.workers == 1 for group in runners) else "worker"
    needed, workers = forecast.workers_needed, forecast.workers
    panel: dict[str, Any] = {
        "unit": unit,
        "headline": _headline(forecast, unit, runners, fleets),
        "basis": _basis(forecast),
        "checks": list(_overlaps(request, forecast)),
        "is_of_site": limit_in(request) is None,
        "alerts_are_sent": bool(settings.ALERT_URLS),
        "pools": Pool.objects.filter(name__in=work.pools),
    }
    if unsafe := _without_sandbox(forecast):
        manual = reverse("manual") + NO_SANDBOX.manual_section
        panel["checks"].insert(0, Check(WARNING, sandbox_warning(unsafe), "How to mend it", manual))
        panel["doubt"] = "A runner has no sandbox"
    if forecast.has_rush and forecast.teams >= MANY_TEAMS and not needed:
        panel["doubt"] = "It is not known whether the runners are enough"
    if fleets:
        if needed and workers < needed:
            panel["doubt"] = f"The pool must grow to {many(needed, unit)}"
        return panel

    if needed and workers >= needed:
        panel["tone"] = "good"
    elif needed:
        panel["tone"] = "warn" if 2 * workers >= needed else "bad"
        panel["doubt"] = f"Too few {unit}s: {workers} of {needed}"
    if forecast.has_rush and sum(map(len, runners)) == 1:
        panel["checks"].append(Check(WARNING, "If the only runner fails, judging stops. Add a spare one."))

    lacking = (needed or 1) - workers
    if lacking > 0 and panel["is_of_site"] and request.user.has_perm(RETAG):
        panel["offer"] = _offer(forecast, work, lacking)
        panel["must_add"] = panel["offer"] is None
    return panel


def _offer(forecast: Forecast, work: ExpectedWork, lacking: int) -> Offer | None:
    """Offer only runners that raise the count: they can judge each problem that is as short."""
    beside = [one for one in forecast.able if one.pools == work.pools]
    able = [group for group in forecast.able[work] if group.sample.pools.isdisjoint(work.pools)]
    for one in beside:
        if forecast.workers_for(one) == forecast.workers_for(work):
            able = [group for group in able if group in forecast.able[one]]
    lanes = [one.lane for one in beside]
    return offer_for(work.pools[0], able, forecast.survey, lanes=lanes, lacking=lacking, takes_all=False)


def _headline(forecast: Forecast, unit: str, runners: list[RunnerGroup], fleets: list[Any]) -> str:
    needed, workers, seconds = forecast.workers_needed, forecast.workers, forecast.job_seconds
    if seconds is None:
        return f"You have {many(workers, unit)}."
    if needed is None:
        who = many(workers, unit) if workers else "Each worker"
        rate = 60 * max(workers, 1) / seconds
        rate = round(rate, 0 if rate >= 10 else 2)
        return f"{who} can judge about {rate:g} submission{pluralize(rate)} a minute."

    # Partial solutions that run out of time again and again take longer than the jury's.
    about = "at least" if kind_of(forecast.contest) == ContestKind.OLYMPIAD else "about"
    teams = "1 team needs" if forecast.teams == 1 else f"{forecast.teams:,} teams need"
    need = f"{teams} {about} {many(needed, unit)}."
    of_fleets = needed - sum(group.workers for group in runners if not group.sample.fleet_id)
    if not fleets or of_fleets <= 0:
        return f"{need} You have {workers}."
    names = listed(f"{fleet.name} (up to {many(fleet.max_members, 'member')})" for fleet in fleets)
    return f"{need} The fleet {names} must reach {many(of_fleets, unit)}."


def _basis(forecast: Forecast) -> str:
    if forecast.job_seconds is None:
        return "No accepted solution was timed lately. Try one to learn how much they can judge."
    basis = f"An accepted solution takes {forecast.job_seconds:g} s to judge."
    if forecast.workers_needed:
        rush = many(math.ceil(60 * forecast.teams / RUSH_SECONDS), "submission")
        basis += f" Near the end, expect {rush} a minute."
    if letters := [one.slug for one in forecast.problems if one not in forecast.seconds_by_problem]:
        basis += f" Not measured: {listed(letters)}."
    return basis


def _without_sandbox(forecast: Forecast) -> set[str]:
    groups = working(group for work in forecast.able for group in forecast.serving(work))
    return {name for group in groups if group.sample.lacks_sandbox for name in group.names}


def _overlaps(request: HttpRequest, forecast: Forecast) -> Iterator[Check]:
    pools = {pool for work in forecast.able for pool in work.pools}
    rivals = overlapping(forecast.problems, pools).exclude(round__activity=forecast.contest)
    # An organizer must not learn of another's contests.
    seen = contests_of(request).filter(id__in=rivals.values("round__activity"))
    if titles := listed(seen.order_by("title").values_list("title", flat=True)):
        yield Check(WARNING, f"The pool also judges {titles} at that time. That work is not counted.")
