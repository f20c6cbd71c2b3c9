"""Give jobs another priority: one, those that were ticked, or everything that is listed."""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.bulk_views import changelist_url, get_listed, render_listed_form
from config.shared.admin.decorators import DialogTexts, dialog_action
from config.shared.admin.forms import ReasonForm
from config.shared.admin.options import BaseAdmin
from config.shared.admin.receipts import note_saved
from config.shared.signing import actor
from judging import queue
from judging.models import Job
from judging.models.submissions import PRIORITIES
from judging.rules.states import OPEN, Priority

MOST_MOVED = 1000
"""At one go, because the operator waits for the page."""
PRIORITISE = "judging.cancel_job"
SOONER_OR_LATER = (
    "Runners get jobs of a higher priority first. Tries that must be judged in order keep their order. Finished jobs do not change."
)


class PriorityForm(ReasonForm):
    """Why a job goes sooner or later, and in which class."""

    priority = forms.TypedChoiceField(
        label="Priority, the highest first",
        choices=PRIORITIES,
        coerce=lambda value: Priority(int(value)),
        widget=UnfoldAdminSelectWidget,
    )
    field_order = ("priority", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["priority"] = int(getattr(self.obj, "priority", Priority.CONTEST))


class ContestPriorityForm(PriorityForm):
    """Only the priorities of teams' work. Estimates and alerts overlook the lower ones."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["priority"]
        field.choices = [(value, name) for value, name in PRIORITIES if value <= Priority.PRACTICE]


class PriorityOfManyForm(PriorityForm):
    """The same of many: `obj` is the jobs, or their ids."""

    def clean(self) -> dict[str, Any]:
        if not self.obj:
            self.add_error(None, "There is nothing to change: none of the listed jobs is waiting or being judged.")
        return super().clean() or {}

    def get_summary(self) -> Iterable[object]:
        """Yield how many are in which class now, and how many it is too late for."""
        ids = [getattr(each, "id", each) for each in self.obj]
        open_now = Job.objects.filter(id__in=ids, state__in=OPEN).values_list("priority", flat=True)
        classes = Counter(open_now)
        for value, name in PRIORITIES:
            if classes[value]:
                yield f"{classes[value]} with the priority {name} now."
        if late := len(ids) - sum(classes.values()):
            yield f"{late} skipped: already finished."


def move_all(jobs: Sequence[UUID], priority: Priority, *, by: str, reason: str) -> str:
    """Put each of these that is open into a class; in words, how many were and how many it was too late for."""
    moved = queue.prioritise_all(jobs, priority, by=by, reason=reason)
    late = f" {len(jobs) - moved} skipped: already finished." if moved < len(jobs) else ""
    jobs_have = "1 job has" if moved == 1 else f"{moved} jobs have"
    return f"{jobs_have} the priority {priority.name.lower()} now.{late}"


def _number(text: str | None) -> int:
    return int(text) if text and text.isascii() and text.isdigit() and len(text) < 10 else 0


def is_open(job: Job) -> bool:
    """Return whether its class can still be changed, or the job ended."""
    return job.state in OPEN


class PriorityActionsMixin(BaseAdmin):
    """Change the priority of a job, of the selected ones, or of all that are listed."""

    def get_custom_urls(self) -> Any:
        return (("prioritise-listed/", "judging_job_prioritise_listed", self.prioritise_listed),)

    @dialog_action(
        description="Change priority",
        permissions=[PRIORITISE],
        help_text="The job gets a new priority. "
        "Jobs that must be judged in order, such as a team's tries in some contests, keep their order.",
        form_submit_text="Change it",
        form_class=PriorityForm,
        icon="low_priority",
        is_available=is_open,
    )
    def prioritise(self, request: HttpRequest, job: Job, form: PriorityForm) -> str:
        queue.prioritise(job.id, form.cleaned_data["priority"], by=actor(request), reason=form.cleaned_data["reason"])
        return f"The job has the priority {form.cleaned_data['priority'].name.lower()} now."

    @dialog_action(
        description="Change priority of the selected jobs",
        permissions=[PRIORITISE],
        help_text=SOONER_OR_LATER,
        form_submit_text="Change them",
        form_class=PriorityOfManyForm,
        all_at_once=True,
    )
    def prioritise_selected(self, request: HttpRequest, jobs: list[Job], form: PriorityOfManyForm) -> str:
        return move_all([row.id for row in jobs], form.cleaned_data["priority"], by=actor(request), reason=form.cleaned_data["reason"])

    def prioritise_listed(self, request: HttpRequest, **kwargs: Any) -> HttpResponse:
        """Ask about every open job that the list shows under the filters of this address, and move them, the oldest first."""
        if not (self.has_view_permission(request) and request.user.has_perm(PRIORITISE)):
            raise PermissionDenied
        found = get_listed(self, request).filter(state__in=OPEN).order_by("created_at", "id")
        ids = list(found.values_list("id", flat=True)[: MOST_MOVED + 1])
        more, ids = len(ids) > MOST_MOVED, ids[:MOST_MOVED]
        posted = request.method == "POST"
        form = PriorityOfManyForm(request.POST if posted else None, request=request, obj=ids)
        # Jobs come and go while the operator reads: the number shown is an upper bound for the jobs that are moved.
        moved = posted and len(ids) > _number(request.POST.get("counted"))
        if posted and not moved and form.is_valid():
            words = move_all(ids, form.cleaned_data["priority"], by=actor(request), reason=form.cleaned_data["reason"])
            note_saved(request)
            messages.success(request, words)
            return HttpResponseRedirect(changelist_url(self, request))
        text = f"{SOONER_OR_LATER} These are the oldest {MOST_MOVED:,}; the rest are not changed now." if more else SOONER_OR_LATER
        texts = DialogTexts("Change the priority of what is listed", text, "Change all of these")
        return render_listed_form(self, form, texts, counted=len(ids), moved=moved)
