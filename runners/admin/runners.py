"""Runners: keys that wait for approval first, and what each runner is and holds."""

from typing import Any, cast
from uuid import UUID

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import Case, F, Q, QuerySet, Sum, Value, When
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from unfold.contrib.filters.admin import BooleanRadioFilter, ChoicesCheckboxFilter, DropdownFilter

from config.shared.admin import html
from config.shared.admin.base import column
from config.shared.database import Clock
from judging.admin.actors import actors
from judging.files.file_responses import saved
from judging.health import blame, fleets
from judging.health.queries import answers, with_contact
from judging.markup.json_preview import document
from judging.models import Delivery, Job, RunnerAttachment
from judging.rules.states import JobState
from runners.admin.fleet_actions import Fleets
from runners.admin.performance import add_standing
from runners.admin.pool_usage import serves
from runners.admin.setup import setup_for
from runners.agent.judging.language_table import languages
from runners.models import IS_FLEET, Pool, Runner, RunnerState

MOST_DELIVERIES = 30
MOST_PENDING = 20
MOST_MEMBERS = 20
APPROVE = "runners.approve_runner"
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

    title = "pool"
    parameter_name = "pool"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(name, name) for name in Pool.objects.values_list("name", flat=True)[:500]]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        pool = self.value()
        if not pool:
            return queryset
        return queryset.filter(serves(pool))


class InFleet(DropdownFilter):
    """The members of one fleet. Without a choice, a fleet's row stands for its members."""

    title = "members of a fleet"
    parameter_name = "members"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(name, name) for name in Runner.objects.filter(IS_FLEET).order_by("name").values_list("name", flat=True)]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        if self.value():
            return queryset.filter(fleet__name=self.value())
        if request.GET.get("q", "").strip():
            return queryset
        # An operator must be able to find the one member that was paused, or is unwell.
        stands_out = Q(paused_alone=True) | ~Q(fault="") | ~Q(broken_languages={})
        return queryset.filter(Q(fleet=None) | (stands_out & Q(state=RunnerState.APPROVED)))


def _languages_of(runner: Runner) -> dict[str, list[str]]:
    """Return the titles of a runner's languages, by their compiler's version."""
    titles: dict[str, list[str]] = {}
    for language in languages():
        if language.id in (runner.languages or ()):
            titles.setdefault(runner.versions.get(language.id, ""), []).append(language.title)
    return titles


@admin.register(Runner)
class RunnerPages(Fleets):
    """Every key that ever introduced itself and was not forgotten."""

    change_form_template = "operators/runners/detail.html"
    change_list_template = "operators/runners/list.html"
    list_before_template = "operators/runners/intro.html"
    list_display: Any = ["name_and_key", "standing", "pools", "speed", "failures", "done"]
    list_filter: Any = [("state", ChoicesCheckboxFilter), Connected, Paused, InPool, InFleet, ("external", BooleanRadioFilter)]
    list_filter_submit = True
    search_fields = ("name", "fingerprint")
    search_help_text = "A name or a fingerprint"
    when_empty = "Choose Add a runner. A new runner's key then waits here for your approval."

    def get_custom_urls(self) -> Any:
        return (
            ("new/", "runners_runner_new", self.how_to_add),
            ("<uuid:runner>/attachment/<uuid:file>/", "runners_runner_attachment", self.download),
        )

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """Leave the list's header to *Add a runner*, whose page offers the channel."""
        return []

    def how_to_add(self, request: HttpRequest, **kwargs: Any) -> HttpResponse:
        """Show each way to start a runner, and the keys that wait for approval."""
        may_add = request.user.has_perm(APPROVE) or request.user.has_perm("runners.key_runner")
        if not (self.has_view_permission(request) and may_add):
            raise PermissionDenied
        pending = self.get_queryset(request).filter(state=RunnerState.PENDING)
        context = {
            **self.admin_site.each_context(request),
            "title": "Add a runner",
            "setup": setup_for(request),
            "pending": list(pending[:MOST_PENDING]),
        }
        return TemplateResponse(request, "operators/runners/add.html", context)

    def get_queryset(self, request: HttpRequest) -> QuerySet[Runner]:
        """Runners, the pending first, with what tells whether they answer."""
        place = Case(When(state=RunnerState.PENDING, then=0), When(state=RunnerState.APPROVED, then=1), default=2)
        found: QuerySet[Any] = with_contact(super().get_queryset(request).select_related("fleet"))
        found = found.annotate(may_approve=Value(request.user.has_perm(APPROVE)))
        return found.order_by(place, F("last_seen_at").desc(nulls_last=True), "name")

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """By name, or by a fingerprint in the groups it is read aloud in."""
        term = search_term.strip()
        together = "".join(term.split()).lower()
        return queryset.filter(Q(name__icontains=term) | Q(fingerprint__startswith=together)) if term else queryset, False

    def complete(self, rows: list[Any]) -> None:
        """Add each row's state and performance, and to a fleet what its members have done."""
        add_standing(rows)
        for row in rows:
            if row.is_fleet:
                row.jobs_done += row.members.aggregate(done=Sum("jobs_done", default=0))["done"]

    name_and_key = column("Runner", "runners/name_cell")
    standing = column("State", "runners/state_cell")
    pools = column("Pools", lambda row: html.pools(sorted(row.pools), external=row.external))
    speed = column("Speed", "runners/speed_cell")
    failures = column("Failures", "runners/failures_cell")
    done = column("Jobs done", lambda row: f"{row.jobs_done:,}")

    def render_change_form(self, request: HttpRequest, context: dict[str, Any], *more: Any, **options: Any) -> HttpResponse:
        """Give a fleet its own template."""
        response: Any = super().render_change_form(request, context, *more, **options)
        if context["original"].is_fleet:
            response.template_name = "operators/runners/fleet.html"
        return cast("HttpResponse", response)

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """One runner: its key, what it declares and holds, what it did lately."""
        self.complete([row])
        shown = {
            "title": row.name,
            "runner": row,
            "paused_by": actors([row.paused_by])[row.paused_by].name,
            "machine": document(row.machine),
            "attachments": list(row.attachments.select_related("file")),
        }
        return shown | (self._of_fleet(request, row) if row.is_fleet else self._of_runner(row))

    def _of_fleet(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        members = list(self.get_queryset(request).filter(fleet=row)[:MOST_MEMBERS])
        add_standing(members)
        return {
            "load": next((load for load in fleets.loads() if load.fleet == row.id), None),
            "members": members,
        }

    def _of_runner(self, row: Any) -> dict[str, Any]:
        held = Job.objects.filter(runner=row, state=JobState.RUNNING).select_related("lane__problem", "submission").annotate(now=Clock())
        lately = Delivery.objects.filter(runner=row).select_related("job__lane__problem", "job__submission").order_by("-claimed_at")
        return {
            "connected": answers(row),
            "languages": _languages_of(row),
            "held": list(held.order_by("lease_until")[:100]),
            "deliveries": list(lately[:MOST_DELIVERIES]),
            "blamed": next((each for each in blame.lately().runners if each.id == row.id), None),
        }

    def download(self, request: HttpRequest, runner: UUID, file: UUID, **kwargs: Any) -> FileResponse:
        if not (self.has_view_permission(request) and request.user.has_perm(READ_FILES)):
            raise PermissionDenied
        item = RunnerAttachment.objects.filter(runner=runner, file=file).select_related("file").first()
        if item is None:
            raise Http404
        return saved(item.file, name=item.name)
