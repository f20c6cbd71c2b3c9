"""Steps in which a teacher grades a cell by hand, and takes the grade back."""

from contests.models import Assignment
from tests.system.jury.model import Grade, Problem
from tests.system.jury.session import Session


def _address(session: Session, team: str, problem: Problem) -> str:
    lane = Assignment.objects.get(id=problem.id).lane_id
    return f"contest/{session.slug}/grades/{session.contest.teams[team]}/{lane}/"


def _shown(grade: Grade, problem: Problem) -> float | None:
    """Return the points that the dialog opens with."""
    if grade.points and grade.worth and problem.worth:
        return round(grade.points / grade.worth * problem.worth, 2)
    return grade.points


def give_grade(session: Session) -> None:
    """Most grades replace submissions. Some are for a cell without any."""
    random, contest = session.random, session.contest
    cells = [(one.team, one.problem) for one in contest.submissions]
    team, problem = random.choice([*cells, (random.choice(list(contest.teams)), random.choice(contest.problems))])
    points = random.choice([None, 0, random.randint(0, int(problem.worth or 300)), int(problem.worth or 300)])
    before = contest.grades.get((team, problem.id))
    session.note(f"Grade {team} in {problem.letter}: {'excused' if points is None else points}")
    session.do(_address(session, team, problem), points="" if points is None else points, excused=points is None, note="Well read.")
    if not before or _shown(before, problem) != points:
        contest.grades[team, problem.id] = Grade(points, problem.worth, session.now)


def take_grade_back(session: Session) -> None:
    contest = session.contest
    team, key = session.random.choice(list(contest.grades))
    [problem] = [one for one in contest.problems if one.id == key]
    session.note(f"Take back the grade of {team} in {problem.letter}")
    session.do(f"{_address(session, team, problem)}take-back/")
    del contest.grades[team, key]
