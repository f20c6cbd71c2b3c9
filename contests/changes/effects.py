"""Read a contest while a change is made, and work out the effects after the rollback."""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import Enum, auto
from typing import Self
from uuid import UUID

from config.shared.database import database_now
from contests.changes import points, secrets, versions
from contests.changes.deadlines import DeadlineChange, ReachedByExtraTime, Reopening, changed_deadlines, reached_by_extra_time, reopenings
from contests.changes.excuses import NotExcused, not_excused
from contests.changes.secrets import Secret
from contests.changes.setup import Setup, read_setup
from contests.changes.solutions import reopened_solutions
from contests.models import Activity, ContestOptions, ManualGrade
from contests.scoreboard.changes import own_changes
from judging.models import StoredFile

MOST_NAMED = 300
"""More teams than these are counted. The mark leaves out their points, which change with every verdict."""
FEW_TEAMS = 5
"""Beyond these, the mark leaves out other minutes for a solved problem. An interruption changes those of every new solution."""


class Topic(Enum):
    """A kind of effect that a dialog can name in its own words. The one path then leaves it out."""

    DEADLINES = auto()
    OPENED_PROBLEMS = auto()
    REVEALED_RESULTS = auto()
    TYPED_WORK = auto()
    MODEL_SOLUTIONS = auto()


@dataclass(frozen=True, slots=True)
class Effects:
    """The effects on one contest. An operator must confirm them before the change is saved."""

    contest: Activity
    teams: Sequence[points.TeamChange] = ()
    disclosures: Sequence[secrets.Disclosure] = ()
    new_samples: Sequence[versions.NewSamples] = ()
    deadlines: Sequence[DeadlineChange] = ()
    extra_time: Sequence[ReachedByExtraTime] = ()
    reopenings: Sequence[Reopening] = ()
    typed_work: Sequence[str] = ()
    """The letters of the problems whose text and tests were typed on the site, and are replaced."""
    reopened_solutions: Sequence[str] = ()
    """The letters of the problems that get more time, although teams may know their model solutions."""
    not_excused: Sequence[NotExcused] = ()
    new_titles: Mapping[str, str] = field(default_factory=dict)
    """The titles of the problems that the change adds, by their letters."""

    def __bool__(self) -> bool:
        of_times = (self.deadlines, self.extra_time, self.reopenings, self.reopened_solutions)
        return any((self.teams, self.disclosures, self.new_samples, self.typed_work, self.not_excused, *of_times))

    def with_new_problems_by_title(self) -> Self:
        """A new problem's letter is not settled: each of several that wait for a confirmation was tried with the same one."""

        def named(letter: str) -> str:
            return f"“{self.new_titles[letter]}”" if letter in self.new_titles else letter

        return replace(
            self,
            disclosures=[one._replace(letters=tuple(map(named, one.letters))) for one in self.disclosures],
            not_excused=[one._replace(letter=named(one.letter)) for one in self.not_excused],
        )

    @property
    def identity(self) -> object:
        """Return what is equal when the same change is made again: no moment, and no id of a new row."""
        moved = [(one.team, one.part.id) for one in self.deadlines]
        reached = [(one.team, one.part.position, one.extra, one.letter) for one in self.extra_time]
        by_title = self.with_new_problems_by_title()
        secrets_shown = (by_title.disclosures, self.new_samples, self.reopened_solutions)
        return (
            self.contest.id,
            self._cells(),
            secrets_shown,
            moved,
            reached,
            self.reopenings,
            self.typed_work,
            by_title.not_excused,
        )

    def _cells(self) -> object:
        cells = [(team.id, cell) for team in self.teams for cell in team.cells]
        if len(self.teams) > MOST_NAMED:
            return sorted({cell.letter for _, cell in cells})
        if len(self.teams) > FEW_TEAMS:
            return [(team, cell) for team, cell in cells if not cell.is_only_minutes]
        return cells


