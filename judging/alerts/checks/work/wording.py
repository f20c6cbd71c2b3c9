"""Turn the gaps and heaps into alerts."""

import functools
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from uuid import UUID

from judging.alerts.checks.pools import TOO_FEW
from judging.alerts.checks.work.finding import Gap, is_helped_heap, kind_of
from judging.alerts.checks.work.kinds import CONTEST, MAINTENANCE, SLOW, STUCK
from judging.alerts.kinds import Alert, FixPage, Kind, Scope
from judging.capacity.coverage import ExpectedWork
from judging.capacity.survey import Survey
from judging.capacity.waits import Heap, explain_coming
from judging.capacity.why_waiting import Obstacle, language_title, sentence
from judging.capacity.work import Work
from judging.models import Extent, Maintenance
from judging.text import listed
from runners.models import Runner

MOST_CAUSES = 2
REMEDIES = {
    Obstacle.NONE_CONNECTED: "Start a runner, or check its computer and network.",
    Obstacle.UNWELL: "Do what the runner's own alert says, or start another runner. Judging then goes on by itself.",
    Obstacle.ALL_PAUSED: "Resume a runner.",
    Obstacle.POOL_PAUSED: "Resume the pool.",
    Obstacle.NO_POOL: "Use Retag to add a runner to that pool, or to move the contest to another pool.",
    Obstacle.NO_TYPE: "Start a runner, and approve it.",
    Obstacle.NO_FLAG: "Start a runner for this work, and approve it.",
    Obstacle.EXTERNAL_OFF: "Switch it on.",
    Obstacle.PAUSED: "Resume the queue.",
}
"""For the other obstacles, the sentence that names the cause also names the remedy."""


def maintenance_alert(level: str, expected: Sequence[ExpectedWork]) -> Alert:
    is_closed = level == Maintenance.CLOSED
    stops_contest = any(work.is_running for work in expected)
    words = "Judging is stopping for maintenance: runners get no new submissions."
    if is_closed:
        words = "Judging is closed for maintenance."
    return Alert(
        MAINTENANCE,
        words,
        "Reopen it when the work is done.",
        red=is_closed or stops_contest,
        stops_contest=stops_contest,
    )


def of_gaps(gaps: Sequence[Gap], waiting: Counter[Gap], problems: Counter[UUID], survey: Survey) -> Iterator[Alert]:
    """Yield one alert for each contest and kind of gap."""
    if not gaps:
        return
    waits = explain_coming([gap.cover.work for gap in gaps], lambda: survey.groups)
    reports = Runner.objects.exclude(unfetched={}).order_by().values_list("unfetched", flat=True).distinct()
    unfetched = {version for report in reports for version in report}

    @functools.cache
    def cause(obstacle: Obstacle, work: Work) -> str:
        """Hundreds of contests can share one. It is empty if the problem was deleted just now."""
        return sentence(obstacle, waits[work]) if work in waits else ""

    grouped: dict[tuple[Kind, UUID, bool], list[Gap]] = defaultdict(list)
    for gap in gaps:
        grouped[gap.kind, gap.work.contest, gap.is_helped].append(gap)
    # A pool is stopped for a contest if it judges none of that contest's problems.
    stopped = {gap.work for gap in gaps if gap.kind is CONTEST}
    served = [work for work in survey.expected if work not in stopped and not work.is_external]
    with_own_runner = {(work.contest, work.pools) for work in served}
    with_fallback = {(gap.work.contest, gap.work.pools) for gap in gaps if gap.is_helped}
    for (kind, contest, is_helped), alike in grouped.items():
        first, works = alike[0], [gap.work for gap in alike]
        causes = dict.fromkeys(cause(gap.obstacle, gap.cover.work) for gap in alike)
        alert = Alert(
            kind,
            _cannot_be_judged(works, problems),
            REMEDIES.get(first.obstacle, ""),
            stops_contest=any(work.is_running for work in works),
            cause=" ".join(list(causes)[:MOST_CAUSES]),
            concerns=frozenset(work.lane for work in works),
            obstacle=first.obstacle,
            waiting=sum(waiting[gap] for gap in alike),
        )
        if first.obstacle is Obstacle.NO_LIMIT:
            alert = _of_limits(alert, works)
        elif not first.language and all(gap.obstacle is Obstacle.UNWELL and gap.cover.work.needs.version in unfetched for gap in alike):
            # The runners are sound, and the package has an alert with the remedy.
            alert = replace(alert, cause="The runners do not get its package from the server.", remedy="")
        if first.language:
            alert = _of_languages(alert, alike)
        judged = with_own_runner if is_helped else with_own_runner | with_fallback
        unjudged = [work for work in works if kind is CONTEST and (contest, work.pools) not in judged]
        pools = {pool for work in unjudged for pool in work.pools}
        extent = Extent.IN_PART if kind is CONTEST and not pools else Extent.WHOLE
        alert = replace(alert, pools=frozenset(pools), scope=Scope(contest, extent=extent))
        if is_helped:
            languages = f"{listed(language_title(gap.language) for gap in alike)} in " if first.language else ""
            headline = f"Only the fallback judges {languages}{_named(works, problems)}."
            alert = _as_helped(replace(alert, headline=headline))
        if alert.waiting or not first.work.is_trial:
            yield alert


