"""The alerts about work that no runner takes: that of contests first, then any other that waits."""

import functools
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from uuid import UUID

from django.urls import reverse_lazy

from judging.health.alerts import FRESH, Alert, Kind, Mend, as_sentence, kind_of, measured_again, source
from judging.health.backlogs import LONG_WAIT
from judging.health.coverage import Cover, Covers, ExpectedWork, able_kinds
from judging.health.fallback_pools import with_fallbacks
from judging.health.late_jobs import HOLDING, holding_alerts
from judging.health.pool_alerts import BEHIND, TOO_FEW, behind_alerts, idle_for_waiting, too_few_alerts
from judging.health.runner_alerts import PAUSED
from judging.health.runner_states import status_of
from judging.health.server_alerts import is_without_server
from judging.health.spare_runners import offer_for
from judging.health.survey import Survey
from judging.health.waits import Heap, Work, explain
from judging.health.why_waiting import ABOUT_RUNNERS, WAITS_FOR, Obstacle, WaitsFor, language_title, sentence
from judging.models import Maintenance
from judging.models.submissions import PRIVATE_WORK
from judging.text import identifier, listed
from runners.models import Pool, Runner, RunnerState, serves

RESUME = "runners.pause_runner"
MOST_CAUSES = 2
MOST_OFFERS = 5
"""Each costs a dozen queries, and one dead pool can stop hundreds of classes."""
REMEDIES = {
    Obstacle.NONE_CONNECTED: "Start a runner, or check its computer and network.",
    Obstacle.UNWELL: "Repair its computer, or start another runner. Judging then goes on by itself.",
    Obstacle.ALL_PAUSED: "Resume a runner.",
    Obstacle.NO_POOL: "Retag a runner into that pool, or the contest out of it.",
    Obstacle.NO_TYPE: "Start a runner, and approve it.",
    Obstacle.NO_FLAG: "Start a runner for this work, and approve it.",
    Obstacle.EXTERNAL_OFF: "Switch it on.",
    Obstacle.PAUSED: "Resume the queue.",
}
"""The sentences of the other causes have their remedy."""
REPLACED = "Another alert about these submissions has taken its place."


def _title_of(contest: str, survey: Survey) -> str:
    return next((work.title for work in survey.expected if str(work.contest) == contest), "")


def _still_stopped(place: str, survey: Survey, own_kind: str = "") -> str:
    """`place` is a contest's id, or the names of pools."""
    if identifier(place) is None:
        # A pool's jobs count for their contest from an hour before the start.
        stoppages = {CONTEST.name, STUCK.name, own_kind}
        if any(kind_of(key) in stoppages for key in survey.incidents):
            return REPLACED
    elif not _title_of(place, survey):
        return "The contest is over, or was moved or deleted."
    return REPLACED if any(kind.key(place) in survey.incidents for kind in (CONTEST, STUCK, PAUSED)) else ""


def _still_waiting(place: str, survey: Survey, own_kind: str = "") -> str:
    pools = [pool for work in survey.expected if str(work.contest) == place for pool in work.pools]
    if any(BEHIND.key(pool) in survey.incidents for pool in pools or place.split(", ")):
        return REPLACED
    languages = survey.incidents.get(LANGUAGES.key(place))
    return REPLACED if languages and languages.red else _still_stopped(place, survey, own_kind)


def _still_lacking(contest: str, survey: Survey) -> str:
    if Runner.objects.filter(state=RunnerState.REVOKED, revoked_at__gt=survey.now - FRESH).exists():
        return "A runner was removed. Teams cannot choose a language that no runner has."
    return _still_stopped(contest, survey)


def _judged_again(contest: str, survey: Survey) -> str:
    return f"{_title_of(contest, survey)} is judged again."


