"""Everything that can touch a verdict. Each step acts on the site as its user would, and tells the model.

A step is a value that prints as it is written, so a test can repeat a seed's steps. The site may refuse a step.
"""

import re
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path

from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from config.shared.registry import Every
from contests.models import Assignment
from judging.files import blob_name
from judging.models import present_version
from judging.queue.missing_files import resume_found
from tests.support.pages.open_forms import values_in
from tests.support.problems.writing import Form
from tests.system.jury.dialogs import take_messages, text_of, typed_moment
from tests.system.term.model import CHECKER, GIVEN_UP, Problem, Submission, failure_of
from tests.system.term.runner import LEASE_SECONDS
from tests.system.term.term import PASSWORD, Term
from tests.system.term.truth import MISSPELT_KEY, RELEASES, TIME_LIMIT, WRONG_ANSWER, Files, Package, Program

PATIENCE = timedelta(minutes=11)
"""By then, every kind of wait has its alert."""


class Step:
    is_change = True
    """True if it can make a team begin to wait for a trial."""

    def take(self, term: Term) -> None:
        raise NotImplementedError


@dataclass(frozen=True)
class AtContest(Step):
    contest: str

    def address(self, term: Term, dialog: str) -> str:
        return f"contests/activity/{term.contest(self.contest).id}/{dialog}/"


@dataclass(frozen=True)
class AtProblem(Step):
    contest: str
    letter: str

    def problem(self, term: Term) -> Problem:
        return term.contest(self.contest).problems[self.letter]

    def address(self, term: Term, action: str) -> str:
        return reverse(f"admin:contests_assignment_{action}", args=[self.problem(term).id]).removeprefix("/admin/")


def _upload(package: Package) -> SimpleUploadedFile:
    return SimpleUploadedFile(f"{package.title.lower()}.zip", package.zipped())


@dataclass(frozen=True)
class Drop(AtContest):
    package: Package

    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        assert term.send(f"contest/{self.contest}/problems/add", package=_upload(self.package))
        [added] = term.new_assignments(contest)
        contest.problems[added.slug] = Problem(contest, added.slug, str(added.id), self.package)


@dataclass(frozen=True)
class Replace(AtProblem):
    package: Package

    def take(self, term: Term) -> None:
        assert term.send(self.address(term, "replace"), package=_upload(self.package))
        problem = self.problem(term)
        problem.package = self.package
        if self.package.seconds is None:
            term.read_limit(problem)


@dataclass(frozen=True)
class Edit(AtProblem):
    """Change the statement in the form for writing problems. With `files`, change the secret test too."""

    statement: str
    files: Files | None = None

    def take(self, term: Term) -> None:
        problem = self.problem(term)
        form = Form(term.jury, f"/admin/contest/{self.contest}/problems/{self.letter}/edit?language=en")
        form.fill(text=self.statement)
        if self.files:
            secret_input, secret_answer = self.files.secret_test
            form.row(2, input=secret_input, output=secret_answer)
        take_messages(form.save())
        problem.package = replace(problem.package, statement=self.statement, files=self.files or problem.package.files)


@dataclass(frozen=True)
class Copy(AtContest):
    source: str

    def take(self, term: Term) -> None:
        contest, source = term.contest(self.contest), term.contest(self.source)
        term.send(self.address(term, "copy-problems"), source=source.id)
        for added in term.new_assignments(contest):
            original = source.problems[Assignment.objects.get(round__activity=source.id, problem=added.problem_id).slug]
            copy = Problem(contest, added.slug, str(added.id), original.package, original.own_seconds)
            copy.answers |= original.answers
            contest.problems[added.slug] = copy


@dataclass(frozen=True)
class SetLimit(AtProblem):
    seconds: float

    def take(self, term: Term) -> None:
        if term.change(self.address(term, "adjust"), seconds=self.seconds):
            self.problem(term).own_seconds = self.seconds


@dataclass(frozen=True)
class TryAll(AtContest):
    """Choose Try all jury solutions."""

    def take(self, term: Term) -> None:
        term.send(f"contest/{self.contest}/problems/try")


