"""Add a button to an alert, which borrows another pool's runners or ends a pause."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from django.urls import reverse_lazy

from judging.alerts.checks.pools import BEHIND, TOO_FEW, idle_for_waiting
from judging.alerts.checks.runners import reinstalled
from judging.alerts.checks.work.finding import Gap
from judging.alerts.kinds import Alert, as_sentence
from judging.capacity.coverage import able_kinds
from judging.capacity.runner_states import status_of
from judging.capacity.spare_runners import offer_for
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import ABOUT_RUNNERS, Obstacle
from runners.models import Pool, Runner, RunnerState, serves

RESUME = "runners.pause_runner"
MOST_OFFERS = 5
"""Each offer costs a dozen queries, and one dead pool can stop hundreds of classes."""


def with_offers(alerts: Sequence[Alert], gaps: Sequence[Gap], survey: Survey) -> Iterator[Alert]:
    """Offer other runners in the worst alerts about a lack of runners, once for each pool."""
    lacking = [alert for alert in alerts if alert.red and alert.obstacle in ABOUT_RUNNERS]
    lacking += [alert for alert in alerts if not alert.red and alert.obstacle is Obstacle.POOL_PAUSED]
    alike: dict[object, list[Alert]] = defaultdict(list)
    for alert in sorted(lacking, key=lambda alert: (not alert.stops_contest, -alert.waiting)):
        # A pool that is behind has its own offer, for the jobs that wait.
        if alert.kind is not BEHIND or alert.obstacle is Obstacle.ALL_PAUSED:
            alike[alert.pools or alert.key].append(alert)
    offers: dict[str, Alert] = {}
    for group in list(alike.values())[:MOST_OFFERS]:
        lanes = frozenset(lane for alert in group for lane in alert.concerns)
        offer = _with_offer(replace(group[0], remedy="", concerns=lanes), gaps, survey)
        offers |= dict.fromkeys((alert.key for alert in group), offer)
    for alert in alerts:
        offer = offers.get(alert.key, replace(alert, remedy=""))
        hint = reinstalled(survey, alert.pools) if alert.pools and alert.obstacle else ""
        remedy = " ".join(filter(None, [hint, alert.remedy, offer.remedy]))
        yield replace(alert, remedy=remedy, button=offer.button, dialog=offer.dialog, permission=offer.permission)


def _with_offer(alert: Alert, gaps: Sequence[Gap], survey: Survey) -> Alert:
    """Add the runners of another pool that could take the work, unless a pause is the cause."""
    pools = {work.lane: sorted(work.pools) for work in survey.expected if work.lane in alert.concerns}
    pools |= {heap.lane: sorted(heap.wait.route.pools) for heap in survey.heaps if heap.lane in alert.concerns}
    pool = min(pools.values())[0]
    all_pools = {name for names in pools.values() for name in names}
    if alert.obstacle is Obstacle.ALL_PAUSED:
        return _with_resuming(alert, all_pools, survey)
    if alert.obstacle is Obstacle.POOL_PAUSED:
        return _with_resuming_pool(alert, all_pools)
    balance = survey.balances.of_pool(pool)
    if balance and balance.lacking and (alert.pools or not balance.workers):
        return alert.with_offer(balance.offer, f"Or borrow {balance.offer.with_donor('runner')}.") if balance.offer else alert

    idle = [group for group in survey.groups if status_of(group.sample) == "idle"]
    if all(pool in group.sample.pools for group in idle):
        return alert
    lanes = [lane for lane in pools if pool in pools[lane]]
    demands = [gap.demand for gap in gaps if gap.work.lane in lanes and alert.kind in (gap.kind, TOO_FEW)]
    if not demands:
        idle = idle_for_waiting(lanes, survey)
    for kinds in able_kinds(demands).values():
        idle = [group for group in idle if group.sample.kind in kinds]
    lost = sum(group.workers for group in survey.groups if pool in group.sample.pools)
    offer = offer_for(pool, idle, survey, lanes=lanes, lacking=max(lost, 1))
    return alert.with_offer(offer, f"Or borrow {offer.with_donor('idle runner')}.") if offer else alert


def _with_resuming(alert: Alert, pools: set[str], survey: Survey) -> Alert:
    """Add the note of the latest pause, and the button that ends it."""
    paused = [group for group in survey.groups if status_of(group.sample) == "paused"]
    names = [name for group in paused for name in group.sample.pools & pools]
    page = Pool.objects.filter(name__in=names).first()
    if page is None:
        return alert
    runners = Runner.objects.filter(serves(page.name), state=RunnerState.APPROVED).exclude(paused_at=None)
    note = runners.order_by("-paused_at").values_list("paused_reason", flat=True).first()
    return replace(
        alert,
        remedy=f"The pause's note: {as_sentence(note)}" if note else "",
        button=f"Resume the runners of {page.name}",
        dialog=reverse_lazy("admin:runners_pool_resume", args=[page.pk]),
        permission=RESUME,
    )


def _with_resuming_pool(alert: Alert, pools: set[str]) -> Alert:
    pool = Pool.objects.filter(name__in=pools).exclude(paused_at=None).first()
    if pool is None:
        return alert
    return replace(
        alert,
        remedy=f"The pause's note: {as_sentence(pool.paused_reason)}" if pool.paused_reason else "",
        button=f"Resume the pool {pool}",
        dialog=reverse_lazy("admin:runners_pool_resume_pool", args=[pool.pk]),
        permission=RESUME,
    )
