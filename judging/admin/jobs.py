"""Jobs: what waits and why, who holds what until when, what came of it, and the actions on one."""

from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django.contrib import admin
from django.contrib.admin import ActionLocation
from django.db.models import Case, OuterRef, Q, QuerySet, Subquery, When
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.confirmation import ConfirmPasswordMixin, ConfirmSummaryMixin
from config.shared.admin.decorators import DialogTexts, column, dialog_action
from config.shared.admin.filters import MomentFilter
from config.shared.admin.forms import ActionForm, NoteForm, ReasonForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.admin.search import SearchByIdMixin, is_named
from config.shared.confirmation import digest_of
from config.shared.database import Clock
from config.shared.signing import actor
from judging import queue
from judging.admin.actors import with_members
from judging.admin.filters import HeldBy, WaitFilter
from judging.admin.given_up import GivenUpActionMixin
from judging.admin.priorities import PriorityActionsMixin, is_open
from judging.admin.run_output import shown_output
from judging.admin.timeline import history_of
from judging.api.permissions import READ_REPORT
from judging.capacity import Survey, waits
from judging.capacity.stalls import stalls
from judging.markup import pieces
from judging.markup.json_preview import document
from judging.models import Job, LeaseToken
from judging.models.job_times import judged_at
from judging.models.submissions import is_private
from judging.queue.cancel import Cancelled, cancel_all, over_already
from judging.rules.states import Cause, JobState
from judging.rules.wording import reworded
from runners.models import Runner
from runners.silence import is_silent


def essence(reason: str) -> str:
    """A reason from where it tells something: what every given-up job's begins with is said by its state and its deliveries."""
    _, found, rest = reason.partition(" deliveries: ")
    return reworded(rest if found else reason).removeprefix(f"{Cause.INFRASTRUCTURE}: ")


class EndLeaseMixin(ActionForm):
    """Say what happens to the runner that holds the job. A selection lists its jobs instead."""

    def get_summary(self) -> Iterable[object]:
        if isinstance(self.obj, Job) and self.obj.state == JobState.RUNNING:
            yield f"{self.obj.runner} is judging this job now. That runner loses its lease, and any later report about the job is refused."


class CancelJobForm(EndLeaseMixin, ReasonForm):
    """Ask why a job is cancelled: its submission is left without a verdict."""

    def get_refusal_of(self, obj: Job) -> str:
        return "" if is_open(obj) else over_already(obj.state)


def _fate(job: UUID, cancelled: Cancelled) -> str:
    if job not in cancelled:
        return "The job was not cancelled, because it has just ended."
    if cancelled[job]:
        return "The job was cancelled. The submission waits again as before."
    return "The job was cancelled."


class ReturnJobForm(EndLeaseMixin, ConfirmSummaryMixin, NoteForm):
    """Confirm that a job goes back to the queue. Ask again if it has another lease by now."""

    def get_digest(self) -> str:
        return digest_of(self.obj.fence)


class VoidJobForm(ConfirmPasswordMixin, ReasonForm):
    """Ask why a verdict is removed, and for the password."""


