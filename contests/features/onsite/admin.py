"""List the balloons and printouts with their seats. A click marks one as brought."""

from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse, HttpResponseNotAllowed
from django.shortcuts import redirect, render

from config.shared.pages.not_done import complain
from config.shared.signing import actor
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.rows import contest_time
from contests.features.onsite import balloons, printing
from contests.models.options import has_balloons
from contests.site.viewer import Viewer
from judging.errors import Refusal

MOST_DELIVERED = 30
DELIVER = "contests.deliver_balloon"


@contest_page(DELIVER)
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List what to bring, the longest waiting first, and below it what was brought."""
    found = balloons.balloons_of(viewer.contest, now=viewer.now)
    rows = [(due, contest_time(due.at)) for due in found]
    delivered = sorted((row for row in rows if row[0].delivered), key=lambda row: row[0].delivered.at, reverse=True)  # type: ignore[union-attr]
    facts = {
        "waiting": [row for row in rows if not row[0].delivered],
        "delivered": delivered[:MOST_DELIVERED],
        "wrong": balloons.no_longer_solved(viewer.contest, found, now=viewer.now),
        "held_since": balloons.held_since(viewer.contest, now=viewer.now),
        "to_print": printing.printouts_of(viewer.contest).filter(delivered_at=None).defer("text"),
        "printed": printing.printouts_of(viewer.contest)
        .exclude(delivered_at=None)
        .order_by("-delivered_at")
        .defer("text")[:MOST_DELIVERED],
    }
    title = "Balloons and printing" if has_balloons(viewer.contest) else "Printing"
    return shown(request, "onsite/balloons.html", viewer, title, **facts)


@contest_page(DELIVER)
def deliver(request: HttpRequest, viewer: Viewer, team: UUID, letter: str) -> HttpResponse:
    """Note that a balloon was brought, or that it was not after all."""
    if request.method != "POST":
        return HttpResponseNotAllowed(["POST"])
    try:
        if "undo" in request.POST:
            balloons.take_back(viewer.contest, team=team, letter=letter)
        else:
            balloons.deliver(viewer.contest, team=team, letter=letter, by=actor(request))
    except Refusal as refusal:
        return complain(request, [refusal.detail], then=redirect("jury_balloons", viewer.contest.slug))
    return redirect("jury_balloons", viewer.contest.slug)


@contest_page(DELIVER)
def printout(request: HttpRequest, viewer: Viewer, printout: UUID) -> HttpResponse:
    """Show a team's text ready for the printer. A POST notes that it is printed, that it was brought, or that it was not after all."""
    if request.method != "POST":
        found = printing.printouts_of(viewer.contest).filter(id=printout).first()
        if found is None:
            raise Http404
        return render(request, "onsite/printout.html", {"contest": viewer.contest, "printout": found, "lines": found.text.split("\n")})
    if "print" in request.POST:
        printing.take_to_print(viewer.contest, printout)
        return redirect("jury_printout", viewer.contest.slug, printout)
    if "undo" in request.POST:
        printing.take_back(viewer.contest, printout)
    else:
        printing.deliver(viewer.contest, printout, by=actor(request))
    return redirect("jury_balloons", viewer.contest.slug)
