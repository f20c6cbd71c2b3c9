"""An account that took no part tries to practise. The model learns nothing of it, so no result may change."""

from random import Random

from tests.factories import UserFactory, logged_in
from tests.system.jury.dialogs import page
from tests.system.jury.runner import draw_report
from tests.system.jury.session import Rule, Session
from tests.system.jury.steps.judging import judge
from tests.system.jury.sweeping import jobs_of_teams


def practise(session: Session) -> None:
    """Try it now, and again when every team's time is over."""
    times = session.contest.times
    end = max(times.end, *map(times.last_end, times.parts))
    if session.now < end:
        _try(session, is_over=False)
        session.wait_until(end)
    judge(session)
    _try(session, is_over=True)


def _try(session: Session, *, is_over: bool) -> None:
    newcomer = logged_in(UserFactory())
    for problem in session.contest.problems:
        may = is_over and not session.contest.times.is_called_off(problem.part)
        begun = newcomer.post(f"/contests/{session.slug}/problems/{problem.letter}/practise")
        is_listed = f"Riddle {problem.name}" in page(newcomer, "/practice")
        session.note(f"A newcomer wants to practise {problem.letter}: {begun.status_code}")
        session.expect(Rule.NO_PROBLEM_EARLY, (begun.status_code == 302) == is_listed == may, f"The model says that it may: {may}.")
        if not may:
            continue

        copy, _, letter = begun.url.partition("/problems/")
        session.expect(Rule.THE_PAGES_PROBLEM, f"Riddle {problem.name}" in page(newcomer, begun.url), "Practice has another problem.")
        newcomer.post(f"{copy}/submit", {"problem": letter, "language": "python3", "code": "print(1)", "key": letter})
        judged = 0
        for job in jobs_of_teams(session):
            package = problem.versions[session.runner.edition_of(job)].package
            session.runner.report(job, draw_report(package, Random(letter)))
            judged += 1
        session.expect(Rule.NOBODY_WAITS, judged == 1, f"The newcomer's program made {judged} jobs.")
