"""The panel Judging, until the end: whether the runners are enough, and what else is amiss."""

import math
from collections.abc import Iterator
from typing import Any

from django.conf import settings
from django.db.models import Q
from django.http import HttpRequest
from django.template.defaultfilters import pluralize
from django.urls import reverse

from contests.admin.shared.page import contests_of, limit_in, may_open
from contests.matters import WARNING, Check
from contests.models.options import ContestKind, kind_of
from contests.pools.expected import CAN_WAIT, work_of
from contests.pools.forecast import RUSH_SECONDS, Forecast, overlapping
from judging.health.coverage import ExpectedWork, covers_of
from judging.health.fallback_pools import fallback_notes
from judging.health.needs import Need, Needs
from judging.health.runner_states import working
from judging.health.sandboxes import NO_SANDBOX, sandbox_warning
from judging.health.spare_runners import RETAG
from judging.queue.fallbacks import fallback_names
from judging.text import listed, many
from runners.models import Pool

MANY_TEAMS = 30


def forecast_panel(request: HttpRequest, forecast: Forecast) -> dict[str, Any]:
    """Return nothing for a contest without problems. The problem with the fewest workers decides."""
    contest = forecast.contest
    if not forecast.demands:
        return {}
    pools = {pool for demand in forecast.demands for pool in demand.work.pools}
    # Work in other pools counts only with a forecast, where it shares runners.
    nearby = overlapping(forecast.problems).filter(~CAN_WAIT | Q(lane__pools__overlap=list(pools)))
    needs = Needs(work_of(nearby), forecast.survey, known={contest.id: forecast.workers_needed})
    weakest = min(forecast.demands, key=lambda demand: demand.workers)
    known = needs.of_contest(contest.id)
    # Without a forecast, it needs one worker at least.
    need = known or Need([weakest], 1, weakest.serving, weakest.workers, forecast.survey)
    unit = need.unit
    rivals = [work for work in needs.works if work.contest != contest.id and pools.intersection(work.pools)]
    uncounted = [work for work in rivals if not known or work.contest not in needs.forecasts]
    panel: dict[str, Any] = {
        "unit": unit,
        "tone": known.tone if known else "",
        "headline": _headline(request, forecast, known, unit),
        "basis": _basis(forecast),
        "is_unmeasured": forecast.job_seconds is None,
        "checks": list(_checks(request, forecast, need, uncounted)),
        "is_of_site": limit_in(request) is None,
        "alerts_are_sent": bool(settings.ALERT_URLS),
        "pools": Pool.objects.filter(name__in=pools).select_related("fallback"),
    }
    if _without_sandbox(forecast):
        panel["doubt"] = "A runner has no sandbox"
    is_unknown = not known and (forecast.teams or 0) >= MANY_TEAMS
    if is_unknown or (known and any(work.is_urgent for work in uncounted)):
        panel["doubt"] = "It is not known whether the runners are enough"
        panel["tone"] = need.tone if known and need.lacking else ""
    if known and need.lacking:
        panel["doubt"] = f"Too few {unit}s: {need.workers} of {need.needed}"
        if need.fleets:
            panel["doubt"] = f"The pool must grow to {many(need.needed, unit)}"

    if need.most_workers < need.needed and panel["is_of_site"] and request.user.has_perm(RETAG):
        panel["offer"] = need.offer
        panel["fleet"] = need.fleets[0].sample if need.fleets else None
        panel["must_add"] = need.workers + sum(need.absent.values()) < need.needed
    return panel


def _checks(request: HttpRequest, forecast: Forecast, need: Need, uncounted: list[ExpectedWork]) -> Iterator[Check]:
    if unsafe := _without_sandbox(forecast):
        manual = reverse("manual") + NO_SANDBOX.manual_section
        yield Check(WARNING, sandbox_warning(unsafe), "How to mend it", manual)
    if need.lacking and need.absent:
        runners = reverse("admin:runners_runner_changelist")
        yield Check(WARNING, need.absences, "Runners" if may_open(request, runners) else "", runners)
    if need.lacking and need.pools & fallback_names().keys():
        [note] = fallback_notes([[work.lane for work in need.works]], covers_of(need.works))
        if note:
            yield Check(WARNING, note)
    if uncounted:
        titles = _titles(request, uncounted)
        yield Check(WARNING, f"The pool also judges {titles} at that time. That work is not counted.")
    if forecast.teams is not None and not need.fleets and sum(map(len, working(need.serving))) == 1:
        yield Check(WARNING, "If the only runner fails, judging stops. Add a spare one.")


def _titles(request: HttpRequest, works: list[ExpectedWork]) -> str:
    """An organizer must not learn the titles of another's contests."""
    contests = {work.contest for work in works}
    titles = list(contests_of(request).filter(id__in=contests).order_by("title").values_list("title", flat=True))
    return listed(titles if len(titles) == len(contests) else [*titles, "other work"])


def _headline(request: HttpRequest, forecast: Forecast, need: Need | None, unit: str) -> str:
    workers, seconds = forecast.workers, forecast.job_seconds
    if seconds is None:
        return f"You have {many(workers, unit)}."
    if need is None:
        who = many(workers, unit) if workers else "Each worker"
        rate = 60 * max(workers, 1) / seconds
        rate = round(rate, 0 if rate >= 10 else 2)
        return f"{who} can judge about {rate:g} submission{pluralize(rate)} a minute."

    # Partial solutions that run out of time again and again take longer than the jury's.
    about = "at least" if kind_of(forecast.contest) == ContestKind.OLYMPIAD else "about"
    teams = "1 team needs" if forecast.teams == 1 else f"{forecast.teams:,} teams need"
    words = f"{teams} {about} {many(forecast.workers_needed or 0, unit)}."
    others = [work for work in need.works if work.contest != forecast.contest.id]
    if others:
        words += f" With {_titles(request, others)}, they need {need.needed}."
    of_fleets = need.needed - sum(group.workers for group in working(need.serving) if not group.sample.fleet_id)
    if not need.fleets or of_fleets <= 0:
        return f"{words} You have {need.workers}."
    names = listed(f"{one.sample.name} (up to {many(one.sample.max_members, 'member')})" for one in need.fleets)
    return f"{words} The fleet {names} must reach {many(of_fleets, unit)}."


def _basis(forecast: Forecast) -> str:
    if forecast.job_seconds is None:
        return "How much they can judge is not known: no accepted solution was timed lately."
    basis = f"An accepted solution takes {forecast.job_seconds:g} s to judge."
    if forecast.teams:
        rush = many(math.ceil(60 * forecast.teams / RUSH_SECONDS), "submission")
        basis += f" Near the end, expect {rush} a minute."
    letters = [one.slug for one in forecast.problems if one.lane_id not in forecast.seconds_by_lane]
    if letters:
        basis += f" Not measured: {listed(letters)}."
    return basis


def _without_sandbox(forecast: Forecast) -> set[str]:
    groups = working(group for demand in forecast.demands for group in demand.members)
    return {name for group in groups if group.sample.lacks_sandbox for name in group.names}
