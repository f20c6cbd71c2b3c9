"""Two classes and a finished contest that is open for practice. They share problems and pupils."""

from datetime import timedelta

from django.test import Client

from contests.models import Activity, Assignment, ContestOptions, Round
from contests.pools.routing import assign
from contests.schedule.kinds import KINDS
from judging import queue
from judging.models import Job, facts_of
from judging.queue import Report
from tests import factories
from tests.support.harness.holds import leave_out_trials
from tests.support.problems.writing import Form
from tests.system.jury import dialogs

DAY = timedelta(days=1)
RIGHT = "print(input())"
PUPILS = {"Otters": ("7a", "7b"), "Voles": ("7a",), "Ravens": ("7b",), "Newt": ()}
CLASSES = ("7a", "7b")


class School:
    """In 7a, Weeks 1 and 2 are over, but Otters have three more days in Week 1. Week 3 runs, and so does the exam of 7b."""

    def __init__(self, clock) -> None:
        self.clock, self.sent = clock, 0
        self.teacher = factories.logged_in(factories.UserFactory(superuser=True))
        self.teacher.cookies["time_zone"] = "UTC"
        self.contests = {slug: self._contest(slug, title) for slug, title in {"7a": "Class 7a", "7b": "Class 7b", "cup": "Cup"}.items()}
        self.browsers: dict[str, Client] = {}
        self.teams = {}
        for name, classes in PUPILS.items():
            user = factories.UserFactory(username=name.lower())
            self.browsers[name] = factories.logged_in(user)
            for slug in classes:
                self.teams[name, slug] = factories.ParticipantFactory(activity=self.contests[slug], user=user, name=name)
        self._set_work()
        self._play_two_weeks()

    def _contest(self, slug: str, title: str) -> Activity:
        now = self.clock.now()
        end = now + (DAY if slug == "cup" else 60 * DAY)
        contest = factories.ActivityFactory(
            slug=slug,
            title=title,
            organization=None,
            scoring="best",
            opens_at=now - DAY,
            closes_at=end,
            public=slug == "cup",
        )
        KINDS["class"].create_options(contest)
        for week, days in enumerate((1, 1, 30) if slug == "7a" else (None,), start=1):
            Round.objects.create(activity=contest, position=week, title=f"Week {week}", closes_at=days and now + days * DAY)
        return contest

    def _write(self, slug: str, week: int, title: str, **fields: str) -> Form:
        return Form(self.teacher, f"/admin/contest/{slug}/problems/write").fill(title=title, part=str(self.week(slug, week).id), **fields)

    def _set_work(self) -> None:
        for slug, title in (("7a", "Echo"), ("cup", "Yak")):
            form = self._write(slug, 1, title, solution=f"{RIGHT}  # model of {title}", points_rule="tests")
            form.row(1, input="1", output="1")
            form.row(2, input=f"2 {title}", output=f"2 {title}", points="5").row(3, input="3", output="3", points="5").save()
        function = self._write("7a", 3, "Twice", written="function", solution="def twice(n):\n    return 2 * n  # model of Twice")
        function.row(1, input="twice(1)", output="2").row(2, input="twice(2)", output="4").save()
        twice = self.problem("7a", "Twice")
        assign(self.week("7b", 1), twice.problem, slug="A", config=twice.lane.config)
        Assignment.objects.filter(id=self.problem("7a", "Echo").id).update(submission_limit=3)
        ContestOptions.objects.filter(activity__slug="cup").update(practice_for_all=True)
        ContestOptions.objects.filter(activity__slug="7b").update(feedback="exam")
        self.judge()

    def _play_two_weeks(self) -> None:
        for name, slug, letter in (("Otters", "7a", "A"), ("Voles", "7a", "B"), ("Ravens", "7b", "A")):
            self.submit(name, slug, letter)
        self.judge()
        extension = f"/admin/contests/participant/{self.teams['Otters', '7a'].id}/extra-time/"
        assert dialogs.send(self.teacher, extension, {"minutes": 3 * 24 * 60, "part": self.week("7a", 1).id}).is_saved
        self.clock.forward(days=1, hours=1)
        self.submit("Voles", "7a", "A")
        copy = self.browsers["Newt"].post("/contests/cup/problems/A/practise").url.split("/")[2]
        self.submit("Newt", copy, "A")
        self.judge()
        self.copy = copy

    def week(self, slug: str, position: int) -> Round:
        return Round.objects.get(activity__slug=slug, position=position)

    def problems(self, slug: str) -> list[Assignment]:
        return list(Assignment.objects.filter(round__activity__slug=slug).select_related("problem").order_by("slug"))

    def problem(self, slug: str, title: str) -> Assignment:
        return next(one for one in self.problems(slug) if one.problem.title == title)

    def submit(self, name: str, slug: str, letter: str):
        """Send a right program in Python that differs from all earlier ones."""
        self.sent += 1
        program = {"problem": letter, "language": "python3", "code": f"{RIGHT}  # {self.sent}", "key": str(self.sent)}
        return self.browsers[name].post(f"/contests/{slug}/submit", program, headers={"X-Requested-With": "fetch"})

    def judge(self) -> None:
        """Give all points to every program that waits."""
        if not Job.objects.filter(state="queued").exists():
            return
        leave_out_trials()
        box = factories.box(problem_types=("icpc@1",))
        while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
            facts = facts_of(Job.objects.get(id=job.row.id).version)
            scores = [subtask["points"] for subtask in facts.subtasks]
            report = Report(verdict="Accepted", score=facts.max_score, max_score=facts.max_score, props=f'{{"groupScores": {scores}}}')
            queue.report(job.row.id, report, token=job.row.token, runner=box.id)
        assert not Job.objects.filter(state="queued").exists(), "Without verdicts there is nothing to reveal."
