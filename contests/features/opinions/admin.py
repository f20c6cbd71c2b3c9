"""The button that pauses a runner, and has others judge its work again."""

from datetime import timedelta
from functools import cached_property
from typing import Any, cast
from uuid import UUID

from django import forms
from django.db.models import Q
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminRadioSelectWidget

from config.shared.admin import html
from config.shared.admin.action_views import ActionResult, Redirect
from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.forms import NoteForm
from config.shared.signing import actor
from contests.admin.submissions.rejudge_dialogs import REJUDGE
from contests.features.opinions.alerts import names_of
from contests.features.opinions.wrong_runners import REASON, rejudge_work, work_of
from judging import queue, rejudging
from judging.admin.actors import with_members
from judging.models import Job, Rejudging
from judging.rejudging.start import TooManyChosen
from judging.text import many
from runners.admin.stranding import StrandingMixin
from runners.models import Runner, RunnerState

PERIODS = {1: "The last 24 hours", 7: "The last 7 days", 36_500: "All of it"}
"""By their days."""


class RejudgeWorkForm(StrandingMixin, NoteForm):
    """`obj` is a runner, or a job that it has judged: a fleet's member that has left has no page of its own."""

    warns_on_opening = True
    days = forms.TypedChoiceField(
        label="How far back",
        choices=PERIODS,
        coerce=int,
        initial=7,
        widget=UnfoldAdminRadioSelectWidget,
    )
    field_order = ("days", "anyway", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        counted = []
        for days, period in PERIODS.items():
            counted.append((days, f"{period}: {many(work_of(self.runners, timedelta(days=days)).count(), 'submission')}"))
        cast("forms.ChoiceField", self.fields["days"]).choices = counted

    @cached_property
    def runner_id(self) -> UUID | None:
        return self.obj.id if isinstance(self.obj, Runner) else _judge_of(self.obj)

    @cached_property
    def runners(self) -> list[UUID]:
        return with_members(self.runner_id) if self.runner_id else []

    @cached_property
    def object_name(self) -> str:
        return names_of([self.runner_id])[self.runner_id] if self.runner_id else ""

    def get_refusal(self) -> str:
        return "" if self.runner_id else "No runner has judged this job."

    def clean(self) -> None:
        super().clean()
        if self.get_refusal():
            raise forms.ValidationError(self.get_refusal())

    def get_consequences(self) -> list[str]:
        return self.get_stranded(self.pause)

    def pause(self, reason: str = "") -> bool:
        """Return False if the runner has left or was revoked."""
        approved = Runner.objects.filter(Q(id=self.runner_id), state=RunnerState.APPROVED).first()
        if approved:
            queue.pause_runner(approved.id, reason=reason, by=actor(self.request))
        return approved is not None

    def save(self) -> ActionResult:
        """Raises TooManyChosen."""
        name, reason = self.object_name, self.cleaned_data["reason"] or REASON
        # First, because that locks the runner: it can then claim nothing that the rejudging would miss.
        state = "is paused" if self.pause(reason) else "judges no more"
        within = timedelta(days=self.cleaned_data["days"])
        if work_of(self.runners, within).count() > rejudging.MOST:
            raise TooManyChosen(f"That is over {rejudging.MOST:,} submissions. Choose a shorter time.")
        begun = rejudge_work(self.runners, within, name=name, reason=reason, by=actor(self.request))
        if not begun:
            return f"{name} {state}. There is nothing to rejudge, because it has no verdict from that time that still counts."
        address = html.page_of(Rejudging.objects.get(id=begun[0]))
        return Redirect(f"{name} {state}, and others judge its work again.", address)


def _judge_of(job: Job) -> UUID | None:
    result = getattr(job, "result", None)
    return result.runner_id if result and result.verdict else None


def _button(description: str, **options: object) -> dialog_action:
    return dialog_action(
        description=description,
        permissions=["runners.pause_runner", REJUDGE],
        help_text="The runner gets no new jobs, and others judge its work again. The new verdicts are on hold until you apply them.",
        form_submit_text="Pause and rejudge",
        form_class=RejudgeWorkForm,
        site_wide=True,
        atomic=False,
        **options,  # type: ignore[arg-type]
    )


@register_extension(Runner)
class RunnerWorkExtension(AdminExtension):
    actions_detail = ["rejudge_work"]

    @_button("Pause and rejudge its work", is_available=lambda row: row.state == RunnerState.APPROVED)
    def rejudge_work(self, request: HttpRequest, runner: Runner, form: RejudgeWorkForm) -> ActionResult:
        return form.save()


@register_extension(Job)
class JobWorkExtension(AdminExtension):
    actions_detail = ["rejudge_work"]

    @_button("Rejudge its runner's work", is_available=lambda row: _judge_of(row) is not None)
    def rejudge_work(self, request: HttpRequest, job: Job, form: RejudgeWorkForm) -> ActionResult:
        return form.save()
