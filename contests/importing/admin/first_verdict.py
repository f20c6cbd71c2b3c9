"""Lead the administrator of an empty site to its first verdict."""

from datetime import timedelta
from typing import Any

from django.contrib import admin, messages
from django.contrib.auth.models import User
from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template import Context
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.views.decorators.http import require_POST

from config.shared.database import database_now
from config.shared.signing import actor, signed
from config.shared.turns import take_turn
from contests.importing.admin import example
from contests.importing.drops.receiving import Upload, receive_files
from contests.importing.drops.running import import_now
from contests.models import Activity, Assignment, Drop, DropPurpose
from contests.problems import trials
from contests.schedule import prepare
from contests.schedule.contest_changes import SetTimes
from judging.capacity import asking_for_approval
from judging.models import Job, Verification
from judging.transactions import joint_transaction
from runners.models import Runner, RunnerState

TITLE = "Example"
NEXT_STEP = "This page shows the example's verdicts as they arrive. For a contest of your own, open {}."
LENGTH = timedelta(hours=1)
"""A contest without an end would raise an alert whenever no runner is there."""


def guide(context: Context) -> dict[str, Any]:
    """Return the facts of the guide. A contest has its own list of what to do."""
    if not context["user"].is_superuser or Activity.objects.exists() or Job.objects.exists():
        return {}
    return {
        "is_empty": True,
        "pending": asking_for_approval().first(),
        "approved": Runner.objects.filter(state=RunnerState.APPROVED).exists(),
    }


@require_POST
@admin.site.admin_view
def judge_example(request: HttpRequest) -> HttpResponse:
    """Drop the example problem into a trial run, and show how its solutions are judged."""
    user = request.user
    if not (isinstance(user, User) and user.is_superuser):
        raise PermissionDenied
    with signed(actor(request)):
        contest = _example_contest()
        upload = Upload(example.FILE_NAME, example.package())
        like = Drop(contest=contest, user=user, purpose=DropPurpose.PROBLEMS)
        for drop in receive_files([upload], like=like, in_background=False):
            import_now(drop)
        problems = Assignment.objects.filter(round__activity=contest)
        for problem in problems:
            trials.prove(problem, by=actor(request))

    if trial := Verification.objects.filter(version__problem__in=problems.values("problem")).first():
        link = format_html('<a class="az-link" href="{}">All contests</a>', reverse("admin:contests_activity_changelist"))
        messages.success(request, format_html(NEXT_STEP, link))
        return redirect("admin:judging_verification_change", trial.id)
    # The list says why nothing was imported.
    return redirect("jury_problems", contest.slug)


def _example_contest() -> Activity:
    """Return the same contest after a second click."""
    with joint_transaction():
        take_turn("example contest")
        contest = Activity.objects.filter(title=TITLE, demo=True).first()
        if contest is None:
            now = database_now().replace(second=0, microsecond=0)
            times = SetTimes(now, now + LENGTH, title=TITLE)
            time_zone = timezone.get_current_timezone_name()
            contest = prepare.create(times, organization=None, time_zone=time_zone)
            contest.demo = True
            contest.save(update_fields=["demo"])
    return contest
