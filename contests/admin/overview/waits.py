"""The overview's lines about work that no runner can claim."""

from collections import defaultdict
from collections.abc import Iterator

from contests.admin.overview.matter import Line
from contests.admin.submissions.waiting import Cure, cause_of, cures_of
from contests.models import Activity, Assignment
from contests.scoreboard.board import assignments_of
from judging.health.waits import Heap, heaps
from judging.health.why_waiting import STEPPED_OVER, URGENT, Obstacle
from judging.text import many


def waiting_matters(contest: Activity) -> Iterator[Line]:
    """Yield the problems with submissions that no runner can claim. Those with one cause and one cure share a line."""
    tasks = {task.lane_id: task for task in assignments_of(contest).select_related("lane", "round__activity")}
    stuck: dict[tuple[Obstacle, str, Cure], list[Heap]] = defaultdict(list)
    for heap in heaps(tasks):
        first = heap.wait.first
        if first.obstacle in URGENT:
            remedy = first.words if first.obstacle in STEPPED_OVER else ""
            stuck[first.obstacle, remedy, cures_of(first.obstacle, tasks[heap.lane].lane)[0]].append(heap)
    for (obstacle, remedy, cure), found in stuck.items():
        problems = sorted({tasks[heap.lane] for heap in found}, key=lambda task: task.slug)
        if remedy:
            letters = ", ".join(task.slug for task in problems)
            yield Line(f"unfit {remedy[:40]}", f"Submissions to {letters} wait.", remedy, cure.words, cure.address)
        else:
            yield _standing_still(obstacle, cure, problems, found)


def _standing_still(obstacle: Obstacle, cure: Cure, problems: list[Assignment], found: list[Heap]) -> Line:
    count = sum(heap.depth for heap in found)
    new = min(heap.wait.able.pending for heap in found)
    paused = min(heap.wait.able.paused for heap in found)
    more = f" {many(new, 'new runner')} could judge {'it' if len(problems) == 1 else 'them'}." if new else ""
    waits = f"{count} {'submission waits' if count == 1 else 'submissions wait'}.{more}"
    cause = cause_of(obstacle, *(task.slug for task in problems), paused=paused)
    return Line(f"waiting {problems[0].id}", cause, waits, cure.words, cure.address)