_work_kind = functools.partial(Kind, for_colleagues=True, hidden_by_maintenance=True)
_runners_kind = functools.partial(_work_kind, lacks_runners=True)
CONTEST = _runners_kind("contest", Mend.RUNNERS, "submissions-wait", _still_stopped, _judged_again)
LANGUAGES = _runners_kind("languages", Mend.RUNNERS, "submissions-wait", _still_lacking)
STUCK = _runners_kind("stuck", Mend.RUNNERS, "submissions-wait", _still_waiting)
SLOW = _runners_kind("slow", Mend.LANES, "submissions-wait", functools.partial(_still_waiting, own_kind="slow"))
NO_LIMIT = _work_kind("no_limit", Mend.JOBS, "a-problem-cannot-be-judged-or-run", functools.partial(_still_stopped, own_kind="no_limit"))
NO_TESTS = _work_kind("no_tests", Mend.JOBS, "a-problem-cannot-be-judged-or-run", functools.partial(_still_stopped, own_kind="no_tests"))
EXTERNAL_OFF = _work_kind("external_off", Mend.MAINTENANCE, "judging-is-paused", functools.partial(_still_stopped, own_kind="external_off"))
MAINTENANCE = Kind("maintenance", Mend.MAINTENANCE, "judging-is-paused", measured_again, for_colleagues=True)
KINDS = dict.fromkeys(ABOUT_RUNNERS, STUCK) | {
    Obstacle.NO_LIMIT: NO_LIMIT,
    Obstacle.NO_TESTS: NO_TESTS,
    Obstacle.EXTERNAL_OFF: EXTERNAL_OFF,
    Obstacle.PAUSED: PAUSED,
}


@dataclass(frozen=True, slots=True)
class Gap:
    """A contest's problem that no runner takes, in one `language` or in any."""

    work: ExpectedWork
    language: str
    obstacle: Obstacle
    cover: Cover

    @property
    def kind(self) -> Kind:
        if self.obstacle is Obstacle.NO_LIMIT:
            return NO_LIMIT
        return LANGUAGES if self.language else CONTEST

    @property
    def demand(self) -> ExpectedWork:
        return replace(self.work, languages=(self.language,)) if self.language else self.work

    def holds_up(self, heap: Heap) -> bool:
        return self.language in {"", heap.wait.language}


@source("waiting work", CONTEST, LANGUAGES, STUCK, SLOW, NO_LIMIT, NO_TESTS, EXTERNAL_OFF, BEHIND, TOO_FEW, HOLDING, MAINTENANCE)
def of_work(survey: Survey) -> list[Alert]:
    """Return one alert for each fault. Waiting jobs add none to their contest's."""
    if is_without_server(survey):
        return []
    if survey.installation.level != Maintenance.OPEN:
        return [maintenance_alert(survey.installation.level, survey.expected)]

    expected, heaps, now = survey.expected, survey.heaps, survey.now
    gaps = list(_gaps(survey.covers))
    gaps_by_lane: dict[UUID, list[Gap]] = defaultdict(list)
    for gap in gaps:
        gaps_by_lane[gap.work.lane].append(gap)

    behind = list(behind_alerts(survey)) if heaps else []
    lanes_behind = {lane for alert in behind for lane in alert.concerns}
    waiting: Counter[Gap] = Counter()
    others = []
    # Private work that waits is cancelled soon, which has an alert of its own.
    public = [heap for heap in heaps if heap.wait.need.problem_type not in PRIVATE_WORK]
    for heap in public:
        holding = [gap for gap in gaps_by_lane[heap.lane] if gap.holds_up(heap)]
        if holding:
            waiting[holding[0]] += heap.depth
        elif heap.wait.lasting or heap.lane not in lanes_behind:
            others.append(heap)

    problems = Counter(work.contest for work in expected)
    alerts = [*_of_gaps(gaps, waiting, problems, survey), *behind, *_of_heaps(others, problems, survey)]
    stopped = [alert for alert in alerts if alert.red and alert.obstacle in ABOUT_RUNNERS]
    stopped.sort(key=lambda alert: (not alert.stops_contest, -alert.waiting))
    offers = {alert.key: _with_offer(alert, gaps, survey) for alert in stopped[:MOST_OFFERS]}
    alerts = [offers.get(alert.key, alert) for alert in alerts]
    stopped_lanes = {lane for alert in stopped for lane in alert.concerns}
    for number, (alert, need) in enumerate(too_few_alerts(survey, stopped_lanes)):
        offer = need.offer if number < MOST_OFFERS else None
        alerts.append(offer.added_to(alert, f"Or borrow {offer.with_donor('runner')}.") if offer else alert)
    return [*with_fallbacks(alerts, survey), *holding_alerts(heaps, now)]


