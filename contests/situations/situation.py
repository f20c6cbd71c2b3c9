"""The whole record of a team at a problem, and the differences between two of them."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from contests.situations.elsewhere import Leak
from contests.situations.scores import Score, score_of
from contests.situations.secrets import TEAMS, Readable, Reader, readable_by
from contests.situations.setup import Setup
from contests.situations.terms import Deadline, UsedTries, terms_of
from contests.standings.compute import EMPTY
from contests.visibility.access import Role


class Tries(NamedTuple):
    """How many tries a team has `left`, None without a limit, and how many of its used ones brought it nothing."""

    left: int | None = None
    wasted: int = 0


class Situation(NamedTuple):
    """A reader at a problem. The question before a change compares every member, so a new one needs no further code."""

    score: Score
    deadline: Deadline
    languages: tuple[str, ...]
    """The ids of those that both the contest and the problem take."""
    tries: Tries
    readable: Readable
    learnable_elsewhere: frozenset[Leak]
    given_away: frozenset[Leak]
    """What the teams of other contests can learn here."""


class Difference(NamedTuple):
    """One `member` of a reader's situation at the problem in a `lane` differs."""

    reader: Reader
    lane: str
    member: str
    before: Any
    after: Any


@dataclass(frozen=True, slots=True)
class State:
    """All that situations are computed from. What a caller leaves out is empty in each of them.

    `scores` and `tries` are keyed by team and lane, the leaks by lane. A team without a score has sent nothing.
    """

    setup: Setup
    now: datetime
    scores: Mapping[tuple[str, str], Score] = field(default_factory=dict)
    tries: Mapping[tuple[str, str], UsedTries] = field(default_factory=dict)
    learnable_elsewhere: Mapping[str, frozenset[Leak]] = field(default_factory=dict)
    given_away: Mapping[str, frozenset[Leak]] = field(default_factory=dict)
    _ordinary: dict[Reader, dict[str, Situation]] = field(default_factory=dict, init=False)

    def situation(self, reader: Reader, lane: str) -> Situation:
        """Return a reader's situation at a problem. Needs no database, except in a copy for practice."""
        if reader.team is None:
            if reader not in self._ordinary:
                self._ordinary[reader] = self._situations_of(reader)
            return self._ordinary[reader][lane]

        # A contest has thousands of teams, and most differ from any team only in their score.
        situation = self.situation(TEAMS, lane)
        cell = reader.team, lane
        if cell in self.tries or reader.team in self.setup.teams_with_own_time:
            deadline, tries = self._terms(reader.team, lane)
            situation = situation._replace(deadline=deadline, tries=tries)
        if cell in self.scores:
            situation = situation._replace(score=self.scores[cell])
        return situation

    def _situations_of(self, reader: Reader) -> dict[str, Situation]:
        setup = self.setup
        readable = readable_by(reader, setup, at=self.now)
        situations = {}
        for lane, problem in setup.problems.items():
            deadline, tries = self._terms(None, lane)
            situations[lane] = Situation(
                score=score_of(EMPTY, setup.versions[lane].problem(problem), setup.rules),
                deadline=deadline,
                languages=setup.languages[lane],
                tries=tries,
                readable=readable[lane],
                learnable_elsewhere=self.learnable_elsewhere.get(lane, frozenset()),
                given_away=self.given_away.get(lane, frozenset()),
            )
        return situations

    def _terms(self, team: str | None, lane: str) -> tuple[Deadline, Tries]:
        setup = self.setup
        terms = terms_of(setup.contest, setup.problems[lane], setup.timetable, team, at=self.now)
        if terms.most_tries is None or terms.deadline.has_passed(self.now):
            return terms.deadline, Tries()
        used, wasted = self.tries.get((str(team), lane), UsedTries())
        return terms.deadline, Tries(max(0, terms.most_tries - used), wasted)


def team_reader(team: str) -> Reader:
    return Reader(Role.TEAM, team=team)


def differences(reader: Reader, lane: str, before: Situation, after: Situation) -> Iterator[Difference]:
    """Yield the members in which two situations differ."""
    for member, old, new in zip(Situation._fields, before, after, strict=True):
        if old != new:
            yield Difference(reader, lane, member, old, new)
