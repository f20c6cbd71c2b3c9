"""One audience's view of a contest at one moment, by the rules of `contests.visibility`."""

from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import NamedTuple
from uuid import UUID

from contests.features.contest_api.formats import Document, digest
from contests.features.contest_api.setup import ProblemEntry, Setup, current_setup
from contests.models import Activity
from contests.scoreboard.board import Board, board_of
from contests.scoreboard.worth import as_shown, problems_of
from contests.standings.points import Problem
from contests.standings.timetable import Timetable
from contests.visibility.access import EVERYTHING, Access, FeedbackAccess, Role, access_to
from contests.visibility.secrecy import Secrecy
from judging.errors import MalformedRequest

ANY_TEAM = UUID(int=0)


@dataclass(frozen=True, slots=True)
class Audience:
    """Readers who see the same, apart from each team's own objects. `started` are the parts whose personal windows they have started."""

    is_jury: bool = False
    started: tuple[str, ...] = ()
    secret_lanes: frozenset[UUID] = frozenset()
    is_outside: bool = False
    """True for the visitors of a confined contest."""

    @property
    def name(self) -> str:
        if self.is_jury:
            return "jury"
        if self.secret_lanes or self.is_outside:
            return digest(self.started, sorted(self.secret_lanes), self.is_outside)
        return digest(self.started)


JURY = Audience(is_jury=True)
PUBLIC = Audience()


class Item(NamedTuple):
    """An object and its readers within an audience: only its `owner` if it is private, else everybody but its owner."""

    type: str
    data: Document
    owner: UUID | None = None
    is_private: bool = False


def is_for(team: UUID | None, *, owner: UUID | None, is_private: bool) -> bool:
    """Return True if this team, or a reader without one, gets such an item."""
    return is_private == (team is not None and owner == team)


@dataclass(frozen=True)
class View:
    """The caller has checked that the audience may see the contest at all."""

    setup: Setup
    now: datetime
    audience: Audience

    @property
    def contest(self) -> Activity:
        return self.setup.contest

    @cached_property
    def timetable(self) -> Timetable:
        """Return the timetable in which ANY_TEAM has started the audience's windows."""
        starts = {(str(ANY_TEAM), part): self.setup.start for part in self.audience.started}
        return replace(self.setup.timetable, starts=dict([*self.setup.timetable.starts.items(), *starts.items()]))

    @cached_property
    def access(self) -> Access:
        return self._access_at(self.now)

    @cached_property
    def hidden_from(self) -> datetime | None:
        """Return from when on submissions get no visible result. A coming freeze counts: it may begin while they are read."""
        return self._access_at(max(self.now, self.contest.freeze_at or self.now)).frozen_since

    @cached_property
    def secrecy(self) -> Secrecy:
        return Secrecy(self.contest, self.timetable, self.access, Role.JURY if self.audience.is_jury else Role.TEAM)

    @property
    def feedback(self) -> FeedbackAccess:
        return self.secrecy.feedback

    @cached_property
    def problems(self) -> dict[UUID, ProblemEntry]:
        """Return the visible problems by their lanes."""
        return {one.task.lane_id: one for one in self.setup.problems if self.access.shows_problem(one.task, at=self.now)}

    @property
    def group_ids(self) -> dict[str, str]:
        """Return the visible groups. As on the site, only the scoreboard's readers learn who takes part."""
        return self.setup.group_ids if self.access.scoreboard else {}

    @property
    def has_guests(self) -> bool:
        return self.access.scoreboard and self.setup.has_guests

    @property
    def organization_ids(self) -> dict[str, str]:
        return self.setup.organization_ids if self.access.scoreboard else {}

    @cached_property
    def board(self) -> Board:
        return board_of(self.contest, self.access, now=self.now)

    @cached_property
    def worth(self) -> dict[UUID, Problem]:
        """Return what the visible problems give, by their lanes."""
        if self.setup.is_pass_fail:
            return {lane: Problem(str(lane)) for lane in self.problems}
        return problems_of(problem.task for problem in self.problems.values())

    @cached_property
    def shown_worth(self) -> dict[UUID, Problem]:
        """Return the same with the maxima that the audience's scoreboard has."""
        return as_shown(self.worth, self.contest, self.access)

    def problem(self, code: str) -> ProblemEntry:
        """Return the visible problem that a request names. Raises MalformedRequest."""
        for problem in self.problems.values():
            if problem.id == code:
                return problem
        raise MalformedRequest("problem_id: The contest has no such problem.")

    def file(self, path: str, filename: str, mime: str) -> Document:
        """Return a reference to a file below the contest's address."""
        return {"href": f"contests/{self.contest.slug}/{path}", "filename": filename, "mime": mime}

    def _access_at(self, moment: datetime) -> Access:
        if self.audience.is_jury:
            return EVERYTHING
        role = Role.PUBLIC if self.audience.is_outside else Role.TEAM
        secret = self.audience.secret_lanes
        return access_to(self.contest, role, at=moment, team=ANY_TEAM, timetable=self.timetable, secret_lanes=secret)


def current_view(contest: UUID, audience: Audience) -> View:
    """Raises NotFound."""
    return View(*current_setup(contest), audience)
