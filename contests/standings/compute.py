"""Compute standings: submissions, verdicts and rules in, a ranked table out.

Standard library only, no clock and no database: anybody can compute a published ranking again. All times are counted from
the start of the contest.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from enum import StrEnum

from contests.standings.late import Lateness, LateWork
from contests.standings.points import ACCEPTED, DIGITS, Adding, Judged, Problem, add_points, is_rejection

FREE = frozenset({"Compilation error"})
"""Verdicts that cost no penalty and are not counted as a try."""
NO_TIME = timedelta()
MINUTE = timedelta(minutes=1)
LAST_MOMENT = timedelta(microseconds=1)
"""A late submission that the jury lets count was sent so long before the end."""
REJECTION = timedelta(minutes=5)
"""The penalty of a rejection under POINTS_AND_TIME."""


class Scoring(StrEnum):
    """How places are decided."""

    ICPC = "icpc"
    """Problems solved, then penalty time, then the minute of the last accepted submission."""
    BEST = "best"
    """The sum of each problem's best submission. Equal sums share a place."""
    SUBTASKS = "subtasks"
    """As BEST, but each subtask counts with its best result in any submission (IOI)."""
    LAST = "last"
    """The sum of each problem's last submission, even when an earlier one was better."""
    POINTS_AND_TIME = "points and time"
    """The points of the problems solved; then the time of the last of them, and five minutes for each rejection before."""


POINTS = frozenset({Scoring.BEST, Scoring.SUBTASKS, Scoring.LAST})
"""The kinds of scoring in which points decide, and not the number of solved problems."""


@dataclass(frozen=True, slots=True)
class TeamClock:
    """A team's own time for a problem: its minutes count from `start`, and `end` is its deadline."""

    start: timedelta
    end: timedelta | None


@dataclass(frozen=True, slots=True)
class Rules:
    """The rules that a contest chose for its standings.

    `penalty` is what a rejected try costs under ICPC. `removed` are stretches taken out of the clock, from and to.
    Scores are compared after rounding to `digits`. `personal` holds, by team and problem, the clocks that differ from the contest's.
    With `first_by_points`, where points decide, the first to solve is who first had all points, and not who was first accepted.
    `late_work` has the problems at which work still counts after the deadline.
    `add` makes a team's total. Only the checker of older results needs another one.
    """

    duration: timedelta | None = None
    scoring: Scoring = Scoring.ICPC
    penalty: timedelta = timedelta(minutes=20)
    free_verdicts: frozenset[str] = FREE
    removed: tuple[tuple[timedelta, timedelta], ...] = ()
    digits: int = DIGITS
    personal: Mapping[tuple[str, str], TeamClock] = field(default_factory=dict, hash=False)
    first_by_points: bool = False
    late_work: Mapping[str, LateWork] = field(default_factory=dict, hash=False)
    add: Adding = field(default=add_points, repr=False)

    def played(self, at: timedelta) -> timedelta:
        """Return the contest's time at a moment: the clock stands still in removed stretches."""
        return at - sum((min(at, end) - start for start, end in self.removed if at > start), NO_TIME)

    def played_by(self, sent: "Submission") -> timedelta:
        """Return the time on the team's own clock at which it sent something."""
        own = self.personal.get((sent.team, sent.problem))
        return self.played(sent.at) - (self.played(own.start) if own else NO_TIME)

    def is_in_time(self, sent: "Submission") -> bool:
        """Return True if the team's clock ran when it sent this. A submission at the very end is late."""
        own = self.personal.get((sent.team, sent.problem))
        start = own.start if own else NO_TIME
        end = self._end(sent.team, sent.problem)
        return sent.at >= max(start, NO_TIME) and (end is None or sent.at < end)

    def late_at(self, team: str, problem: str, at: timedelta) -> timedelta:
        """Return when a late submission that the jury lets count is taken as sent."""
        end = self._end(team, problem)
        return at if end is None else min(at, end - LAST_MOMENT)

    def lateness(self, team: str, problem: str, at: timedelta) -> Lateness | None:
        """Return what a submission loses for being late work; None if it is not."""
        work = self._late_work(team, problem)
        found = work.penalty.lateness(work.deadline, at, self.removed) if work else None
        if found and self.scoring is Scoring.ICPC:
            # A problem is solved or not, so nothing can be deducted.
            return found._replace(percent=0)
        return found

    def after_deduction(self, sent: "Submission", points: float) -> float:
        """Return what is left of a submission's points."""
        lateness = self.lateness(sent.team, sent.problem, sent.at)
        return lateness.deduct(points) if lateness else points

    def _late_work(self, team: str, problem: str) -> LateWork | None:
        """Return the terms of late work with the team's own deadline."""
        work = self.late_work.get(problem)
        if work is None:
            return None
        own = self.personal.get((team, problem))
        if own and own.end is not None:
            return work._replace(deadline=own.end)
        return work

    def _end(self, team: str, problem: str) -> timedelta | None:
        """Return from when on nothing counts that a team sends for a problem."""
        if work := self._late_work(team, problem):
            return work.penalty.end(work.deadline, self.removed)
        own = self.personal.get((team, problem))
        return own.end if own else self.duration


