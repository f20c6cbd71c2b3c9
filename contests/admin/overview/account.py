"""The panel Judging after the end: how long verdicts took, and what went wrong meanwhile."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib.postgres.aggregates import ArrayAgg
from django.db.models import Count, F, Max, Min, Q
from django.http import HttpRequest
from django.urls import reverse

from contests.admin.shared.page import limit_in, may_open
from contests.admin.shared.senders import ACTIVITY
from contests.models import Activity
from contests.pools.history import PoolHistory
from contests.visibility.access import clock_start
from judging.admin.charts import SECONDS, chart
from judging.admin.pool_timeline import Event, folded, operators_events, period_event, periods_of
from judging.alerts import FixPage, kind_named
from judging.capacity import VerdictTimes
from judging.models import Installation, Lane, LeaseToken
from judging.periodic.step_runs import SWEEP_LATE
from judging.rules.failures import LEASE_RAN_OUT
from judging.rules.states import JobState
from judging.text import listed, many
from runners.models import Pool, lent_to


def account_panel(request: HttpRequest, contest: Activity, now: datetime) -> dict[str, Any]:
    timetable = contest.timetable()
    # Extra time and late work can outlast the contest's end.
    ends = [timetable.whole(part).end or now for part in timetable.parts]
    start, end = clock_start(contest), min(max(ends, default=now), now)
    times = VerdictTimes.read(Lane.objects.filter(assignment__round__activity=contest), start, end)
    until = max(end, times.last_at or end)

    lanes = list(Lane.objects.filter(**{ACTIVITY: contest}).select_related(ACTIVITY))
    pools = PoolHistory(lanes).pools_between(lanes, start, end)
    sees_the_site = limit_in(request) is None
    events = list(_alerts(contest, lanes, pools, start, until, sees_the_site=sees_the_site))
    lost = list(_lost_leases(contest, start, until))
    # A spare computer that stayed switched off does not count as trouble.
    is_calm = not lost and all(event.tone != "bad" for event in events)
    events += lost
    if sees_the_site:
        events += _fallback_verdicts(contest, start, until)
    if sees_the_site and request.user.has_perm("runners.view_pool"):
        events += operators_events(pools, start, until)
    events.sort(key=lambda event: event.start)
    kept_since = Installation.read().alerts_kept_since
    with_fallbacks = Q(name__in=pools) | Q(helped_pools__name__in=pools)
    pages = Pool.objects.filter(with_fallbacks).distinct() if sees_the_site else []
    return {
        "start": start,
        "end": end,
        "times": times,
        "unjudged": times.sent - times.judged,
        "chart": chart(times.lines, steps=SECONDS),
        "longest": _longest(contest, times),
        "slow_jobs": _jobs_address(contest, created_at__gte=start, created_at__lt=end, waited=times.slow_after),
        "events": [event if may_open(request, event.address) else event._replace(address="") for event in events],
        "is_calm": is_calm,
        "kept_since": kept_since,
        "lacks_records": kept_since is None or kept_since > start,
        "pools": [(pool, lent_to(pool.name).count()) for pool in pages],
    }


def _longest(contest: Activity, times: VerdictTimes) -> list[tuple[Any, float]]:
    seconds = {UUID(key): wait for key, wait in times.longest}
    sent = contest.submissions.existing().filter(id__in=seconds).values("id", "number", "team__name")
    return sorted(((row, seconds[row["id"]]) for row in sent), key=lambda pair: -pair[1])


def _jobs_address(contest: Activity, **filters: Any) -> str:
    query = {f"lane__{ACTIVITY}__id__exact": contest.id, "attempt": 1, **filters}
    return reverse("admin:judging_job_changelist", query=query)


def _alerts(
    contest: Activity,
    lanes: Sequence[Lane],
    pools: set[str],
    start: datetime,
    end: datetime,
    *,
    sees_the_site: bool,
) -> Iterator[Event]:
    own_lanes = {str(lane.id) for lane in lanes}
    ours = [str(contest.id), *own_lanes, *(str(lane.problem_id) for lane in lanes)]
    periods = periods_of(pools, Q(concerns__overlap=ours), start, end, with_absences=sees_the_site)
    if not sees_the_site:
        # A cause can name another organization's contest.
        for period in periods:
            period.cause = ""

    for alike in folded(periods, end):
        first, event = alike[0], period_event(alike, start, end)
        has_one_row = first.row and all(period.row == first.row for period in alike)
        if kind_named(first.kind).fix_page is FixPage.CONTEST:
            event = event._replace(address=reverse("jury_problems", args=[contest.slug]))
        elif not has_one_row and own_lanes.intersection(first.concerns):
            # The jobs that raised it may have ended just before.
            since = first.began_at - SWEEP_LATE
            address = _jobs_address(contest, created_at__lte=event.end or end, finished_at__gte=since)
            event = event._replace(button="Jobs of that time", address=address)
        yield event


def _fallback_verdicts(contest: Activity, start: datetime, end: datetime) -> Iterator[Event]:
    helped = LeaseToken.objects.filter(
        is_fallback=True,
        ended_at__range=(start, end),
        job__state=JobState.COMPLETED,
        job__result__token=F("token"),
        **{f"job__lane__{ACTIVITY}": contest},
    )
    found = helped.aggregate(verdicts=Count("*"), first_at=Min("claimed_at"), last_at=Max("ended_at"))
    if found["verdicts"]:
        words = f"{many(found['verdicts'], 'verdict')} came from the fallback. It gets a job after a minute."
        yield Event(found["first_at"], found["last_at"], words, tone="good")


def _lost_leases(contest: Activity, start: datetime, end: datetime) -> Iterator[Event]:
    filters: dict[str, Any] = {
        f"job__lane__{ACTIVITY}__id__exact": contest.id,
        "ended_at__gte": start,
        "ended_at__lte": end,
    }
    lost = LeaseToken.objects.filter(**filters).exclude(failure="")
    found = lost.aggregate(
        leases=Count("*"),
        expired=Count("token", filter=Q(failure=LEASE_RAN_OUT)),
        first_at=Min("ended_at"),
        last_at=Max("ended_at"),
        names=ArrayAgg("runner__name", distinct=True),
    )
    if not found["leases"]:
        return
    names = listed(name or "a forgotten runner" for name in found["names"])
    counts = {"expired": found["expired"], "failed": found["leases"] - found["expired"]}
    how = listed(f"{count} {word}" for word, count in counts.items() if count)
    address = reverse("admin:judging_leasetoken_changelist", query={"ended": "lost", **filters})
    words = f"{names} lost {many(found['leases'], 'lease')}: {how}."
    yield Event(found["first_at"], found["last_at"], words, "Open leases", address)
