"""What contests add to the pages of jobs and queues: who sent the work, for which contest, and rejudging it."""

from collections import defaultdict
from typing import Any

from django.contrib import admin
from django.db.models import Q, QuerySet
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from django.utils.html import format_html
from unfold.contrib.filters.admin import DropdownFilter

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.filters import SeenSelectFilter
from config.shared.admin.search import is_named
from contests.admin.shared.senders import ACTIVITY, sender
from contests.admin.submissions.rejudge_dialogs import EACH_AGAIN, REJUDGE, RejudgeForm, RejudgeManyForm
from contests.models import Participant
from contests.pools.history import EVER, NEVER, PoolHistory
from judging.models import Job, Lane, LeaseToken
from judging.models.submissions import is_private
from judging.rules.states import JobState
from runners.models import BY_NAME, Pool


def _pools_of(job: Any, history: PoolHistory) -> list[str]:
    """Return the pools in which a job waits, or those in which it was claimed or ended. Only waiting jobs follow a retag."""
    if job.state == JobState.QUEUED:
        return list(job.lane.pools)
    return history.pools_at(job.lane, job.last_claimed_at or job.finished_at)


class JobPoolFilter(DropdownFilter):
    """The jobs that have a pool in the sense of `_pools_of`."""

    title = "pool"
    parameter_name = "pool"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        pools = Pool.objects.order_by(BY_NAME)
        if model_admin.limit(request):
            own = admin.site.get_model_admin(Lane).get_queryset(request).order_by().values_list("pools", flat=True)
            pools = pools.filter(name__in={pool for names in own.distinct() for pool in names})
        return [(name, name) for name in pools.values_list("name", flat=True)]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        pool = self.value()
        if not pool:
            return queryset
        lanes = list(Lane.objects.select_related(ACTIVITY))
        history = PoolHistory(lanes)
        by_time = defaultdict(list)
        for lane in lanes:
            for span in history.spans_of(lane):
                if pool in span.pools:
                    by_time[span.since, span.until].append(lane.id)

        waits = Q(state=JobState.QUEUED)
        condition = waits & Q(lane__in=[lane.id for lane in lanes if pool in lane.pools])
        condition |= Q(lane__in=by_time.pop((EVER, NEVER), []))
        for (since, until), ids in by_time.items():
            condition |= ~waits & Q(lane__in=ids, left_queue_at__gte=since, left_queue_at__lt=until)
        return queryset.alias(left_queue_at=Coalesce("last_claimed_at", "finished_at")).filter(condition)


@register_extension(Job)
class ContestJobExtension(AdminExtension):
    list_display = ["from_whom"]
    list_display_before = "pools"
    list_filter = [JobPoolFilter, ("lane__problem", SeenSelectFilter), (f"lane__{ACTIVITY}", SeenSelectFilter)]
    actions = ["rejudge_selected"]
    actions_detail = ["rejudge"]

    from_whom = column("From", "shared/sender_cell")

    def get_queryset(self, request: HttpRequest, queryset: QuerySet[Job]) -> QuerySet[Job]:
        return queryset.select_related(f"lane__{ACTIVITY}").annotate(sender=sender("submission_id"))

    def get_search_condition(self, term: str) -> Q:
        """The list does not say whose a run is, so a team's name finds none."""
        teams = Participant.objects.filter(is_named(term))
        if not teams.exists():
            return Q()
        return Q(submission__author__in=teams.values("id")) & ~is_private("lane")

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
        help_text="The submission is judged again. If a runner is judging it right now, that attempt finishes first.",
        form_submit_text="Rejudge",
        form_class=RejudgeForm,
        icon="replay",
        is_available=lambda row: not row.lane.private_work,
    )
    def rejudge(self, request: HttpRequest, job: Job, form: RejudgeForm) -> str:
        form.save(job.submission_id)
        return "A new attempt was opened."


@register_extension(LeaseToken)
class ContestLeaseExtension(AdminExtension):
    list_filter = [(f"job__lane__{ACTIVITY}", SeenSelectFilter)]


@register_extension(Lane)
class ContestLaneExtension(AdminExtension):
    list_filter = [("problem", SeenSelectFilter), (ACTIVITY, SeenSelectFilter)]
    organization_path = f"{ACTIVITY}__organization"

    def get_queryset(self, request: HttpRequest, queryset: QuerySet[Lane]) -> QuerySet[Lane]:
        return queryset.select_related(ACTIVITY)
