"""A contest to which random things happen: everything that can change a ranking."""

import json
from contextlib import suppress
from datetime import timedelta

from config.shared.database import database_now
from contests.models import (
    Activity,
    Assignment,
    Disqualification,
    Interruption,
    ManualGrade,
    ManualVerdict,
    Participant,
    PersonalTime,
    WindowLength,
)
from contests.pools.routing import assign
from contests.standings.compute import MINUTE, Scoring
from contests.submissions.erase import erase_participant
from judging import queue, rejudging
from judging.errors import Refusal
from judging.models import Job, Submission
from judging.queue import exclude
from tests import factories

SIGNED = {"by": "user:1", "reason": "The jury decided so."}
WEIGHTS = {
    "send": 14, "judge": 5, "exclude": 2, "withdraw": 1, "void": 1, "hold": 2, "apply": 3, "by_hand": 3, "disqualify": 2, "join": 1,
    "erase": 0.5, "change_team": 3, "personal_time": 4, "window": 0.5, "change_rules": 1, "interrupt": 0.5, "change_problems": 1,
    "grade": 4,
}  # fmt: skip


class ChangingContest:
    def __init__(self, random, scoring):
        self.random, self.start = random, database_now() - timedelta(hours=3)
        self.activity = factories.ActivityFactory(opens_at=self.start, closes_at=self.start + 100 * MINUTE, scoring=scoring)
        self.round, self.problem = factories.RoundFactory(activity=self.activity), factories.work().problem
        self.tasks = [assign(self.round, self.problem, slug=letter) for letter in "AB"]
        self.box, self.teams, self.sent, self.held = factories.box(), [], [], {}
        for step in [self.join] * 4 + [self.send] * 6:
            step()

    def step(self):
        (name,) = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
        with suppress(Refusal):
            getattr(self, name)()
        return name

    def moment(self):
        """Return one of few moments, so that there are ties. Some are outside the contest."""
        return self.start + self.random.randrange(-10, 130, 10) * MINUTE

    def one(self, *choices):
        return self.random.choice(choices)

    def join(self):
        self.teams.append(factories.ParticipantFactory(activity=self.activity, groups=self.one([], ["north"])).id)

    def erase(self):
        erase_participant(self.teams.pop(0), **SIGNED)
        self.join()

    def change_team(self):
        changes = {"ranked": self.one(True, True, False), "groups": self.one([], ["north"]), "penalty_minutes": self.one(0, 20)}
        Participant.objects.filter(id=self.one(*self.teams)).update(affiliation=self.one("", "Aalen", "Bonn"), **changes)

    def send(self):
        facts = {"author": self.one(*self.teams), "arrived_at": self.moment(), "late": self.random.random() < 0.15}
        new = queue.NewSubmission(self.one(*self.tasks).lane_id, self.problem.versions.get().id, (), **facts)
        self.sent.append(queue.submit(new, actor="user:1").submission)
        if self.random.random() < 0.7:
            self.judge()

    def judge(self):
        while isinstance(job := queue.claim(self.box.id), queue.ClaimedJob):
            verdict = self.one("Accepted", "Accepted", "Wrong answer", "Compilation error")
            whole = [1] if job.row.lane == self.tasks[0].lane_id else [20, 40]
            parts = [part if verdict == "Accepted" else self.one(0, part) for part in whole]
            report = queue.Report(verdict=verdict, score=sum(parts), max_score=sum(whole), props=json.dumps({"groupScores": parts}))
            queue.report(job.row.id, report, token=job.row.token, runner=self.box.id)

    def exclude(self):
        out = Submission.objects.filter(deleted_at=None).exclude(excluded_at=None).order_by("number").first()
        if out:
            exclude.include(out.id, **SIGNED)
        exclude.exclude(self.one(*self.sent), **SIGNED)

    def withdraw(self):
        queue.delete_submission(self.one(*self.sent), **SIGNED)

    def void(self):
        queue.void(Job.objects.filter(submission=self.one(*self.sent)).latest("attempt").id, **SIGNED)

    def hold(self):
        wanted = rejudging.Wanted(reason="new tests", aside=True)
        self.held = {rejudging.begin(self.random.sample(self.sent, 3), by="user:1", wanted=wanted): rejudging.apply}
        while queue.work_off():
            pass
        self.judge()

    def apply(self):
        for batch, act in self.held.items():
            act(batch, by="user:1")
            self.held[batch] = rejudging.undo if act is rejudging.apply else rejudging.apply

    def by_hand(self):
        if self.one(True, False):
            ManualVerdict.objects.all().delete()
        verdict, score, subtasks = self.one(("Accepted", 60, []), ("Wrong answer", 20, [20, 0]), ("Wrong answer", 0, []))
        said = {"verdict": verdict, "score": score, "max_score": 60, "subtasks": subtasks, "at": self.start, **SIGNED}
        ManualVerdict.objects.get_or_create(activity=self.activity, submission_id=self.one(*self.sent), defaults=said)

    def grade(self):
        cell = {"team_id": self.one(*self.teams), "assignment": self.one(*self.tasks)}
        if not ManualGrade.objects.filter(**cell).delete()[0]:
            ManualGrade.objects.create(**cell, points=self.one(None, 0, 15, 60), max_score=60, at=self.moment(), by="user:1")

    def disqualify(self):
        if not Disqualification.objects.all().delete()[0]:
            Disqualification.objects.create(team_id=self.one(*self.teams), at=self.start, **SIGNED)

    def personal_time(self):
        times = {"started_at": self.start + self.one(0, 10, 30) * MINUTE, "extra_minutes": self.one(0, 15, 30)}
        PersonalTime.objects.filter(team=self.one(*self.teams)).delete()
        PersonalTime.objects.update_or_create(activity=self.activity, team_id=self.one(*self.teams), round=self.round, defaults=times)

    def window(self):
        if not WindowLength.objects.all().delete()[0]:
            WindowLength.objects.create(activity=self.activity, round=self.round, minutes=60)

    def change_rules(self):
        earlier = {"opens_at": self.start - self.one(0, 15) * MINUTE}
        Activity.objects.update(**self.one(earlier, {"scoring": self.one(*Scoring)}, {"compile_errors_cost": True}, {"penalty_minutes": 7}))

    def interrupt(self):
        if not Interruption.objects.all().delete()[0]:
            Interruption.objects.create(activity=self.activity, starts_at=self.start + 15 * MINUTE, ends_at=self.start + 35 * MINUTE)

    def change_problems(self):
        Assignment.objects.filter(id=self.one(*self.tasks).id).update(points=self.one(50, 500))
        if len(self.tasks) == 2:
            self.tasks.append(assign(self.round, self.problem, slug="C"))