@dataclass(frozen=True)
class SayItIsRight(AtProblem):
    def take(self, term: Term) -> None:
        problem, address = self.problem(term), self.address(term, "answer_doubts")
        form = term.open(address)
        shown = text_of(form) if form else ""
        if form is None or not term.send(address, **values_in(form)):
            return
        # The answer covers only what the dialog showed.
        known = [failure_of(solution, verdict) for solution in Program for verdict in (WRONG_ANSWER, TIME_LIMIT)]
        problem.answers |= {doubt for doubt in (*known, MISSPELT_KEY, CHECKER) if doubt in shown}
        if re.search("given up|could not be", shown):
            problem.answers.add(GIVEN_UP)
        term.tally["answers"] += 1


@dataclass(frozen=True)
class JudgeWithoutTrial(AtProblem):
    def take(self, term: Term) -> None:
        problem = self.problem(term)
        if term.change(self.address(term, "judge_without_trial")):
            problem.lifted_on.add(problem.basis)


@dataclass(frozen=True)
class Retag(AtContest):
    pool: str

    def take(self, term: Term) -> None:
        if term.send(self.address(term, "retag"), pools=[], more=self.pool):
            term.contest(self.contest).pool = self.pool


@dataclass(frozen=True)
class ChangeVersions(AtContest):
    """Choose those versions of a release that the contest's runners have."""

    release: str

    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        offered = {pair for runner in term.runners_of(contest) for pair in runner.versions.items()}
        wanted = dict(offered.intersection(RELEASES[self.release].items()) - contest.versions.items())
        if wanted and term.send(self.address(term, "change-versions"), **wanted):
            contest.fixed |= wanted
            term.tally["versions changed"] += 1


@dataclass(frozen=True)
class Reserve(AtContest):
    runner: str

    def take(self, term: Term) -> None:
        contest, runner = term.contest(self.contest), term.runners[self.runner]
        room = f"room-{self.runner}"
        if term.send(self.address(term, "reserve"), pool=room, runners=[runner.api.box.id]):
            contest.pool_before = contest.pool
            contest.pool = runner.pool = room


@dataclass(frozen=True)
class GiveBack(AtContest):
    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        [runner] = term.runners_of(contest)
        assert term.send(self.address(term, "give-back"))
        runner.pool = runner.home
        contest.pool, contest.pool_before = contest.pool_before, None
        # A trial that was rightly skipped is due again if the runner brings its language. The next sweep sees that.
        term.sweep()


@dataclass(frozen=True)
class EndRehearsal(AtContest):
    """Delete all submissions, and move the start by so many minutes into the future."""

    minutes: int = 0

    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        if not contest.is_rehearsal:
            assert term.change(self.address(term, "change"), demo=True)
            contest.is_rehearsal = True
        assert term.send(self.address(term, "reset"), password=PASSWORD)
        for problem in contest.problems.values():
            problem.submissions.clear()
        contest.fixed.clear()
        if self.minutes:
            start = (term.now + timedelta(minutes=self.minutes)).replace(second=0)
            assert term.change(self.address(term, "change-times"), opens_at=typed_moment(start))
            contest.starts_at = start


@dataclass(frozen=True)
class Submit(AtProblem):
    team: str
    program: Program
    is_change = False

    def take(self, term: Term) -> None:
        problem = self.problem(term)
        owner = f"{self.team}, number {len(term.sent) + 1}"
        file = SimpleUploadedFile(self.program.value, self.program.source(owner).encode())
        browser = term.browser(problem.contest, self.team)
        answer = browser.post(f"/contests/{self.contest}/submit", {"problem": self.letter, "file": file, "key": owner})
        if answer.status_code != 302:
            term.note(f"refused: {answer.status_code}")
            return
        submission = Submission(self.team, self.program, term.now)
        problem.submissions.append(submission)
        term.sent[owner] = problem, submission


@dataclass(frozen=True)
class Rejudge(AtProblem):
    on_hold: bool

    def take(self, term: Term) -> None:
        if term.send(f"contest/{self.contest}/rejudge/?problem={self.letter}", aside=self.on_hold):
            self.problem(term).was_rejudged_by_jury = True


@dataclass(frozen=True)
class ApplyRejudgings(AtContest):
    def take(self, term: Term) -> None:
        for rejudging in term.rejudgings_on_hold(term.contest(self.contest)):
            term.tally["rejudgings applied"] += term.send(f"judging/rejudging/{rejudging}/apply/")


