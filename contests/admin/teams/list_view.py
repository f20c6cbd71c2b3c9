"""The teams of a contest, with the ways to add them, to give them passwords and to correct them."""

from typing import Any

from django.db.models import Prefetch, prefetch_related_objects
from django.http import HttpRequest, HttpResponse

from contests.accounts import joining
from contests.admin.shared.page import contest_page, shown
from contests.admin.teams.team_sheet import teams_of
from contests.models import PersonalTime, options_of
from contests.site.viewer import Viewer
from contests.site.wording import worded
from contests.visibility.access import has_ended


@contest_page("contests.view_participant")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show every team."""
    return shown(request, "operators/teams/list.html", viewer, worded("$Teams", viewer.contest), **facts(request, viewer))


def facts(request: HttpRequest, viewer: Viewer) -> dict[str, Any]:
    """Return what the list of teams shows, here and among the steps of a new contest."""
    teams = list(teams_of(viewer.contest).select_related("disqualification"))
    has_times = viewer.contest.personal_times.exists()
    if has_times:
        prefetch_related_objects(teams, Prefetch("personal_times", PersonalTime.objects.select_related("round").order_by("started_at")))
    has_code = bool(options_of(viewer.contest).joining_code)
    return {
        "teams": teams,
        "has_times": has_times,
        "has_affiliations": any(team.affiliation for team in teams),
        "has_seats": any(team.seat for team in teams),
        "code_works": has_code and joining.open_by_code().filter(id=viewer.contest.id).exists(),
        "is_too_late_to_join": has_ended(viewer.contest, at=viewer.now),
        "may_add_teams": request.user.has_perm("contests.add_participant"),
        "may_print": request.user.has_perm("contests.reset_team_password"),
    }
