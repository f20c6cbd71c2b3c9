"""The list of contests: what runs or comes next at the top, then what is coming and what is past."""

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from uuid import UUID

from django.db.models import Count, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.timesince import timeuntil
from django.views.decorators.http import require_safe

from config.shared.database import database_now
from contests.accounts import joining
from contests.models import Activity, Participant
from contests.models.contest_api import postponed
from contests.registry import FINAL_RESULTS
from contests.scoreboard.board import assignments_of
from contests.site.viewer import viewer_from_afar
from contests.visibility.access import has_ended, has_started
from contests.visibility.lookups import known_to

ALWAYS = datetime.min.replace(tzinfo=UTC)
"""The start of a contest that has none."""


@require_safe
def index(request: HttpRequest) -> HttpResponse:
    """Show every contest that this reader may know of."""
    found = Activity.objects.filter(known_to(request.user), practice_for=None, copy_for_practice=None).annotate(teams=Count("participants"))
    found = found.select_related("options")  # a class counts pupils
    now = database_now()
    running, coming, past = by_phase(found.annotate(is_postponed=postponed()), at=now)
    own = set(Participant.objects.filter(user=request.user.pk).values_list("activity", flat=True))
    # A team's own contest, even while another one runs.
    top = min([*running, *coming], key=lambda contest: contest.id not in own, default=None)
    viewer = viewer_from_afar(request.user, top.slug) if top else None
    context = {
        "viewer": viewer,
        # Its stream would be a request to the contest, which the room can refuse.
        "has_no_stream": viewer and viewer.contest.is_confined and viewer.phase != "before",
        "next": top,
        "running": [contest for contest in running if contest != top],
        "coming": [(contest, timeuntil(contest.opens_at or now, now, depth=1)) for contest in coming if contest != top],
        "past": _with_winners(past, now),
        "problems": assignments_of(top).count() if top else 0,
        "joinable": _joinable(request).exclude(id__in=own),
        "has_codes": joining.has_codes(),
        "lacks_contest": request.user.is_authenticated and not request.user.is_staff and not own,
    }
    return render(request, "site/contests.html", context)


def _joinable(request: HttpRequest) -> QuerySet[Activity]:
    """Return the contests that offer this reader a button to join."""
    if not request.user.is_authenticated:
        return joining.open_to_all().filter(public=True)
    return Activity.objects.none() if request.user.is_staff else joining.open_to_all()


def by_phase(contests: Iterable[Activity], *, at: datetime) -> tuple[list[Activity], list[Activity], list[Activity]]:
    """Return those that run, are coming and are past. Each list begins with the one whose start is nearest to this moment."""
    begun = sorted((one for one in contests if has_started(one, at=at)), key=lambda one: one.opens_at or ALWAYS, reverse=True)
    coming = sorted((one for one in contests if not has_started(one, at=at)), key=lambda one: one.opens_at or ALWAYS)
    return [one for one in begun if not has_ended(one, at=at)], coming, [one for one in begun if has_ended(one, at=at)]


def _with_winners(contests: Sequence[Activity], now: datetime) -> list[tuple[Activity, str]]:
    winners: dict[UUID, str] = {}
    for results in FINAL_RESULTS:
        winners.update(results.winners(contests, now))
    return [(contest, winners.get(contest.id, "")) for contest in contests]
