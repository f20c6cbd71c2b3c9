"""Whose points a change alters, by the code that computes the scoreboard."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from contests.access import EVERYTHING
from contests.changes.setup import Setup
from contests.models import ManualGrade
from contests.scoreboard.board import board_of, problems_with
from contests.scoreboard.changes import Changes
from contests.scoreboard.stored import StoredTeam, read_teams, rules_of
from contests.standings.compute import (
    EMPTY,
    MINUTE,
    POINTS,
    Row,
    Rules,
    Scoring,
    Team,
    counted,
    row_from_cells,
    team_row,
)
from judging.models import Submission


class Grade(NamedTuple):
    """The result in one cell. By ICPC rules a solved problem has no `points`. Where points alone decide it has no `minutes`."""

    points: float | None = None
    minutes: int | None = None

    def is_worse_than(self, other: "Grade") -> bool:
        """Points cannot be compared with a solved problem, so another way of deciding places is a loss only where nothing is left."""
        if NO_GRADE in (self, other):
            return (self.points or 0) < 0 if other == NO_GRADE else self == NO_GRADE
        if self.points is not None and other.points is not None and self.points != other.points:
            return self.points < other.points
        return self.minutes is not None and other.minutes is not None and self.minutes > other.minutes


NO_GRADE = Grade()


class CellChange(NamedTuple):
    letter: str
    before: Grade
    after: Grade
    was_excused: bool = False
    is_excused: bool = False

    @property
    def is_only_minutes(self) -> bool:
        return self.before.points == self.after.points and None not in (self.before.minutes, self.after.minutes)


class TeamChange(NamedTuple):
    """A team whose cells change. `is_ranked` and `was_ranked` are False while it is disqualified."""

    id: str
    name: str
    cells: tuple[CellChange, ...]
    was_ranked: bool = True
    is_ranked: bool = True

    @property
    def loses(self) -> bool:
        return any(cell.after.is_worse_than(cell.before) for cell in self.cells)


@dataclass(frozen=True, slots=True)
class ChangedWork:
    """The submissions and rules after a change. They cannot be read once it is rolled back.

    `teams` has those whose own rows or submissions it wrote; None for one that has left the ranking.
    `rules` are None if the others' points cannot change.
    """

    teams: Mapping[str, StoredTeam | None]
    rules: Rules | None

    def __bool__(self) -> bool:
        return bool(self.teams) or self.rules is not None


def read_changed_work(before: Setup, after: Setup, written: Changes) -> ChangedWork:
    """Read no more than the change has touched, because its transaction still holds its locks."""
    lanes = before.problems.keys() & after.problems.keys()
    sent = Submission.objects.filter(lane__in=[UUID(lane) for lane in lanes], author__isnull=False)
    grades = ManualGrade.objects.filter(team__activity=after.contest.id)
    regrades = bool(written.clocks) or before.grading(lanes) != after.grading(lanes)
    rules = rules_of(after.contest, after.start) if regrades and (sent.exists() or grades.exists()) else None

    if not written.everything:
        sent = sent.filter(author__in=written.teams)
        grades = grades.filter(team__in=[UUID(team) for team in written.teams])
    with_work = sent.order_by().values_list("author", flat=True).union(grades.values_list("team", flat=True))
    # A team whose only grade was taken back has no row left in either table.
    teams = sorted({*map(str, with_work), *written.graded})
    found = read_teams(after.contest, teams, after.reading) if teams else {}
    return ChangedWork({team: found.get(team) for team in teams}, rules)


def changed_teams(before: Setup, after: Setup, work: ChangedWork, *, now: datetime) -> list[TeamChange]:
    """Compare the stored ranking with the one after the change. Teams that lose come first."""
    if work.rules is None and not _has_other_work(before, work):
        return []
    board = board_of(before.contest, EVERYTHING, now=now)
    entries = board.rows.entries
    teams: dict[str, StoredTeam | None] = {team: entry.stored for team, entry in entries.items()}
    if after.reading != before.reading:
        teams |= read_teams(before.contest, list(teams), after.reading)
    teams |= work.teams

    ranked = filter(None, teams.values())
    submissions = [sent for team in ranked for sent in team.submissions]
    problems = problems_with(after.problems, after.versions, submissions)
    rules = work.rules or board.rules
    # A problem without facts is worth what the reports say, so one team's verdict can change the points of all.
    concerns_all = work.rules is not None or any(board.problems.get(one.id, one) != one for one in problems)

    changes = []
    for team in teams if concerns_all else work.teams:
        stored, old = teams[team], entries.get(team)
        new_row = None
        if stored:
            tries = counted(rules, (sent.timed(rules, after.start) for sent in stored.submissions), {team}, None)
            new_row = team_row(rules, problems, stored.team, tries, None, grades=stored.timed_grades(after.start))
        cells = tuple(_changed_cells(after, old=old.row if old else None, old_rules=board.rules, new=new_row, new_rules=rules))
        if cells:
            name = stored.team.name if stored else entries[team].stored.team.name
            changes.append(TeamChange(team, name, cells, was_ranked=old is not None, is_ranked=stored is not None))
    return sorted(changes, key=lambda change: (not change.loses, change.name.casefold(), change.id))


def _has_other_work(before: Setup, work: ChangedWork) -> bool:
    """Return False if the change has only renamed teams, say."""
    if not work.teams:
        return False
    old = read_teams(before.contest, list(work.teams), before.reading)
    return any(work_of(old.get(team)) != work_of(new) for team, new in work.teams.items())


def work_of(team: StoredTeam | None) -> list[object]:
    """Return what a team's points follow from. It leaves out when a grade was given, which differs in each trial of a change."""
    if team is None:
        return []
    return [*team.submissions, *((one.problem, one.points, one.max_score) for one in team.grades)]


def _changed_cells(after: Setup, *, old: Row | None, old_rules: Rules, new: Row | None, new_rules: Rules) -> Iterator[CellChange]:
    for lane, problem in after.problems.items():
        old_grade, new_grade = _grade(old, lane, old_rules), _grade(new, lane, new_rules)
        if old_grade != new_grade:
            yield CellChange(
                problem.slug,
                old_grade,
                new_grade,
                was_excused=_is_excused(old, lane),
                is_excused=_is_excused(new, lane),
            )


def _is_excused(row: Row | None, lane: str) -> bool:
    return row is not None and row.cells.get(lane, EMPTY).is_excused


def _grade(row: Row | None, lane: str, rules: Rules) -> Grade:
    cell = row.cells.get(lane, EMPTY) if row else EMPTY
    points = round(cell.score, rules.digits)
    if rules.scoring in POINTS:
        return Grade(points) if points else NO_GRADE
    if not cell.solved:
        return NO_GRADE
    minutes = row_from_cells(rules, Team(""), {lane: cell}).time // MINUTE
    return Grade(None if rules.scoring is Scoring.ICPC else points, minutes)
