"""Steps that give results: teams submit, the runner judges, and the jury replaces packages and rejudges."""

import re
from random import Random

from django.core.files.uploadedfile import SimpleUploadedFile

from contests.models import Assignment
from judging import queue
from judging.models import Job
from tests.support.harness.tasks import run_tasks
from tests.support.pages.open_forms import values_in
from tests.system.jury.dialogs import Outcome, page, parsed, take_messages, text_of
from tests.system.jury.model import Judging, Problem, Rejudging, Submission
from tests.system.jury.packages import edited, zipped
from tests.system.jury.runner import draw_report
from tests.system.jury.session import UUID, Rule, Session
from tests.system.jury.sweeping import jobs_of_teams, rejudging_of


def submit(session: Session) -> None:
    """Send a few programs. The runner is mostly quick."""
    contest, random = session.contest, session.random
    for _ in range(random.randint(1, 4)):
        team = random.choice(list(contest.teams))
        letters = contest.letters_for(team, session.now)
        readable = [problem for problem in contest.problems if problem.letter in letters]
        problem = random.choice(readable if readable and random.random() < 0.9 else contest.problems)
        send(session, team, *session.problem_pages.pop(team, (problem, {"problem": problem.letter})))
        session.tick()
    if random.random() < 0.85:
        judge(session)


def send(session: Session, team: str, problem: Problem, form: dict[str, object]) -> None:
    """Send the form of a page, which may have been open for long."""
    contest, browser = session.contest, session.browsers[team]
    name = f"program {len(session.sent) + 1}"
    form = form | {"language": "python3", "code": f"print({name!r})", "key": name}
    is_taken = browser.post(f"/contests/{session.slug}/submit", form).status_code == 302
    is_late = session.now >= contest.times.closing(team, problem.part)
    session.note(f"{team} send {name} to {problem.letter}{', late' * is_late}{', refused' * (not is_taken)}")

    may_send = problem.letter in contest.letters_for(team, session.now) and team not in contest.disqualified
    session.expect(Rule.NO_PROBLEM_EARLY, is_taken == may_send, f"The model says that {team} may send: {may_send}.")
    if is_taken:
        listed = re.findall(f"submissions/({UUID})", page(browser, f"/contests/{session.slug}/submissions"))
        [new] = set(listed) - session.sent
        session.sent.add(new)
        shown = page(browser, f"/contests/{session.slug}/submissions/{new}")
        session.expect(Rule.THE_PAGES_PROBLEM, f"Riddle {problem.name}" in shown, f"{name} is not for Riddle {problem.name}.")
        edition = len(problem.versions) - 1
        contest.submissions.append(
            Submission(new, name, team, problem, edition, session.now, is_late, is_left_out=is_late, is_left_out_as_late=is_late)
        )


def judge(session: Session, rejudging: Rejudging | None = None) -> int:
    """Let the runner empty the queue, and return how many jobs of this rejudging it had."""
    session.watch()
    submissions = {one.id: one for one in session.contest.submissions}
    # Drawn beforehand, so that the queue's order changes nothing.
    seed, count = session.random.random(), 0
    for job in jobs_of_teams(session):
        submission, edition = submissions[job["submissionId"]], session.runner.edition_of(job)
        owner = rejudging_of(session, job) or rejudging
        _expect_present_tests(session, submission, edition, is_rejudged=owner is not None)
        version = submission.problem.versions[edition]
        report = draw_report(version.package, Random(f"{seed} {submission.name}"))
        session.runner.report(job, report)
        submission.judgings.append(Judging(report, version, owner, session.runner.time_limit_of(job)))
        session.note(f"    {submission}: {report.verdict}, {report.score} of {report.max_score}, {list(report.group_scores)}")
        count += owner is rejudging
    session.watch()
    return count


def _expect_present_tests(session: Session, submission: Submission, edition: int, *, is_rejudged: bool) -> None:
    """A waiting submission may keep the edition that it was sent to, but only if that judges as the newest does."""
    versions = submission.problem.versions
    promised = {len(versions) - 1}
    if not is_rejudged and versions[submission.edition].judges_like(versions[-1]):
        promised.add(submission.edition)
    session.expect(Rule.WORDS_COME_TRUE, edition in promised, f"{submission} is judged by edition {edition}, not {promised}.")


