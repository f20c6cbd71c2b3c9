"""The page of the final results, and the winners in the list of contests."""

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from contests.access import Role, access_to
from contests.models import Activity, Disqualification, Publication
from contests.publishing import ranking_of
from contests.publishing.ranking import day_titles
from contests.scoreboard.board import board_of
from contests.site.scoreboard import final_of
from contests.site.viewer import viewer_of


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
    """Return who won each contest: the first of its published results, once everybody may see them."""
    found = Publication.objects.filter(activity__in=contests, withdrawal=None)
    with_results = set(found.values_list("activity", flat=True))
    shown = [contest.id for contest in contests if contest.id in with_results and access_to(contest, Role.TEAM, at=now).ranking]
    published = found.filter(activity__in=shown).order_by("activity", "-number").distinct("activity")
    disqualified = {str(team) for team in Disqualification.objects.filter(team__activity__in=shown).values_list("team", flat=True)}
    return {contest: _first_of(publication, disqualified) for contest, publication in published.values_list("activity", "id")}


def _first_of(publication: UUID, disqualified: set[str]) -> str:
    """Return the names at the first place, if they solved anything. A winner who was disqualified since leaves the place open."""
    first = [row for row in ranking_of(publication).lines if row.place == 1 and (row.solved or row.score > 0)]
    if any(row.team in disqualified for row in first):
        return ""
    return ", ".join(row.name for row in first)
