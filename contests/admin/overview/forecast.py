"""The panel Judging, until the end: whether the runners are enough, and what else is amiss."""

import math
from collections.abc import Iterator, Sequence
from typing import Any

from django.conf import settings
from django.db.models import Q
from django.http import HttpRequest
from django.template.defaultfilters import pluralize

from contests.admin.shared.page import contests_of, limit_in
from contests.models.options import ContestKind, kind_of
from contests.notices import WARNING, Notice
from contests.pools.expected import CAN_WAIT, work_of
from contests.pools.forecast import RUSH_SECONDS, Forecast, overlapping
from judging.admin.fallback_outlook import Outlook, fallback_outlook
from judging.admin.pool_status import pool_status
from judging.alerts import Alert, of_work
from judging.capacity import Balance, Balances, ExpectedWork
from judging.text import listed, many
from runners.models import Pool

MANY_TEAMS = 30


def forecast_panel(request: HttpRequest, forecast: Forecast, alerts: Sequence[Alert] | None = None) -> dict[str, Any]:
    """Return nothing for a contest without problems. The problem with the fewest workers decides."""
    contest, survey = forecast.contest, forecast.survey
    if not forecast.demands:
        return {}
    works = [work for demand in forecast.demands for work in demand.works]
    pools = {pool for work in works for pool in work.pools}
    # Work in other pools counts only with a forecast, where it shares runners.
    nearby = overlapping(forecast.problems).filter(~CAN_WAIT | Q(lane__pools__overlap=list(pools)))
    balances = Balances(work_of(nearby), survey, known={contest.id: forecast.workers_needed})
    weakest = min(forecast.demands, key=lambda demand: demand.workers)
    known = balances.of_contest(contest.id)
    # Without a forecast, it needs one worker at least.
    balance = known or Balance([weakest], 1, weakest.serving, weakest.workers, survey)
    rivals = [work for work in balances.works if work.contest != contest.id and pools.intersection(work.pools)]
    counted = balances.forecasts if known else {}
    uncounted = [work for work in rivals if not work.is_trial and work.contest not in counted]
    if not known and any(work.is_running for work in works):
        # Without a forecast nothing is left out of one, and the state shows the real wait.
        uncounted = []
    if alerts is None:
        is_near = any(map(survey.is_near, works))
        alerts = list(of_work.find(survey)) if is_near else []

    # A contest without a forecast shares the shortage of the others in its pool.
    shown = known or balances.of_pool(weakest.work.pools[0])
    told = {pool for alert in alerts for pool in alert.pools & pools}
    is_of_site = limit_in(request) is None
    lanes = [work.lane for work in works]
    status = pool_status(
        told.union(weakest.work.pools),
        lanes,
        shown,
        alerts,
        survey,
        names_others=is_of_site,
        sent_to=lanes,
    )
    rows = list(Pool.objects.filter(name__in=pools).select_related("fallback"))
    panel: dict[str, Any] = {
        "unit": balance.unit,
        "status": status,
        "is_enough": bool(known and not status.level and status.tone != "bad"),
        "demand": _demand(request, forecast, known, balance.unit),
        "basis": _basis(forecast),
        "is_unmeasured": forecast.job_seconds is None,
        "checks": list(_checks(request, forecast, balance, uncounted)),
        "outlooks": list(_outlooks(forecast, balances, rows, name="" if is_of_site else "its fallback")),
        "is_of_site": is_of_site,
        "alerts_are_sent": bool(settings.ALERT_URLS),
        "pools": rows,
        "offer": None,
    }
    if any(outlook.is_too_small for outlook in panel["outlooks"]):
        panel["doubt"] = "The fallback would not be enough"
    is_unknown = not known and (forecast.teams or 0) >= MANY_TEAMS
    if is_unknown or (known and any(work.is_urgent for work in uncounted)):
        panel["doubt"] = "It is not known whether the runners are enough"
        panel["is_enough"] = False
    if known and balance.lacking:
        panel["doubt"] = "The pool must grow" if balance.fleets else f"Too few {balance.unit}s"

    if is_of_site:
        panel["offer"] = status.offer if status.alert or shown else balance.offer
    if balance.most_workers < balance.needed and is_of_site and request.user.has_perm("runners.retag_runner"):
        panel["fleet"] = balance.fleets[0].sample if balance.fleets else None
        panel["must_add"] = balance.workers + survey.runners_of(balance.pools).absent < balance.needed
    return panel


