"""Refresh a team's open page cheaply. Mostly nothing of its own has changed: only its place, and how many solved each problem.

The page sends the tag that it was rendered with. The server answers many teams at once (config/server/open_pages.py).
"""

from collections.abc import Iterable
from functools import cached_property
from uuid import UUID

from django.template.loader import render_to_string
from django.utils.crypto import salted_hmac
from django.utils.translation import get_language

from contests.scoreboard.board import board_of
from contests.site.cells import reached
from contests.site.viewer import Viewer, own_board
from judging.ledger.restarts import SERVER_RUN
from runners.database import prepared_cursor

# Whatever happens to a submission or its jobs is a record in its thread. A restart of the database can repeat numbers.
_STATES = f"""
SELECT team, sent.*, {SERVER_RUN}, (SELECT o::text FROM contests_contestoptions o WHERE o.activity_id = %(activity)s),
    (SELECT string_agg(c.xmin::text, ',' ORDER BY c.id) FROM contests_clarification c
        WHERE c.activity_id = %(activity)s AND (c.to_all OR c.team_id = team))
FROM unnest(%(teams)s::uuid[]) team, LATERAL (
    SELECT sum((SELECT t.n FROM judging_thread t WHERE t.id = s.thread_id)),
        string_agg((SELECT m.id::text FROM contests_manualverdict m WHERE m.submission_id = s.id), ',' ORDER BY s.id) AS by_hand,
        string_agg((SELECT string_agg(i.id::text, ',' ORDER BY i.id) FROM judging_rejudgingitem i WHERE i.submission_id = s.id AND i.aside),
            ',' ORDER BY s.id) AS on_hold
    FROM judging_submission s WHERE s.author = team AND s.deleted_at IS NULL HAVING bool_and(NOT s.late)) sent
"""
HEADERS = {"HX-Reswap": "none", "Cache-Control": "no-store"}


class Refresh:
    """For teams that have this viewer's access and times. `shown` is the board that they may see, and `whole` has their own results."""

    def __init__(self, viewer: Viewer, teams: Iterable[UUID]) -> None:
        """Make it before reading anything else of the page, which must not be older than its tag."""
        self._viewer = viewer
        with prepared_cursor() as cursor:
            cursor.execute(_STATES, {"activity": viewer.contest.id, "teams": list(teams)})
            self._states = {team: state for team, *state in cursor.fetchall()}
        self.shown = board_of(viewer.contest, viewer.access, now=viewer.now)
        self.whole = own_board(viewer, self.shown)
        self._solvers: dict[str | None, str] = {}

    def tag(self, team: UUID) -> str:
        """Return a text that changes with a team's problems, judged submissions and clarifications.

        It is empty without submissions, and with late ones: what those show depends on the clocks of other teams.
        """
        row = self.whole.row_of(team)
        if row is None or team not in self._states:
            return ""
        first = sorted(problem for problem, solver in self.shown.table.first.items() if solver == row.team.id)
        state = f"{self._contest_state}{self._states[team]}{row.cells}{first}{get_language()}"
        return salted_hmac("refresh", state, algorithm="sha256").hexdigest()[:16]

    @cached_property
    def _contest_state(self) -> str:
        viewer, access = self._viewer, self._viewer.access
        contest = [getattr(viewer.contest, field.attname) for field in viewer.contest._meta.concrete_fields]
        return repr([contest, self.shown.balloons, viewer.stage, viewer.parts, access.scoreboard, sorted(access.sealed)])

    def standing(self, team: UUID, tag: str) -> str | None:
        """Return the team's place and the counts of solvers, to be sent with HEADERS. None if a page with this tag needs more."""
        own, language = self.whole.row_of(team), get_language()
        if own is None or not tag or tag != self.tag(team):
            return None
        context = {"viewer": self._viewer, "board": self.shown}
        if language not in self._solvers:
            tasks = [{"balloon": balloon, "solvers": solvers} for balloon, solvers in self.shown.head]
            self._solvers[language] = render_to_string("site/solvers_refresh.html", {**context, "tasks": tasks})
        place = {"row": self.shown.row_of(team) if self.shown.has_results else None, "reached": reached(own, self.shown)}
        return render_to_string("site/own_result.html", {**context, **place}) + self._solvers[language]
