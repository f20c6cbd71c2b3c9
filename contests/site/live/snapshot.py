"""A contest at one moment, read once for all its open pages."""

from dataclasses import dataclass
from functools import cached_property
from uuid import UUID

from config.shared.database import database_now
from contests.access import Access, Role, access_to
from contests.models import Activity, Participant
from contests.scoreboard.board import Board, board_of
from contests.site.live.fingerprints import setup_fingerprint
from contests.site.live.subscription import Reader
from contests.site.viewer import Viewer, interruptions_of


@dataclass(frozen=True, eq=False)
class Audience:
    """Readers with the same access and clock. For teams, the `viewer` has a team that is in no table."""

    viewer: Viewer
    setup: str

    @cached_property
    def fingerprint(self) -> str:
        return setup_fingerprint(self.viewer, self.setup)

    @cached_property
    def standings(self) -> Access:
        """Return the access to the scoreboard."""
        return self.viewer.access.to_standings()


class Snapshot:
    """It computes each audience and each scoreboard once. `setup` is that of `read_stored`."""

    def __init__(self, contest: Activity, setup: str) -> None:
        self.contest = contest
        self._setup = setup
        self._timetable = contest.timetable(of_all=True)
        self._now = database_now()
        self._stopped = contest.interruption_at(self._now) if interruptions_of(contest.id) else None
        self._with_own_time = {team for team, _ in (*self._timetable.starts, *self._timetable.extras)}
        self._audiences: dict[tuple[Role, str, str], Audience] = {}
        self._boards: dict[tuple[Access, str | None], Board] = {}

    def audience(self, reader: Reader, part: str = "") -> Audience:
        """Return the audience of a reader whose page shows the clock of this part."""
        team = reader.team if reader.team in self._with_own_time else ""
        key = reader.role, team, part
        if key not in self._audiences:
            self._audiences[key] = Audience(self._viewer(reader.role, team).looking_at(part), self._setup)
        return self._audiences[key]

    def _viewer(self, role: Role, own_time_of: str) -> Viewer:
        team = Participant(activity=self.contest) if role is Role.TEAM else None
        if team and own_time_of:
            team.id = UUID(own_time_of)
        access = access_to(self.contest, role, at=self._now, team=team.id if team else None, timetable=self._timetable)
        return Viewer(self.contest, role, team, access, self._now, self._stopped, self._timetable)

    def board(self, access: Access, group: str | None = None) -> Board:
        key = access, group
        if key not in self._boards:
            self._boards[key] = board_of(self.contest, access, now=self._now, group=group)
        return self._boards[key]
