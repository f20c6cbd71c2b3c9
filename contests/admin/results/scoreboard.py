"""The scoreboard as the jury and as the public see it, with what makes it final."""

from collections.abc import Iterable

from django.http import HttpRequest, HttpResponse

from contests.admin.problems.fitting import unfitting_notices
from contests.admin.shared.export_notes import unsettled_notes
from contests.admin.shared.page import contest_page, shown
from contests.problems.outdated import outdated_of
from contests.scoreboard.board import Balloon, Board, board_of
from contests.site.board_pages import group_of, page_of, query_for
from contests.site.cells import jury_rows
from contests.site.scoreboard import confirmed, is_provisional
from contests.site.viewer import Viewer
from contests.situations.settled import settlement_of
from contests.visibility.access import EVERYTHING, Role, access_to
from judging.models import Submission


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show a page of the teams. The page fetches itself again every few seconds."""
    public = is_public(request)
    group = group_of(request, viewer.contest)
    board = board_for(viewer, public=public, group=group)
    paging = page_of(request, board)
    facts = {"board": board, "paging": paging, "lines": jury_rows(viewer.contest, board, paging.positions), "public": public}
    facts |= {"group": group, "group_query": query_for(group)}
    facts["penalties"] = board.penalties(paging.positions)
    is_frozen = public and access_to(viewer.contest, Role.TEAM, at=viewer.now).frozen_since
    final = confirmed(viewer.contest, board) if viewer.phase == "ended" and not is_frozen else None
    facts["is_provisional"] = is_provisional(viewer, final)
    facts["outdated"] = _outdated(viewer, board, paging.positions)
    facts["unsettled"] = unsettled_notes(viewer.contest, settlement_of(viewer.contest, now=viewer.now), board.balloons)
    facts["unfitting"] = list(unfitting_notices(viewer.contest)) if board.lacks_facts else []
    return shown(request, "operators/results/scoreboard.html", viewer, "Scoreboard", **facts)


def _outdated(viewer: Viewer, board: Board, positions: Iterable[int]) -> list[tuple[Balloon, list[str]]]:
    """Return the problems for which some of these rows have verdicts from replaced tests, each with the teams' names."""
    teams = [board.rows.unplaced(position).team for position in positions]
    of_teams = Submission.objects.filter(author__in=[team.id for team in teams])
    cells = {(str(sent.team_id), str(sent.lane_id)) for sent in outdated_of(of_teams)}
    found = []
    for balloon in board.balloons:
        names = [team.name for team in teams if (team.id, balloon.id) in cells]
        if names:
            found.append((balloon, names))
    return found


def is_public(request: HttpRequest) -> bool:
    """Return whether the address asks for what the public sees."""
    return request.GET.get("board") == "public"


def board_for(viewer: Viewer, *, public: bool, group: str | None = None) -> Board:
    """Return the scoreboard of the jury, or that of the teams and the public."""
    access = access_to(viewer.contest, Role.TEAM, at=viewer.now) if public else EVERYTHING
    return board_of(viewer.contest, access, now=viewer.now, group=group)
