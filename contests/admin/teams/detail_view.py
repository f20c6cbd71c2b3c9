"""One team: where it sits, how it stands, and what it sent and asked."""

from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse

from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.rows import rows_of
from contests.admin.teams.progress import progress_rows
from contests.models import Participant
from contests.models.options import is_class
from contests.scoreboard.board import board_of
from contests.site.cells import jury_rows
from contests.site.parts import part_view
from contests.site.viewer import Viewer
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import submissions_in

MOST_SENT = 200


@contest_page("contests.view_participant")
def page(request: HttpRequest, viewer: Viewer, team: UUID) -> HttpResponse:
    """Show a team of this contest."""
    found = Participant.objects.filter(activity=viewer.contest, id=team).select_related("user").first()
    if found is None:
        raise Http404
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    position = board.rows.position_of(str(found.id))
    sent = submissions_in(viewer.contest).filter(team=found.id).newest(MOST_SENT)
    times = viewer.contest.timetable(found.id)
    parts = [part_view(times, part, str(found.id), at=viewer.now) for part in times.parts]
    facts: dict[str, object] = {
        "times": [one for one in parts if one.minutes or one.extra_minutes],
        "team": found,
        "board": board,
        "lines": jury_rows(viewer.contest, board, [] if position is None else [position]),
        "rows": rows_of(sent, board, now=viewer.now),
        "asked": found.questions.select_related("about"),
    }
    if is_class(viewer.contest):
        facts["progress"] = progress_rows(viewer.contest, board, [found], board.balloons)
    return shown(request, "operators/teams/detail.html", viewer, found.called, **facts)
