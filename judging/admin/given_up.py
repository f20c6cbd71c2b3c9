"""The buttons that give up the work that waits for missing files, and that judge given-up jobs again."""

from collections.abc import Iterable
from functools import cached_property
from typing import Any
from uuid import UUID

from django import forms
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404

from config.shared.admin.decorators import dialog_action
from config.shared.admin.forms import ActionForm, NoteForm
from config.shared.admin.options import BaseAdmin
from config.shared.signing import actor
from judging import rejudging
from judging.alerts.checks import missing_files
from judging.capacity import queries
from judging.models import Job
from judging.queue.missing_files import give_up_missing
from judging.rules.states import Priority
from judging.text import identifier, listed, many
from runners.models import Runner

REJUDGE = "judging.rejudge_submission"


class JudgeGivenUpForm(NoteForm):
    """Say how many they are, and at which problems."""

    @cached_property
    def runner(self) -> Runner | None:
        if "runner" not in self.request.GET:
            return None
        return get_object_or_404(Runner, id=identifier(self.request.GET["runner"]))

    @property
    def jobs(self) -> QuerySet[Job]:
        return queries.given_up(self.runner.id if self.runner else None)

    @property
    def scope(self) -> str:
        return f" on {self.runner.name}" if self.runner else ""

    def get_refusal(self) -> str:
        return "" if self.jobs.exists() else f"No job that was given up{self.scope} in the last 24 hours still needs judging."

    def get_summary(self) -> Iterable[object]:
        problems = list(self.jobs.values_list("lane__problem__slug", flat=True))
        yield f"{many(len(problems), 'submission')}, at {listed(problems)}."
        if self.runner:
            yield f"These are only the ones that failed{self.scope}."


class GiveUpMissingForm(ActionForm):
    """Say how much work waits. What begins to wait while the dialog is open is not given up unseen."""

    seen = forms.CharField(widget=forms.HiddenInput)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.jobs = [miss.id for miss in missing_files.waiting_jobs()]
        self.tasks = [miss.id for miss in missing_files.waiting_tasks()]
        self.initial["seen"] = " ".join([*self.jobs, *self.tasks])

    def get_refusal(self) -> str:
        return "" if self.jobs or self.tasks else "Nothing waits for a missing file."

    def get_summary(self) -> Iterable[object]:
        yield f"This ends {missing_files.counted(len(self.jobs), len(self.tasks))}."


class GivenUpActionMixin(BaseAdmin):
    """The part of the jobs' pages that is about jobs without a verdict."""

    actions_list: Any = ["judge_given_up", "give_up_missing"]

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """The button stands above the list, and only while there are such jobs."""
        return []

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        may_press = request.user.has_perm(REJUDGE) and self.limit(request) is None
        offer = {"has_given_up": may_press and queries.given_up().exists()}
        return super().changelist_view(request, offer | (extra_context or {}))

    @dialog_action(
        description="Judge given-up jobs again",
        permissions=[REJUDGE],
        help_text="Each submission whose last job was given up in the past 24 hours gets a new job. The new verdict counts at once.",
        form_submit_text="Judge them again",
        form_class=JudgeGivenUpForm,
        site_wide=True,
    )
    def judge_given_up(self, request: HttpRequest, obj: None, form: JudgeGivenUpForm) -> str:
        submissions = list(form.jobs.values_list("submission", flat=True)[: rejudging.MOST])
        wanted = rejudging.Wanted(
            reason=form.cleaned_data["reason"] or "Its job was given up.",
            chosen=f"all that were given up{form.scope}",
            # Their teams have waited the longest.
            priority=Priority.CONTEST,
        )
        rejudging.begin(submissions, by=actor(request), wanted=wanted)
        return f"Judging {many(len(submissions), 'submission')} again."

    @dialog_action(
        description="Give up work with missing files",
        permissions=[missing_files.GIVE_UP],
        help_text="Do this only if the files are lost for good. The submissions get no verdict and use no try, "
        "and their teams are asked to send them again.",
        form_submit_text="Give them up",
        form_class=GiveUpMissingForm,
        site_wide=True,
    )
    def give_up_missing(self, request: HttpRequest, obj: None, form: GiveUpMissingForm) -> str:
        seen = set(form.cleaned_data["seen"].split())
        jobs = give_up_missing([UUID(job) for job in form.jobs if job in seen], by=actor(request))
        tasks = sum(each.give_up([task for task in form.tasks if task in seen]) for each in missing_files.TASKS)
        return f"Gave up {missing_files.counted(jobs, tasks)}."
