"""A contest at one moment, read once for all its open pages."""

from dataclasses import dataclass
from functools import cached_property, lru_cache
from uuid import UUID

from config.shared.database import database_now
from contests.access import Access, Role, access_to
from contests.hidden_twins import secret_lanes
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


@lru_cache(maxsize=20_000)
def _team_id(text: str) -> UUID | None:
    """Every poll asks for each open page, and reading an id takes longer than the rest."""
    return UUID(text) if text else None


class Snapshot:
    """It computes each audience and each scoreboard once. `setup` is that of `read_stored`."""

    def __init__(self, contest: Activity, setup: str) -> None:
        self.contest = contest
        self._setup = setup
        self._timetable = contest.timetable(of_all=True)
        self._now = database_now()
        self._stopped = contest.interruption_at(self._now) if interruptions_of(contest.id) else None
        self._with_own_time = {team for team, _ in (*self._timetable.starts, *self._timetable.extras)}
        self._secret_lanes = secret_lanes(contest, at=self._now)
        self._audiences: dict[tuple[Role, str, str, frozenset[UUID]], Audience] = {}
        self._boards: dict[tuple[Access, str | None], Board] = {}

    def audience(self, reader: Reader, part: str = "") -> Audience:
        """Return the audience of a reader whose page shows the clock of this part."""
        team = reader.team if reader.team in self._with_own_time else ""
        secret = self._secret_lanes[_team_id(reader.team)]
        key = reader.role, team, part, secret
        if key not in self._audiences:
            self._audiences[key] = Audience(self._viewer(reader.role, team, secret).looking_at(part), self._setup)
        return self._audiences[key]

    def _viewer(self, role: Role, own_time_of: str, secret: frozenset[UUID]) -> Viewer:
        team = Participant(activity=self.contest) if role is Role.TEAM else None
        if team and own_time_of:
            team.id = UUID(own_time_of)
        own = team.id if team else None
        access = access_to(self.contest, role, at=self._now, team=own, timetable=self._timetable, secret_lanes=secret)
        return Viewer(self.contest, role, team, access, self._now, self._stopped, self._timetable)

    def board(self, access: Access, group: str | None = None) -> Board:
        key = access, group
        if key not in self._boards:
            self._boards[key] = board_of(self.contest, access, now=self._now, group=group)
        return self._boards[key]
