"""The admin of runners: approve a key, retag, pause or revoke it, and see what it holds."""

from typing import Any, cast
from uuid import UUID

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db.models import Case, F, Q, QuerySet, Sum, Value, When
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.template.response import TemplateResponse
from unfold.contrib.filters.admin import BooleanRadioFilter, ChoicesCheckboxFilter
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.action_views import Afterwards, log_changes
from config.shared.admin.decorators import DialogTexts, column, dialog_action
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.database import Clock
from config.shared.signing import actor
from judging import queue
from judging.admin.actors import actors
from judging.admin.pool_rows import summary_of_all_runners
from judging.capacity import answers, load_of, with_contact
from judging.errors import Refusal
from judging.files.file_responses import saved
from judging.markup.json_preview import document
from judging.models import Job, LeaseToken, RunnerAttachment
from judging.queue.runners.blame import blamed_runners, recent_leases
from judging.queue.runners.loans import take_place
from judging.queue.runners.operations import end_keys, pause_runners, resume_runners, retag_runners, take_back_revoked
from judging.rules.states import JobState
from judging.text import listed, many
from runners.admin import forms
from runners.admin.filters import ConnectedFilter, FleetFilter, PausedFilter, PoolFilter
from runners.admin.fleet_actions import FleetActionsMixin
from runners.admin.performance import add_standing
from runners.admin.pool_members import loan_notes
from runners.admin.runner_actions import ChannelActionsMixin
from runners.admin.setup import setup_for
from runners.agent.rules.language_table import languages
from runners.models import BY_NAME, Runner, RunnerState, pools_of

MOST_DELIVERIES = 30
MOST_PENDING = 20
MOST_MEMBERS = 20
PENDING_FIRST = Case(When(state=RunnerState.PENDING, then=0), When(state=RunnerState.APPROVED, then=1), default=2)
LAST_SEEN_FIRST = F("last_seen_at").desc(nulls_last=True)
APPROVE = "runners.approve_runner"
READ_FILES = "judging.view_runnerattachment"


def _languages_of(runner: Runner) -> dict[str, list[str]]:
    """Return the titles of a runner's languages, by their compiler's version."""
    titles: dict[str, list[str]] = {}
    for language in languages():
        if language.id in (runner.languages or ()):
            compilers = [compiler["compiler"] for compiler in runner.compilers if language.id in compiler["names"]]
            for compiler in compilers or [runner.versions.get(language.id, "")]:
                titles.setdefault(compiler, []).append(language.title)
    return titles


def _can_be_resumed(runner: Runner) -> bool:
    is_fleet_paused = runner.fleet is not None and runner.fleet.paused_at is not None
    return runner.state == RunnerState.APPROVED and runner.paused_at is not None and not is_fleet_paused


def _pools_of(runner: Runner) -> str:
    """A revoked key serves no pool, and those that it served may have been deleted."""
    if runner.state == RunnerState.REVOKED:
        return html.NOTHING
    return html.pools(sorted(runner.pools), external=runner.external)


def _if_revoked(runner: Runner) -> str:
    return "revoked" if runner.state == RunnerState.REVOKED else ""