def _as_helped(alert: Alert) -> Alert:
    """Change an alert for work that a fallback judges.

    That work is not stopped. If it is all the work of some pools, they are short of runners.
    """
    kind = TOO_FEW if alert.pools else alert.kind
    scope = replace(alert.scope, extent=Extent.HELPED)
    return replace(alert, kind=kind, scope=scope, stops_contest=False)


def _cannot_be_judged(works: Sequence[ExpectedWork], problems: Counter[UUID]) -> str:
    if any(work.is_running for work in works):
        return f"{_named(works, problems)} cannot be judged."
    return f"{_named(works, problems)} begins soon, and cannot be judged."


def _named(works: Sequence[ExpectedWork], problems: Counter[UUID]) -> str:
    """Return a contest's title, with the letters of these problems unless they are all that it has."""
    letters = sorted({work.problem for work in works})
    if len(letters) == problems[works[0].contest]:
        return works[0].title
    return f"{listed(letters)} of {works[0].title}"


def _of_limits(alert: Alert, works: Sequence[ExpectedWork]) -> Alert:
    headline = f"No time limit for {listed(work.problem for work in works)} of {works[0].title}."
    remedy = "Set one in the contest's list of problems, and judging begins."
    return replace(alert, headline=headline, cause="", remedy=remedy, filter="state__exact=queued", stops_contest=False)


def _of_languages(alert: Alert, gaps: Sequence[Gap]) -> Alert:
    work = gaps[0].work
    titles = listed([language_title(gap.language) for gap in gaps])
    is_broken = any(gap.obstacle is Obstacle.UNWELL for gap in gaps)
    return replace(
        alert,
        headline=f"{work.title} cannot be judged in {titles}.",
        # A contest that allows every language must not raise an alarm for a spare runner's.
        red=bool(alert.waiting or is_broken or work.languages),
        stops_contest=bool(alert.waiting and work.is_running),
    )


def of_heaps(heaps: Sequence[Heap], problems: Counter[UUID], survey: Survey) -> Iterator[Alert]:
    """Yield one alert for each contest or set of pools, and each reason why its jobs wait."""
    works = {work.lane: work for work in survey.expected}
    grouped: dict[tuple[Kind, Scope, bool], list[Heap]] = defaultdict(list)
    for heap in heaps:
        work = works.get(heap.lane)
        scope = Scope(work.contest) if work else Scope(pools=heap.wait.route.pools)
        if kind := kind_of(heap, survey):
            grouped[kind, scope, is_helped_heap(heap, survey)].append(heap)

    # The longest wait is in front.
    for (kind, scope, is_helped), alike in grouped.items():
        of_contest = [works[heap.lane] for heap in alike if heap.lane in works]
        subject = f"to {_named(of_contest, problems)}" if of_contest else f"in the pool {scope}"
        alert = _of_heap(kind, f"Submissions {subject}", alike[0])
        if kind is SLOW and all(_can_wait(heap, survey) for heap in alike):
            alert = replace(alert, red=False)
        # One team's greedy program stops no contest.
        stops_all = kind is STUCK and not all(heap.wait.needs_room for heap in alike)
        pools = alike[0].wait.route.pools
        is_whole = kind is SLOW or (kind is STUCK and not of_contest and not survey.runners_of(pools).working)
        is_part_of_pool = kind is STUCK and not is_whole and not of_contest
        alert = replace(
            alert,
            scope=replace(scope, extent=Extent.IN_PART) if is_part_of_pool else scope,
            pools=pools if is_whole else frozenset(),
            stops_contest=stops_all and any(work.is_running for work in of_contest),
            concerns=frozenset(heap.lane for heap in alike),
            waiting=sum(heap.depth for heap in alike),
        )
        yield _as_helped(alert) if is_helped else alert


def _can_wait(heap: Heap, survey: Survey) -> bool:
    """Return True for homework or practice in a queue that is slow, but moves."""
    moving = {pool for pool, backlog in survey.backlogs.items() if backlog.estimate}
    is_moving = not moving.isdisjoint(heap.wait.route.pools)
    return is_moving and heap.lane in survey.patient_lanes


def _of_heap(kind: Kind, subject: str, heap: Heap) -> Alert:
    if not heap.wait.lasting:
        headline = f"{subject} have been waiting for more than ten minutes."
        return Alert(kind, headline, "Start more runners.", since=heap.oldest_of_teams)

    first = heap.wait.first
    remedy = REMEDIES.get(first.obstacle, "")
    alert = Alert(kind, f"{subject} wait.", remedy, since=heap.oldest, cause=first.words, obstacle=first.obstacle)
    if first.obstacle.is_about_problem:
        return replace(alert, filter="state__exact=queued")
    if first.obstacle is Obstacle.PAUSED:
        return replace(alert, page=FixPage.LANES, red=False)
    return alert
