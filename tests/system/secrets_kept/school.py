"""Three classes on the site, the steps that change them, and the checks against the model after each step."""

import json
from collections import Counter, defaultdict
from collections.abc import Callable
from datetime import datetime, timedelta

from config.shared.confirmation import Unconfirmed
from contests.accounts import admission
from contests.changes.effects import sentences_of
from contests.changes.path import make_change
from contests.demo.packages import package
from contests.errors import SentOutside
from contests.models import AllowedTwin, Assignment, ContestOptions, Participant
from contests.pools.routing import assign
from contests.problems import sharing
from contests.schedule.store import start_window
from contests.site.viewer import viewer_as
from contests.situations import missed, stopped_teams
from contests.situations.settled import Cause, settlement_of
from contests.standings.timetable import Window
from contests.submissions.submit import submit
from contests.submissions.team_report import report_of
from contests.visibility.secrecy import OwnSubmissions
from judging import queue
from judging.queue import Report, SourceFile
from judging.transactions import joint_transaction
from tests import factories
from tests.support.pages.site import with_statements
from tests.support.scenes.parts import give_extra_time, save_part
from tests.system.secrets_kept.model import HOUR, Cell, Contest, Model

MINUTE = timedelta(minutes=1)
TICK = timedelta(seconds=1)
CLASSES = {"Algebra": (2, 5, None), "Biology": (4, 8, None), "Chemistry": (3, 7, 60)}
"""The hours until the start and the deadline, and the minutes of a personal window."""
PUPILS = ("Otters", "Ravens")
PROBLEMS = ("A", "B")
SECRET_TESTS = (2, 3)