def mark_of(effects: Sequence[Effects]) -> str:
    """Return a text that differs when the effects do."""
    return hashlib.sha256(repr([one.identity for one in effects]).encode()).hexdigest()[:32]


@dataclass(frozen=True, slots=True)
class Trial:
    """A contest before and after a change."""

    before: Setup
    after: Setup
    now: datetime
    work: points.ChangedWork
    openings: Sequence[secrets.Opening]
    packages: dict[str, StoredFile]
    deadlines: Sequence[DeadlineChange]
    extra_time: Sequence[ReachedByExtraTime]
    reopenings: Sequence[Reopening]
    typed_work: Sequence[str]
    reopened_solutions: Sequence[str]
    not_excused: Sequence[NotExcused]

    @property
    def is_harmless(self) -> bool:
        """Return True if it is known, without a ranking, that the change has no effects."""
        of_times = (self.deadlines, self.extra_time, self.reopenings, self.reopened_solutions)
        return not any((self.work, self.openings, self.packages, self.typed_work, self.not_excused, *of_times))

    @property
    def basis(self) -> object:
        """Return what must be equal in a second trial for the effects of the first to hold."""
        work = {team: stored and points.work_of(stored) for team, stored in self.work.teams.items()}
        # By letter, because a new problem gets another id in each trial.
        sights = [(reader, secret, self.after.problems[lane].slug) for (reader, secret, lane), _, _ in self.openings]
        return self.before, work, sights

    def effects(self) -> Effects:
        """Work out the effects. Call it after the rollback: this takes long in a large contest, and must hold no lock."""
        readable = secrets.readable_letters(self.after, now=self.now)
        added = [one for lane, one in self.after.problems.items() if lane not in self.before.problems]
        return Effects(
            self.after.contest,
            teams=points.changed_teams(self.before, self.after, self.work, now=self.now),
            disclosures=secrets.disclosures(self.after, self.openings),
            new_samples=[one for one in versions.new_samples(self.before, self.packages) if one.letter in readable],
            deadlines=self.deadlines,
            extra_time=self.extra_time,
            reopenings=self.reopenings,
            typed_work=self.typed_work,
            reopened_solutions=self.reopened_solutions,
            not_excused=self.not_excused,
            new_titles={one.slug: one.problem.title for one in added},
        )


def read_trial(before: Setup, *, since_record: int, said: Collection[Topic]) -> Trial | None:
    """Read a contest in the transaction that has changed it. None if that has deleted it."""
    after = read_setup(before.contest.id)
    if after is None:
        return None
    now = database_now()
    written = own_changes(after.contest.id, list(after.problems), since_record=since_record)
    return Trial(
        before,
        after,
        now,
        work=points.read_changed_work(before, after, written),
        openings=[one for one in secrets.openings(before, after, now=now) if _topic_of(one.sight[1]) not in said],
        packages=versions.read_new_packages(before, after),
        deadlines=[] if Topic.DEADLINES in said else list(changed_deadlines(before, after)),
        extra_time=list(reached_by_extra_time(before, after)),
        reopenings=list(reopenings(before, after, now=now)),
        typed_work=[] if Topic.TYPED_WORK in said else versions.replaced_typed_work(before, after),
        reopened_solutions=reopened_solutions(before, after, now=now),
        not_excused=list(not_excused(before, after)),
    )


def new_problem_may_have_effects(contest: UUID) -> bool:
    """Return True if it could show its model solution at once, or count for a team that is excused from its part."""
    shows_solutions = ContestOptions.objects.filter(activity=contest, model_solutions=True)
    excuses = ManualGrade.objects.filter(team__activity=contest, points=None)
    return shows_solutions.exists() or excuses.exists()


def _topic_of(secret: Secret) -> Topic:
    if secret is Secret.MODEL_SOLUTION:
        return Topic.MODEL_SOLUTIONS
    return Topic.OPENED_PROBLEMS if secret in {Secret.STATEMENT, Secret.OUTPUT} else Topic.REVEALED_RESULTS
