"""Django's own forms for a contest and for a new part. They change times as the dialogs do."""

from dataclasses import replace
from typing import Any

from django import forms
from django.http import HttpRequest

from config.shared.admin.confirmation import question_in
from config.shared.admin.merging import refusal_of
from config.shared.pages.not_done import note_question
from contests.admin.runners.pool_fields import PoolsModelForm
from contests.admin.shared.consequences import consequences_of, warn_of
from contests.admin.shared.time_change import refusal_text
from contests.models import Activity
from contests.schedule import store
from contests.schedule.contest_changes import SetTimes
from contests.schedule.part_changes import SavePart
from contests.schedule.plan import Plan
from contests.schedule.values import Change
from contests.visibility.access import Window
from judging.errors import Refusal

TIMES = ("opens_at", "closes_at")


class PlannedForm(PoolsModelForm):
    """A form that plans its change under the contest's lock. Django validates and saves in one transaction, so the plan holds."""

    plan: Plan | None = None

    def plan_for(self, contest: Activity, change: Change) -> Plan:
        """Lock the contest and return the plan. Raises ValidationError."""
        try:
            return store.preview(store.lock_contest(contest.id), change)
        except Refusal as refusal:
            raise forms.ValidationError(refusal_text(refusal, contest)) from refusal


class ActivityForm(PlannedForm):
    """What judging needs to know of a contest. Its director's own settings are on the contest's page Settings."""

    request: HttpRequest

    class Meta:
        help_texts = {
            "slug": "The word in the contest's addresses, and its name in the API.",
            "pools": "Runners of these pools judge it. If you leave this empty, the pool “default” is used.",
            "priority": "What has a higher priority is judged first. Once the contest has problems, use Change priority.",
            "grain": "This cannot be changed once the contest has problems.",
        }

    @property
    def question_digest(self) -> str:
        return replace(question_in(self.request), key=self.plan and self.plan.warnings).digest

    def clean(self) -> dict[str, Any]:
        """Plan new times. Submissions stop counting only through Change times, which asks for a reason."""
        said = super().clean() or {}
        if self.errors or not set(TIMES) & set(self.changed_data):
            return said
        start, end = (said[name] if name in self.changed_data else getattr(self.instance, name) for name in TIMES)
        plan = self.plan_for(self.instance, SetTimes(start, end))
        if plan.stop_counting:
            raise forms.ValidationError([*consequences_of(plan), "Nothing was saved. To make this change anyway, use Change times."])
        self.plan = plan
        if refusal_of(self.request):
            note_question(self.request)
            raise forms.ValidationError(list(consequences_of(plan, contest=self.instance)))
        warn_of(plan)
        return said


class RoundForm(PlannedForm):
    """A part under Advanced. A new one, or one that goes to another contest, must fit into its contest."""

    def clean(self) -> dict[str, Any]:
        said = super().clean() or {}
        is_new = self.instance._state.adding
        if self.errors or not (is_new or "activity" in self.changed_data):
            return said
        start, end = (said.get(name, getattr(self.instance, name)) for name in TIMES)
        if not is_new and (self.instance.personal_times.exists() or hasattr(self.instance, "window_length")):
            raise forms.ValidationError("A part with personal windows or extra time cannot go to another contest.")
        change = SavePart(self.instance.id, said["title"], Window(start, end), position=said["position"])
        self.plan = self.plan_for(said["activity"], change)
        return said
