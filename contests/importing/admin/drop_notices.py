"""The overview's lines on drops that still run, or that wait for a director."""

from collections.abc import Iterable, Iterator
from datetime import datetime
from uuid import UUID

from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse

from contests.admin.problems.readiness import show_problems
from contests.importing.admin.drop_reports import DropReport, refusals_of, reports_of
from contests.models import Activity, Drop, DropPurpose, DropState
from contests.notices import BUSY, TO_DO, WARNING, WRONG, Button, Notice
from contests.registry import IncomingProblems
from contests.site.viewer import Viewer
from contests.tasks import why_tasks_wait
from judging.text import many
from runners.agent.rules.sizes import max_package_bytes


def incoming(request: HttpRequest, viewer: Viewer, replacing: UUID | None) -> IncomingProblems:
    """Return a contest's drops, or those that replace one problem."""
    drops = reports_of(viewer, request.user, replacing=replacing)
    refused = refusals_of(viewer.contest, replacing=replacing)
    is_busy = any(report.is_in_progress for report in drops)
    facts = {
        "drops": drops,
        "refused": refused,
        "why_waiting": why_tasks_wait() if is_busy else "",
        "max_bytes": max_package_bytes(),
        "max_files": settings.DATA_UPLOAD_MAX_NUMBER_FILES,
    }
    show = show_problems(viewer.contest)
    unusable = [Notice(WRONG, f"{name} cannot be used", button=show) for name in refused]
    return IncomingProblems(facts, [*_checks(drops, show), *unusable], is_busy)


def _checks(reports: Iterable[DropReport], show: Button) -> Iterator[Notice]:
    for report in reports:
        name = report.drop.name
        if report.guesses:
            title = f"{name}: confirm or leave out {many(len(report.guesses), 'problem')}"
            yield Notice(TO_DO, title, button=show)
        elif report.preview_address:
            yield Notice(TO_DO, f"{name} was read and waits for your confirmation", button=show)
        if report.is_in_progress:
            yield Notice(BUSY, f"{name} is being imported. {report.progress}", button=show)


def drop_notices(contest: Activity, _now: datetime) -> Iterator[Notice]:
    """Name the guesses that wait for a director, in a contest that has begun."""
    for drop in Drop.objects.filter(contest=contest, state=DropState.ASKING, purpose=DropPurpose.PROBLEMS):
        detail = "Assize had to guess which problems it holds. Teams do not see those yet."
        button = Button("Open problems", reverse("jury_problems", args=[contest.slug]))
        yield Notice(WARNING, f"{drop.name} waits for your confirmation.", detail, button)
