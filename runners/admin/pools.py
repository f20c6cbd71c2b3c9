"""Pools: which runners serve each, what is judged there, and giving one another name."""

from typing import Any

from django.contrib import admin
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.merging import MergingModelForm
from config.shared.admin.options import BaseAdmin
from config.shared.database import database_now
from judging import queue
from judging.health import queries, waits
from judging.health.coverage import expected_work
from judging.health.runner_alerts import unequal_pools
from judging.health.why_waiting import URGENT
from judging.models import Job, Lane
from judging.rules.states import JobState
from judging.text import many
from runners.admin import pool_usage
from runners.admin.performance import add_standing
from runners.admin.pool_choice import pool_name
from runners.admin.pool_members import PoolMembersForm
from runners.models import Pool, Runner, RunnerState, pools_of

MOST_WAITING = 20
HARDWARE = ["architecture", "cpu", "memory_mib", "disk_mib", "network"]


class PoolForm(MergingModelForm):
    """A pool. Its name is kept as tags are compared."""

    def clean_name(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["name"])


@admin.register(Pool)
class PoolAdmin(BaseAdmin):
    """Every pool that a runner, a round or an activity has named."""

    form = PoolForm
    list_before_template = "operators/runners/pools_intro.html"
    list_display: Any = ["pool", "runners", "waiting", "oldest", "description"]
    search_fields = ("name", "description")
    fieldsets: Any = [
        (None, {"fields": ["name", "description"]}),
        (
            "Hardware for a run on the channel",
            {"fields": HARDWARE, "description": "Clients that run container images give each run this much."},
        ),
    ]
    when_empty = "A pool is made when a runner, a part or a contest first names it."
    actions_detail = ["retag_runners"]

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        staffs = pool_usage.staffs()
        backlogs = pool_usage.backlogs()
        now = database_now()
        unequal = unequal_pools(now)
        lanes = Lane.objects.filter(id__in=[work.lane for work in expected_work()])
        needed = {pool for pools in lanes.values_list("pools", flat=True).distinct() for pool in pools}
        for row in objects:
            row.backlog = backlogs.get(row.name, pool_usage.Backlog())
            row.staff = staffs.get(row.name, pool_usage.Staff())
            row.standing = row.staff.state(is_needed=row.backlog.jobs > 0 or row.name in needed)
            row.unequal = unequal.get(row.name)
            row.oldest_wait = html.span(row.backlog.since, now)
        super().prepare_objects(request, objects)

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Work and runners carry the name: it changes by its own dialog, everywhere at once."""
        return ["name"] if obj else []

    pool = column("Pool", lambda row: html.named(row.name))
    runners = column("Runners", "runners/pool_runners_cell")
    waiting = column("Waiting jobs", lambda row: f"{row.backlog.jobs:,}")
    oldest = column("Oldest wait", lambda row: row.oldest_wait or html.NOTHING)

    def change_view(self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: Any = None) -> HttpResponse:
        """Show the pool's runners and work. Its form opens with `?edit`."""
        response = super().change_view(request, object_id, form_url, extra_context)
        wants_form = request.method == "POST" or request.GET.keys() & {"edit", "_popup"}
        if isinstance(response, TemplateResponse) and not wants_form:
            context: Any = response.context_data
            context.update(self.get_object_context(request, context["original"]))
            response.template_name = "operators/runners/pool.html"
        return response

    def get_object_context(self, request: HttpRequest, pool: Any) -> dict[str, Any]:
        self.prepare_objects(request, [pool])
        members = Runner.objects.filter(pool_usage.serves(pool.name), fleet=None).exclude(state=RunnerState.REVOKED).order_by("name", "id")
        runners = list(queries.with_contact(members))
        add_standing(runners)
        waiting = Job.objects.filter(state=JobState.QUEUED, lane__pools__contains=[pool.name])
        jobs = list(waiting.select_related("lane__problem", "submission", "thread").order_by("priority", "place")[:MOST_WAITING])
        why = waits.why(jobs)
        return {
            "title": f"Pool {pool.name}",
            "pool": pool,
            "runners": runners,
            "waiting": [(job, why[job.id][0]) for job in jobs],
            "urgent": URGENT,
        }

    @dialog_action(
        description="Retag runners",
        permissions=["runners.retag_runner"],
        help_text="The ticked runners serve this pool from their next job on. Each keeps its other pools; one without any serves default.",
        form_submit_text="Retag these runners",
        form_class=PoolMembersForm,
        icon="sell",
    )
    def retag_runners(self, request: HttpRequest, pool: Pool, form: PoolMembersForm) -> str:
        for runner, tags in form.cleaned_data["changes"]:
            queue.retag(runner.id, tags=tags)
            self.log_change(request, runner, f"{runner.name} serves {', '.join(pools_of(tags))} now. {form.cleaned_data['reason']}".strip())
        return f"{pool.name} has {many(len(form.cleaned_data['runners']), 'runner')} now."
