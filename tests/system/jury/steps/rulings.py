"""Steps in which the jury changes what counts: verdicts by hand, points, the ranking's rule, and disqualifications."""

from tests.system.jury.model import Problem, Ruling
from tests.system.jury.packages import Shape
from tests.system.jury.session import Rule, Session


def set_verdict(session: Session) -> None:
    submission = session.random.choice(session.contest.submissions)
    problem = submission.problem
    verdict, typed = _any_ruling(session, problem)
    text = "+".join(map(str, typed))
    session.note(f"Set verdict of {submission}: {verdict}, points {text!r}")
    session.do(f"judging/submission/{submission.id}/set-verdict/", verdict=verdict, points=text)
    usual = problem.worth if verdict == "Accepted" else 0
    submission.ruling = Ruling(verdict, typed or (usual,), problem.worth, problem.versions[-1])


def _any_ruling(session: Session, problem: Problem) -> tuple[str, tuple[int, ...]]:
    """Return a verdict with the points that are typed for it."""
    random, subtasks = session.random, problem.package.subtasks
    if session.contest.scoring == "icpc":
        return random.choice(["Accepted", "Wrong answer"]), ()
    choices = [("Wrong answer", ()), ("Partial", (random.randint(1, int(problem.worth or 300)),))]
    if problem.worth is not None:
        choices.append(("Accepted", ()))
    if session.contest.scoring == "subtasks" and len(subtasks) > 1:
        choices.append(("Partial", tuple(random.choice([0, 1, int(one.points or 50)]) for one in subtasks)))
    return random.choice(choices)


def give_too_many_points(session: Session) -> None:
    submission = session.random.choice(session.contest.submissions)
    worth = submission.problem.worth
    if worth is not None:
        session.note(f"Set verdict of {submission}: Accepted, points {worth + 1:.2f}")
        outcome = session.ask(f"judging/submission/{submission.id}/set-verdict/", verdict="Accepted", points=f"{worth + 1:.2f}")
        session.expect(Rule.AT_MOST_THE_WORTH, not outcome.is_saved, f"It was saved, and the problem is worth {worth}.")


def take_verdict_back(session: Session) -> None:
    submission = session.random.choice([one for one in session.contest.submissions if one.ruling])
    session.note(f"Take back the jury's verdict of {submission}")
    session.do(f"judging/submission/{submission.id}/restore-verdict/")
    submission.ruling = None


def count_or_not(session: Session) -> None:
    submissions = session.contest.submissions
    left_out = [one for one in submissions if one.is_left_out]
    submission = session.random.choice(left_out if left_out and session.random.random() < 0.7 else submissions)
    session.note(f"{'Count again' if submission.is_left_out else 'Do not count'}: {submission}")
    outcome = session.do(f"judging/submission/{submission.id}/{'count-again' if submission.is_left_out else 'leave-out'}/")
    submission.is_left_out, submission.is_left_out_as_late = not submission.is_left_out, False
    if not submission.is_left_out:
        counts = session.contest.counts(submission)
        session.expect(Rule.WORDS_COME_TRUE, outcome.says("still does not count") != counts, f"It says: {outcome.words}")


def change_points(session: Session) -> None:
    problems = session.contest.problems
    problem = session.random.choice([one for one in problems if one.package.shape is Shape.PASS_FAIL])
    problem.points = session.random.choice([1, 10, 12.5, 100, 250])
    session.note(f"Change {problem.letter}: {problem.points} points")
    session.do(f"contests/assignment/{problem.id}/adjust/", points=problem.points)


def change_scoring(session: Session) -> None:
    contest = session.contest
    contest.scoring = session.random.choice([one for one in ("subtasks", "best", "last") if one != contest.scoring])
    session.note(f"Settings: places are decided by {contest.scoring}")
    session.do(f"contest/{session.slug}/settings/", scoring=contest.scoring)


def disqualify_or_reinstate(session: Session) -> None:
    contest = session.contest
    team = min(contest.disqualified) if contest.disqualified else session.random.choice(list(contest.teams))
    button = "reinstate" if contest.disqualified else "disqualify"
    session.note(f"{button.capitalize()} {team}")
    session.do(f"contests/participant/{contest.teams[team]}/{button}/")
    contest.disqualified.symmetric_difference_update({team})
