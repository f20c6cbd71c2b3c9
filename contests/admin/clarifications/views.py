"""The questions of teams, those without an answer first, and the announcements of the jury."""

from django.http import HttpRequest, HttpResponse

from contests.admin.shared.actors import actors
from contests.admin.shared.page import contest_page, shown
from contests.admin.shared.taken import matter_of, takers
from contests.models import Clarification
from contests.site.viewer import Viewer

MOST_ANSWERED = 200


@contest_page("contests.view_clarification")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List the questions. The page fetches itself again every few seconds."""
    found = Clarification.objects.filter(activity=viewer.contest).select_related("team", "about")
    told = list(found.exclude(answered_at=None).order_by("-answered_at")[: None if "all" in request.GET else MOST_ANSWERED])
    names, taken = actors(one.answered_by for one in told), takers(viewer.contest, now=viewer.now)
    facts = {
        "questions": [(one, matter_of(one), taken.get(matter_of(one))) for one in found.filter(answered_at=None).order_by("asked_at")],
        "told": [(one, names[one.answered_by].name) for one in told],
    }
    return shown(request, "operators/clarifications/list.html", viewer, "Clarifications", **facts)
