"""Find the problems whose tests cannot be generated. A contest's overview and Health both list them."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse_lazy

from contests.importing.generating.status import generating_of
from contests.models import Activity, Assignment
from contests.notices import WRONG, Button, Notice
from contests.visibility.access import is_over
from judging.models import ItemState, RejudgingItem, RejudgingState, present_versions
from judging.models.present import lanes_without_tests

MOST = 200


def troubles(only: Activity | None, now: datetime) -> Iterator[Notice]:
    """Yield those of one contest, or of all."""
    lanes = lanes_without_tests()
    if not lanes:
        return
    problems = Assignment.objects.select_related("round__activity").order_by("round__activity", "slug")
    if only:
        problems = problems.filter(round__activity=only)
    lacking = list(problems.filter(lane__in=lanes)[:MOST])
    if not lacking:
        return
    versions = present_versions(lacking)
    states = generating_of(versions.values())
    unopened = RejudgingItem.objects.filter(state=ItemState.WAITING, rejudging__state=RejudgingState.WORKING)
    for task in lacking:
        state, contest = states.get(versions[task.id].id), task.round.activity
        if state is None or not state.needs_person:
            continue
        holds_rejudging = unopened.filter(submission__lane=task.lane_id).exists()
        if holds_rejudging or not is_over(contest, at=now):
            detail = f"{state.text} A rejudging waits for them." if holds_rejudging else state.text
            address = reverse_lazy("jury_problems", args=[contest.slug])
            yield Notice(
                WRONG,
                f"{task.slug} has no tests.",
                detail,
                Button("Open problems", address),
                key=f"generating {task.id}",
                contest=contest,
                problem=task,
            )
