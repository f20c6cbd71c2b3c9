"""Read a contest again piece by piece, without asking the ledger. A ranking in memory that has missed a change then shows it."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from time import monotonic

from django.db.models import CharField
from django.db.models.functions import Cast

from contests.models import Activity, Assignment, Participant
from contests.scoreboard.facts import PresentVersion, present_points
from contests.scoreboard.ranking import Entry
from contests.scoreboard.stored import StoredTeam, assignments_of, read_teams, rules_of
from contests.scoreboard.submissions import Reading
from contests.standings.compute import Rules
from contests.visibility.access import clock_start

TEAMS = 25
"""One look at the scoreboard reads at most this many teams again, so its cost does not grow with the contest."""
STEP_SECONDS = 1.0
"""The pause after each piece."""
ROUND_SECONDS = 60.0
"""The pause after the last team."""


@dataclass(frozen=True, slots=True)
class Sample:
    """Some teams as the database has them, None for one that has no row. The first sample of a round also has the `setup`."""

    teams: dict[str, StoredTeam | None]
    setup: object | None


class SpotChecks:
    """The schedule of one contest in one process. Only readers of the scoreboard drive it."""

    def __init__(self) -> None:
        self._due_at = monotonic() + ROUND_SECONDS
        self._waiting: list[str] = []

    def take(self, activity: Activity, *, known: Iterable[str], reading: Reading) -> Sample | None:
        """Read the next sample, or return None if none is due. `known` are the teams in memory."""
        if monotonic() < self._due_at:
            return None
        # Before reading: a sample that cannot be read must not fail every look.
        self._due_at = monotonic() + STEP_SECONDS
        setup = None
        if not self._waiting:
            setup = _fresh_setup(activity)
            # Making a UUID of each id would stop a large contest's pages for a moment.
            stored = Participant.objects.filter(activity=activity).order_by().values_list(Cast("id", CharField()), flat=True)
            self._waiting = list({*known, *stored})
        teams, self._waiting = self._waiting[:TEAMS], self._waiting[TEAMS:]
        found = read_teams(activity, teams, reading)
        self._due_at = monotonic() + (STEP_SECONDS if self._waiting else ROUND_SECONDS)
        return Sample({team: found.get(team) for team in teams}, setup)


def _fresh_setup(activity: Activity) -> object:
    activity = Activity.objects.filter(id=activity.id).first() or activity
    start = clock_start(activity)
    problems = list(assignments_of(activity))
    return setup_values(start, rules_of(activity, start), problems, present_points(problems))


def setup_values(start: datetime, rules: Rules, problems: Iterable[Assignment], versions: Mapping[str, PresentVersion]) -> object:
    """Return what a scoreboard uses of a setup, for comparing. Models would compare only their ids."""
    columns = [(one.lane_id, one.slug, one.points, one.color, one.problem.title, one.round_id, one.round.opens_at) for one in problems]
    return start, rules, columns, versions


def team_values(team: StoredTeam | None) -> object:
    """Return everything that was read of a team, for comparing."""
    if team is None:
        return None
    return team.team, team.alphabetical, team.penalty_reason, list(team.submissions), team.grades


def entry_values(entry: Entry | None) -> object:
    """Return a team's row and all that decides its place, for comparing."""
    if entry is None:
        return None
    return entry.row, entry.merit, entry.is_ranked, entry.candidates