def _with_offer(alert: Alert, gaps: Sequence[Gap], survey: Survey) -> Alert:
    """Add the idle runners of another pool that could take the stopped work, unless a pause is the cause."""
    own_gaps = [gap for gap in gaps if gap.kind.key(gap.work.contest) == alert.key]
    pools = {gap.work.lane: sorted(gap.work.pools) for gap in own_gaps}
    pools |= {heap.lane: sorted(heap.wait.need.pools) for heap in survey.heaps if heap.lane in alert.concerns}
    pool = min(pools.values())[0]
    lanes = [lane for lane in pools if pool in pools[lane]]
    if alert.obstacle is Obstacle.ALL_PAUSED:
        return _with_resuming(alert, {name for names in pools.values() for name in names}, survey)
    idle = [group for group in survey.groups if status_of(group.sample) == "idle"]
    if all(pool in group.sample.pools for group in idle):
        return alert

    if not own_gaps:
        idle = idle_for_waiting(lanes, survey)
    for kinds in able_kinds([gap.demand for gap in own_gaps if gap.work.lane in lanes]).values():
        idle = [group for group in idle if group.sample.kind in kinds]
    lost = sum(group.workers for group in survey.groups if pool in group.sample.pools)
    offer = offer_for(pool, idle, survey, lanes=lanes, lacking=max(lost, 1))
    if offer is None:
        return alert
    return offer.added_to(alert, f"Or borrow {offer.with_donor('idle runner')}.")


def _with_resuming(alert: Alert, pools: set[str], survey: Survey) -> Alert:
    """Add the note of the latest pause, and the button that ends it."""
    paused = [group for group in survey.groups if status_of(group.sample) == "paused"]
    page = Pool.objects.filter(name__in=[name for group in paused for name in group.sample.pools & pools]).first()
    if page is None:
        return alert
    runners = Runner.objects.filter(serves(page.name), state=RunnerState.APPROVED).exclude(paused_at=None)
    note = runners.order_by("-paused_at").values_list("paused_reason", flat=True).first()
    return replace(
        alert,
        remedy=f"The pause's note: {as_sentence(note)} {alert.remedy}" if note else alert.remedy,
        button=f"Resume the runners of {page.name}",
        dialog=reverse_lazy("admin:runners_pool_resume", args=[page.pk]),
        permission=RESUME,
    )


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


def _gaps(covers: Covers) -> Iterator[Gap]:
    for (work, language), cover in covers.items():
        obstacle = next((each for each in cover.obstacles if each in ABOUT_RUNNERS), None)
        # Teams cannot choose a language that no approved runner has.
        if obstacle is not None and (cover.is_offered or not language):
            yield Gap(work, language, obstacle, cover)
        # Another maker's runner may take it without one.
        if cover.lacks_limit and cover.obstacles:
            yield Gap(work, language, Obstacle.NO_LIMIT, cover)


