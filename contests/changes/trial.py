"""Read a contest while a change is made, and work out the effects after the rollback."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from uuid import UUID

from config.shared.database import database_now
from contests.changes import hiding, points, versions
from contests.changes.compare import compare, has_moved
from contests.changes.disclosures import without_topics
from contests.changes.effects import FEW_TEAMS, Effect, Effects, Topic
from contests.changes.sentences import Wording
from contests.changes.warnings import collected_tests, known_solutions, warnings_of
from contests.models import Activity, Assignment, ManualGrade, VersionOrigin, options_of
from contests.scoreboard.changes import own_changes
from contests.situations import elsewhere
from contests.situations.setup import Setup, read_setup
from contests.situations.situation import Difference, State
from contests.situations.terms import UsedTries, read_tries, teams_without_tries
from judging.models import StoredFile

SUPERSEDED = Effect("The published results are superseded by this. Publish them again afterwards.")


@dataclass(frozen=True)
class Trial:
    """A contest before and after a change. All that it holds of the time after cannot be read once that is rolled back."""

    before: Setup
    after: Setup
    now: datetime
    said: Collection[Topic]
    work: points.ChangedWork
    tries: Mapping[tuple[str, str], UsedTries]
    packages: dict[str, StoredFile]
    warnings: list[Effect]
    losses: hiding.Losses

    @cached_property
    def _of_the_setup(self) -> list[Difference]:
        """Return the differences that need no ranking and no other contest."""
        before = State(self.before, self.now, tries=self.tries)
        return self._unsaid(before, replace(before, setup=self.after))

    @property
    def is_harmless(self) -> bool:
        """Return True if it is known, without a ranking, that the change has no effects."""
        concerns_twins = bool(self.after.twins) and self.before != self.after
        return not any((self.work, self.packages, self.warnings, concerns_twins, self._of_the_setup))

    @property
    def basis(self) -> object:
        """Return what must be equal in a second trial for the effects of the first to hold."""
        # Among many teams, some verdict comes between any two trials. It counts like one that comes just after the change.
        teams = self.work.teams if len(self.work.teams) <= FEW_TEAMS else {}
        work = {team: stored and points.work_of(stored) for team, stored in teams.items()}
        # By letter, because a new problem gets another id in each trial.
        found = {(one.reader, self.after.problems[one.lane].slug, one.member) for one in self._of_the_setup}
        return self.before, work, found

    def effects(self) -> Effects:
        """Work out the effects. Call it after the rollback: this takes long in a large contest, and must hold no lock."""
        ranking = points.rankings(self.before, self.after, self.work, now=self.now)
        # A grade or a verdict alone changes nothing that other contests concern.
        needs_neighbours = self.before != self.after or ranking.counting_late
        neighbours = elsewhere.read_neighbours(self.after) if needs_neighbours else {}
        old_tries = read_tries({lane for _, lane in self.tries}, {team for team, _ in self.tries})
        before = self._state(self.before, neighbours, ranking.before, old_tries)
        after = self._state(self.after, neighbours, ranking.after, self.tries)
        found = self._unsaid(before, after)

        hidden = {(own.slug, secret.round.activity_id) for own, secret in self.losses if own.round.activity == self.after.contest}
        wording = Wording(self.before, self.after, neighbours, self.now, has_work=self.work.rules is not None, hidden=hidden)
        known = elsewhere.solutions_known(self.before, neighbours, now=self.now)
        added = [one for lane, one in self.after.problems.items() if lane not in self.before.problems]
        teams = points.team_changes(found, ranking, self.after)
        is_superseding = bool(teams) and self.after.contest.publications.filter(withdrawal=None).exists()
        return Effects(
            self.after.contest,
            sentences=[
                *wording.of(found),
                *versions.new_samples(self.before, self.packages, after),
                *known_solutions(self.after, known & ranking.counting_late.keys()),
                *self._collected_tests(ranking),
                *self.warnings,
                *([SUPERSEDED] if is_superseding else []),
            ],
            teams=teams,
            new_titles={one.slug: one.problem.title for one in added},
        )

    def _collected_tests(self, ranking: points.Rankings) -> Iterator[Effect]:
        """Yield the warnings about secret tests for work that came after the end, and begins to count."""
        for lane, teams in ranking.counting_late.items():
            if lane in self.before.problems:
                yield from collected_tests(self.before, self.after, lane, teams, now=self.now)

    def _state(
        self,
        setup: Setup,
        neighbours: Mapping[UUID, Setup],
        scores: points.Scores,
        tries: Mapping[tuple[str, str], UsedTries],
    ) -> State:
        return State(
            setup,
            self.now,
            scores=scores,
            tries=tries,
            learnable_elsewhere=elsewhere.leaks_of(setup, neighbours, now=self.now),
            given_away=elsewhere.leaks_from(setup, neighbours, now=self.now),
        )

    def _unsaid(self, before: State, after: State) -> list[Difference]:
        """Return the differences that the dialog has not named in its own words."""
        found: list[Difference] = []
        for one in compare(before, after):
            # A dialog about times names those of parts, but not what they mean for a problem that comes from another part.
            is_said = one.member == "deadline" and Topic.DEADLINES in self.said and not has_moved(self.before, self.after, one.lane)
            if one.member == "readable":
                found += without_topics(one, self.said)
            elif not is_said:
                found.append(one)
        return found


def read_trial(before: Setup, *, since_record: int, said: Collection[Topic], lost: hiding.Losses) -> Trial | None:
    """Read a contest in the transaction that has changed it. None if that has deleted it. `lost` was read with `before`."""
    after = read_setup(before.contest.id)
    if after is None:
        return None
    now = database_now()
    written = own_changes(after.contest.id, list(after.problems), since_record=since_record)
    work = points.read_changed_work(before, after, written)
    if any(has_moved(before, after, lane) for lane in after.problems):
        before, after = _with_all_windows(before, after)

    warnings = list(warnings_of(before, after, now=now))
    losses = hiding.new_losses(lost, after)
    warnings += hiding.in_words(losses, after.contest)
    if Topic.TYPED_WORK not in said:
        warnings += versions.replaced_typed_work(before, after)
    tries = _read_tries(before, after, set(work.teams))
    return Trial(before, after, now, said, work, tries, versions.read_new_packages(before, after), warnings, losses)


def new_problem_may_have_effects(contest: Activity, *, digest: str, file: StoredFile) -> bool:
    """Return False if a new problem with this package has none of the effects that a new problem can have."""
    if options_of(contest).model_solutions or VersionOrigin.objects.filter(digest=digest).exists():
        return True
    # A version that was uploaded to the library has no origin, and may still be another contest's secret.
    elsewhere = Assignment.objects.exclude(round__activity=contest)
    if elsewhere.filter(problem__versions__package__sha256=file.sha256).exists():
        return True
    if ManualGrade.objects.filter(team__activity=contest, points=None).exists():
        return True
    times, now = contest.timetable(), database_now()
    return any(times.is_over(part, at=now) for part in times.parts)


def _with_all_windows(before: Setup, after: Setup) -> tuple[Setup, Setup]:
    """Add the start of every team's window. A problem that moves leaves those of its part behind."""
    starts = after.contest.timetable(of_all=True).starts
    old, new = (replace(setup, timetable=replace(setup.timetable, starts=starts)) for setup in (before, after))
    return old, new


def _read_tries(before: Setup, after: Setup, teams: set[str]) -> dict[tuple[str, str], UsedTries]:
    """Return the tries of the teams whose submissions were written, and of those that a lower limit leaves none."""
    limits = {lane: problem.submission_limit for lane, problem in after.problems.items() if problem.submission_limit}
    for lane, limit in limits.items():
        if lane in before.problems and before.problems[lane].submission_limit != limit:
            teams |= teams_without_tries(lane, limit)
    return read_tries(limits, teams)