@admin.register(Runner)
class RunnerAdmin(FleetActionsMixin, ChannelActionsMixin, ReadOnlyAdmin):
    """Every key that ever introduced itself and was not forgotten."""

    change_form_template = "operators/runners/detail.html"
    change_list_template = "operators/runners/list.html"
    list_before_template = "operators/runners/intro.html"
    list_display: Any = ["name_and_key", "standing", "pools", "release", "speed", "failures", "done"]
    list_filter: Any = [
        ("state", ChoicesCheckboxFilter),
        ConnectedFilter,
        PausedFilter,
        PoolFilter,
        FleetFilter,
        ("external", BooleanRadioFilter),
    ]
    ordering = [PENDING_FIRST.asc(), BY_NAME]
    search_fields = ("name", "fingerprint")
    search_help_text = "A name or a fingerprint"
    when_empty = "Choose Add a runner. A new runner's key then waits here for your approval."
    actions = ["approve", "retag", "pause", "resume", "revoke", "forget"]
    actions_list = ["add_for_channel", "add_fleet"]
    actions_detail = ["resize_fleet", "fleet_token", "approve", "resume", "pause", "retag", "channel_key", "revoke", "forget"]

    @dialog_action(
        description="Approve",
        permissions=["runners.approve_runner"],
        help_text="From now on this key can claim jobs, and so read submissions and tests.",
        form_submit_text="Approve this runner",
        form_class=forms.ApproveRunnerForm,
        icon="check",
        variant=ActionVariant.PRIMARY,
        is_available=lambda runner: runner.state == RunnerState.PENDING,
        bulk=DialogTexts(
            description="Approve the selected runners",
            help_text="From now on these keys can claim jobs, and so read submissions and tests.",
            form_submit_text="Approve these runners",
        ),
        bulk_message="Approved {}.",
    )
    def approve(self, request: HttpRequest, runner: Runner, form: forms.ApproveRunnerForm) -> str | Afterwards:
        earlier = form.predecessors.get(runner.id)
        message = f"{runner.name} is approved and may judge now."
        if runner.paused_at:
            message = f"{runner.name} is approved, and may judge once you resume it."
        tags = form.tags[runner.id]
        queue.approve(runner.id)
        if earlier and form.cleaned_data.get("takes_pools"):
            take_place(runner, of=earlier)
            tags = earlier.tags
        if tags or runner.tags:
            message += f" It serves {', '.join(sorted(pools_of(tags)))}."
        if not form.cleaned_data.get("revokes_old"):
            return message
        form.approvals.append(message)
        if earlier and earlier.state != RunnerState.REVOKED:
            form.revoked.update(end_keys([earlier.id], reason="It was reinstalled."))
            log_changes(request, {earlier: f"{runner.name} is revoked: it was reinstalled."}, form)
        return Afterwards(message, form.take_jobs_back)

    @dialog_action(
        description="Pause",
        permissions=["runners.pause_runner"],
        help_text="The runner is given no new jobs until it is resumed. It finishes what it holds.",
        form_submit_text="Pause this runner",
        form_class=forms.PauseRunnerForm,
        icon="pause",
        is_available=lambda runner: runner.state == RunnerState.APPROVED and runner.paused_at is None,
        bulk=DialogTexts(
            description="Pause the selected runners",
            help_text="They are given no new jobs until they are resumed. They finish what they hold.",
            form_submit_text="Pause these runners",
        ),
        bulk_message="Paused {}.",
        skips=_if_revoked,
        takes_list=True,
    )
    def pause(self, request: HttpRequest, runners: list[Runner], form: forms.PauseRunnerForm) -> list[str]:
        pause_runners([runner.id for runner in runners], reason=form.cleaned_data["reason"], by=actor(request))
        return [f"{runner.name} is paused." for runner in runners]

    @dialog_action(
        description="Resume",
        permissions=["runners.pause_runner"],
        help_text="The runner is given jobs again. What it failed at before no longer counts against it.",
        form_submit_text="Resume this runner",
        form_class=forms.ResumeRunnerForm,
        icon="play_arrow",
        variant=ActionVariant.PRIMARY,
        is_available=_can_be_resumed,
        bulk=DialogTexts(
            description="Resume the selected runners",
            help_text="They are given jobs again.",
            form_submit_text="Resume these runners",
        ),
        bulk_message="Resumed {}.",
        skips=lambda runner: _if_revoked(runner) or ("" if runner.paused_at else "not paused"),
        takes_list=True,
    )
    def resume(self, request: HttpRequest, runners: list[Runner], form: forms.ResumeRunnerForm) -> list[str]:
        resume_runners([runner.id for runner in runners])
        return [f"{runner.name} is given jobs again." for runner in runners]

    @dialog_action(
        description="Retag",
        permissions=["runners.retag_runner"],
        help_text="From now on the runner is given jobs of these pools. It finishes what it holds. Without any pool it serves default.",
        form_submit_text="Retag this runner",
        form_class=forms.RetagRunnerForm,
        icon="sell",
        is_available=lambda runner: runner.state != RunnerState.REVOKED and runner.fleet_id is None,
        bulk=DialogTexts(
            description="Retag the selected runners",
            help_text="From now on all of them are given jobs of exactly these pools. They finish what they judge.",
            form_submit_text="Retag these runners",
        ),
        bulk_message="Retagged {}.",
        skips=_if_revoked,
        takes_list=True,
    )
    def retag(self, request: HttpRequest, runners: list[Runner], form: forms.RetagRunnerForm) -> list[str]:
        tags = form.cleaned_data["tags"]
        retag_runners({runner.id: tags for runner in runners}, chosen=tags)
        return [f"{runner.name} serves {', '.join(pools_of(tags))} now." for runner in runners]

    @dialog_action(
        description="Revoke",
        permissions=["runners.revoke_runner"],
        help_text="The runner with this key never judges again, unless it registers with a new key. This cannot be undone.",
        form_submit_text="Revoke this runner",
        form_class=forms.RevokeRunnerForm,
        icon="key_off",
        variant=ActionVariant.DANGER,
        is_available=lambda runner: runner.state != RunnerState.REVOKED,
        bulk=DialogTexts(
            description="Revoke the selected runners",
            help_text="These runners never judge again, unless they register with new keys. This cannot be undone.",
            form_submit_text="Revoke these runners",
        ),
        skips=_if_revoked,
        takes_list=True,
    )
    def revoke(self, request: HttpRequest, runners: list[Runner], form: forms.RevokeRunnerForm) -> list[Afterwards]:
        revoked = end_keys([runner.id for runner in runners], reason=form.cleaned_data["reason"])

        def take_jobs_back() -> str:
            try:
                back = take_back_revoked(revoked, by=actor(request))
            except Refusal as refusal:
                return refusal.detail
            verb = "is" if len(runners) == 1 else "are"
            return f"{listed(runner.name for runner in runners)} {verb} revoked; {many(len(back), 'job')} went back to the queue."

        return [Afterwards(f"{runner.name} is revoked.", take_jobs_back) for runner in runners]

    @dialog_action(
        description="Forget",
        permissions=["runners.delete_runner"],
        help_text="The revoked runner is removed from the list. The jobs that it judged keep the runner's ID. "
        "If the same key registers again, it waits for approval.",
        form_submit_text="Forget it",
        form_class=forms.ForgetRunnerForm,
        icon="delete",
        variant=ActionVariant.DANGER,
        is_available=lambda runner: runner.state == RunnerState.REVOKED,
        redirect_to="changelist",
        bulk=DialogTexts(
            description="Forget the selected revoked runners",
            help_text="These runners are removed from the list. The jobs that they judged keep the runners' IDs. "
            "If one of their keys registers again, it waits for approval.",
            form_submit_text="Forget them",
        ),
        bulk_message="Forgot {}.",
        skips=lambda runner: "" if runner.state == RunnerState.REVOKED else "not revoked",
        takes_list=True,
    )
    def forget(self, request: HttpRequest, runners: list[Runner], form: forms.ForgetRunnerForm) -> list[str]:
        for runner in runners:
            # A fleet takes its members with it.
            if runner.fleet not in runners:
                queue.forget(runner.id)
        return [f"{runner.name} was forgotten." for runner in runners]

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
        pending = self.get_queryset(request).filter(state=RunnerState.PENDING).order_by(LAST_SEEN_FIRST)
        context = {
            **self.admin_site.each_context(request),
            "title": "Add a runner",
            "setup": setup_for(request),
            "pending": list(pending[:MOST_PENDING]),
        }
        return TemplateResponse(request, "operators/runners/add.html", context)

    def get_queryset(self, request: HttpRequest) -> QuerySet[Runner]:
        """Runners, with what tells whether they answer."""
        found: QuerySet[Any] = with_contact(super().get_queryset(request).select_related("fleet"))
        return found.annotate(may_approve=Value(request.user.has_perm(APPROVE)))

    def totals(self) -> str:
        return f"In all: {summary_of_all_runners()}"

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """By name, or by a fingerprint in the groups it is read aloud in."""
        term = search_term.strip()
        together = "".join(term.split()).lower()
        return queryset.filter(Q(name__icontains=term) | Q(fingerprint__startswith=together)) if term else queryset, False

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        """Add each row's state and performance, and to a fleet what its members have done."""
        super().prepare_objects(request, objects)
        add_standing(objects)
        for row in objects:
            if row.is_fleet:
                row.jobs_done += row.members.aggregate(done=Sum("jobs_done", default=0))["done"]

    name_and_key = column("Runner", "runners/name_cell")
    standing = column("State", "runners/state_cell")
    pools = column("Pools", _pools_of)
    release = column("Version", "runners/version_cell")
    speed = column("Speed", "runners/speed_cell")
    failures = column("Failures", "runners/failures_cell")
    done = column("Jobs done", lambda row: f"{row.jobs_done:,}")

    def render_change_form(self, request: HttpRequest, context: dict[str, Any], *more: Any, **options: Any) -> HttpResponse:
        """Give a fleet its own template."""
        response: Any = super().render_change_form(request, context, *more, **options)
        if context["original"].is_fleet:
            response.template_name = "operators/runners/fleet.html"
        return cast("HttpResponse", response)

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        """One runner: its key, what it declares and holds, what it did lately."""
        self.prepare_objects(request, [obj])
        context = {
            "title": obj.name,
            "runner": obj,
            "paused_by": actors([obj.paused_by])[obj.paused_by].name,
            "machine": document(obj.machine),
            "attachments": list(obj.attachments.select_related("file")),
        }
        return context | (self._of_fleet(request, obj) if obj.is_fleet else self._of_runner(obj))

    def _of_fleet(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        members = list(self.get_queryset(request).filter(fleet=row).order_by(PENDING_FIRST, LAST_SEEN_FIRST)[:MOST_MEMBERS])
        add_standing(members)
        return {
            "load": load_of(row.id),
            "members": members,
        }

    def _of_runner(self, row: Any) -> dict[str, Any]:
        held = Job.objects.filter(runner=row, state=JobState.RUNNING).select_related("lane__problem", "submission").annotate(now=Clock())
        lately = LeaseToken.objects.filter(runner=row).select_related("job__lane__problem", "job__submission").order_by("-claimed_at")
        return {
            "connected": answers(row),
            "languages": _languages_of(row),
            "loans": list(loan_notes(row)),
            "held": list(held.order_by("lease_until")[:100]),
            "deliveries": list(lately[:MOST_DELIVERIES]),
            "blamed": None if row.paused_at or row.revoked_at else blamed_runners(recent_leases()).get(row.id),
        }

    def download(self, request: HttpRequest, runner: UUID, file: UUID, **kwargs: Any) -> FileResponse:
        if not (self.has_view_permission(request) and request.user.has_perm(READ_FILES)):
            raise PermissionDenied
        item = RunnerAttachment.objects.filter(runner=runner, file=file).select_related("file").first()
        if item is None:
            raise Http404
        return saved(item.file, name=item.name)
