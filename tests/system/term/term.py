"""One simulated term: the site with its people, runners and clock, and the model that follows them."""

import csv
import io
import re
from collections import Counter
from datetime import datetime, timedelta
from pathlib import Path

from bs4 import Tag
from django.contrib.messages import ERROR, get_messages
from django.test import Client

from config.shared.registry import Every
from contests.models import Activity, Assignment, LanguageVersion
from judging.alerts.current import current_alerts
from judging.models import Job
from judging.periodic.idle_steps import IdleSteps
from judging.periodic.run import run_periodic
from judging.rules.states import JobState
from tests.factories import ParticipantFactory, UserFactory, logged_in
from tests.support.harness.tasks import run_tasks, waiting_tasks
from tests.support.pages.open_forms import form_with, posted, values_in
from tests.support.pages.reading import elements, texts
from tests.system.jury.dialogs import take_messages, text_of, typed_moment
from tests.system.jury.session import field_in
from tests.system.term.model import Contest, Problem, Submission, Trials
from tests.system.term.runner import MACHINES, Lease, Runner
from tests.system.term.truth import CPYTHON, PYPY, RELEASES

PASSWORD = "abcde-fghjk-mnpqr"
KINDS = {"course": ("class", (CPYTHON,)), "cup": ("olympiad", (CPYTHON, PYPY))}
"""Each contest's kind, and the Pythons that this kind offers."""
AGREEING = {"reason": "The jury decided so", "anyway": "on"}
HEARTBEAT = timedelta(seconds=30)
IDLE_SWEEPS = 3
"""One sweep may compare a verdict, the next begin a trial or a rejudging, and the third open its jobs."""
MOST_ROUNDS = 100
ONE_VERSION = "teams are judged in their contest's one version, which their first verdict fixes"


