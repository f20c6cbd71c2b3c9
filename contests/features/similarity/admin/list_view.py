"""List a contest's similar programs, problem by problem."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from contests.admin.shared.page import contest_page, shown
from contests.features.similarity.reports import StoredPair, compare_programs, request_comparison
from contests.models import Activity, ContestSubmission
from contests.models.similarity import SimilarityReport
from contests.site.viewer import Viewer
from contests.tasks import why_tasks_wait

TITLE = "Similar programs"
PAGE_SIZE = 50
MAY_COMPARE = "judging.rejudge_submission"
"""Like a rejudging, a comparison keeps the server busy. Observers only read the report."""


@dataclass(frozen=True, slots=True)
class PairRow:
    """Two submissions, of which `first` was sent first."""

    percent: int
    first: ContestSubmission
    second: ContestSubmission


def percent_of(pair: StoredPair) -> int:
    """Round down, so that 100 means that nothing differs."""
    return int(round(100 * pair["score"], 4))


def submissions_by_id(contest: Activity, ids: Iterable[str]) -> dict[str, ContestSubmission]:
    """Return those that still exist. A report can be older than the erasing of a team."""
    found = ContestSubmission.objects.existing().filter(contest=contest, id__in=[UUID(text) for text in ids])
    columns = found.select_related("team").only("team", "number", "created_at", "assignment")
    return {str(submission.id): submission for submission in columns}


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show one problem's report: the one in the address, or else the one with the closest pair."""
    contest = viewer.contest
    reports = SimilarityReport.objects.filter(assignment__round__activity=contest).select_related("assignment")
    in_order = list(reports.defer("pairs", "groups").order_by("assignment__round__position", "assignment__position"))
    report = reports.filter(assignment__slug=request.GET.get("problem", "").replace("\0", "")).first()
    if report is None:
        report = reports.filter(pairs_found__gt=0).order_by("-pairs__0__score").first() or reports.first()

    state = compare_programs.state(contest_id=str(contest.id))
    facts: dict[str, Any] = {"reports": in_order, "may_compare": request.user.has_perm(MAY_COMPARE)}
    if state and state.failure:
        facts["failure"] = state.failure
    elif state:
        facts |= {"is_pending": True, "progress": why_tasks_wait() or state.progress}
    if report:
        facts |= _facts_of(report, contest, request.GET.get("page"))
    return shown(request, "similarity/list.html", viewer, TITLE, **facts)


def _facts_of(report: SimilarityReport, contest: Activity, page_number: str | None) -> dict[str, Any]:
    pairs = Paginator(report.pairs, PAGE_SIZE).get_page(page_number)
    ids = {pair[side]["submission"] for pair in pairs for side in ("first", "second")}
    submissions = submissions_by_id(contest, ids.union(report.left_out, *report.groups))

    rows = []
    for pair in pairs:
        first, second = submissions.get(pair["first"]["submission"]), submissions.get(pair["second"]["submission"])
        if first and second:
            rows.append(PairRow(percent_of(pair), first, second))

    groups = []
    for group in report.groups:
        members = [submissions[id_] for id_ in group if id_ in submissions]
        if len(members) > 2:
            groups.append(members)

    newer = ContestSubmission.objects.existing().filter(assignment=report.assignment, team__isnull=False, created_at__gt=report.made_at)
    return {
        "report": report,
        "pairs": pairs,
        "rows": rows,
        "groups": groups,
        "left_out": [(submissions[id_], reason) for id_, reason in report.left_out.items() if id_ in submissions],
        "newer": newer.count(),
    }


@contest_page(MAY_COMPARE)
@require_POST
def compare(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    request_comparison(str(viewer.contest.id))
    return HttpResponseRedirect(reverse("jury_similar", args=[viewer.contest.slug]))
