"""The checklist's lines on drops that still run, or that wait for a director."""

from collections.abc import Iterable, Iterator

from django.urls import reverse

from contests.admin.overview.checklist import BUSY, TO_DO, Check
from contests.admin.problems.drop_reports import DropReport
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
