"""What contests add to the pages of jobs and queues: who sent the work, for which contest, and rejudging it."""

from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.html import format_html

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.filters import SeenSelectFilter
from contests.admin.shared.senders import ACTIVITY, sender
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, RejudgeForm, RejudgeManyForm
from contests.pools.history import PoolHistory
from judging.models import Delivery, Job, Lane
from judging.rules.states import JobState


def _pools_of(job: Any, history: PoolHistory) -> list[str]:
    """Return the pools in which a job waits, or those in which it was claimed or ended. Only waiting jobs follow a retag."""
    if job.state == JobState.QUEUED:
        return list(job.lane.pools)
    return history.pools_at(job.lane, job.last_claimed_at or job.finished_at)


@register_extension(Job)
class ContestJobExtension(AdminExtension):
    list_display = ["from_whom"]
    list_display_before = "pools"
    list_filter = [("lane__problem", SeenSelectFilter), (f"lane__{ACTIVITY}", SeenSelectFilter)]
    actions = ["rejudge_selected"]
    actions_detail = ["rejudge"]

    from_whom = column("From", "shared/sender_cell")

    def get_queryset(self, request: HttpRequest, queryset: QuerySet[Job]) -> QuerySet[Job]:
        return queryset.select_related(f"lane__{ACTIVITY}").annotate(sender=sender("submission_id"))

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        history = PoolHistory(job.lane for job in objects)
        for job in objects:
            job.pools = _pools_of(job, history)

    @dialog_action(
        description="Rejudge the submissions of the selected jobs",
        permissions=[REJUDGE],
        help_text=EACH_AGAIN,
        form_submit_text="Rejudge these",
        form_class=RejudgeManyForm,
        all_at_once=True,
    )
    def rejudge_selected(self, request: HttpRequest, jobs: list[Job], form: RejudgeManyForm) -> str:
        made = form.begin(f"{len(jobs)} ticked in the list")
        return format_html("{} began.", html.link(made, "The rejudging"))

    @dialog_action(
        description="Rejudge",
        permissions=["judging.rejudge_submission"],
        help_text="The submission is judged again. If a runner judges it now, that is finished first.",
        form_submit_text="Rejudge",
        form_class=RejudgeForm,
        icon="replay",
        is_available=lambda row: not row.lane.private_work,
    )
    def rejudge(self, request: HttpRequest, job: Job, form: RejudgeForm) -> str:
        form.save(job.submission_id)
        return "A new attempt was opened."


@register_extension(Delivery)
class ContestLeaseExtension(AdminExtension):
    list_filter = [(f"job__lane__{ACTIVITY}", SeenSelectFilter)]


@register_extension(Lane)
class ContestLaneExtension(AdminExtension):
    list_filter = [("problem", SeenSelectFilter), (ACTIVITY, SeenSelectFilter)]
    organization_path = f"{ACTIVITY}__organization"

    def get_queryset(self, request: HttpRequest, queryset: QuerySet[Lane]) -> QuerySet[Lane]:
        return queryset.select_related(ACTIVITY)
