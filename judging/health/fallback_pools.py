"""Tell alerts, forecasts and guards about a fallback. They judge a pool by its own runners, so that the cause stays visible."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from uuid import UUID

from judging.health.alerts import Alert
from judging.health.coverage import Covers
from judging.health.fallbacks import Help, fallback_words, help_with
from judging.health.queries import RunnerGroup
from judging.health.runner_states import status_of
from judging.health.survey import Survey
from judging.health.waits import Heap
from judging.health.why_waiting import ABOUT_RUNNERS, Obstacle
from judging.queue.fallbacks import fallback_names
from runners.models import RunnerState


def with_fallbacks(alerts: Collection[Alert], survey: Survey) -> list[Alert]:
    """Add to each alert about a lack of runners what the fallback does for the lanes that it concerns."""
    lacking = [alert for alert in alerts if alert.kind.lacks_runners]
    if not lacking or not fallback_names():
        return list(alerts)
    notes = fallback_notes([alert.concerns for alert in lacking], survey.covers, survey.heaps)
    causes = {alert.key: f"{alert.cause} {note}".strip() for alert, note in zip(lacking, notes, strict=True)}
    return [replace(alert, cause=causes.get(alert.key, alert.cause)) for alert in alerts]


def fallback_notes(subjects: Iterable[Collection[UUID | str]], covers: Covers, heaps: Collection[Heap] = ()) -> list[str]:
    """Return what fallbacks do for each set of lanes: for its work that has no runner, or else for all of it."""
    helps = help_with([*(cover.work for cover in covers.values()), *((heap.lane, heap.needs) for heap in heaps)])
    of_lane: dict[UUID | str, list[tuple[bool, Help]]] = {}

    def add(lane: UUID, obstacles: tuple[Obstacle, ...], found: Iterable[Help]) -> None:
        # No runner of any pool gets work that has other obstacles.
        if ABOUT_RUNNERS.issuperset(obstacles):
            of_lane.setdefault(lane, []).extend((bool(obstacles), each) for each in found)

    for (work, _), cover in covers.items():
        add(work.lane, cover.obstacles, helps[cover.work])
    for heap in heaps:
        add(heap.lane, heap.wait.lasting, helps[heap.lane, heap.needs])

    notes = []
    for lanes in subjects:
        known = [pair for lane in lanes for pair in of_lane.get(lane, ())]
        for_stopped = [each for is_stopped, each in known if is_stopped]
        notes.append(fallback_words(for_stopped or [each for _, each in known]))
    return notes


def helpers_in(fallback: str, groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Return the runners and fleets that may help, whether they answer or not."""
    members = [group for group in groups if fallback in group.sample.pools and group.sample.state == RunnerState.APPROVED]
    return [group for group in members if group.sample.paused_at is None and not group.sample.lacks_sandbox]


def ready_helpers(fallback: str, groups: Iterable[RunnerGroup]) -> list[RunnerGroup]:
    """Return those of `helpers_in` that take jobs now, or will start a member."""
    return [group for group in helpers_in(fallback, groups) if status_of(group.sample) in {"busy", "idle"}]
