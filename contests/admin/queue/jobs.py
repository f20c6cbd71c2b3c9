"""What contests add to the pages of jobs and queues: who sent the work, for which contest, and rejudging it."""

from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.html import format_html

from config.shared.admin import html
from config.shared.admin.actions import Said, act, actor
from config.shared.admin.base import column
from config.shared.admin.bulk_actions import joint_act
from config.shared.admin.extending import extend
from config.shared.admin.filters import SeenSelectFilter
from contests.admin.shared.senders import ACTIVITY, sender
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, Rejudge, RejudgeMany, begin
from contests.pools.history import PoolHistory
from judging import queue
from judging.admin.jobs import JobPages
from judging.admin.lanes import LanePages
from judging.models import Job, Lane
from judging.rules.states import JobState


def _pools_of(job: Any, history: PoolHistory) -> list[str]:
    """Return the pools in which a job waits, or those in which it was claimed or ended. Only waiting jobs follow a retag."""
    if job.state == JobState.QUEUED:
        return list(job.lane.pools)
    return history.pools_at(job.lane, job.last_claimed_at or job.finished_at)


@extend(Job)
class JobsOfContests(JobPages):
    list_display: Any = ["name", "now", "holder", "from_whom", "pools", "leases", "since"]
    list_filter: Any = [("lane__problem", SeenSelectFilter), (f"lane__{ACTIVITY}", SeenSelectFilter)]
    actions = ["rejudge_many", *JobPages.actions]
    actions_detail = ["rejudge"]

    from_whom = column("From", "shared/sender_cell")

    def get_queryset(self, request: HttpRequest) -> QuerySet[Job]:
        return super().get_queryset(request).select_related(f"lane__{ACTIVITY}").annotate(sender=sender("submission_id"))

    def pools_of(self, jobs: list[Any]) -> list[list[str]]:
        history = PoolHistory(job.lane for job in jobs)
        return [_pools_of(job, history) for job in jobs]

    @joint_act(
        "Rejudge the submissions of the selected jobs", permission=REJUDGE, text=EACH_AGAIN, submit="Rejudge these", form=RejudgeMany
    )
    def rejudge_many(self, request: HttpRequest, rows: list[Job], said: Said) -> str:
        made = begin(request, list(dict.fromkeys(row.submission_id for row in rows)), said, chosen=f"{len(rows)} ticked in the list")
        return format_html("{} began.", html.link(made, "The rejudging"))

    @act(
        "Rejudge",
        permission="judging.rejudge_submission",
        text="The submission is judged again. If a runner judges it now, that is finished first.",
        submit="Rejudge",
        form=Rejudge,
        icon="replay",
        fits=lambda row: not row.lane.private_work,
    )
    def rejudge(self, request: HttpRequest, row: Job, said: Said) -> str:
        queue.rejudge(row.submission_id, by=actor(request), reason=said["reason"], urgent=said["urgent"], priority=said["priority"])
        return "A new attempt was opened."


@extend(Lane)
class LanesOfContests(LanePages):
    list_filter: Any = [("problem", SeenSelectFilter), (ACTIVITY, SeenSelectFilter)]
    organization_path = f"{ACTIVITY}__organization"

    def get_queryset(self, request: HttpRequest) -> QuerySet[Lane]:
        return super().get_queryset(request).select_related(ACTIVITY)
