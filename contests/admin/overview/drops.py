"""The overview's lines on drops that still run, or that wait for a director."""

from collections.abc import Iterable, Iterator

from django.urls import reverse

from contests.admin.overview.checklist import BUSY, TO_DO, Check
from contests.admin.overview.matter import Line
from contests.admin.problems.drop_reports import DropReport
from contests.models import Activity, Drop, DropPurpose, DropState
from judging.text import many


def drop_checks(reports: Iterable[DropReport]) -> Iterator[Check]:
    for report in reports:
        name = report.drop.name
        show = ("Show", reverse("jury_overview", args=[report.viewer.contest.slug], query={"step": "problems"}))
        if report.guesses:
            yield Check(TO_DO, f"{name}: confirm or leave out {many(len(report.guesses), 'problem')}", *show)
        elif report.preview_address:
            yield Check(TO_DO, f"{name} was read and waits for your confirmation", *show)
        if report.is_in_progress:
            yield Check(BUSY, f"{name} is being imported. {report.progress}", *show)


def drop_matters(contest: Activity) -> Iterator[Line]:
    """Name the guesses that wait for a director, in a contest that has begun."""
    for drop in Drop.objects.filter(contest=contest, state=DropState.ASKING, purpose=DropPurpose.PROBLEMS):
        yield Line(
            f"drop {drop.id}",
            f"{drop.name} waits for your confirmation.",
            "Assize had to guess which problems it holds. Teams do not see those yet.",
            "Open problems",
            reverse("jury_problems", args=[contest.slug]),
            red=False,
        )
