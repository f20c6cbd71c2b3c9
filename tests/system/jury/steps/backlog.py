"""The jury corrects a problem and rejudges it while its jobs wait, run and lose their leases."""

from random import Random

from judging import queue
from judging.models.counting import counting_attempt
from tests.system.jury.model import Judging, Problem, Rejudging
from tests.system.jury.runner import draw_report
from tests.system.jury.session import Rule, Session
from tests.system.jury.steps.judging import judge, replace_package, send
from tests.system.jury.sweeping import jobs_of_teams, rejudging_of, sweep
from tests.system.jury.timetable import MINUTE

BACKLOG = 4
LEASE_SECONDS = {"reports": 3600, "releases": 3600, "falls silent": 60}
"""What the holder of a job will do, and the lease that it asks for."""


def correctable(session: Session) -> list[Problem]:
    """Return the problems to which a team may send, and of which no result is on hold."""
    held = set()
    for submission in session.contest.submissions:
        if any(one.rejudging and one.rejudging.state == "on hold" for one in submission.judgings):
            held.add(submission.problem.id)
    return [one for one in session.contest.problems if one.id not in held and _senders(session, one)]


def _senders(session: Session, problem: Problem) -> list[str]:
    contest = session.contest
    readers = [team for team in contest.teams if problem.letter in contest.letters_for(team, session.now)]
    return [team for team in readers if team not in contest.disqualified]


def correct_during_backlog(session: Session) -> None:
    random = session.random
    problem = random.choice(correctable(session))
    judge(session)
    for _ in range(BACKLOG):
        send(session, random.choice(_senders(session, problem)), problem, {"problem": problem.letter})
        session.tick()
    fates = random.sample(list(LEASE_SECONDS), random.randint(1, 3))
    running = [(fate, session.runner.claim(leaseSeconds=LEASE_SECONDS[fate])) for fate in fates]
    _correct(session, problem)
    early = random.randint(0, len(running))
    _end_leases(session, running[:early])

    is_held = random.random() < 0.8
    session.note(f"Rejudge {problem.letter} during a backlog{', on hold' * is_held}")
    outcome = session.do(f"contest/{session.slug}/rejudge/?problem={problem.letter}", aside=is_held)
    rejudging = Rejudging(outcome.next_page.split("/")[-2], "on hold" if is_held else "counts")
    session.contest.rejudgings.append(rejudging)
    # A submission that waits for its first verdict gets no hold.
    unheld = {one.id for one in session.contest.submissions[-BACKLOG:]}
    queue.work_off()
    if is_held and random.random() < 0.4:
        _correct(session, problem)
        queue.carry_over()  # as the server's sweep does
    _end_leases(session, running[early:])
    unheld -= {job["submissionId"] for fate, job in running if fate == "reports"}
    _empty_queue(session, rejudging, unheld)
    if is_held:
        button, rejudging.state = random.choice([("apply", "applied")] * 3 + [("cancel", "discarded")])
        session.note(f"That rejudging is {rejudging.state} now")
        session.do(f"judging/rejudging/{rejudging.id}/{button}/")
        queue.work_off()
    _check_verdicts(session, problem, rejudging)


def _correct(session: Session, problem: Problem) -> None:
    changed = session.random.choice([{"tests"}, {"tests"}, {"limit"}, {"tests", "limit"}])
    session.watch()
    if "tests" in changed:
        replace_package(session, problem)
        session.watch()
    if "limit" in changed:
        problem.time_ms = (problem.time_ms or 1000) + 1000
        session.note(f"Change {problem.letter}: {problem.time_ms} ms")
        session.do(f"contests/assignment/{problem.id}/adjust/", seconds=problem.time_ms // 1000)
        session.watch()


def _end_leases(session: Session, running: list[tuple[str, dict]]) -> None:
    session.watch()
    for fate, job in running:
        session.note(f"    The holder of a job {fate}")
        if fate == "reports":
            _report(session, job, None)
        elif fate == "releases":
            session.runner.release(job)
        else:
            session.wait_until(session.now + 2 * MINUTE)
            sweep(session)
    session.watch()


def _empty_queue(session: Session, rejudging: Rejudging, unheld: set[str]) -> None:
    """The next verdict of each `unheld` submission is not the rejudging's."""
    for job in jobs_of_teams(session):
        # The sweep may also have opened jobs for another problem.
        owner = rejudging_of(session, job) or rejudging
        _report(session, job, None if job["submissionId"] in unheld else owner)
        unheld.discard(job["submissionId"])
    session.watch()


def _report(session: Session, job: dict, rejudging: Rejudging | None) -> None:
    """Judge by the package and the limit that came with the job, and tell the model which they were."""
    [submission] = [one for one in session.contest.submissions if one.id == job["submissionId"]]
    edition, time_ms = session.runner.edition_of(job), session.runner.time_limit_of(job)
    version = submission.problem.versions[edition]
    report = draw_report(version.package, Random(f"{session.step} {submission.name} {len(submission.judgings)}"))
    session.runner.report(job, report)
    submission.judgings.append(Judging(report, version, rejudging, time_ms))
    session.note(f"    {submission}: {report.verdict}, {report.score}, by edition {edition}")


def _check_verdicts(session: Session, problem: Problem, rejudging: Rejudging) -> None:
    for submission in session.contest.submissions[-BACKLOG:]:
        has_verdict = submission.judging and counting_attempt(submission.id).verdict
        session.expect(Rule.NOBODY_UNJUDGED, has_verdict, f"{submission} has none.")
    if rejudging.state == "discarded":
        return
    for submission in (one for one in session.contest.submissions if one.problem is problem):
        judging = submission.judging
        session.expect(Rule.PRESENT_TESTS, judging.version is problem.versions[-1], f"{submission} had replaced tests.")
        session.expect(Rule.PRESENT_TESTS, judging.time_ms == problem.time_ms, f"{submission} had {judging.time_ms} ms.")