class School:
    def __init__(self, clock) -> None:
        self.clock = clock
        self.model = Model(clock.now(), {})
        self.tally: Counter[str] = Counter()
        self.accounts = {name: factories.UserFactory() for name in PUPILS}
        self.library = {letter: factories.ProblemFactory(organization=None) for letter in PROBLEMS}
        for letter, problem in self.library.items():
            content = with_statements(package("A"), {"statement.en.md": letter.encode()})
            factories.ProblemVersionFactory(problem=problem, package=factories.package(content))
        self.parts = {name: self._make_class(name, *times) for name, times in CLASSES.items()}
        self.teams: dict[tuple[str, str], Participant] = {}
        self.sent: dict[Cell, list] = defaultdict(list)
        self.collectors: set[Cell] = set()
        self._check()

    def _make_class(self, name: str, start: int, end: int, minutes: int | None):
        contest = factories.ActivityFactory(organization=None, title=name, scoring="best")
        ContestOptions.objects.create(activity=contest, kind="class", feedback="failed test", practice_after_end=True)
        part = factories.RoundFactory(activity=contest)
        self.model.contests[name] = Contest(self._in(start), self._in(end), minutes and minutes * MINUTE)
        self._save_times(part, self.model.contests[name])
        return part

    def _in(self, hours: int) -> datetime:
        return self.model.now.replace(second=0) + hours * HOUR

    def _save_times(self, part, times: Contest) -> None:
        save_part(part, title="Week", period=Window(times.start, times.end), minutes=times.window and times.window // MINUTE)

    def _assignment(self, name: str, letter: str) -> Assignment:
        return Assignment.objects.get(round=self.parts[name], slug=letter)

    def _pass(self, span: timedelta) -> None:
        self.clock.forward(seconds=span.total_seconds())
        self.model.now += span

    # The steps. One that does not fit the present state does nothing.

    def join(self, name: str, pupil: str) -> None:
        if pupil in self.model.contests[name].pupils:
            return
        with joint_transaction():
            self.teams[name, pupil] = admission.place(self.parts[name].activity, self.accounts[pupil], name=pupil)
        self.model.contests[name].pupils.add(pupil)
        self._check(has_joined=True)

    def add(self, name: str, letter: str, way: str) -> None:
        def write() -> None:
            problem = assign(self.parts[name], self.library[letter], slug=letter)
            if way == "copied":
                sharing.unshare(problem)

        if letter not in self.model.contests[name].problems:
            self._change(name, write, lambda contest: contest.problems.add(letter))

    def move(self, name: str, start: int | None, end: int) -> None:
        """Set the times to so many hours from now. None keeps the start."""
        old = self.model.contests[name]
        new = Contest(old.start if start is None or old.started else self._in(start), self._in(end), old.window)
        if new.start < new.end and all(started < new.end for started in old.started.values()):
            self._change(name, lambda: self._save_times(self.parts[name], new), lambda one: vars(one).update(start=new.start, end=new.end))

    def extend(self, name: str, pupil: str, hours: int) -> None:
        def write() -> None:
            give_extra_time(self.teams[name, pupil], minutes=extra // MINUTE, part=self.parts[name])

        if (name, pupil) in self.teams:
            extra = self.model.contests[name].extra.get(pupil, timedelta()) + hours * HOUR
            self._change(name, write, lambda contest: contest.extra.update({pupil: extra}))

    def start(self, name: str, pupil: str) -> None:
        contest, now = self.model.contests[name], self.model.now
        if contest.window and pupil in contest.pupils - contest.started.keys() and contest.start <= now < contest.deadline(pupil):
            start_window(self.teams[name, pupil], position=self.parts[name].position)
            contest.started[pupil] = now
            self._check()

    def allow(self) -> None:
        for cell, keeper in sorted(self.model.losses())[:1]:
            secret, place = self._assignment(keeper, cell.problem), self.parts[cell.contest].activity
            AllowedTwin.objects.create(secret=secret, activity=place, allowed_at=self.model.now)
            self.model.allowed.add((cell.problem, cell.contest, keeper))
            self._check()

    def answer(self) -> None:
        for cell in sorted(self.model.missed.keys() - self.model.answered)[:1]:
            with joint_transaction():
                missed.let_points_stand(self._assignment(cell.contest, cell.problem), [str(self.teams[cell[:2]].id)])
            self.model.answered.add(cell)
            self._check()

    def fail_tests(self) -> None:
        """A pupil who reads a problem sends programs that fail one secret test after another."""
        for cell in sorted(self.model.readable - self.sent.keys())[:1]:
            for number in SECRET_TESTS:
                self.sent[cell].append(self._fail(cell, number))
                self._pass(TICK)
            self._check()

    def end_and_reopen(self) -> None:
        """The class of a pupil who has failed tests ends, and then she gets more time."""
        for cell in sorted(self.sent)[:1]:
            self.move(cell.contest, None, 0)
            self.extend(cell.contest, cell.pupil, 4)

    def wait(self, edges: int) -> None:
        for _ in range(edges):
            span = self.model.next_edge() - self.model.now
            if span < 100 * HOUR:
                self._pass(span)
                self._check()

    def _fail(self, cell: Cell, number: int):
        file = factories.stored_file(b"print(%d)" % number)
        files = (SourceFile("source", "a.py", file.id, file.sha256),)
        receipt = submit(self.teams[cell[:2]], self._assignment(cell.contest, cell.problem), files=files, props="", key=None)
        box = factories.box()
        job = factories.claimed(box).row
        details = json.dumps({"tests": [{"no": number, "group": "secret", "status": "Wrong answer", "timeMs": 1}]})
        kept = (("details", factories.stored_file(details.encode(), name="details", uploaded_by=box.id).id),)
        queue.report(job.id, Report(verdict="Wrong answer", score=0, max_score=100, files=kept), token=job.token, runner=box.id)
        return receipt.submission

    def _change(self, name: str, write: Callable[[], None], foresee: Callable[[Contest], None]) -> None:
        """Make a change as a dialog does, and check what it has asked."""
        model, contest = self.model, self.model.contests[name]
        lost = model.losses()
        finished = {cell for cell in self.collectors if cell.contest == name and contest.deadline(cell.pupil) <= model.now}
        said = ""
        try:
            make_change([self.parts[name].activity_id], write, confirmed="")
        except SentOutside:
            return
        except Unconfirmed as refusal:
            said = " ".join(sentence for effects in refusal.question.effects for sentence in sentences_of(effects, limit=None))
            make_change([self.parts[name].activity_id], write)
        foresee(contest)
        model.follow()

        assert ("This hides" in said) == bool(model.losses() - lost), said
        self.tally["questions about hiding"] += "This hides" in said
        for cell in finished:
            if model.now < contest.deadline(cell.pupil):
                assert f"{cell.pupil} has already been able to see several secret tests" in said
                self.tally["questions about tests"] += 1
        self._check()

    # The checks.

    def _check(self, *, has_joined: bool = False) -> None:
        self.model.follow(has_joined=has_joined)
        missed.note_all()
        self._check_problems()
        self._check_tests()
        self._check_alerts()
        self._check_grades()
        self._pass(TICK)

    def _check_problems(self) -> None:
        read = {Cell(*place, problem.slug) for place, team in self.teams.items() for problem in viewer_as(team).assignments}
        assert read == self.model.readable
        self.tally["hidden problems"] += len(self.model.opened - read)

    def _check_tests(self) -> None:
        for cell, submissions in self.sent.items():
            own = OwnSubmissions.of(self.teams[cell[:2]])
            reports = [report_of(sent, own.secrecy, has_points=True) for sent in own.some(submissions)]
            if sum(report.allowed.failed_test_data for report in reports) > 1:
                assert self.model.now >= self.model.contests[cell.contest].last_deadline, cell
                self.collectors.add(cell)

    def _check_alerts(self) -> None:
        red = {(one.contest.title, one.button.label) for one in stopped_teams.troubles(None, self.model.now) if one.is_red}
        stopped = {(cell.contest, "Allow it here") for cell, _ in self.model.losses(within=HOUR)}
        early = {(keeper, "Allow it there") for _, keeper in self.model.seen_early()}
        assert red == stopped | early
        self.tally["alerts"] += len(red)

    def _check_grades(self) -> None:
        for name in {cell.contest for cell in self.model.missed}:
            settlement = settlement_of(self.parts[name].activity, now=self.model.now)
            for cell, due_at in self.model.missed.items():
                is_open = cell not in self.model.answered and self.model.contests[name].deadline(cell.pupil) <= due_at
                if cell.contest == name and is_open:
                    lane = str(self._assignment(name, cell.problem).lane_id)
                    assert settlement.of(self.teams[cell[:2]].id).get(lane) is Cause.HIDDEN, cell
                    self.tally["unsettled cells"] += 1
