"""The panel Judging after the end: how long verdicts took, and what went wrong meanwhile."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib.postgres.aggregates import ArrayAgg
from django.db.models import Count, Max, Min, Q
from django.http import HttpRequest
from django.urls import reverse

from contests.access import clock_start
from contests.admin.shared.page import limit_in, may_open
from contests.admin.shared.senders import ACTIVITY
from contests.models import Activity
from contests.pools.history import PoolHistory
from contests.pools.verdict_times import VerdictTimes, verdict_times
from judging.admin.charts import SECONDS, chart
from judging.admin.dashboard import address_of
from judging.health.alerts import SWEEP_LATE, Alert, Mend, kind_of
from judging.health.backlogs import BEARABLE
from judging.health.current_alerts import kind_for
from judging.health.history import STEPS
from judging.health.pool_alerts import BEHIND
from judging.models import AlertPeriod, Delivery, Installation, Lane
from judging.rules.failures import LEASE_RAN_OUT
from judging.text import listed, many
from runners.models import Pool, lent_to


class Event(NamedTuple):
    """One line for like events. Without an `end`, one of them lasts."""

    start: datetime
    end: datetime | None
    words: str
    button: str
    address: str


def account_panel(request: HttpRequest, contest: Activity, now: datetime) -> dict[str, Any]:
    timetable = contest.timetable()
    # Extra time and late work can outlast the contest's end.
    ends = [timetable.whole(part).end or now for part in timetable.parts]
    start, end = clock_start(contest), min(max(ends, default=now), now)
    times = verdict_times(contest, start, end)
    until = max(end, times.last_at or end)

    lanes = list(Lane.objects.filter(**{ACTIVITY: contest}).select_related(ACTIVITY))
    history = PoolHistory(lanes)
    pools = {pool for lane in lanes for at in (start, end) for pool in history.pools_at(lane, at)}
    events = [*_alerts(contest, lanes, pools, start, until), *_lost_leases(contest, start, until)]
    events.sort(key=lambda event: event.start)
    kept_since = Installation.read().alerts_kept_since
    pages = [] if limit_in(request) else Pool.objects.filter(name__in=pools)
    return {
        "start": start,
        "end": end,
        "times": times,
        "unjudged": times.sent - times.judged,
        "chart": chart(_lines(times), steps=SECONDS),
        "longest": _longest(contest, times),
        "slow_jobs": _jobs_address(contest, created_at__gte=start, created_at__lt=end, waited=BEARABLE),
        "events": [(event, may_open(request, event.address)) for event in events],
        "kept_since": kept_since,
        "lacks_records": kept_since is None or kept_since > start,
        "pools": [(pool, lent_to(pool.name).count()) for pool in pages],
    }


def _lines(times: VerdictTimes) -> list[list[float | None]]:
    """Return the median and the longest wait of each step."""
    steps = dict(times.steps)
    return [[steps[step][line] if step in steps else None for step in range(STEPS)] for line in (0, 1)]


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
) -> Iterator[Event]:
    own_lanes = {str(lane.id) for lane in lanes}
    ours = [str(contest.id), *own_lanes, *pools, *(str(lane.problem_id) for lane in lanes)]
    periods = AlertPeriod.objects.filter(
        Q(concerns__overlap=ours) | Q(concerns=[]) | Q(key__in=[BEHIND.key(pool) for pool in pools]),
        Q(ended_at=None) | Q(ended_at__gt=start),
        began_at__lte=end,
    )
    by_kind = defaultdict(list)
    for period in periods.order_by("began_at", "id"):
        by_kind[kind_of(period.key)].append(period)

    for alike in by_kind.values():
        first = alike[0]
        words = max(alike, key=lambda one: (one.ended_at or end) - max(one.began_at, start)).headline
        if len(alike) > 1:
            words += f" And {len(alike) - 1} more of this kind."
        ends = [period.ended_at for period in alike if period.ended_at]
        last_at = max(ends) if len(ends) == len(alike) else None
        row = first.row if all(period.row == first.row for period in alike) else ""
        alert = Alert(kind_for(first.key), words, "", row=row)
        button, address = f"Open {alert.mend.page}", address_of(alert)
        if alert.mend is Mend.CONTEST:
            address = reverse("jury_problems", args=[contest.slug])
        elif not row and own_lanes.intersection(first.concerns):
            button = "Jobs of that time"
            # The jobs that raised it may have ended just before.
            since = first.began_at - SWEEP_LATE
            address = _jobs_address(contest, created_at__lte=last_at or end, finished_at__gte=since)
        yield Event(first.began_at, last_at, words, button, address)


def _lost_leases(contest: Activity, start: datetime, end: datetime) -> Iterator[Event]:
    filters: dict[str, Any] = {
        f"job__lane__{ACTIVITY}__id__exact": contest.id,
        "ended_at__gte": start,
        "ended_at__lte": end,
    }
    lost = Delivery.objects.filter(**filters).exclude(failure="")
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
    address = reverse("admin:judging_delivery_changelist", query={"ended": "lost", **filters})
    words = f"{names} lost {many(found['leases'], 'lease')}: {how}."
    yield Event(found["first_at"], found["last_at"], words, "Open leases", address)
