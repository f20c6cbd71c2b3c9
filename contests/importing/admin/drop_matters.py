"""The overview's lines on drops that still run, or that wait for a director."""

from collections.abc import Iterable, Iterator
from datetime import datetime
from uuid import UUID

from django.conf import settings
from django.http import HttpRequest
from django.urls import reverse

from contests.importing.admin.drop_reports import DropReport, refusals_of, reports_of
from contests.matters import BUSY, TO_DO, WRONG, Check, Matter
from contests.models import Activity, Drop, DropPurpose, DropState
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
    show = ("Show", reverse("jury_overview", args=[viewer.contest.slug], query={"step": "problems"}))
    unusable = [Check(WRONG, f"{name} cannot be used", *show) for name in refused]
    return IncomingProblems(facts, [*_checks(drops, show), *unusable], is_busy)


def _checks(reports: Iterable[DropReport], show: tuple[str, str]) -> Iterator[Check]:
    for report in reports:
        name = report.drop.name
        if report.guesses:
            yield Check(TO_DO, f"{name}: confirm or leave out {many(len(report.guesses), 'problem')}", *show)
        elif report.preview_address:
            yield Check(TO_DO, f"{name} was read and waits for your confirmation", *show)
        if report.is_in_progress:
            yield Check(BUSY, f"{name} is being imported. {report.progress}", *show)


def drop_matters(contest: Activity, _now: datetime) -> Iterator[Matter]:
    """Name the guesses that wait for a director, in a contest that has begun."""
    for drop in Drop.objects.filter(contest=contest, state=DropState.ASKING, purpose=DropPurpose.PROBLEMS):
        yield Matter(
            f"drop {drop.id}",
            f"{drop.name} waits for your confirmation.",
            "Assize had to guess which problems it holds. Teams do not see those yet.",
            "Open problems",
            reverse("jury_problems", args=[contest.slug]),
            red=False,
        )
