"""The alerts about work that no runner takes: that of contests first, then any other that waits."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from uuid import UUID

from judging.health.alerts import MAINTENANCE, Alert, Mend
from judging.health.coverage import Cover, ExpectedWork, covers_of, expected_work
from judging.health.waits import Heap, explain
from judging.health.why_waiting import WAITS_FOR, Obstacle, Wait, WaitsFor, language_title, sentence
from judging.models import Maintenance
from judging.models.submissions import PRIVATE_WORK
from judging.text import listed

LONG_WAIT = timedelta(minutes=10)
ABOUT_RUNNERS = frozenset(obstacle for obstacle, what in WAITS_FOR.items() if what in {WaitsFor.RUNNER, WaitsFor.LANGUAGE})
REMEDIES = {
    Obstacle.NONE_CONNECTED: "Start a runner, or check its computer and network.",
    Obstacle.UNWELL: "Repair its computer, or start another runner. Judging then goes on by itself.",
    Obstacle.ALL_PAUSED: "Resume a runner.",
    Obstacle.NO_POOL: "Retag a runner into that pool, or the contest out of it.",
    Obstacle.NO_TYPE: "Start a runner, and approve it.",
    Obstacle.NO_FLAG: "Start a runner for this work, and approve it.",
}
"""The sentences of the other causes have their remedy."""


@dataclass(frozen=True, slots=True)
class Gap:
    """A contest's problem that no runner takes, in one `language` or in any."""

    work: ExpectedWork
    language: str
    obstacle: Obstacle
    cover: Cover


def work_alerts(heaps: Sequence[Heap], *, level: str, now: datetime) -> list[Alert]:
    """Return one alert for each fault. Waiting jobs add none to their contest's."""
    expected = expected_work()
    if level != Maintenance.OPEN:
        return [_of_maintenance(level, expected)]
    # Private work that waits is cancelled soon, which has an alert of its own.
    waiting = [heap for heap in heaps if heap.wait.need.problem_type not in PRIVATE_WORK]
    gaps = list(_gaps(expected))
    told = {(gap.work.lane, gap.language) for gap in gaps}
    others = [heap for heap in waiting if not told & {(heap.lane, ""), (heap.lane, heap.wait.language)}]
    return [*_of_gaps(gaps, expected, waiting), *_of_heaps(others, expected, now)]


def _of_maintenance(level: str, expected: Sequence[ExpectedWork]) -> Alert:
    is_closed = level == Maintenance.CLOSED
    stops_contest = any(work.is_running for work in expected)
    words = "Judging is stopping for maintenance: runners get no new submissions."
    if is_closed:
        words = "Judging is closed for maintenance."
    return Alert(
        MAINTENANCE,
        words,
        "Reopen it when the work is done.",
        Mend.MAINTENANCE,
        red=is_closed or stops_contest,
        stops_contest=stops_contest,
    )


def _gaps(expected: Sequence[ExpectedWork]) -> Iterator[Gap]:
    for (work, language), cover in covers_of(expected).items():
        obstacle = next((each for each in cover.obstacles if each in ABOUT_RUNNERS), None)
        # Teams cannot choose a language that no approved runner has.
        if obstacle is not None and (cover.is_offered or not language):
            yield Gap(work, language, obstacle, cover)


def _of_gaps(gaps: Sequence[Gap], expected: Sequence[ExpectedWork], heaps: Sequence[Heap]) -> Iterator[Alert]:
    grouped: dict[tuple[UUID, bool], list[Gap]] = defaultdict(list)
    for gap in gaps:
        grouped[gap.work.contest, bool(gap.language)].append(gap)
    waits = explain(alike[0].cover.work for alike in grouped.values())
    for (contest, is_of_languages), alike in grouped.items():
        wait = waits.get(alike[0].cover.work)
        if wait is None:  # Its problem was deleted just now.
            continue
        if is_of_languages:
            yield _of_languages(alike, wait, heaps)
        else:
            problems = [work for work in expected if work.contest == contest]
            yield _of_problems(alike, wait, is_whole=len(alike) == len(problems))


def _of_problems(gaps: Sequence[Gap], wait: Wait, *, is_whole: bool) -> Alert:
    first = gaps[0]
    is_running = any(gap.work.is_running for gap in gaps)
    what = first.work.title
    if not is_whole:
        what = f"{listed([gap.work.problem for gap in gaps])} of {what}"
    fault = f"{what} cannot be judged." if is_running else f"{what} begins soon, and cannot be judged."
    return Alert(
        f"contest {first.work.contest}",
        f"{fault} {sentence(first.obstacle, wait)}",
        REMEDIES.get(first.obstacle, ""),
        Mend.RUNNERS,
        stops_contest=is_running,
    )


def _of_languages(gaps: Sequence[Gap], wait: Wait, heaps: Sequence[Heap]) -> Alert:
    first = gaps[0]
    lacking = {(gap.work.lane, gap.language) for gap in gaps}
    waits = any((heap.lane, heap.wait.language) in lacking for heap in heaps)
    is_broken = any(gap.obstacle is Obstacle.UNWELL for gap in gaps)
    cause = sentence(first.obstacle, wait)
    titles = listed([language_title(gap.language) for gap in gaps])
    return Alert(
        f"languages {first.work.contest}",
        f"{first.work.title} cannot be judged in {titles}. {cause}",
        REMEDIES.get(first.obstacle, ""),
        Mend.RUNNERS,
        # A contest that allows every language must not raise an alarm for a spare runner's.
        red=waits or is_broken or bool(first.work.languages),
        stops_contest=waits and first.work.is_running,
    )


def _of_heaps(heaps: Sequence[Heap], expected: Sequence[ExpectedWork], now: datetime) -> Iterator[Alert]:
    contests = {work.lane: work for work in expected}
    found: dict[str, Alert] = {}
    for heap in heaps:
        alert = _of_heap(heap, contests.get(heap.lane), now)
        # The longest wait is in front.
        if alert is not None and alert.key not in found:
            found[alert.key] = alert
    yield from found.values()


def _of_heap(heap: Heap, work: ExpectedWork | None, now: datetime) -> Alert | None:
    first = heap.wait.first
    pools = ", ".join(sorted(heap.wait.need.pools))
    subject = f"Submissions to {work.title}" if work else f"Submissions in the pool {pools}"
    place = work.contest if work else pools
    alert = Alert(
        f"stuck {place}",
        f"{subject} wait. {first.words}",
        REMEDIES.get(first.obstacle, ""),
        Mend.RUNNERS,
        since=heap.oldest,
        stops_contest=work is not None and work.is_running,
    )
    if first.obstacle in ABOUT_RUNNERS:
        return alert
    alert = replace(alert, key=f"{first.obstacle.name.lower()} {place}", stops_contest=False)
    if WAITS_FOR.get(first.obstacle) is WaitsFor.PROBLEM:
        return replace(alert, mend=Mend.JOBS, filter="state__exact=queued")
    if first.obstacle is Obstacle.EXTERNAL_OFF:
        return replace(alert, remedy="Switch it on.", mend=Mend.MAINTENANCE)
    if first.obstacle is Obstacle.PAUSED:
        return replace(alert, remedy="Resume the queue.", mend=Mend.LANES, red=False)
    # A large rejudging or the jury's own programs may take their time.
    if heap.oldest_of_teams is None or now - heap.oldest_of_teams <= LONG_WAIT:
        return None
    return Alert(
        f"slow {place}",
        f"{subject} have been waiting for more than ten minutes.",
        "Start more runners.",
        Mend.LANES,
        since=heap.oldest_of_teams,
    )
