"""What a contest's teams can learn of its problems anywhere on the site, while the contest itself keeps that from them.

A secret belongs to the problem. Another contest can have the same one or a copy, and so can another letter of this contest.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from datetime import datetime
from functools import cache
from typing import NamedTuple
from uuid import UUID

from contests.models import options_of
from contests.situations.secrets import PUBLIC, TEAMS, Readable, Reader, Secret, details_of, readable_by
from contests.situations.setup import Setup, read_setup
from contests.standings.compute import POINTS
from contests.standings.timetable import Phase
from contests.visibility.access import Role, feedback_for, has_ended, is_open_for_practice, level_for_newcomers

GIVEN_AWAY = frozenset({Secret.STATEMENT, Secret.MODEL_SOLUTION, Secret.OWN_RESULTS, Secret.TESTS, Secret.FAILED_TEST_DATA})
"""The secrets that help to solve a problem in another place."""
INCLUDED_IN = {Secret.OWN_RESULTS: {Secret.TESTS}}


class Place(NamedTuple):
    """One use of a problem."""

    contest: UUID
    lane: str


class Leak(NamedTuple):
    """Teams can learn a secret of a problem at another `place`: now, or later while they still work on it."""

    place: Place
    secret: Secret
    is_later: bool = False


def read_neighbours(setup: Setup) -> dict[UUID, Setup]:
    """Return the other contests that have any of this contest's problems."""
    contests = {twin.contest for twin in setup.twins} - {setup.contest.id}
    found = (read_setup(contest, with_twins=False) for contest in sorted(contests))
    return {one.contest.id: one for one in found if one}


def leaks_of(setup: Setup, neighbours: Mapping[UUID, Setup], *, now: datetime) -> dict[str, frozenset[Leak]]:
    """Return by lane what this contest's teams can learn of each problem elsewhere. Needs no database."""
    here = _Contest(setup)
    found: dict[str, set[Leak]] = defaultdict(set)
    contests = {key: _Contest(one) for key, one in neighbours.items()} | {setup.contest.id: here}
    for twin in setup.twins:
        if there := contests.get(twin.contest):
            found[twin.own_lane] |= _leaks(here, twin.own_lane, there, twin.lane, shares_teams=twin.shares_teams, now=now)
    return {lane: frozenset(leaks) for lane, leaks in found.items()}


def leaks_from(setup: Setup, neighbours: Mapping[UUID, Setup], *, now: datetime) -> dict[str, frozenset[Leak]]:
    """Return by lane what the teams of other contests can learn here. Each leak has the place whose secret it is."""
    here = _Contest(setup)
    found: dict[str, set[Leak]] = defaultdict(set)
    contests = {key: _Contest(one) for key, one in neighbours.items()}
    for twin in setup.twins:
        there = contests.get(twin.contest)
        if there is None:
            continue
        leaks = _leaks(there, twin.lane, here, twin.own_lane, shares_teams=twin.shares_teams, now=now)
        found[twin.own_lane] |= {leak._replace(place=Place(twin.contest, twin.lane)) for leak in leaks}
    return {lane: frozenset(leaks) for lane, leaks in found.items()}


def gravest(leaks: Collection[Leak]) -> list[Leak]:
    """Return these in a fixed order, without those that go without saying beside another at the same place."""
    found = []
    for leak in leaks:
        beside = {other.secret for other in leaks if other.place == leak.place and other.is_later <= leak.is_later}
        if not beside & INCLUDED_IN.get(leak.secret, set()):
            found.append(leak)
    return sorted(found, key=lambda leak: (leak.secret.value, leak.place))


def solutions_known(setup: Setup, neighbours: Mapping[UUID, Setup], *, now: datetime) -> set[str]:
    """Return the lanes whose model solution this contest's teams may have read, here or elsewhere."""
    known = {lane for lane in setup.problems if setup.may_have_shown_solution(lane, at=now)}
    contests = {**neighbours, setup.contest.id: setup}
    for twin in setup.twins:
        there = contests.get(twin.contest)
        if twin.shares_teams and there and twin.lane in there.problems and there.may_have_shown_solution(twin.lane, at=now):
            known.add(twin.own_lane)
    return known


