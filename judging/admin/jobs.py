"""Jobs: what waits and why, who holds what until when, what came of it, and the acts on one."""

from collections.abc import Iterable
from typing import Any

from django.contrib import admin
from django.db.models import OuterRef, QuerySet, Subquery
from django.http import HttpRequest
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Dialog, Note, Reason, Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.bulk_actions import bulk_act
from config.shared.admin.confirmation import Sworn
from config.shared.admin.filters import MomentFilter
from config.shared.database import Clock
from judging import queue
from judging.admin.filters import HeldBy
from judging.admin.given_up import GivenUp
from judging.admin.priorities import Prioritising, is_open
from judging.admin.timeline import history_of
from judging.health import waits
from judging.health.why_waiting import URGENT
from judging.markup import pieces
from judging.models import Delivery, Job
from judging.models.submissions import is_private
from judging.rules.states import Cause, JobState
from judging.rules.wording import reworded


def essence(reason: str) -> str:
    """A reason from where it tells something: what every given-up job's begins with is said by its state and its deliveries."""
    _, found, rest = reason.partition(" deliveries: ")
    return reworded(rest if found else reason).removeprefix(f"{Cause.INFRASTRUCTURE}: ")


class EndingLease(Dialog):
    """Say what happens to the runner that holds the job."""

    def effects(self) -> Iterable[object]:
        if self.row.state == JobState.RUNNING:
            yield f"{self.row.runner} is judging it now; its lease token is retired, and whatever it still reports is refused."


class EndNow(Reason, EndingLease):
    """Ask why a job is cancelled: its submission is left without a verdict."""


class Returning(Note, EndingLease):
    """Confirm that a job goes back to the queue."""


@admin.register(Job)
class JobPages(Prioritising, GivenUp):
    """Every attempt at judging a submission."""

    change_form_template = "operators/queue/job.html"
    list_display: Any = ["name", "now", "holder", "pools", "leases", "since"]
    list_filter: Any = [
        ("state", ChoicesCheckboxFilter),
        ("priority", ChoicesCheckboxFilter),
        ("runner", HeldBy),
        ("created_at", MomentFilter),
    ]
    list_filter_submit = True
    search_help_text = "A submission such as s12, or an id"
    submission_path = "submission"
    also_found_by = ("submission", "thread")
    organization_path = "thread__organization"
    when_empty = "They appear here as soon as somebody submits. Reset the filters to see them all."
    list_before_template = "operators/queue/listed_jobs.html"
    actions = ["prioritise_many", "cancel_many"]
    actions_detail = ["give_back", "prioritise", "cancel", "void"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Job]:
        found = super().get_queryset(request).select_related("lane__problem", "runner", "thread", "result__runner")
        is_list = not request.resolver_match or "object_id" not in request.resolver_match.kwargs
        if is_list and not self.lists_private_work(request):
            # It would fill the list.
            found = found.exclude(is_private("lane"))
        last_lease = Delivery.objects.filter(job=OuterRef("id")).order_by("-fence")
        return found.select_related("submission").annotate(now=Clock(), last_claimed_at=Subquery(last_lease.values("claimed_at")[:1]))

    def lists_private_work(self, request: HttpRequest) -> bool:
        """Return True if the address asks for it."""
        return False

    def get_actions(self, request: HttpRequest) -> dict[str, Any]:
        """Private work cannot be rejudged, and ends by itself within minutes."""
        return {} if self.lists_private_work(request) else super().get_actions(request)

    def pools_of(self, jobs: list[Any]) -> list[list[str]]:
        """Return the pools of each job."""
        return [list(job.lane.pools) for job in jobs]

    def complete(self, rows: list[Any]) -> None:
        why = waits.why(rows)
        for row, pools in zip(rows, self.pools_of(rows), strict=True):
            row.why = why.get(row.id, [])
            row.pools = pools

    name = label = column("Job", "queue/job_cell")
    now = column("State", lambda job: html.part("queue/state_cell", job=job, reason=essence(job.reason or ""), urgent=URGENT))
    holder = column("Runner", "queue/holder_cell")
    pools = column("Pools", lambda job: html.pools(job.pools))
    leases = column("Leases", lambda job: f"{job.deliveries} of {job.cap}")
    since = column("Created", lambda job: html.moment(job.created_at))

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """One job: why it waits or who holds it, its deliveries, its history, its result."""
        siblings = Job.objects.filter(submission=row.submission_id).exclude(id=row.id).select_related("result").order_by("attempt")
        return {
            "title": pieces.job_name(row),
            "job_pools": self.pools_of([row])[0],
            "job": row,
            "why": waits.why([row]).get(row.id, []),
            "urgent": URGENT,
            "history": history_of(row, now=row.now),
            "siblings": siblings[:50],
            "files": row.submission.files.select_related("file"),
        }

    @act(
        "Cancel",
        permission="judging.cancel_job",
        text="The job ends without a verdict, and only a rejudge judges the submission again. If the job is a rejudge that had "
        "replaced a waiting attempt, the submission waits again as before.",
        submit="Cancel the job",
        form=EndNow,
        icon="block",
        variant=ActionVariant.DANGER,
        fits=is_open,
    )
    def cancel(self, request: HttpRequest, row: Job, said: Said) -> str:
        instead = queue.cancel(row.id, by=actor(request), reason=said["reason"])
        return "The job was cancelled. The submission waits again as before." if instead else "The job was cancelled."

    @bulk_act(
        "Cancel the selected jobs",
        permission="judging.cancel_job",
        text="They end without a verdict, and only a rejudge judges a submission again. Where a rejudge had replaced a waiting "
        "attempt, the submission waits again as before.",
        submit="Cancel these jobs",
        variant=ActionVariant.DANGER,
    )
    def cancel_many(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.cancel(row.id, by=actor(request), reason=said["reason"])
        return "cancelled."

    @act(
        "Return to the queue",
        permission="judging.give_back_job",
        text="The lease ends, and the job waits for a runner again. The lease counts towards its limit, but this never fails the job.",
        submit="Return it",
        form=Returning,
        icon="undo",
        fits=lambda row: row.state == JobState.RUNNING,
    )
    def give_back(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.give_back(row.id, by=actor(request), reason=said["reason"])
        return "The job is back in the queue."

    @act(
        "Remove the verdict",
        permission="judging.void_job",
        text="The result no longer counts. An earlier verdict of the submission, if there is one, counts again. Nothing is judged again.",
        submit="Remove the verdict",
        form=Sworn,
        icon="gavel",
        variant=ActionVariant.DANGER,
        fits=lambda row: row.state == JobState.COMPLETED and row.voided_at is None and not row.lane.private_work,
    )
    def void(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.void(row.id, by=actor(request), reason=said["reason"])
        return "The result no longer counts."
