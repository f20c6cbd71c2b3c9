"""A new contest: its name and its times, and nothing else."""

from uuid import UUID

from django.contrib import admin
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils import timezone

from contests.admin.contest.times import Times
from contests.admin.shared.actions import actor
from contests.models import Activity
from contests.schedule import prepare
from judging.transactions import signed


def new_contest(request: HttpRequest, *, organization: UUID | None) -> HttpResponse:
    """Ask for name and times, make the contest in this person's time zone, and open its page."""
    form = Times(request.POST or None, request=request, row=None)
    if not form.is_valid():
        frame = admin.site.each_context(request)
        return TemplateResponse(request, "operators/contest/new.html", {**frame, "title": "New contest", "form": form})
    with signed(actor(request)):
        made = prepare.create(form.cleaned_data, organization=organization, time_zone=timezone.get_current_timezone_name())
    admin.site.get_model_admin(Activity).log_addition(request, made, "Made")
    return HttpResponseRedirect(reverse("jury_overview", args=[made.slug]))