class _Contest:
    """What one contest shows at any moment. Many of its problems ask about the same moments."""

    def __init__(self, setup: Setup) -> None:
        self.setup = setup
        self._readable = cache(lambda reader, at: readable_by(reader, setup, at=at))

    def for_teams(self, lane: str, at: datetime) -> Readable:
        """Return what the best placed team sees: one that has started its window, if the part has those."""
        part = str(self.setup.problems[lane].round_id)
        reader = Reader(Role.TEAM, part) if self.setup.timetable.part(part).length else TEAMS
        return self._readable(reader, at)[lane]

    def keeps_secret(self, lane: str, at: datetime) -> set[Secret]:
        """Return what teams must not learn at a moment. That is nothing once none of them can work on the problem."""
        setup, problem = self.setup, self.setup.problems[lane]
        part = setup.timetable.part(problem.round_id)
        if part.is_cancelled or setup.timetable.is_over(part, at=at):
            return set()
        secrets = set(GIVEN_AWAY - self.for_teams(lane, at).keys())
        if Secret.STATEMENT not in self._readable(TEAMS, at)[lane]:
            secrets.add(Secret.STATEMENT)
        # A verdict has a price here, which a team would not pay elsewhere.
        if problem.submission_limit or setup.contest.scoring not in POINTS:
            secrets.add(Secret.OWN_RESULTS)
        return secrets

    def tells(self, lane: str, at: datetime, *, to_its_teams: bool) -> set[Secret]:
        """Return what an account can learn here at a moment."""
        contest = self.setup.contest
        told = set(self._readable(PUBLIC, at)[lane])
        if told and is_open_for_practice(contest, self.setup.timetable, at=at):
            feedback = feedback_for(level_for_newcomers(contest.feedback_level), Role.TEAM)
            told |= {Secret.OWN_RESULTS, *details_of(feedback)}
        anybody_can_join = contest.enrolment_open and not options_of(contest).joining_code and not has_ended(contest, at=at)
        if to_its_teams or anybody_can_join:
            told |= self._tells_teams(lane, at)
        return told

    def _tells_teams(self, lane: str, at: datetime) -> set[Secret]:
        setup, problem = self.setup, self.setup.problems[lane]
        told = set(self.for_teams(lane, at))
        is_open = setup.timetable.whole(setup.timetable.part(problem.round_id)).phase(at) is Phase.OPEN
        if not is_open and Secret.PRACTICE_RESULTS not in told:
            # No new program gets a verdict. The data of a test that an old one failed can still be read.
            told -= {Secret.OWN_RESULTS, Secret.TESTS}
        if problem.id in setup.read_solutions:
            told.add(Secret.MODEL_SOLUTION)
        return told

    def moments(self, now: datetime) -> Iterator[datetime]:
        """Yield the coming moments at which the clock alone can let it tell more."""
        times = self.setup.timetable
        edges = {self.setup.contest.closes_at}
        for part in times.parts:
            edges |= {part.period.start, times.whole(part).end}
        yield from sorted(edge for edge in edges if edge and edge > now)


def _leaks(keeper: _Contest, kept_lane: str, teller: _Contest, lane: str, *, shares_teams: bool, now: datetime) -> set[Leak]:
    """Return what the `teller` gives away of a problem that the `keeper` has too."""
    if kept_lane not in keeper.setup.problems or lane not in teller.setup.problems:
        return set()
    place = Place(teller.setup.contest.id, lane)
    first: dict[Secret, Leak] = {}
    for at in (now, *teller.moments(now)):
        kept = keeper.keeps_secret(kept_lane, at)
        if not kept:
            break
        for secret in kept & teller.tells(lane, at, to_its_teams=shares_teams):
            first.setdefault(secret, Leak(place, secret, is_later=at > now))
    return set(first.values())
