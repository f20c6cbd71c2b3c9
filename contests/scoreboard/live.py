"""A contest in the memory of one process. Each look reads again the teams that have changed since the last one."""

from collections import Counter
from dataclasses import dataclass, field, replace
from datetime import timedelta
from itertools import islice
from threading import Lock
from uuid import UUID, uuid4

import structlog

from contests.models import Activity, Assignment, Participant
from contests.scoreboard.changes import Changes, Position, changes_since, sees_committed_state
from contests.scoreboard.clocks import team_clocks
from contests.scoreboard.facts import PresentVersion, present_points
from contests.scoreboard.ranking import Ranking, View, entry_of
from contests.scoreboard.seen_results import SeenResults
from contests.scoreboard.spot_check import Sample, SpotChecks, entry_values, setup_values, team_values
from contests.scoreboard.stored import StoredTeam, assignments_of, read_teams, rules_of
from contests.scoreboard.submissions import Reading
from contests.standings.compute import Rules
from contests.standings.points import Judged, Problem
from contests.visibility.access import Access, clock_start

BATCH = 500
"""So many teams are read at once. A request that runs out of time leaves the rest to the next one."""
FEW_CLOCKS = 50
MOST_VIEWS = MOST_CONTESTS = 64
MOST_ROWS = 80_000
"""A process keeps about so many rows. Whoever reads every group of every past contest must not fill its memory."""

log = structlog.get_logger()


@dataclass(slots=True)
class _Kept:
    """A view's last ranking, the moment that its arrows look back to, and the teams that have changed since."""

    stale: set[str]
    earlier: timedelta
    ranking: Ranking = field(default_factory=Ranking)


