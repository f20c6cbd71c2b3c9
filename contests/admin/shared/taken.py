"""Let a member of the jury take a matter, such as a question, so that no other does the same work."""

from collections.abc import Mapping
from datetime import datetime, timedelta

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from config.shared.signing import actor
from contests.admin.shared.page import contest_page
from contests.models import Activity, TakenMatter
from contests.registry import CONTEST_MENU
from contests.site.viewer import Viewer
from judging.admin.actors import actors
from judging.transactions import one_transaction

LASTS = timedelta(minutes=15)
"""After this long others can take a matter again: its taker may have gone to lunch."""


def takers(contest: Activity, *, now: datetime) -> Mapping[str, str]:
    """Return the name of each matter's taker."""
    found = dict(TakenMatter.objects.filter(activity=contest, at__gt=now - LASTS).values_list("matter", "by"))
    names = actors(found.values())
    return {matter: names[by].name for matter, by in found.items()}


@require_POST
@contest_page("contests.answer_clarification")
def take(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Take a matter over, or leave it to the others."""
    matter, page = request.POST.get("matter", "").replace("\x00", "")[:100], request.POST.get("page", "")
    row = TakenMatter.objects.filter(activity=viewer.contest, matter=matter)
    with one_transaction():
        if "leave" in request.POST:
            row.delete()
        elif matter:
            said = {"by": actor(request), "at": viewer.now}
            TakenMatter.objects.update_or_create(activity=viewer.contest, matter=matter, defaults=said)
    is_known = any(entry.route == page for entry in CONTEST_MENU)
    return redirect(page if is_known else "jury_overview", viewer.contest.slug)