def replace_package(session: Session, problem: Problem | None = None) -> None:
    problem = problem or session.random.choice(session.contest.problems)
    package = edited(problem.package, session.random)
    session.note(f"Replace ZIP of {problem.letter}: {package}")
    content = zipped(package, title=f"Riddle {problem.name}", edition=len(problem.versions))
    file = SimpleUploadedFile("new.zip", content)
    if session.random.random() < 0.3:
        session.do(f"judging/problem/{Assignment.objects.get(id=problem.id).problem_id}/publish/", package=file)
    else:
        session.do(f"contests/assignment/{problem.id}/replace/", package=file)
        _confirm_drop(session, problem)
    problem.replace(package)


def _confirm_drop(session: Session, problem: Problem) -> None:
    """The package is read in the background. The problem's page then asks, if it must."""
    run_tasks()
    while question := parsed(session.jury_page(f"problems/{problem.letter}/")).select_one("form[data-guesses]"):
        effects = [text_of(one) for one in question.select(".az-question li")]
        candidates = [box["value"] for box in question.select("[name=candidate]")]
        take_messages(session.jury.post(question["action"], values_in(question) | {"candidate": candidates}))
        session.note_post(question["action"], Outcome(is_saved=True, asked=" ".join(effects), effects=effects))
        run_tasks()


def pin_old_version(session: Session) -> None:
    """In the form under Advanced, let an earlier version judge a problem, and then the newest again."""
    problem = session.random.choice([one for one in session.contest.problems if len(one.versions) > 1])
    number = session.random.randrange(1, len(problem.versions))
    session.note(f"Pin {problem.letter} to its version {number}, and take that back")
    address = f"contests/assignment/{problem.id}/change/?edit"
    session.do(address, version=Assignment.objects.get(id=problem.id).problem.versions.get(number=number).id)
    problem.versions.append(problem.versions[number - 1])
    session.watch()
    session.do(address, version="")
    problem.versions.pop()


def rejudge_at_once(session: Session) -> None:
    """Rejudge one submission without a hold, from its own page or from its job's."""
    judge(session)
    submission = session.random.choice(session.contest.submissions)
    job = Job.objects.filter(submission=submission.id).latest("attempt")
    session.note(f"Rejudge {submission} without hold")
    session.do(session.random.choice([f"judging/submission/{submission.id}/rejudge/", f"judging/job/{job.id}/rejudge/"]))
    judge(session, Rejudging("", "counts"))


def rejudge(session: Session) -> None:
    """Rejudge a problem, or one team's submissions to it."""
    judge(session)
    chosen = session.random.choice(session.contest.submissions)
    team = session.random.choice(["", chosen.team])
    is_held = session.random.random() < 0.7
    session.note(f"Rejudge {chosen.problem.letter} of {team or 'all teams'}{', on hold' * is_held}")
    outcome = session.do(f"contest/{session.slug}/rejudge/?problem={chosen.problem.letter}&q={team}", aside=is_held)
    rejudging = Rejudging(outcome.next_page.split("/")[-2], "on hold" if is_held else "counts")
    session.contest.rejudgings.append(rejudging)

    said, judged = outcome.number(r"(\d+) submissions? will be judged again"), judge(session, rejudging)
    session.expect(Rule.WORDS_COME_TRUE, said == judged, f"It announced {said} judgings, and there were {judged}.")


def settle_rejudging(session: Session) -> None:
    """Apply or discard a rejudging that is on hold, or undo one that was applied."""
    rejudging = session.random.choice([one for one in session.contest.rejudgings if one.state in {"on hold", "applied"}])
    if rejudging.state == "applied":
        button, rejudging.state = "undo", "on hold"
    else:
        button, rejudging.state = session.random.choice([("apply", "applied"), ("apply", "applied"), ("cancel", "discarded")])
    session.note(f"Rejudging {session.contest.rejudgings.index(rejudging) + 1} is {rejudging.state} now")
    session.do(f"judging/rejudging/{rejudging.id}/{button}/")
    queue.work_off()
    if rejudging.state == "discarded":
        _expect_no_hold(session, rejudging)


def _expect_no_hold(session: Session, discarded: Rejudging) -> None:
    for submission in session.contest.submissions:
        rejudgings = [one.rejudging for one in submission.judgings if one.rejudging]
        if discarded in rejudgings and all(one.state != "on hold" for one in rejudgings):
            shown = text_of(parsed(session.jury_page(f"submissions/{submission.id}/")))
            session.expect(Rule.WORDS_COME_TRUE, "on hold" not in shown.lower(), f"The page of {submission} says 'on hold'.")
            return