class Term:
    def __init__(self, clock) -> None:
        self.clock = clock
        self.now: datetime = clock.now()
        self.changed_at = self.heard_at = self.now
        self.jury = logged_in(UserFactory(superuser=True, password=PASSWORD))
        self.jury.cookies["time_zone"] = "UTC"
        self.runners = {name: Runner(name) for name in MACHINES}
        self.contests: dict[str, Contest] = {}
        self.browsers: dict[tuple[str, str], Client] = {}
        self.trials = Trials()
        self.sent: dict[str, tuple[Problem, Submission]] = {}
        """By the owner's name in each program."""
        self.unreported: dict[str, Lease] = {}
        """The last lease of each job that has brought no verdict so far."""
        self.objections: dict[str, str] = {}
        """By lease token, what spoke against judging a team when its job was claimed."""
        self.early_verdicts: list[str] = []
        self.lost_files: dict[Path, bytes] = {}
        self.is_at_rest = False
        self.breaches: dict[str, str] = {}
        self.diary: list[str] = []
        self.tally: Counter[str] = Counter()

    def note(self, text: str) -> None:
        self.diary.append(f"    # {text}")

    def expect(self, rule: str, holds: object, otherwise: str) -> None:
        """Keep each rule's first breach. The term goes on, so that one breach hides no other."""
        if not holds and rule not in self.breaches:
            self.breaches[rule] = f"Broken: {rule}. {otherwise}"
            self.note(self.breaches[rule])

    @property
    def problems(self) -> list[Problem]:
        return [problem for contest in self.contests.values() for problem in contest.problems.values()]

    def contest(self, name: str) -> Contest:
        """Return a contest. The jury makes it when a step first needs it, and it begins at once."""
        if name not in self.contests:
            kind, pythons = KINDS[name]
            typed = {"title": name.capitalize(), "kind": kind, "opens_at": typed_moment(self.now), "length": "30 days", "freeze": ""}
            assert self.send("contests/activity/add/", **typed)
            self.contests[name] = Contest(name, str(Activity.objects.get(slug=name).id), pythons, self.now)
        return self.contests[name]

    def browser(self, contest: Contest, team: str) -> Client:
        if (contest.name, team) not in self.browsers:
            member = ParticipantFactory(activity=Activity.objects.get(id=contest.id), name=team)
            self.browsers[contest.name, team] = logged_in(member.user)
        return self.browsers[contest.name, team]

    def new_assignments(self, contest: Contest) -> list[Assignment]:
        """Return the problems that the site has and the model lacks. Their ids are needed for addresses."""
        return list(Assignment.objects.filter(round__activity=contest.id).exclude(slug__in=contest.problems))

    def runners_of(self, contest: Contest) -> list[Runner]:
        return [runner for runner in self.runners.values() if runner.pool == contest.pool]

    def missing_trials(self, problem: Problem) -> list[str]:
        return self.trials.missing(problem, languages=self.languages_of(problem.contest))

    def languages_of(self, contest: Contest) -> set[str]:
        """Return those that a runner of the contest's pool has in the contest's version."""
        offered = [pair for runner in self.runners_of(contest) for pair in runner.versions.items()]
        return {language for language, version in offered if contest.versions.get(language, version) == version}

    def read_versions(self) -> None:
        """Learn the contests' versions. A fixed one may move only to a newer one, when it is gone and nothing runs."""
        shown = list(LanguageVersion.objects.values_list("activity", "language", "version"))
        for contest in self.contests.values():
            contest.versions = {language: version for owner, language, version in shown if str(owner) == contest.id}
            is_running = contest.name == "cup" and contest.starts_at <= self.now and not (contest.is_over or contest.is_rehearsal)
            for language, fixed in contest.fixed.items():
                if (version := contest.versions[language]) != fixed:
                    is_gone = all(runner.versions.get(language) != fixed for runner in self.runners_of(contest))
                    may_move = is_gone and version == RELEASES["new"][language] and not is_running
                    self.expect(ONE_VERSION, may_move, f"{contest.title} has left {language} {fixed} for {version}.")
                    contest.fixed[language] = version
                    self.tally["versions moved"] += 1

    def open(self, address: str) -> Tag | None:
        """Return the form of one of the jury's dialogs, or None if the site does not offer it now."""
        answer = self.jury.get(f"/admin/{address}")
        assert answer.status_code < 500
        return form_with(answer.text, field_in(address)) if answer.status_code == 200 else None

    def send(self, address: str, **typed: object) -> bool:
        """Send a dialog, agree to its effects, and return True if it was saved. To open it first would double the cost."""
        answer = self.jury.post(f"/admin/{address}", posted(typed | AGREEING))
        if answer.status_code == 422 and "form_token" in typed:
            # A dialog that was opened wants to show its effects first.
            asking = values_in(form_with(answer.text, field_in(address)))
            answer = self.jury.post(f"/admin/{address}", posted(typed | asking | AGREEING))
        assert answer.status_code < 500 or self.lost_files
        said = take_messages(answer)
        is_saved = answer.status_code == 302 and not any(one.level >= ERROR for one in get_messages(answer.wsgi_request))
        if not is_saved:
            self.note(f"refused with {answer.status_code}: {said} {' '.join(texts(answer, '.errornote, .errorlist, .text-red-600'))}")
        return is_saved

    def change(self, address: str, **typed: object) -> bool:
        """Open a dialog, and send what it shows, except for these fields."""
        form = self.open(address)
        return form is not None and self.send(address, **values_in(form) | typed)

    def grades(self, contest: Contest) -> dict[tuple[str, str], str]:
        """Export the grades, and return each cell by team and letter."""
        answer = self.jury.get(f"/admin/contest/{contest.name}/grades.csv")
        assert answer.status_code == 200
        heading, *rows = csv.reader(io.StringIO(answer.content.decode("utf-8-sig")))
        first, name = heading.index("Group") + 1, heading.index("Last name")
        letters = sorted(contest.problems)
        assert heading[first + len(letters)] == "Total", heading
        return {(row[name], letter): row[first + place] for row in rows for place, letter in enumerate(letters)}

    def red_alerts(self) -> list[str]:
        return [f"{alert.words} {alert.remedy}" for alert in current_alerts() if alert.red]

    def rejudgings_on_hold(self, contest: Contest) -> list[str]:
        """Return the ids of those that wait for the jury's decision."""
        rows = elements(self.jury.get(f"/admin/contest/{contest.name}/rejudgings/"), ".az-rows tr")
        waiting = [row for row in rows if "on hold" in map(text_of, row.select("td"))]
        return [re.search(r"rejudgings/([^/]+)/", row.a["href"])[1] for row in waiting]

    def pass_time(self, span: timedelta) -> None:
        """Move the clock. The runners that run stay in touch, and keep their jobs."""
        running = [runner for runner in self.runners.values() if runner.is_running]
        is_due = self.now + span - self.heard_at >= HEARTBEAT
        for runner in running:
            if is_due and runner.lease:
                runner.show_life(span.total_seconds())
        self.clock.forward(seconds=span.total_seconds())
        self.now += span
        if is_due:
            self.heard_at = self.now
            for runner in running:
                runner.show_life(0)

    def sweep(self, *slower_paces: Every) -> None:
        """Do the server's periodic work, and learn what it has decided."""
        # As in a server, a step is left out while its queries still find nothing.
        runs = run_periodic(Every.SWEEP, may_wait=True, perform=IdleSteps().work)
        for pace in slower_paces:
            runs += run_periodic(pace, may_wait=True)
        errors = [run.error for run in runs if run.error]
        if errors and not self.lost_files:
            raise errors[0]
        if waiting_tasks():
            run_tasks()
        self.read_versions()
        for job in Job.objects.filter(id__in=self.unreported, state=JobState.FAILED).values_list("id", flat=True):
            self._note_given_up(self.unreported.pop(str(job)))
        for problem in self.problems:
            if problem.basis.seconds is None:
                self.read_limit(problem)

    def read_limit(self, problem: Problem) -> None:
        """Take a time limit that Assize has measured from the dialog that shows it."""
        shown = values_in(self.open(f"contests/assignment/{problem.id}/adjust/"))["seconds"]
        problem.own_seconds = float(shown) if shown else None

    def _note_given_up(self, lease: Lease) -> None:
        self.note(f"{lease.judging.program!r} of {lease.owner} was given up")
        self.tally["jobs given up"] += 1
        if lease.owner in self.sent:
            _, submission = self.sent[lease.owner]
            submission.was_given_up = True
        else:
            self.trials.given_up.append(lease.judging)

    def claim(self, runner: Runner) -> bool:
        """Let a runner take a job unless it has one. Return True if it got one."""
        if not runner.is_running or runner.lease or not runner.claim():
            return False
        lease = runner.lease
        if lease is None:
            self.note(f"{runner.name} misses a package")
            return True
        self.unreported[lease.job["jobId"]] = lease
        if lease.owner in self.sent:
            problem, _ = self.sent[lease.owner]
            self.read_versions()
            language, version = lease.judging.language, lease.judging.version
            self.expect(ONE_VERSION, problem.contest.versions.get(language) == version, f"{runner.name} has {language} {version}.")
            objections = [*sorted(self.trials.doubts(problem)), *(f"untried: {one}" for one in self.missing_trials(problem))]
            self.objections[lease.job["leaseToken"]] = "; ".join(objections)
        return True

    def report(self, runner: Runner) -> None:
        lease = runner.lease
        if not runner.report():
            return
        judging = lease.judging
        self.unreported.pop(lease.job["jobId"], None)
        self.note(f"{runner.name}: {judging.program!r} of {lease.owner} in {judging.language} on {judging.basis}: {judging.verdict}")
        if lease.owner not in self.sent:
            self.trials.judged.append(judging)
            # Only the sweep reads a trial's verdict, a few seconds later.
            self.sweep()
            return

        problem, submission = self.sent[lease.owner]
        objections = self.objections[lease.job["leaseToken"]]
        if objections and not problem.has_verdict:
            self.early_verdicts.append(f"Problem {problem} judged {lease.owner} despite this: {objections}.")
        submission.judgings.append(judging)
        problem.contest.fixed.setdefault(judging.language, judging.version)
        self.tally["verdicts of teams"] += 1

    def work(self, most_jobs: int | None) -> None:
        """Let the runners judge so many jobs, or else until they and the sweep find nothing to do."""
        jobs = idle_sweeps = 0
        for _ in range(MOST_ROUNDS):
            jobs_before = jobs
            for runner in self.runners.values():
                if self.claim(runner) or runner.lease:
                    jobs += 1
                if runner.lease:
                    self.report(runner)
                if jobs == most_jobs:
                    return
            if jobs > jobs_before:
                idle_sweeps = 0
                continue
            if idle_sweeps == IDLE_SWEEPS:
                return
            self.sweep()
            idle_sweeps += 1
        raise AssertionError("The runners get jobs without an end.")

    def restore_files(self) -> None:
        for path, content in self.lost_files.items():
            path.write_bytes(content)
        self.lost_files.clear()
