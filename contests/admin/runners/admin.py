"""Runners: keys that wait for approval first, and what each machine is and holds."""

from typing import Any
from uuid import UUID

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import Case, Count, F, OuterRef, Q, QuerySet, Subquery, When
from django.db.models.functions import Coalesce
from django.http import FileResponse, Http404, HttpRequest
from unfold.contrib.filters.admin import BooleanRadioFilter, ChoicesCheckboxFilter, DropdownFilter

from contests.admin.runners.runner_actions import Keys
from contests.admin.runners.runner_dialogs import record_of
from contests.admin.shared import html
from contests.admin.shared.actors import actors
from contests.admin.shared.base import column
from contests.admin.shared.json_preview import document
from judging.files.file_responses import saved
from judging.health import blame
from judging.health.queries import answers, with_contact
from judging.models import Delivery, Job, RunnerAttachment
from judging.rules.states import JobState
from runners.database import Clock
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState

MOST_DELIVERIES = 30
READ_FILES = "judging.view_runnerattachment"


class Connected(DropdownFilter):
    """Runners that have been heard of lately, or not."""

    title = "whether it answers"
    parameter_name = "connected"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [("yes", "connected"), ("no", "not connected")]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        if not self.value():
            return queryset
        connected = [runner.id for runner in queryset.exclude(state=RunnerState.REVOKED) if answers(runner)]
        return queryset.filter(id__in=connected) if self.value() == "yes" else queryset.exclude(id__in=connected)


class Paused(DropdownFilter):
    """Runners that are paused, or not."""

    title = "whether it is paused"
    parameter_name = "paused"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [("yes", "paused"), ("no", "not paused")]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        return queryset.filter(paused_at__isnull=self.value() == "no") if self.value() else queryset


class InPool(DropdownFilter):
    """Runners that serve a pool."""

    title = "machine group"
    parameter_name = "pool"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(name, name) for name in Pool.objects.values_list("name", flat=True)[:500]]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        pool = self.value()
        if not pool:
            return queryset
        return queryset.filter(Q(tags__contains=[pool]) | (Q(tags=[]) if pool == DEFAULT_POOL else Q()))


@admin.register(Runner)
class RunnerPages(Keys):
    """Every key that ever introduced itself and was not forgotten."""

    change_form_template = "operators/runners/detail.html"
    list_before_template = "operators/runners/add.html"
    list_display: Any = ["name_and_key", "standing", "judges", "pools", "seen", "holds", "done"]
    list_filter: Any = [("state", ChoicesCheckboxFilter), Connected, Paused, InPool, ("external", BooleanRadioFilter)]
    list_filter_submit = True
    search_fields = ("name", "fingerprint")
    search_help_text = "A name or a fingerprint"
    when_empty = "No machine has introduced itself. Start its program with this server's address; its key then waits here."

    def get_custom_urls(self) -> Any:
        return (("<uuid:runner>/attachment/<uuid:file>/", "runners_runner_attachment", self.download),)

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """Return what this account may do without a runner."""
        return [action for action in super().get_actions_list(request) if request.user.has_perm(action.method.permission)]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Runner]:
        """Runners, the pending first, with what they hold and what tells whether they answer."""
        held = Job.objects.filter(runner=OuterRef("id"), state=JobState.RUNNING).order_by().values("runner").annotate(n=Count("*"))
        place = Case(When(state=RunnerState.PENDING, then=0), When(state=RunnerState.APPROVED, then=1), default=2)
        found: QuerySet[Any] = with_contact(super().get_queryset(request))
        found = found.annotate(held=Coalesce(Subquery(held.values("n")), 0))
        return found.order_by(place, F("last_seen_at").desc(nulls_last=True), "name")

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """By name, or by a fingerprint in the groups it is read aloud in."""
        term = search_term.strip()
        together = "".join(term.split()).lower()
        return queryset.filter(Q(name__icontains=term) | Q(fingerprint__startswith=together)) if term else queryset, False

    name_and_key = column("Machine", "runners/name_cell")
    standing = column("State", "runners/state_cell")
    judges = column("Can judge", lambda row: html.pools(row.problem_types[:4], external=row.external))
    pools = column("Machine groups", lambda row: html.pools(sorted(row.pools)))
    seen = column("Connection", lambda row: html.part("runners/connection_cell", row=row, connected=answers(row)))
    holds = column("Judging now", lambda row: str(row.held))
    done = column("Judged in all", lambda row: f"{row.jobs_done:,}")

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """One machine: its key, what it declares and holds, what it did lately."""
        held = Job.objects.filter(runner=row, state=JobState.RUNNING).select_related("lane__problem").annotate(now=Clock())
        lately = Delivery.objects.filter(runner=row).select_related("job__lane__problem").order_by("-claimed_at")
        return {
            "title": row.name,
            "runner": row,
            "connected": answers(row),
            "paused_by": actors([row.paused_by])[row.paused_by].name,
            "machine": document(row.machine),
            "held": list(held.order_by("lease_until")[:100]),
            "deliveries": list(lately[:MOST_DELIVERIES]),
            "record": record_of(row),
            "blamed": next((each for each in blame.lately().runners if each.id == row.id), None),
            "attachments": list(row.attachments.select_related("file")),
        }

    def download(self, request: HttpRequest, runner: UUID, file: UUID, **kwargs: Any) -> FileResponse:
        if not (self.has_view_permission(request) and request.user.has_perm(READ_FILES)):
            raise PermissionDenied
        item = RunnerAttachment.objects.filter(runner=runner, file=file).select_related("file").first()
        if item is None:
            raise Http404
        return saved(item.file, name=item.name)
