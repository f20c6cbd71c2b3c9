"""The scoreboard of a contest, as readers with some access see it now."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property, lru_cache
from typing import NamedTuple
from uuid import UUID

from contests.models import Activity, Assignment, Participant
from contests.models.options import ContestKind, kind_of
from contests.scoreboard.facts import present_points
from contests.scoreboard.live import LiveContest, live_contest
from contests.scoreboard.ranking import Ranking, View
from contests.scoreboard.stored import assignments_of, read_teams, rules_of
from contests.scoreboard.submissions import Reading, as_judged_by
from contests.standings.compute import MINUTE, POINTS, Row, Rules, Scoring, Standings, standings
from contests.standings.points import Problem
from contests.visibility.access import Access, clock_start

__all__ = ["COLORS", "POINTS", "Balloon", "Board", "assignments_of", "balloon", "board_of", "rules_of", "standings_if"]

RECENTLY = timedelta(minutes=10)
"""How far back the arrows look that show places won."""
COLORS = (
    *("#D7263D", "#1F6FEB", "#FFD400", "#FFFFFF", "#FF8A1F", "#7B3FB5"),
    *("#1E9E4A", "#111111", "#FF9EC4", "#6FD3E3", "#8B5A2B", "#94A3B8"),
)


class Day(NamedTuple):
    """A part of an olympiad, whose total the scoreboard shows."""

    position: int
    title: str


@dataclass(frozen=True, slots=True)
class Balloon:
    """A problem as teams know it: its letter, title and colour. `points` are those of a full solution; None without a highest score.

    `is_withheld` while an exam hides its results from the board's readers.
    """

    id: str
    letter: str
    title: str
    color: str
    points: float | None = 100
    is_withheld: bool = False
    day: Day | None = None
    is_secret: bool = False
    """True if its readers may not read the problem. Its title is empty then."""


@dataclass(frozen=True)
class Board:
    """A computed scoreboard. Only a loop over its rows costs more for more teams."""

    rows: Ranking
    balloons: tuple[Balloon, ...]
    rules: Rules
    start: datetime
    facts: str
    """Changes with everything that the board depends on, even before readers may see the change. Each process has its own."""
    groups: tuple[str, ...]
    """Of all teams, whichever group this board shows."""
    problems: Mapping[str, Problem]
    """The problems with the maxima that its readers are shown, by the ids of their balloons."""
    has_teams: bool = True
    """False for readers who may not see the scoreboard."""

    @cached_property
    def table(self) -> Standings:
        """Return the rows, and who solved each problem first."""
        return Standings(self.rows, self.rows.first)

    @cached_property
    def first_solves(self) -> Mapping[str, frozenset[str]]:
        """Return the problems that a team was the first to solve, for each team that has any."""
        problems: dict[str, frozenset[str]] = {}
        for problem, team in self.table.first.items():
            problems[team] = problems.get(team, frozenset()) | {problem}
        return problems

    @property
    def scoring(self) -> Scoring:
        """Return what decides the places."""
        return self.rules.scoring

    def played(self, moment: datetime) -> timedelta:
        """Return the contest's own time at a moment: interruptions do not count."""
        return self.rules.played(moment - self.start)

    @cached_property
    def solvers(self) -> dict[str, int | None]:
        """Return how many ranked teams solved each problem; None where the board's readers must not know."""
        known = [balloon.id for balloon in self.balloons if self.has_teams and not balloon.is_withheld]
        counts = {problem: self.rows.totals["solvers", problem] for problem in known}
        return {balloon.id: counts.get(balloon.id) for balloon in self.balloons}

    @property
    def head(self) -> list[tuple[Balloon, int | None]]:
        """Each problem with how many teams solved it."""
        return [(balloon, self.solvers[balloon.id]) for balloon in self.balloons]

    @property
    def days(self) -> list[Day]:
        return list(days_of(self.balloons))

    @property
    def has_points(self) -> bool:
        """Return whether points decide and not problems solved."""
        return self.scoring in POINTS

    @property
    def lacks_facts(self) -> bool:
        """Return whether only its judge knows the points of any problem."""
        return not all(problem.has_facts for problem in self.problems.values())

    @cached_property
    def has_results(self) -> bool:
        """Return whether any team, guests included, has solved or scored anything. Until then no team has a place."""
        return self.rows.totals["scored", ""] > 0

    @property
    def teams(self) -> int:
        return self.rows.ranked

    def row_of(self, team: UUID | str) -> Row | None:
        position = self.rows.position_of(str(team))
        return None if position is None else self.rows[position]

    def penalties(self, positions: Sequence[int]) -> list[tuple[str, int, str]]:
        """Return the teams at these positions to whose time the jury added minutes: the name, how many, and why."""
        if self.has_points or not self.rows.totals["penalty", ""]:
            return []
        teams = (entry.stored for entry in self.rows.entries_at(positions))
        return sorted((one.team.name, one.team.penalty // MINUTE, one.penalty_reason) for one in teams if one.team.penalty)


def days_of(balloons: Sequence[Balloon]) -> dict[Day, list[str]]:
    """Return the days that have a total, each with the ids of its problems."""
    days: dict[Day, list[str]] = {}
    for one in balloons:
        if one.day:
            days.setdefault(one.day, []).append(one.id)
    return days


def board_of(activity: Activity, access: Access, *, now: datetime, group: str | None = None) -> Board:
    """Return the scoreboard for readers with this access. It holds everything that was committed before the call.

    Readers who may not see the scoreboard get one without teams, so no page shows a result by mistake.
    """
    live = live_contest(activity)
    with live.lock:
        live.refresh()
        return _board(live, activity, access, now, group)


def _board(live: LiveContest, activity: Activity, access: Access, now: datetime, group: str | None) -> Board:
    rounds = {task.round_id: task.round for task in live.tasks}
    shown_rounds = {round_.id for round_ in rounds.values() if access.shows(round_, at=now)}
    exams = {round_id for round_id in shown_rounds if not access.shows_results(round_id)}
    tasks = [task for task in live.tasks if task.round_id in shown_rounds]
    if access.hidden_lanes and not access.early:
        tasks = [task for task in tasks if task.lane_id not in access.hidden_lanes]
    withheld = frozenset(str(task.lane_id) for task in tasks if task.round_id in exams)
    balloons = tuple(balloon(task, place) for place, task in enumerate(tasks))
    if secret := {str(task.lane_id) for task in tasks if access.shows_only_letter(task)}:
        balloons = tuple(replace(one, title="", is_secret=True) if one.id in secret else one for one in balloons)
    if withheld:
        balloons = tuple(replace(one, is_withheld=one.id in withheld) for one in balloons)
    shown = {one.id for one in balloons}
    problems = {problem.id: problem for problem in live.problems_for(access) if problem.id in shown}
    if live.rules.scoring in POINTS:
        balloons = tuple(replace(one, points=problems[one.id].worth) for one in balloons)
        # The kind comes last, because it can cost a query.
        if len(shown_rounds) > 1 and kind_of(activity) == ContestKind.OLYMPIAD:
            days = (Day(task.round.position, task.round.title) for task in tasks)
            balloons = tuple(replace(one, day=day) for one, day in zip(balloons, days, strict=True))
    view = View(
        # Without the maxima that are shown: a new one must not make every row stale.
        problems=tuple(problem for problem in live.problems() if problem.id in shown),
        hidden_from=None if access.frozen_since is None else access.frozen_since - live.start,
        group=group,
        has_teams=access.scoreboard,
        withheld=withheld,
    )
    rows = live.ranking(view, earlier=now.replace(second=0, microsecond=0) - RECENTLY - live.start)
    groups = tuple(sorted(+live.groups)) if access.scoreboard else ()
    return Board(rows, _interned(balloons), live.rules, live.start, live.facts, groups, problems, access.scoreboard)


@lru_cache(maxsize=256)
def _interned(balloons: tuple[Balloon, ...]) -> tuple[Balloon, ...]:
    """Return the same object for equal balloons. Finding a rendered row compares them, for each of a page's rows."""
    return balloons


def standings_if(activity: Activity, *cases: Mapping[UUID, UUID | None]) -> Iterator[Standings]:
    """Yield the jury's ranking as if other attempts counted. A case holds an attempt's job for each such submission."""
    start = clock_start(activity)
    rules = rules_of(activity, start)
    tasks = {str(task.lane_id): task for task in assignments_of(activity)}
    versions = present_points(tasks.values())
    reading = Reading.of(versions, rules.scoring)
    everybody = [str(team) for team in Participant.objects.filter(activity=activity).values_list("id", flat=True)]
    teams = read_teams(activity, everybody, reading).values()
    stored = sorted((sent for team in teams for sent in team.submissions), key=lambda sent: (sent.created_at, sent.id))
    problems = [versions[lane].problem(task) for lane, task in tasks.items()]
    grades = [grade for team in teams for grade in team.timed_grades(start)]
    for instead in cases:
        judged = as_judged_by(stored, {str(submission): job for submission, job in instead.items()}, reading)
        timed = [sent.timed(rules, start) for sent in judged]
        yield standings(rules, problems, [one.team for one in teams], timed, grades=grades)


def balloon(task: Assignment, place: int) -> Balloon:
    """Return an assignment as a balloon; without a colour of its own it gets the next of the usual ones."""
    return Balloon(str(task.lane_id), task.slug, task.problem.title, task.color or COLORS[place % len(COLORS)], task.points)