def _of_gaps(gaps: Sequence[Gap], waiting: Counter[Gap], problems: Counter[UUID], survey: Survey) -> Iterator[Alert]:
    if not gaps:
        return
    waits = explain([gap.cover.work for gap in gaps], lambda: survey.groups)
    reports = Runner.objects.exclude(unfetched={}).order_by().values_list("unfetched", flat=True).distinct()
    unfetched = {version for report in reports for version in report}

    @functools.cache
    def cause(obstacle: Obstacle, work: Work) -> str:
        """Hundreds of contests can share one. It is empty if the problem was deleted just now."""
        return sentence(obstacle, waits[work]) if work in waits else ""

    grouped: dict[tuple[Kind, UUID], list[Gap]] = defaultdict(list)
    for gap in gaps:
        grouped[gap.kind, gap.work.contest].append(gap)
    for (kind, place), alike in grouped.items():
        first, works = alike[0], [gap.work for gap in alike]
        causes = dict.fromkeys(cause(gap.obstacle, gap.cover.work) for gap in alike)
        alert = Alert(
            kind,
            _cannot_be_judged(works, problems),
            REMEDIES.get(first.obstacle, ""),
            subject=place,
            stops_contest=any(work.is_running for work in works),
            cause=" ".join(list(causes)[:MOST_CAUSES]),
            concerns=frozenset(work.lane for work in works),
            obstacle=first.obstacle,
            waiting=sum(waiting[gap] for gap in alike),
        )
        if first.obstacle is Obstacle.NO_LIMIT:
            alert = _of_limits(alert, works)
        elif all(gap.obstacle is Obstacle.UNWELL and gap.cover.work.needs.strip() in unfetched for gap in alike):
            # The runners are sound, and the package has an alert with the remedy.
            alert = replace(alert, cause="The runners do not get its package from the server.", remedy="")
        if first.language:
            alert = _of_languages(alert, alike)
        if first.work.is_trial and not alert.waiting:
            alert = replace(alert, red=False, stops_contest=False)
        yield alert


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


def _of_heaps(heaps: Sequence[Heap], problems: Counter[UUID], survey: Survey) -> Iterator[Alert]:
    works = {work.lane: work for work in survey.expected}
    grouped: dict[tuple[Kind, UUID | str], list[Heap]] = defaultdict(list)
    for heap in heaps:
        place = works[heap.lane].contest if heap.lane in works else _pools_of(heap)
        if kind := _kind_of(heap, survey.now):
            grouped[kind, place].append(heap)

    # The longest wait is in front.
    for (kind, place), alike in grouped.items():
        of_contest = [works[heap.lane] for heap in alike if heap.lane in works]
        subject = f"to {_named(of_contest, problems)}" if of_contest else f"in the pool {_pools_of(alike[0])}"
        alert = _of_heap(kind, f"Submissions {subject}", alike[0])
        if kind is SLOW and all(_can_wait(heap, survey) for heap in alike):
            alert = replace(alert, red=False)
        # One team's greedy program stops no contest.
        stops_all = kind is STUCK and not all(heap.wait.needs_room for heap in alike)
        yield replace(
            alert,
            subject=place,
            stops_contest=stops_all and any(work.is_running for work in of_contest),
            concerns=frozenset(heap.lane for heap in alike),
            waiting=sum(heap.depth for heap in alike),
        )


def _can_wait(heap: Heap, survey: Survey) -> bool:
    is_moving = any(backlog.estimate for pool, backlog in survey.backlogs.items() if pool in heap.wait.need.pools)
    return is_moving and heap.lane in survey.patient_lanes


def _pools_of(heap: Heap) -> str:
    return ", ".join(sorted(heap.wait.need.pools))


def _kind_of(heap: Heap, now: datetime) -> Kind | None:
    """Return the kind of alert that waiting work deserves, if any."""
    if heap.wait.lasting:
        return KINDS.get(heap.wait.lasting[0])
    # A large rejudging or the jury's own programs may take their time.
    is_slow = heap.oldest_of_teams is not None and (now - heap.oldest_of_teams).total_seconds() > LONG_WAIT
    return SLOW if is_slow else None


def _of_heap(kind: Kind, subject: str, heap: Heap) -> Alert:
    if not heap.wait.lasting:
        headline = f"{subject} have been waiting for more than ten minutes."
        return Alert(kind, headline, "Start more runners.", since=heap.oldest_of_teams)

    first = heap.wait.first
    remedy = REMEDIES.get(first.obstacle, "")
    alert = Alert(kind, f"{subject} wait.", remedy, since=heap.oldest, cause=first.words, obstacle=first.obstacle)
    if WAITS_FOR.get(first.obstacle) is WaitsFor.PROBLEM:
        return replace(alert, filter="state__exact=queued")
    if first.obstacle is Obstacle.PAUSED:
        return replace(alert, page=Mend.LANES, red=False)
    return alert
