"""A new contest: its name, its kind and its times, and nothing else."""

from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import admin
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.utils import timezone
from unfold.widgets import UnfoldAdminRadioSelectWidget, UnfoldAdminSelectWidget

from config.shared.pages.not_done import FormResponse
from config.shared.signing import actor, signed
from contests.admin.contest.times import ContestTimesForm
from contests.admin.shared.page import limit_in
from contests.models import Activity, Organization
from contests.models.options import ContestKind
from contests.schedule import prepare
from contests.schedule.contest_changes import SetTimes
from contests.schedule.kinds import KINDS
from judging.transactions import joint_transaction

USUAL_LENGTH, USUAL_FREEZE = timedelta(hours=5), 60


class NewContestForm(ContestTimesForm):
    """Name and times, and the kind that sets the defaults."""

    kind = forms.ChoiceField(
        label="What is it?",
        choices=[(name, kind.label) for name, kind in KINDS.items()],
        initial="icpc",
        required=False,
        widget=UnfoldAdminRadioSelectWidget,
        help_text="This only sets defaults and words. You can change each under Settings.",
    )
    scoreboard = forms.ChoiceField(
        label="Do contestants see each other's points?",
        choices=[("live", "Yes, on the live scoreboard"), ("hidden", "No, only the jury sees the scoreboard")],
        initial="live",
        required=False,
        widget=UnfoldAdminRadioSelectWidget,
        help_text="You can change this under Settings, also after the end.",
    )
    organization = forms.ModelChoiceField(
        Organization.objects.order_by("name"),
        label="Organizer",
        required=False,
        empty_label="None",
        widget=UnfoldAdminSelectWidget,
        help_text="Its operators can work on it. This cannot be changed after the first problem.",
    )
    field_order = ("title", "organization", "kind", "scoreboard")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if limit_in(self.request) or not Organization.objects.exists():
            del self.fields["organization"]
        tomorrow = timezone.localtime() + timedelta(days=1)
        start = tomorrow.replace(hour=10, minute=0, second=0, microsecond=0)
        self.initial = {"opens_at": start, "length": USUAL_LENGTH, "freeze": USUAL_FREEZE}
        if self.request.GET.get("kind") == ContestKind.CLASS:
            self.initial = {"kind": ContestKind.CLASS, "opens_at": start}

    def times(self) -> SetTimes:
        """Return the name and the times of a valid form."""
        cleaned_data = self.cleaned_data
        end = cleaned_data["opens_at"] + cleaned_data["length"] if cleaned_data["length"] else None
        freeze = timedelta(minutes=cleaned_data["freeze"]) if cleaned_data["freeze"] else None
        return SetTimes(cleaned_data["opens_at"], end, freeze, title=cleaned_data["title"])


def new_contest(request: HttpRequest, *, organization: UUID | None) -> HttpResponse:
    """Ask for name and times, make the contest in this person's time zone, and open its page."""
    form = NewContestForm(request.POST or None, request=request, obj=None)
    if not form.is_valid():
        frame = admin.site.each_context(request)
        return FormResponse(request, "operators/contest/new.html", {**frame, "title": "New contest or class", "form": form})
    kind = KINDS.get(form.cleaned_data["kind"])
    if kind and kind.name is ContestKind.OLYMPIAD:
        kind = replace(kind, scoreboard_hidden=form.cleaned_data["scoreboard"] == "hidden")
    if chosen := form.cleaned_data.get("organization"):
        organization = chosen.id
    with signed(actor(request)), joint_transaction():
        made = prepare.create(form.times(), organization=organization, time_zone=timezone.get_current_timezone_name(), kind=kind)
        admin.site.get_model_admin(Activity).log_addition(request, made, "Made")
    return HttpResponseRedirect(reverse("jury_overview", args=[made.slug]))
