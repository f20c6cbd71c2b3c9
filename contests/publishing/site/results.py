"""The page of the final results, and the winners in the list of contests."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from contests.models import Activity, Assignment, Publication
from contests.publishing import ranking_of
from contests.publishing.ranking import day_titles
from contests.scoreboard.board import board_of
from contests.site.scoreboard import confirmed, final_of
from contests.site.viewer import viewer_of
from contests.visibility.access import Role, access_to
from judging.models import Job, LedgerRecord

ALWAYS_COMPARED = 3
"""So many of the latest publications are compared with their scoreboards in any case.

Older ones need a sign of change, because the first page cannot load the scoreboard of every past contest.
"""
WITHOUT_RESULTS = ("activity", "publication", "withdrawal")


@require_safe
def page(request: HttpRequest, slug: str) -> HttpResponse:
    """Show the final results that the jury published, as they are in their file. Raises Http404 while there are none to see."""
    viewer = viewer_of(request, slug)
    board = board_of(viewer.contest, viewer.access.to_standings(), now=viewer.now)
    final = final_of(viewer, board)
    if final is None:
        raise Http404
    context = {
        "final": final,
        "ranking": ranking_of(final.id),
        "day_titles": day_titles(final),
        "tab": "scoreboard",
        **viewer.page_facts,
    }
    return render(request, "publishing/site/results.html", context)


def winners(contests: Sequence[Activity], now: datetime) -> dict[UUID, str]:
    """Return who won each contest: the first of its published results, while they stand and everybody may see them."""
    found = Publication.objects.filter(activity__in=contests, withdrawal=None).defer("document", "anchor")
    newest = _with_signs_of_change(found).order_by("activity_id", "-number").distinct("activity_id")
    by_id = {contest.id: contest for contest in contests}
    names = {}
    for place, publication in enumerate(sorted(newest, key=lambda one: one.at, reverse=True)):
        contest = by_id[publication.activity_id]
        access = access_to(contest, Role.TEAM, at=now)
        if not access.ranking:
            continue
        is_in_doubt = place < ALWAYS_COMPARED or publication.is_contest_changed or publication.is_rejudged
        if not is_in_doubt or confirmed(contest, board_of(contest, access.to_standings(), now=now)):
            names[contest.id] = _first_of(publication.id)
    return names


def _with_signs_of_change(publications: QuerySet[Publication]) -> Any:
    """Add whether the jury has changed teams, verdicts or problems since, or has judged something again."""
    records = LedgerRecord.objects.filter(thread=OuterRef("activity")).exclude(data__table__in=WITHOUT_RESULTS)
    lanes = Assignment.objects.filter(round__activity=OuterRef(OuterRef("activity"))).values("lane")
    # A lane's own records are about results on hold, so they tell of Apply and Undo.
    settled = LedgerRecord.objects.filter(thread__in=lanes, at__gt=OuterRef("at"))
    attempts = Job.objects.filter(lane__in=lanes, created_at__gt=OuterRef("at"), attempt__gt=1)
    return publications.annotate(
        is_contest_changed=Q(at__lt=Subquery(records.order_by("-n").values("at")[:1])),
        is_rejudged=Exists(settled) | Exists(attempts),
    )


def _first_of(publication: UUID) -> str:
    """Return the names at the first place, if they solved anything."""
    first = [row for row in ranking_of(publication).lines if row.place == 1 and (row.solved or row.score > 0)]
    return ", ".join(row.name for row in first)