def _outlooks(forecast: Forecast, balances: Balances, rows: list[Pool], *, name: str) -> Iterator[Outlook]:
    """Yield a line for the pools of each part that have a fallback. Most contests have one such line, or none."""
    for pools in dict.fromkeys(demand.work.pools for demand in forecast.demands):
        fallbacks = {row.fallback.name for row in rows if row.fallback and row.name in pools}.difference(pools)
        if fallbacks:
            all_works = (work for demand in forecast.demands for work in demand.works)
            works = [work for work in all_works if work.pools == pools]
            yield fallback_outlook(pools, fallbacks, works, balances, name=name)


def _checks(request: HttpRequest, forecast: Forecast, balance: Balance, uncounted: list[ExpectedWork]) -> Iterator[Notice]:
    if uncounted:
        titles = _titles(request, uncounted)
        title = f"The pool also judges {titles} at that time. That work is not counted."
        yield Notice(WARNING, title)
    is_alone = not balance.fleets and sum(map(len, balance.working)) == 1
    if forecast.teams is not None and is_alone and not forecast.contest.demo and balance.pools.isdisjoint(forecast.survey.fallbacks):
        yield Notice(WARNING, "If the only runner fails, judging stops. Add a spare one.")


def _titles(request: HttpRequest, works: list[ExpectedWork]) -> str:
    """An organizer must not learn the titles of another's contests."""
    contests = {work.contest for work in works}
    titles = list(contests_of(request).filter(id__in=contests).order_by("title").values_list("title", flat=True))
    return listed(titles if len(titles) == len(contests) else [*titles, "other work"])


def _demand(request: HttpRequest, forecast: Forecast, balance: Balance | None, unit: str) -> str:
    """Return where the need comes from, or else how much the workers can judge. The state has the numbers of a shortage."""
    workers, seconds = forecast.workers, forecast.job_seconds
    if seconds is None:
        return f"You have {many(workers, unit)}." if unit == "worker" else ""
    if balance is None:
        who = many(workers, unit) if workers else "Each worker"
        rate = 60 * max(workers, 1) / seconds
        rate = round(rate, 0 if rate >= 10 else 2)
        return f"{who} can judge about {rate:g} submission{pluralize(rate)} a minute."

    teams = f"{forecast.teams:,} team{pluralize(forecast.teams)}"
    others = [work for work in balance.works if work.contest != forecast.contest.id]
    words = f"The forecast is for {teams}" + (f", together with {_titles(request, others)}." if others else ".")
    if kind_of(forecast.contest) == ContestKind.OLYMPIAD:
        words += " Partial solutions take longer than the jury's, so it can be too low."
    of_fleets = balance.needed - sum(group.workers for group in balance.working if not group.sample.fleet_id)
    if not balance.fleets or of_fleets <= 0:
        return words
    names = listed(f"{one.sample.name} (up to {many(one.sample.max_members, 'member')})" for one in balance.fleets)
    return f"{words} The fleet {names} must reach {many(of_fleets, unit)}."


def _basis(forecast: Forecast) -> str:
    if forecast.job_seconds is None:
        return "There is no forecast yet, because no accepted solution was timed lately."
    basis = f"An accepted solution takes {forecast.job_seconds:g} s to judge."
    if forecast.teams:
        rush = many(math.ceil(60 * forecast.teams / RUSH_SECONDS), "submission")
        basis += f" Near the end, expect {rush} a minute."
    letters = [one.slug for one in forecast.problems if one.lane_id not in forecast.seconds_by_lane]
    if letters:
        basis += f" Not measured: {listed(letters)}."
    return basis