class LiveContest:
    """The setup, teams and rankings of one contest. Hold `lock` to use it. `facts` changes with anything in it."""

    def __init__(self, activity: Activity) -> None:
        self.lock = Lock()
        self.facts = ""
        self.rules, self.start = Rules(), clock_start(activity)
        self.tasks: list[Assignment] = []
        self.groups: Counter[str] = Counter()
        self._activity = activity
        self._position: Position | None = None
        self._versions: dict[str, PresentVersion] = {}
        self._reading = Reading()
        self._teams: dict[str, StoredTeam] = {}
        self._unread: set[str] = set()
        self._views: dict[View, _Kept] = {}
        self._spot_checks = SpotChecks()
        self.results = SeenResults()

    @property
    def size(self) -> int:
        """Return how many rows this keeps. Needs no lock."""
        return len(self._teams) + sum(len(kept.ranking) for kept in list(self._views.values()))

    def refresh(self) -> None:
        """Catch up with the database. After an error the next call goes on, and loses no change."""
        # The sample is read first. Whatever changes meanwhile is then among the changes, and is not taken for a fault.
        sample = self._spot_checks.take(self._activity, known=self._teams, reading=self._reading)
        changes = self._catch_up()
        if sample and (differing := self._differences(sample, changes)):
            log.error("scoreboard_repaired", contest=self._activity.slug, differing=differing)
            # The cause is unknown, so nothing else in memory can be trusted either.
            self._position = None
            self._views.clear()
            self._catch_up()

    def _catch_up(self) -> Changes:
        position, changes = changes_since(self._position, self._activity.id, self._reading.lanes)
        if changes != Changes():
            self.facts = uuid4().hex
        if changes.everything or changes.setup or len(changes.clocks) > FEW_CLOCKS:
            self._read_setup(everything=changes.everything)
        elif changes.clocks:
            self._read_clocks(changes.clocks)
        self._unread |= changes.teams
        self._position = position
        while batch := list(islice(self._unread, BATCH)):
            found = read_teams(self._activity, batch, self._reading)
            for team in batch:
                self._replace(team, found.get(team))
            self._unread.difference_update(batch)
        return changes

    def _differences(self, sample: Sample, changes: Changes) -> list[str]:
        """Return the ids of the sample's teams that are different in memory, or `setup`."""
        if changes.everything or changes.setup:
            return []
        if sample.setup and not changes.clocks and sample.setup != setup_values(self.start, self.rules, self.tasks, self._versions):
            return ["setup"]
        unchanged = sample.teams.keys() - changes.teams
        return sorted(team for team in unchanged if self._differs(team, sample.teams[team]))

    def _differs(self, team: str, fresh: StoredTeam | None) -> bool:
        """Compare what was read of a team, and its row in each ranking with one that is computed now."""
        if team_values(fresh) != team_values(self._teams.get(team)):
            return True
        for view, kept in self._views.items():
            if team in kept.stale:
                continue
            computed = None
            if fresh and view.shows(fresh):
                computed = entry_of(fresh, view, self.rules, start=self.start, earlier=kept.earlier)
            if entry_values(computed) != entry_values(kept.ranking.entries.get(team)):
                return True
        return False

    def _read_setup(self, *, everything: bool) -> None:
        # The caller's copy of the contest may be older than the position.
        activity = Activity.objects.filter(id=self._activity.id).first() or self._activity
        start, tasks = clock_start(activity), list(assignments_of(activity))
        rules = rules_of(activity, start)
        versions = present_points(tasks)
        reading = Reading.of(versions, rules.scoring)
        if everything or reading != self._reading:
            self._unread |= {*self._teams, *map(str, Participant.objects.filter(activity=activity).values_list("id", flat=True))}
        if (rules, start) != (self.rules, self.start):
            self._views.clear()
        self._activity, self.start, self.tasks, self.rules = activity, start, tasks, rules
        self._versions, self._reading = versions, reading

    def _read_clocks(self, teams: set[str]) -> None:
        personal = dict(self.rules.personal)
        for team in teams:
            for lane in self._reading.lanes:
                personal.pop((team, lane), None)
            personal |= team_clocks(self._activity, self.start, team=UUID(team))
        self.rules = replace(self.rules, personal=personal)

    def _replace(self, team: str, new: StoredTeam | None) -> None:
        if old := self._teams.pop(team, None):
            self.groups.subtract(old.team.groups)
            self.results.remove(old)
        if new:
            self._teams[team] = new
            self.groups.update(new.team.groups)
            self.results.add(new)
        for kept in self._views.values():
            kept.stale.add(team)

    def problems(self) -> list[Problem]:
        """Return the problems as the rule for points takes them."""
        return [self._versions[str(task.lane_id)].problem(task) for task in self.tasks]

    def problems_for(self, access: Access, team: str | None = None) -> list[Problem]:
        """Return the problems with the maxima that a reader is shown. A `team` sees its own results beside the scoreboard's."""
        own = self._teams.get(team or "")
        problems = []
        for task, problem in zip(self.tasks, self.problems(), strict=True):
            seen: list[Judged] = []
            if not problem.has_facts and access.shows_results(task.round_id):
                if access.scoreboard:
                    seen += self.results.at(problem.id, before=access.frozen_since)
                if own:
                    seen += [result for lane, _, result in own.results() if lane == problem.id]
            problems.append(problem.seeing(seen))
        return problems

    def ranking(self, view: View, *, earlier: timedelta) -> Ranking:
        """Return the ranking of a view. `earlier` is the moment that its arrows look back to."""
        kept = self._views.pop(view) if view in self._views else _Kept(set(self._teams), earlier)
        self._views[view] = kept
        if kept.earlier != earlier:
            kept.stale |= kept.ranking.with_another_past(earlier)
            kept.earlier = earlier
        if kept.stale:
            shown = (stored for team in kept.stale if (stored := self._teams.get(team)) and view.shows(stored))
            entries = {one.team.id: entry_of(one, view, self.rules, start=self.start, earlier=earlier) for one in shown}
            kept.ranking, kept.stale = kept.ranking.updated(dict.fromkeys(kept.stale) | entries), set()
        # The jury's view and the frozen one stay, however large the contest is.
        while len(self._views) > MOST_VIEWS or (len(self._views) > 3 and self.size > MOST_ROWS):
            del self._views[next(iter(self._views))]
        return kept.ranking


_contests: dict[UUID, LiveContest] = {}
_choosing = Lock()


def live_contest(activity: Activity) -> LiveContest:
    """Return what this process keeps of a contest. A transaction that sees another state than everybody else gets a copy of its own."""
    if not sees_committed_state():
        return LiveContest(activity)
    with _choosing:
        found = _contests.pop(activity.id, None)
        while found is None and len(_contests) > 1 and _is_full():
            del _contests[next(iter(_contests))]
        return _contests.setdefault(activity.id, found or LiveContest(activity))


def _is_full() -> bool:
    return len(_contests) >= MOST_CONTESTS or sum(one.size for one in _contests.values()) > MOST_ROWS


def forget() -> None:
    """Drop all that this process keeps. Only a change past the ledger's triggers needs this."""
    with _choosing:
        _contests.clear()