@dataclass(frozen=True, slots=True)
class Team:
    """A team. One that is not `ranked` is a guest: it takes no place. `penalty` was added by the jury."""

    id: str
    name: str = ""
    groups: frozenset[str] = frozenset()
    ranked: bool = True
    penalty: timedelta = NO_TIME


@dataclass(frozen=True, slots=True)
class Submission:
    """One submission that counts. `verdict` is None until it is judged; `subtasks` are the points of each.

    `subtask_ids` say which subtasks these are; without them their positions do. A score without subtasks stands alone.
    """

    team: str
    problem: str
    at: timedelta
    verdict: str | None = None
    score: float | None = None
    subtasks: tuple[float, ...] = ()
    max_score: float | None = None
    by_hand: bool = False
    subtask_ids: tuple[str, ...] = ()
    version: str = ""
    """The id of the problem's version that judged it."""
    own_verdict: str | None = None
    measure: str = ""

    @property
    def result(self) -> Judged:
        """Return all that its points follow from."""
        return Judged(self.verdict, self.score, self.max_score, self.by_hand, self.version, self.own_verdict, self.measure)

    @property
    def subtask_points(self) -> dict[str, float]:
        """Return the points by the identity of each subtask."""
        ids = self.subtask_ids or map(str, range(len(self.subtasks)))
        return dict(zip(ids, self.subtasks, strict=True))


@dataclass(frozen=True, slots=True)
class Grade:
    """Points that a teacher gave for a whole cell, `at` a moment. They count in place of all its submissions, where points decide.

    Without `points` the team is excused. `max_score` is the maximum that its form showed.
    """

    team: str
    problem: str
    at: timedelta
    points: float | None
    max_score: float | None = None
    measure: str = ""

    @property
    def result(self) -> Judged:
        return Judged.of_grade(self.points or 0, self.max_score, self.measure)


@dataclass(frozen=True, slots=True)
class Cell:
    """A team's tries at one problem.

    `judged` counts tries up to the accepted one, `pending` those whose result is not known or not shown. `at` is when the
    problem was solved or, where points count, when the present score was reached. A cell that `is_graded` has a grade by hand.
    One that `is_excused` too gives no points, and its problem is not among the team's possible points.
    `lateness` is that of the submission which gave the score, if it is late work.
    """

    judged: int = 0
    pending: int = 0
    at: timedelta | None = None
    score: float = 0
    solved: bool = False
    is_graded: bool = False
    is_excused: bool = False
    lateness: Lateness | None = None


EMPTY = Cell()


@dataclass(frozen=True, slots=True)
class Row:
    """A team's line. `rank` is None for a guest. `time` is the penalty time, `last` the moment of the last progress."""

    team: Team
    cells: Mapping[str, Cell] = field(hash=False)
    solved: int = 0
    score: float = 0
    time: timedelta = NO_TIME
    last: timedelta | None = None
    rank: int | None = None


@dataclass(frozen=True, slots=True)
class Standings:
    """The rows in their order, and which team was the first to solve each problem."""

    rows: Sequence[Row]
    first: Mapping[str, str] = field(default_factory=dict)


def standings(
    rules: Rules,
    problems: Sequence[Problem],
    teams: Iterable[Team],
    submissions: Iterable[Submission],
    *,
    until: timedelta | None = None,
    hidden_from: timedelta | None = None,
    group: str | None = None,
    grades: Iterable[Grade] = (),
) -> Standings:
    """Return the table as it stood at `until`; None means now.

    Results of submissions sent at `hidden_from` or later are shown as pending: that is what the public sees after a
    freeze. With `group`, only its teams are on the table, and its guests take places too.
    """
    shown = [team for team in teams if group is None or group in team.groups]
    in_time = counted(rules, submissions, {team.id for team in shown}, until)
    sent_by: dict[str, list[Submission]] = defaultdict(list)
    for sent in in_time:
        sent_by[sent.team].append(sent)
    grades_of: dict[str, list[Grade]] = defaultdict(list)
    for grade in grades:
        if until is None or grade.at <= until:
            grades_of[grade.team].append(grade)
    rows = [team_row(rules, problems, team, sent_by[team.id], hidden_from, grades=grades_of[team.id]) for team in shown]
    placed = _placed(rules, rows, everybody=group is not None)
    ranked = {row.team.id: row for row in placed if row.rank is not None}
    solving = {sent for team in ranked for sent in solutions(rules, problems, sent_by[team], hidden_from)}
    competing = [sent for sent in in_time if sent.team in ranked and can_be_first(sent, ranked[sent.team])]
    return Standings(placed, _first(competing, solving, hidden_from))


