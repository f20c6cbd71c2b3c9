"""The overview's lines about work that no runner can claim, or that none gets to."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q
from django.urls import reverse

from contests.admin.submissions.verdicts import length
from contests.admin.submissions.waiting import Cure, cause_of, cures_of
from contests.matters import Matter, troubles_of
from contests.models import Activity, Assignment
from judging.health.waits import Heap, Work, explain
from judging.health.why_waiting import STEPPED_OVER, URGENT, WAITS_FOR, Obstacle, Wait, WaitsFor
from judging.models import Delivery, Job
from judging.rules.states import JobState, Priority
from judging.text import many
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE

HELD_TOO_LONG = timedelta(seconds=90)
"""A runner that gives way does so sooner: a program of the jury's runs for a minute at most."""


def blocked_matters(tasks: list[Assignment], waiting: list[Heap], *, is_running: bool) -> Iterator[Matter]:
    """Yield the problems that no runner can judge. Those with one cause and one cure share a line.

    While the contest runs, a lack of runners is told before the first submission meets it.
    """
    by_lane = {task.lane_id: task for task in tasks}
    found = [(heap.lane, heap.wait, heap.depth) for heap in waiting if heap.wait.first.obstacle in URGENT]
    if is_running:
        found += [(lane, wait, 0) for lane, wait in _without_runner(by_lane.keys() - {lane for lane, _, _ in found})]
    stuck: dict[tuple[Obstacle, str, Cure], list[tuple[Assignment, Wait, int]]] = defaultdict(list)
    for lane, wait, depth in sorted(found, key=lambda each: by_lane[each[0]].slug):
        task, first = by_lane[lane], wait.first
        remedy = first.words if first.obstacle in STEPPED_OVER else ""
        stuck[first.obstacle, remedy, cures_of(first.obstacle, task.lane)[0]].append((task, wait, depth))
    for (obstacle, remedy, cure), alike in stuck.items():
        letters = list(dict.fromkeys(task.slug for task, _, _ in alike))
        if remedy:
            yield Matter(f"unfit {remedy[:40]}", f"Submissions to {', '.join(letters)} wait.", remedy, cure.words, cure.address)
            continue
        cause = cause_of(obstacle, *letters, paused=min(wait.able.paused for _, wait, _ in alike))
        rest = _how_many_wait(sum(depth for _, _, depth in alike))
        if new := min(wait.able.pending for _, wait, _ in alike):
            rest += f" {many(new, 'new runner')} could judge {'it' if len(letters) == 1 else 'them'}."
        yield Matter(f"waiting {alike[0][0].id}", cause, rest, cure.words, cure.address)


def _without_runner(lanes: set[UUID]) -> Iterator[tuple[UUID, Wait]]:
    for work, wait in explain(Work(lane, "") for lane in lanes).items():
        if WAITS_FOR.get(wait.first.obstacle) is WaitsFor.RUNNER:
            yield work.lane, wait


def _how_many_wait(count: int) -> str:
    if not count:
        return "The next submission will wait."
    return f"{count} {'submission waits' if count == 1 else 'submissions wait'}."


def holding_matters(waiting: list[Heap], now: datetime) -> Iterator[Matter]:
    """Yield the runners that keep submissions waiting with a long job of the jury's. Older ones and other makers' do not give way."""
    since = now - HELD_TOO_LONG
    held_up = [heap for heap in waiting if heap.oldest < since and heap.wait.first.obstacle is Obstacle.ALL_BUSY]
    candidates = [runner for heap in held_up for runner in heap.wait.candidates]
    able = {runner.id for runner in candidates if runner.is_able}
    later = Delivery.objects.filter(runner=OuterRef("runner"), claimed_at__gt=OuterRef("claimed_at"))
    gave_way = later.filter(Q(ended_at=None) | Q(ended_at__gt=since))
    is_long = Q(priority=Priority.JURY) | Q(lane__problem_type=GENERATING_TYPE)
    holding = Job.objects.filter(is_long, ~Exists(gave_way), state=JobState.RUNNING, runner__in=able, claimed_at__lt=since)
    for job in holding.select_related("runner"):
        if job.runner is None:  # It was forgotten just now.
            continue
        assert job.claimed_at is not None
        bold = f"{job.runner.name} has been busy with one long job for {length(now - job.claimed_at)}."
        rest = "Submissions wait for it. Start another runner. If this one is older than Assize 0.4.0, upgrade it so that it gives way."
        address = reverse("admin:judging_job_change", args=[job.id])
        yield Matter(f"holding {job.id}", bold, rest, "Open the job", address, job.claimed_at, names_runners=True)


def side_matters(contest: Activity, now: datetime) -> Iterator[Matter]:
    """Yield what goes wrong with the features' own jobs."""
    for trouble in troubles_of(contest, now):
        button = f"Open {trouble.mend.page}"
        yield Matter(trouble.matter, trouble.bold, trouble.rest, button, str(trouble.address), red=trouble.red)
