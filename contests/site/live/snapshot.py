"""A contest at one moment, read once for all its open pages."""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property, lru_cache
from typing import NamedTuple
from uuid import UUID

from config.shared.database import prepared_cursor
from contests.models import Activity, Interruption, Participant
from contests.scoreboard.board import Board, board_of
from contests.site.live.fingerprints import setup_fingerprint
from contests.site.live.subscription import Reader
from contests.site.viewer import Viewer, interruptions_of
from contests.visibility.access import Access, Role, access_to
from contests.visibility.hidden_twins import secret_lanes

LONGEST_QUIET = timedelta(seconds=10)
"""Some things change by the clock without changing a fingerprint, such as the line of time."""


class Moment(NamedTuple):
    """The database's clock, and a text that changes whenever any transaction has written."""

    now: datetime
    commits: str


def read_moment() -> Moment:
    """Call it first. Whatever is read afterwards is at least as new as its `commits`."""
    with prepared_cursor() as cursor:
        cursor.execute("SELECT judge_now(), pg_current_snapshot()::text")
        return Moment(*cursor.fetchone())


class _AudienceKey(NamedTuple):
    role: Role
    own_time_of: str
    part: str
    secret_lanes: frozenset[UUID]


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

    def __init__(self, contest: Activity, setup: str, moment: Moment, *, is_interrupted: bool) -> None:
        self.contest = contest
        self.commits = moment.commits
        self._setup = setup
        self._timetable = contest.timetable(of_all=True)
        self._now = moment.now
        self._interruptions = interruptions_of(contest.id) if is_interrupted else []
        self._stopped = self._stopped_at(self._now)
        self._with_own_time = {team for team, _ in (*self._timetable.starts, *self._timetable.extras)}
        self._secret_lanes = secret_lanes(contest, at=self._now)
        self._audiences: dict[_AudienceKey, Audience] = {}
        self._boards: dict[tuple[Access, str | None], Board] = {}

    def audience(self, reader: Reader, part: str = "") -> Audience:
        """Return the audience of a reader whose page shows the clock of this part."""
        team = reader.team if reader.team in self._with_own_time else ""
        secret = self._secret_lanes[_team_id(reader.team)]
        key = _AudienceKey(reader.role, team, part, secret)
        if key not in self._audiences:
            self._audiences[key] = self._audience_at(key, self._now, self._stopped)
        return self._audiences[key]

    def holds_at(self, moment: Moment) -> bool:
        """Return True if nothing was written since, and the clock has changed nothing for any audience."""
        if moment.commits != self.commits or abs(moment.now - self._now) > LONGEST_QUIET:
            return False
        # The clock of another contest can end a secret.
        if any(self._secret_lanes.values()):
            return False
        stopped = self._stopped_at(moment.now)
        return all(
            self._audience_at(key, moment.now, stopped).fingerprint == audience.fingerprint for key, audience in self._audiences.items()
        )

    def _stopped_at(self, now: datetime) -> Interruption | None:
        return self.contest.interruption_at(now) if self._interruptions else None

    def _audience_at(self, key: _AudienceKey, now: datetime, stopped: Interruption | None) -> Audience:
        team = Participant(activity=self.contest) if key.role is Role.TEAM else None
        if team and key.own_time_of:
            team.id = UUID(key.own_time_of)
        access = access_to(
            self.contest,
            key.role,
            at=now,
            team=team.id if team else None,
            timetable=self._timetable,
            secret_lanes=key.secret_lanes,
        )
        viewer = Viewer(self.contest, key.role, team, access, now, stopped, self._timetable)
        viewer.having(interruptions=self._interruptions)
        return Audience(viewer.looking_at(key.part), self._setup)

    def viewer_as(self, team: Participant, audience: Audience) -> Viewer:
        """Return one team of an audience."""
        team.activity = self.contest
        return replace(audience.viewer, team=team).having(interruptions=self._interruptions)

    def forget_boards(self) -> None:
        """Call it after reading fingerprints, because no scoreboard may be older than they are."""
        self._boards.clear()

    def board(self, access: Access, group: str | None = None) -> Board:
        key = access, group
        if key not in self._boards:
            self._boards[key] = board_of(self.contest, access, now=self._now, group=group)
        return self._boards[key]
