"""Find the work that no runner takes.

A `Gap` is a contest's problem that has no runner, even if no job waits yet. A `Heap` is a group of
jobs that already wait for one reason.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from uuid import UUID

from config.shared.database import is_recent
from judging.alerts.checks.versions import lacks_version
from judging.alerts.checks.work.kinds import CONTEST, KINDS, LANGUAGES, NO_LIMIT, SLOW, STUCK
from judging.alerts.kinds import Alert, Kind
from judging.capacity.backlogs import LONG_WAIT
from judging.capacity.coverage import Cover, ExpectedWork
from judging.capacity.fallback_pools import fallback_takes
from judging.capacity.survey import Survey
from judging.capacity.waits import Heap
from judging.capacity.why_waiting import ABOUT_RUNNERS, Obstacle
from judging.models.submissions import PRIVATE_WORK


@dataclass(frozen=True, slots=True)
class Gap:
    """A contest's problem that no runner of its pools takes, in one `language` or in any.

    It `is_helped` if a fallback takes it.
    """

    work: ExpectedWork
    language: str
    obstacle: Obstacle
    cover: Cover
    is_helped: bool = False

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


def find_gaps(survey: Survey) -> Iterator[Gap]:
    for (work, language), cover in survey.covers.items():
        obstacle = next((each for each in cover.obstacles if each in ABOUT_RUNNERS), None)
        # Teams cannot choose a language that no approved runner has.
        is_lacking = cover.is_offered or not language
        if obstacle is Obstacle.NO_VERSION:
            is_lacking = lacks_version(work, language, survey)
        if obstacle is not None and is_lacking:
            yield Gap(work, language, obstacle, cover, fallback_takes(cover.work, survey))
        # Check for obstacles too, because another maker's runner may need no time limit.
        if cover.lacks_limit and cover.obstacles:
            yield Gap(work, language, Obstacle.NO_LIMIT, cover)


def sorted_heaps(gaps: Sequence[Gap], behind: Sequence[Alert], survey: Survey) -> tuple[Counter[Gap], list[Heap]]:
    """Return how many jobs wait for each gap, and the heaps that may need an alert of their own."""
    gaps_by_lane: dict[UUID, list[Gap]] = defaultdict(list)
    for each in gaps:
        gaps_by_lane[each.work.lane].append(each)
    lanes_behind = {lane for alert in behind for lane in alert.concerns}
    waiting: Counter[Gap] = Counter()
    others = []
    for heap in survey.heaps:
        # Private work that waits is cancelled soon. That and missing files have their own alerts.
        if heap.wait.route.problem_type in PRIVATE_WORK or Obstacle.MISSING_FILE in heap.wait.lasting:
            continue
        gap = next((gap for gap in gaps_by_lane[heap.lane] if gap.holds_up(heap)), None)
        is_helped = is_helped_heap(heap, survey)
        if gap and (is_helped or not gap.is_helped or not heap.oldest_of_teams):
            waiting[gap] += heap.depth
        elif heap.wait.lasting:
            others.append(heap)
        # Jobs that a runner takes, also a fallback's, can only be slow.
        if (is_helped or not (gap or heap.wait.lasting)) and heap.lane not in lanes_behind:
            others.append(replace(heap, wait=replace(heap.wait, lasting=())))
    return waiting, others


def is_helped_heap(heap: Heap, survey: Survey) -> bool:
    return bool(heap.wait.lasting) and fallback_takes(heap.work, survey, is_waiting=True)


def is_part_of_outage(heap: Heap, dead: set[str], survey: Survey) -> bool:
    """Return True for jury solutions and rejudgings in dead pools. They need no further alert."""
    if heap.oldest_of_teams:
        return False
    return heap.wait.route.pools <= dead and kind_of(heap, survey) is STUCK


def kind_of(heap: Heap, survey: Survey) -> Kind | None:
    """Return the kind of alert that waiting work deserves, if any."""
    if heap.wait.lasting:
        return KINDS.get(heap.wait.lasting[0])
    # A large rejudging or the jury's own programs may take their time.
    is_slow = heap.oldest_of_teams is not None and not is_recent(heap.oldest_of_teams, timedelta(seconds=LONG_WAIT), now=survey.now)
    return SLOW if is_slow else None
