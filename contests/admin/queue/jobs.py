"""Jobs: what waits and why, who holds what until when, what came of it, and the acts on one."""

from collections.abc import Iterable
from typing import Any

from django.contrib import admin
from django.db.models import OuterRef, QuerySet, Subquery
from django.http import HttpRequest
from django.utils.html import format_html
from unfold.contrib.filters.admin import ChoicesCheckboxFilter, DropdownFilter
from unfold.enums import ActionVariant

from contests.admin.queue.priorities import Prioritising, is_open
from contests.admin.queue.timeline import history_of
from contests.admin.shared import html
from contests.admin.shared.actions import Dialog, Note, Reason, Said, act, actor
from contests.admin.shared.base import column
from contests.admin.shared.bulk_actions import bulk_act, joint_act
from contests.admin.shared.confirmation import Sworn
from contests.admin.shared.filters import MomentFilter, SeenSelectFilter
from contests.admin.shared.senders import ACTIVITY, sender
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, Rejudge, RejudgeMany, begin
from contests.admin.submissions.submission_filters import HeldBy
from contests.pools.history import PoolHistory
from judging import queue
from judging.health import waits
from judging.health.why_waiting import URGENT
from judging.json_body import identifier
from judging.models import Delivery, Job
from judging.rules.states import Cause, JobState
from judging.rules.wording import reworded
from runners.agent.running import RUN_TYPE
from runners.database import Clock


def essence(reason: str) -> str:
    """A reason from where it tells something: what every given-up job's begins with is said by its state and its deliveries."""
    _, found, rest = reason.partition(" deliveries: ")
    return reworded(rest if found else reason).removeprefix(f"{Cause.INFRASTRUCTURE}: ")


def _pools_of(job: Any, history: PoolHistory) -> list[str]:
    """Return the pools in which a job waits, or those in which it was claimed or ended. Only waiting jobs follow a retag."""
    if job.state == JobState.QUEUED:
        return list(job.lane.pools)
    return history.pools_at(job.lane, job.last_claimed_at or job.finished_at)


class Runs(DropdownFilter):
    """List teams' runs instead of all other jobs. A contest's overview links to its own, by its id."""

    title = "runs"
    all_option = ["", "hidden"]
    parameter_name = "runs"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        asked = request.GET.get(self.parameter_name, "")
        of_contest = [(asked, "only those of one contest")] if identifier(asked) else []
        return [("all", "only runs"), *of_contest]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        if not self.value():
            return queryset
        runs = queryset.filter(lane__problem_type=RUN_TYPE)
        contest = identifier(str(self.value()))
        return runs.filter(lane__runs_of__assignment__round__activity=contest) if contest else runs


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
class JobPages(Prioritising):
    """Every attempt at judging a submission."""

    change_form_template = "operators/queue/job.html"
    list_display: Any = ["name", "now", "holder", "from_whom", "pools", "leases", "since"]
    list_filter: Any = [
        ("state", ChoicesCheckboxFilter),
        ("priority", ChoicesCheckboxFilter),
        ("lane__problem", SeenSelectFilter),
        ("runner", HeldBy),
        ("created_at", MomentFilter),
        (f"lane__{ACTIVITY}", SeenSelectFilter),
        Runs,
    ]
    list_filter_submit = True
    search_help_text = "A submission such as s12, or an id"
    submission_path = "submission"
    also_found_by = ("submission", "thread")
    organization_path = "thread__organization"
    when_empty = "They appear here as soon as somebody submits. Reset the filters to see them all."
    list_before_template = "operators/queue/listed_jobs.html"
    actions = ["rejudge_many", "prioritise_many", "cancel_many"]
    actions_detail = ["rejudge", "give_back", "prioritise", "cancel", "void"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Job]:
        found = super().get_queryset(request).select_related("lane__problem", "runner", "thread", "result__runner")
        is_list = not request.resolver_match or "object_id" not in request.resolver_match.kwargs
        if is_list and not request.GET.get(Runs.parameter_name):
            # Runs would fill the list.
            found = found.exclude(lane__problem_type=RUN_TYPE)
        last_lease = Delivery.objects.filter(job=OuterRef("id")).order_by("-fence")
        return found.select_related(f"lane__{ACTIVITY}", "submission").annotate(
            now=Clock(), sender=sender("submission_id"), last_claimed_at=Subquery(last_lease.values("claimed_at")[:1])
        )

    def get_actions(self, request: HttpRequest) -> dict[str, Any]:
        """A run cannot be rejudged, and ends by itself within minutes."""
        return {} if request.GET.get(Runs.parameter_name) else super().get_actions(request)

    from_whom = column("From", "shared/sender_cell")

    def complete(self, rows: list[Any]) -> None:
        why = waits.why(rows)
        history = PoolHistory(row.lane for row in rows)
        for row in rows:
            row.why = why.get(row.id, [])
            row.pools = _pools_of(row, history)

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
            "title": html.job_name(row),
            "job_pools": _pools_of(row, PoolHistory([row.lane])),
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

    @joint_act(
        "Rejudge the submissions of the selected jobs", permission=REJUDGE, text=EACH_AGAIN, submit="Rejudge these", form=RejudgeMany
    )
    def rejudge_many(self, request: HttpRequest, rows: list[Job], said: Said) -> str:
        made = begin(request, list(dict.fromkeys(row.submission_id for row in rows)), said, chosen=f"{len(rows)} ticked in the list")
        return format_html("{} began.", html.link(made, "The rejudging"))

    @act(
        "Remove the verdict",
        permission="judging.void_job",
        text="The result no longer counts. An earlier verdict of the submission, if there is one, counts again. Nothing is judged again.",
        submit="Remove the verdict",
        form=Sworn,
        icon="gavel",
        variant=ActionVariant.DANGER,
        fits=lambda row: row.state == JobState.COMPLETED and row.voided_at is None and not row.lane.is_for_runs,
    )
    def void(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.void(row.id, by=actor(request), reason=said["reason"])
        return "The result no longer counts."

    @act(
        "Rejudge",
        permission="judging.rejudge_submission",
        text="The submission is judged again. If a runner judges it now, that is finished first.",
        submit="Rejudge",
        form=Rejudge,
        icon="replay",
        fits=lambda row: not row.lane.is_for_runs,
    )
    def rejudge(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.rejudge(row.submission_id, by=actor(request), reason=said["reason"], urgent=said["urgent"], priority=said["priority"])
        return "A new attempt was opened."