def team_row(
    rules: Rules,
    problems: Sequence[Problem],
    team: Team,
    in_time: Iterable[Submission],
    hidden_from: timedelta | None,
    *,
    grades: Iterable[Grade] = (),
) -> Row:
    """Return a team's row without its place, from its own grades, and its own submissions as `counted` returns them."""
    tries: dict[str, list[Submission]] = defaultdict(list)
    for sent in in_time:
        tries[sent.problem].append(sent)
    make = _scoring if rules.scoring in POINTS else _solving
    cells = {one.id: make(rules, one, tries[one.id], hidden_from) if one.id in tries else EMPTY for one in problems}

    # A freeze hides a grade as it hides a submission's result.
    shown = {grade.problem: grade for grade in grades if hidden_from is None or grade.at < hidden_from}
    if shown and rules.scoring in POINTS:
        cells |= {one.id: _graded(one, cells[one.id], shown[one.id]) for one in problems if one.id in shown}
    return row_from_cells(rules, team, cells)


def _graded(problem: Problem, earned: Cell, grade: Grade) -> Cell:
    """Return a cell with a grade by hand. Nothing is deducted for late work."""
    if grade.points is None:
        return Cell(is_graded=True, is_excused=True)
    points = problem.points_of(grade.result) or 0
    return Cell(earned.judged, earned.pending, score=points, is_graded=True)


def can_be_first(sent: Submission, row: Row) -> bool:
    """Return False for a submission that a grade in its team's row has replaced."""
    return not row.cells.get(sent.problem, EMPTY).is_graded


def counted(rules: Rules, submissions: Iterable[Submission], teams: set[str], until: timedelta | None) -> list[Submission]:
    """Return what these teams sent in their time, in the order of their own clocks."""
    in_time = (sent for sent in submissions if sent.team in teams and rules.is_in_time(sent) and (until is None or sent.at <= until))
    in_order = sorted(in_time, key=lambda sent: sent.at)
    return sorted(in_order, key=rules.played_by) if rules.personal else in_order


def solutions(
    rules: Rules, problems: Sequence[Problem], in_time: Sequence[Submission], hidden_from: timedelta | None
) -> Iterator[Submission]:
    """Yield those of one team's submissions with which it had solved a problem, as far as their results are shown."""
    judged = [sent for sent in in_time if not is_pending(sent, hidden_from)]
    if rules.scoring not in POINTS or not rules.first_by_points:
        yield from (sent for sent in judged if sent.verdict == ACCEPTED)
        return
    judged = [sent for sent in judged if not is_rejection(sent.own_verdict)]
    tried = {sent.problem for sent in judged}
    for problem in (problem for problem in problems if problem.id in tried):
        tries = [sent for sent in judged if sent.problem == problem.id]
        for sent, points in _points_after_each(rules, problem, tries):
            if problem.is_solved_by(sent.result, points):
                yield sent


def with_solved(
    rules: Rules,
    problems: Sequence[Problem],
    row: Row,
    judged: Sequence[Submission],
    *,
    solving: set[Submission],
    grades: Iterable[Grade],
) -> Row:
    """Return a team's row with its solved problems marked, where points decide. `solving` are the `solutions` among the `judged`."""
    solved = {sent.problem for sent in solving}
    if rules.scoring is Scoring.LAST:
        last = {sent.problem: sent for sent in judged}
        solved = {problem for problem in solved if last[problem] in solving}
    grade_at = {grade.problem: grade for grade in grades}
    marked = {}
    for problem in problems:
        cell = row.cells[problem.id]
        is_solved = problem.id in solved
        if cell.is_graded:
            is_solved = problem.is_solved_by(grade_at[problem.id].result, cell.score)
        if is_solved:
            marked[problem.id] = replace(cell, solved=True)
    return replace(row, cells={**row.cells, **marked}) if marked else row


def _first(in_time: Iterable[Submission], solving: set[Submission], hidden_from: timedelta | None) -> dict[str, str]:
    """Return the team that solved each problem first. A problem has none yet while an earlier submission is not judged."""
    first: dict[str, str | None] = {}
    for sent in in_time:
        if sent.problem in first:
            continue
        if is_pending(sent, hidden_from):
            first[sent.problem] = None
        elif sent in solving:
            first[sent.problem] = sent.team
    return {problem: team for problem, team in first.items() if team is not None}


