"""The model of points and places: the scoreboard that a contest must have. It shares no code with the product."""

from collections.abc import Collection
from datetime import UTC, datetime
from typing import NamedTuple

from tests.system.jury.model import Contest, Problem, Submission, Version
from tests.system.jury.packages import Package, Shape
from tests.system.jury.timetable import MINUTE

PENALTY_MINUTES = 20


class Cell(NamedTuple):
    """By ICPC rules a solved problem is one point, and has a `minute`."""

    points: float
    tries: int = 0
    pending: int = 0
    minute: int | None = None


class Row(NamedTuple):
    place: int | None
    total: float
    minutes: int | None
    cells: dict[str, Cell]


def _rate(problem: Problem, package: Package) -> float:
    """Return what one point of a package's score gives now. It shrinks with the problem, and does not grow."""
    if package.highest_score is None:
        return 1
    if problem.package.shape is Shape.PASS_FAIL:
        return problem.points / package.highest_score
    full = problem.points if package.shape is Shape.PASS_FAIL else package.highest_score
    if problem.worth is not None:
        full = min(full, problem.worth)
    return full / package.highest_score


def _capped(problem: Problem, points: float) -> float:
    return points if problem.worth is None else min(points, problem.worth)


def points_of(contest: Contest, submission: Submission) -> float:
    """Return what a submission gives by itself, after the deduction for late work."""
    return _points_in_time(submission) * contest.share_kept(submission)


def _points_in_time(submission: Submission) -> float:
    """Return what a submission would give before its deadline. Points by hand keep their share of the problem's worth."""
    problem, ruling, judging = submission.problem, submission.ruling, submission.judging
    if ruling is None:
        return _capped(problem, judging.report.score * _rate(problem, judging.version.package))
    return _share_by_hand(problem, sum(ruling.points), ruling.worth)


def _share_by_hand(problem: Problem, points: float, worth_then: float | None) -> float:
    if worth_then is None or problem.worth is None:
        return _capped(problem, points)
    return points / worth_then * problem.worth


def _subtasks_of(submission: Submission) -> tuple[Version, tuple[float, ...]] | None:
    """Return the points of each subtask with their version. None if the submission counts only as a whole."""
    if ruling := submission.ruling:
        return (ruling.version, ruling.points) if len(ruling.points) > 1 else None
    report, version, *_ = submission.judging
    adds_up = abs(sum(report.group_scores) - report.score) < 0.001
    fits = len(report.group_scores) == len(version.identities)
    return (version, report.group_scores) if adds_up and fits else None


def _best_of_subtasks(contest: Contest, problem: Problem, judged: list[Submission]) -> float:
    """Return the best total over the lists of subtasks that these submissions met, and that of the present package."""
    lists = []
    for submission in judged:
        if found := _subtasks_of(submission):
            version, scores = found
            lists.append((version, [score * contest.share_kept(submission) for score in scores]))
    best: dict[object, float] = {}
    for version, scores in lists:
        for identity, score in zip(version.identities, scores, strict=True):
            best[identity] = max(score, best.get(identity, 0))
    versions = [problem.versions[-1], *(version for version, _ in lists)]
    totals = [sum(best.get(one, 0) for one in version.identities) * _rate(problem, version.package) for version in versions]
    return _capped(problem, max(totals))


def _points(contest: Contest, problem: Problem, judged: list[Submission]) -> float:
    if not judged:
        return 0
    if contest.scoring == "last":
        return points_of(contest, judged[-1])
    best = max(points_of(contest, submission) for submission in judged)
    return max(best, _best_of_subtasks(contest, problem, judged)) if contest.scoring == "subtasks" else best


def _is_pending(contest: Contest, submission: Submission, frozen_since: datetime | None) -> bool:
    return submission.verdict is None or (frozen_since is not None and contest.sent_at(submission) >= frozen_since)


def _tries(contest: Contest, problem: Problem) -> list[Submission]:
    """Return what counts for a problem, in the order of the teams' own clocks."""
    counted = [one for one in contest.submissions if one.problem is problem and contest.counts(one)]
    ranked = [one for one in counted if one.team not in contest.disqualified]
    return sorted(ranked, key=lambda one: (contest.clock_of(one), contest.sent_at(one)))


def cell_of(contest: Contest, team: str, problem: Problem, frozen_since: datetime | None) -> Cell:
    judged, pending = [], 0
    for submission in (one for one in _tries(contest, problem) if one.team == team):
        if _is_pending(contest, submission, frozen_since):
            pending += 1
        elif contest.scoring != "icpc":
            judged.append(submission)
        elif submission.verdict == "Accepted":
            return Cell(1, len(judged) + 1, pending, contest.clock_of(submission) // MINUTE)
        elif submission.verdict != "Compilation error":
            judged.append(submission)
    points = 0 if contest.scoring == "icpc" else _points(contest, problem, judged)
    grade = contest.grades.get((team, problem.id))
    if grade and team not in contest.disqualified and (frozen_since is None or grade.at < frozen_since):
        if grade.points is None:
            return Cell(0)
        points = _share_by_hand(problem, grade.points, grade.worth)
    return Cell(points, len(judged), pending)


def scoreboard(
    contest: Contest, letters: Collection[str], frozen_since: datetime | None = None, *, withheld: Collection[str] = ()
) -> dict[str, Row]:
    """Return each team's row, for a reader who sees these problems, but no result of those that are `withheld`."""
    hidden_since = dict.fromkeys(letters, frozen_since) | dict.fromkeys(withheld, datetime.min.replace(tzinfo=UTC))
    problems = [problem for problem in contest.problems if problem.letter in letters]
    rows, merits = {}, {}
    for team in contest.teams.keys() - contest.disqualified:
        cells = {problem.letter: cell_of(contest, team, problem, hidden_since[problem.letter]) for problem in problems}
        total = sum(cell.points for cell in cells.values())
        solved = [cell for cell in cells.values() if cell.minute is not None]
        minutes = sum(cell.minute + PENALTY_MINUTES * (cell.tries - 1) for cell in solved)
        merits[team] = (-round(total, 2), minutes, max((cell.minute for cell in solved), default=0))
        rows[team] = Row(None, total, minutes if contest.scoring == "icpc" else None, cells)
    return {team: row._replace(place=1 + sum(other < merits[team] for other in merits.values())) for team, row in rows.items()}


def first_to_solve(contest: Contest, problem: Problem) -> str | None:
    """Return who first had all points. Nobody has the award while an earlier submission waits for its verdict."""
    tries = [one for one in _tries(contest, problem) if (one.team, problem.id) not in contest.grades]
    for position, submission in enumerate(tries):
        if submission.verdict is None:
            return None
        if contest.scoring == "icpc":
            has_solved = submission.verdict == "Accepted"
        elif problem.worth is None:
            has_solved = False
        else:
            so_far = [one for one in tries[: position + 1] if one.team == submission.team]
            has_solved = round(_points(contest, problem, so_far), 2) >= round(problem.worth, 2)
        if has_solved:
            return submission.team
    return None
