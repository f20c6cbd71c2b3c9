"""Steps that set the terms of late work, and decide what teams may see."""

from tests.system.jury.promises import Change
from tests.system.jury.session import Session
from tests.system.jury.timetable import LateTerms

TERMS = [None, LateTerms(10, 3), LateTerms(25, 1), LateTerms(33, 2), LateTerms(60, 2), LateTerms(0, 1)]


def set_late_terms(session: Session) -> None:
    """Give one part or all of them other terms. A part with personal windows must refuse them."""
    _set_terms(session, session.random.choice(list(session.contest.times.parts)), session.random.choice(TERMS))


def reach_late_work(session: Session) -> None:
    """Go to a moment at which work loses points, in every part that can take late work."""
    times = session.contest.times
    keys = [key for key, part in times.parts.items() if not part.window and not times.is_called_off(key)]
    for key in keys:
        _set_terms(session, key, LateTerms(2, 30))
    session.watch()
    session.wait_until(max([session.now, *(times.end_of(team, key) for key in keys for team in session.contest.teams)]))
    session.note("The deadlines have passed")


def _set_terms(session: Session, key: str, terms: LateTerms | None) -> None:
    random, times, change = session.random, session.contest.times, Change(session)
    in_all = len(times.parts) > 1 and random.random() < 0.4
    counts_late = random.random() < 0.5
    session.note(f"Late work in {'all parts' if in_all else times.parts[key].title}: {terms}{', and count late submissions' * counts_late}")
    percent, days = terms or ("", "")
    typed = {"late_percent": percent, "late_days": days, "late_in_all_parts": in_all, "count_late": counts_late}
    if not change.ask(f"contests/round/{key}/adjust/", **typed):
        return

    concerned = list(times.parts) if in_all else [key]
    for other, part in times.parts.items():
        is_changed = other == key or (other in concerned and not part.window)
        change.expect(f"Late work in {part.title}", part.late, terms if is_changed else change.before.parts[other].late)
    change.follow_late_submissions(concerned, session.contest.teams, are_counted=counts_late)
    change.finish()


def switch_exam(session: Session) -> None:
    contest = session.contest
    contest.is_exam = not contest.is_exam
    level = "exam" if contest.is_exam else "failed test"
    session.note(f"The level of feedback is now: {level}")
    session.do(f"contest/{session.slug}/settings/", feedback=level)


def switch_scoreboard(session: Session) -> None:
    contest = session.contest
    contest.hides_scoreboard = not contest.hides_scoreboard
    session.note(f"The scoreboard is {'hidden' if contest.hides_scoreboard else 'shown'} now")
    session.do(f"contest/{session.slug}/settings/", scoreboard_hidden=contest.hides_scoreboard)


def switch_solutions(session: Session) -> None:
    contest = session.contest
    contest.shows_solutions = not contest.shows_solutions
    session.note(f"Model solutions are {'shown afterwards' if contest.shows_solutions else 'hidden'} now")
    session.do(f"contest/{session.slug}/settings/", model_solutions=contest.shows_solutions)


def switch_output(session: Session) -> None:
    problem = session.random.choice(session.contest.problems)
    button = "show-output" if problem.hides_output else "hide-output"
    session.note(f"{problem.letter}: {button}")
    session.do(f"contests/assignment/{problem.id}/{button}/")
    problem.hides_output = not problem.hides_output


def count_late(session: Session) -> None:
    change = Change(session)
    session.note("Count late submissions")
    if change.ask(f"contests/activity/{session.id}/count-late/"):
        change.follow_late_submissions(session.contest.times.parts, session.contest.teams, are_counted=True)