def is_pending(sent: Submission, hidden_from: timedelta | None) -> bool:
    return (sent.verdict is None and sent.score is None) or (hidden_from is not None and sent.at >= hidden_from)


def _solving(rules: Rules, problem: Problem, tries: Sequence[Submission], hidden_from: timedelta | None) -> Cell:
    """Return the cell of a problem that is solved or not: what comes after the first accepted submission changes nothing."""
    judged = pending = 0
    for sent in tries:
        if is_pending(sent, hidden_from):
            pending += 1
        elif sent.verdict == ACCEPTED:
            points = rules.after_deduction(sent, problem.points)
            lateness = rules.lateness(sent.team, sent.problem, sent.at)
            return Cell(judged + 1, pending, rules.played_by(sent), points, solved=True, lateness=lateness)
        elif sent.verdict not in rules.free_verdicts:
            judged += 1
    return Cell(judged, pending)


def _scoring(rules: Rules, problem: Problem, tries: Sequence[Submission], hidden_from: timedelta | None) -> Cell:
    """Return the cell of a problem that gives points."""
    judged = [sent for sent in tries if not is_pending(sent, hidden_from)]
    score, at, lateness = 0.0, None, None
    for sent, points in _points_after_each(rules, problem, judged):
        if round(points, rules.digits) != round(score, rules.digits):
            score, at = points, rules.played_by(sent)
            lateness = rules.lateness(sent.team, sent.problem, sent.at)
        elif at is None and lateness is None and (sent.score or problem.points_of(sent.result)):
            # All its points were deducted, so the score has never changed.
            lateness = rules.lateness(sent.team, sent.problem, sent.at)
    return Cell(len(judged), len(tries) - len(judged), at, score, lateness=lateness)


def _points_after_each(rules: Rules, problem: Problem, judged: Iterable[Submission]) -> Iterator[tuple[Submission, float]]:
    """Yield each of a team's judged tries at a problem, with the points that the team had after it."""
    best = 0.0
    subtasks = problem.best_subtasks()
    for sent in judged:
        result = sent.result
        own = rules.after_deduction(sent, problem.points_of(result) or 0.0)
        best = max(best, own)
        # As a subtask, a rejection's 1 of 1 would give all points.
        if rules.scoring is Scoring.SUBTASKS and sent.subtasks and not problem.is_one_test(result):
            # Each subtask by itself: those that were solved in time keep their points, and late work can add others.
            earned = {subtask: rules.after_deduction(sent, points) for subtask, points in sent.subtask_points.items()}
            subtasks.add(earned, result)
            best = max(best, subtasks.total)
        yield sent, own if rules.scoring is Scoring.LAST else best


def row_from_cells(rules: Rules, team: Team, cells: Mapping[str, Cell]) -> Row:
    """Return a team's line without its place."""
    solved = [cell for cell in cells.values() if cell.solved]
    rejected = sum(cell.judged - 1 for cell in solved)
    last = max((cell.at for cell in cells.values() if cell.at is not None), default=None)
    score = round(rules.add(cell.score for cell in cells.values()), rules.digits)
    if rules.scoring is Scoring.ICPC:
        minutes = sum((_minute(cell.at or NO_TIME) for cell in solved), NO_TIME)
        time = minutes + rules.penalty * rejected + team.penalty
        return Row(team, cells, len(solved), time=time, last=None if last is None else _minute(last))
    time = (last or NO_TIME) + REJECTION * rejected + team.penalty if rules.scoring is Scoring.POINTS_AND_TIME else NO_TIME
    return Row(team, cells, len(solved), score, time, last)


def _minute(at: timedelta) -> timedelta:
    """Return a moment without its seconds: ICPC places are decided by whole minutes."""
    return at - at % MINUTE


def _placed(rules: Rules, rows: Iterable[Row], *, everybody: bool) -> tuple[Row, ...]:
    """Return the rows in order with their places. Equal teams share a place and stand in the order of their names."""
    placed, taken, rank, above = list[Row](), 0, 0, None
    for row in sorted(rows, key=lambda row: (merit(rules, row), row.team.name.casefold(), row.team.id)):
        if not (everybody or row.team.ranked):
            placed.append(row)
            continue
        taken += 1
        if (reached := merit(rules, row)) != above:
            rank, above = taken, reached
        placed.append(replace(row, rank=rank))
    return tuple(placed)


def merit(rules: Rules, row: Row) -> tuple[float, timedelta, timedelta]:
    """Return what decides a place, the best first."""
    if rules.scoring is Scoring.ICPC:
        return -row.solved, row.time, row.last or NO_TIME
    return -row.score, row.time, NO_TIME