@admin.register(Job)
class JobAdmin(PriorityActionsMixin, GivenUpActionMixin, SearchByIdMixin, ReadOnlyAdmin):
    """Every attempt at judging a submission."""

    change_form_template = "operators/queue/job.html"
    change_list_template = "operators/shared/live_list.html"
    list_display: Any = ["name", "now", "holder", "pools", "leases", "since", "wait"]
    list_filter: Any = [
        ("state", ChoicesCheckboxFilter),
        ("priority", ChoicesCheckboxFilter),
        ("runner", HeldBy),
        ("created_at", MomentFilter),
        WaitFilter,
    ]
    search_help_text = "A team, a runner, s12 or an id"
    submission_path = "submission"
    also_found_by = ("submission", "thread")
    organization_path = "thread__organization"
    when_empty = "They appear here as soon as somebody submits. Reset the filters to see them all."
    list_before_template = "operators/queue/listed_jobs.html"
    actions = ["prioritise_selected", "cancel"]
    actions_detail = ["give_back", "prioritise", "cancel", "void"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Job]:
        found = super().get_queryset(request).select_related("lane__problem", "runner", "thread", "result__runner")
        is_list = not request.resolver_match or "object_id" not in request.resolver_match.kwargs
        if is_list and not self.lists_private_work(request):
            # It would fill the list.
            found = found.exclude(is_private("lane"))
        last_lease = LeaseToken.objects.filter(job=OuterRef("id")).order_by("-fence")
        found = found.select_related("submission").annotate(now=Clock(), last_claimed_at=Subquery(last_lease.values("claimed_at")[:1]))
        return found.annotate(waited_until=Coalesce(judged_at(), Case(When(finished_at=None, then="now"))))

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """Also find the jobs that a runner or a fleet has held, and those that an extension finds."""
        found, _ = super().get_search_results(request, queryset, search_term)
        term = search_term.strip()
        if not term:
            return found, False
        conditions = [extension.get_search_condition(term) for extension in self.extensions]
        if runners := list(Runner.objects.filter(is_named(term)).only("max_members")):
            fleets = [runner for runner in runners if runner.is_fleet]
            fleets_members = [member for fleet in fleets for member in with_members(fleet.id)]
            leases = LeaseToken.objects.filter(runner__in=[runner.id for runner in runners] + fleets_members)
            conditions.append(Q(id__in=leases.values("job")))
        for condition in filter(None, conditions):
            found |= queryset.filter(condition)
        return found, False

    def lists_private_work(self, request: HttpRequest) -> bool:
        """Return True if the address uses a filter that says `shows_private_work`."""
        filters = [one for one in self.list_filter if getattr(one, "shows_private_work", False)]
        return any(request.GET.get(one.parameter_name) for one in filters)

    def get_actions(self, request: HttpRequest, action_location: ActionLocation = ActionLocation.CHANGE_LIST) -> dict[str, Any]:
        """Private work cannot be rejudged, and ends by itself within minutes."""
        return {} if self.lists_private_work(request) else super().get_actions(request, action_location)

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        why = waits.why(objects)
        for job in objects:
            job.why = why.get(job.id, [])
            job.pools = list(job.lane.pools)
            is_held = job.state == JobState.RUNNING and job.waiting_outcome is None and job.runner is not None
            job.is_runner_away = is_held and is_silent(job.runner, now=job.now, granted=job.granted)
        super().prepare_objects(request, objects)

    name = get_object_label = column("Job", "queue/job_cell")
    now = column("State", lambda job: html.part("queue/state_cell", job=job, reason=essence(job.reason or "")))
    holder = column("Runner", "queue/holder_cell")
    pools = column("Pools", lambda job: html.pools(job.pools))
    leases = column("Leases", lambda job: f"{job.deliveries} of {job.max_deliveries}")
    since = column("Created", lambda job: html.moment(job.created_at))
    wait = column("Time to verdict", lambda job: html.span(job.created_at, job.waited_until) if job.waited_until else html.NOTHING)

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        """One job: why it waits or who holds it, its deliveries, its history, its result."""
        self.prepare_objects(request, [obj])
        siblings = Job.objects.filter(submission=obj.submission_id).exclude(id=obj.id).select_related("result").order_by("attempt")
        # Only its team reads what a run has printed.
        is_readable = not obj.lane.private_work
        reads_output = request.user.has_perms(READ_REPORT)
        lease, stall = None, None
        if obj.state == JobState.RUNNING:
            lease = LeaseToken.objects.filter(token=obj.token).first()
            stall = next((one for one in stalls(Survey(obj.now)) if one.lease == lease), None)
        return {
            "lease": lease,
            "stall": stall,
            "reads_output": reads_output,
            "extra": document(obj.result.extra) if is_readable and hasattr(obj, "result") else None,
            "output": shown_output(obj.id) if is_readable and reads_output else None,
            "title": pieces.job_name(obj),
            "job_pools": obj.pools,
            "job": obj,
            "why": obj.why,
            "history": history_of(obj, now=obj.now),
            "siblings": siblings[:50],
            "files": obj.submission.files.select_related("file"),
        }

    @dialog_action(
        description="Cancel",
        permissions=["judging.cancel_job"],
        help_text="The job ends without a verdict. To have the submission judged again, you must rejudge it. "
        "But if this job is a rejudge that "
        "replaced a waiting attempt, the submission waits again as before.",
        form_submit_text="Cancel the job",
        form_class=CancelJobForm,
        icon="block",
        variant=ActionVariant.DANGER,
        is_available=is_open,
        bulk=DialogTexts(
            description="Cancel the selected jobs",
            help_text="They end without a verdict. To have a submission judged again, you must rejudge it. "
            "But if its job is a rejudge that replaced a "
            "waiting attempt, the submission waits again as before.",
            form_submit_text="Cancel these jobs",
        ),
        takes_list=True,
    )
    def cancel(self, request: HttpRequest, jobs: list[Job], form: CancelJobForm) -> list[str]:
        by, note = actor(request), form.cleaned_data["reason"]
        first, *others = ids = [job.id for job in jobs]
        if not others:
            # For a single job, a refusal names its cause.
            instead = queue.cancel(first, by=by, note=note)
            return [_fate(first, {first: instead})]
        cancelled = cancel_all(ids, by=by, note=note)
        return [_fate(job, cancelled) for job in ids]

    @dialog_action(
        description="Return to the queue",
        permissions=["judging.give_back_job"],
        help_text="The lease ends, and the job waits for a runner again. The lease counts towards the job's limit of leases, "
        "but returning a job never makes it fail.",
        form_submit_text="Return it",
        form_class=ReturnJobForm,
        icon="undo",
        is_available=lambda row: row.state == JobState.RUNNING,
    )
    def give_back(self, request: HttpRequest, job: Job, form: ReturnJobForm) -> str:
        queue.give_back(job.id, by=actor(request), note=form.cleaned_data["reason"], token=job.token)
        return "The job is back in the queue."

    @dialog_action(
        description="Remove the verdict",
        permissions=["judging.void_job"],
        help_text="The result no longer counts. An earlier verdict of the submission, if there is one, counts again. "
        "Nothing is judged again.",
        form_submit_text="Remove the verdict",
        form_class=VoidJobForm,
        icon="gavel",
        variant=ActionVariant.DANGER,
        is_available=lambda row: row.state == JobState.COMPLETED and row.voided_at is None and not row.lane.private_work,
    )
    def void(self, request: HttpRequest, job: Job, form: VoidJobForm) -> str:
        queue.void(job.id, by=actor(request), reason=form.cleaned_data["reason"])
        return "The result no longer counts."