@dataclass(frozen=True)
class DiscardRejudgings(AtContest):
    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        for rejudging in term.rejudgings_on_hold(contest):
            if term.send(f"judging/rejudging/{rejudging}/cancel/"):
                for problem in contest.problems.values():
                    problem.keep_verdicts()


@dataclass(frozen=True)
class Publish(AtContest):
    """End the contest, and publish its final results if the site agrees."""

    def take(self, term: Term) -> None:
        contest = term.contest(self.contest)
        if not contest.is_over:
            contest.is_over = term.send(self.address(term, "end-now"))
            term.pass_time(timedelta(minutes=1))
        if term.change(self.address(term, "publish")):
            term.tally["publications"] += 1
            for problem in contest.problems.values():
                problem.keep_verdicts()


@dataclass(frozen=True)
class LosePackage(AtProblem):
    def take(self, term: Term) -> None:
        package = present_version(Assignment.objects.get(id=self.problem(term).id)).package
        path = Path(default_storage.path(blob_name(package.sha256)))
        if path.exists():
            term.lost_files[path] = path.read_bytes()
            path.unlink()


@dataclass(frozen=True)
class RestoreFiles(Step):
    is_change = False

    def take(self, term: Term) -> None:
        term.restore_files()
        resume_found()


@dataclass(frozen=True)
class AtRunner(Step):
    runner: str
    is_change = False


@dataclass(frozen=True)
class Stop(AtRunner):
    """The runner falls silent, and forgets its job."""

    def take(self, term: Term) -> None:
        runner = term.runners[self.runner]
        runner.is_running, runner.lease = False, None


@dataclass(frozen=True)
class Start(AtRunner):
    def take(self, term: Term) -> None:
        runner = term.runners[self.runner]
        runner.is_running = True
        runner.show_life(0)


@dataclass(frozen=True)
class Patch(AtRunner):
    """The runner gets a security patch, or another release. It first finishes its job."""

    release: str
    is_change = True

    def take(self, term: Term) -> None:
        runner = term.runners[self.runner]
        if runner.lease:
            term.report(runner)
        runner.patch(self.release)
        term.sweep(Every.MINUTE)


@dataclass(frozen=True)
class Begin(AtRunner):
    """The runner claims a job, and reports it only at the next `Work`."""

    def take(self, term: Term) -> None:
        term.sweep()
        term.claim(term.runners[self.runner])


@dataclass(frozen=True)
class Fail(AtRunner):
    """The runner fails at its next job. If that `is_final`, the job is given up."""

    is_final: bool = False

    def take(self, term: Term) -> None:
        Begin(self.runner).take(term)
        runner = term.runners[self.runner]
        if runner.lease:
            runner.fail(is_final=self.is_final)
            term.sweep()


@dataclass(frozen=True)
class Vanish(AtRunner):
    """The runner crashes at its next job, and is back when the lease has expired."""

    def take(self, term: Term) -> None:
        Begin(self.runner).take(term)
        runner = term.runners[self.runner]
        if runner.lease:
            # The server counts the try only if it has heard of the job.
            runner.show_life(0)
            runner.lease = None
            term.pass_time(timedelta(seconds=LEASE_SECONDS + 1))
            term.sweep()


@dataclass(frozen=True)
class Work(Step):
    """The runners judge so many jobs, or all."""

    jobs: int | None = None
    is_change = False

    def take(self, term: Term) -> None:
        term.work(self.jobs)


@dataclass(frozen=True)
class Wait(Step):
    """Time passes, and no runner asks for a job."""

    minutes: int
    is_change = False

    def take(self, term: Term) -> None:
        term.sweep()
        term.pass_time(timedelta(minutes=self.minutes))
        term.sweep(Every.MINUTE)


@dataclass(frozen=True)
class Rest(Step):
    """Nobody touches the site until it has done all that it does by itself."""

    is_change = False

    def take(self, term: Term) -> None:
        term.work(None)
        term.pass_time(PATIENCE)
        term.sweep(Every.MINUTE)
        term.work(None)
        term.is_at_rest = True
