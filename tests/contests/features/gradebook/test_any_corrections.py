"""Pupils submit, while the teacher corrects tests and limits, and runners stop and fail. No export has a wrong grade."""

import json
import random

from contests import publishing
from contests.models import Override
from judging import queue
from judging.models import Job, Rejudging, Submission, present_version
from judging.queue import Report
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import release, report
from tests.support.scenes.grading import LAYOUTS, Teacher

STEPS = 45
OPEN = ("working", "open")


def points_for(submission, version, config):
    """What a runner gives. It depends on the program, the tests and the time limit alone."""
    limit = json.loads(config or "{}").get("limits")
    return random.Random(f"{submission.number} {version.number} {limit}").choice([0, 0, 40, 100])


class Term:
    def __init__(self, cup, seed):
        self.cup, self.teacher, self.random = cup, Teacher(cup), random.Random(seed)
        self.box = factories.box()
        self.held = []
        self.chosen = set()
        """The pupils whose old verdicts the teacher has let stand."""

    def submit(self):
        self.cup.sent(self.random.choice([self.cup.otters, self.cup.ravens]))

    def claim(self):
        held = queue.claim(self.box.id)
        if isinstance(held, queue.ClaimedJob):
            self.held.append(held)

    def judge(self):
        self.claim()
        if self.held:
            held = self.held.pop(0)
            job = Job.objects.select_related("submission", "version").get(id=held.row.id)
            if job.state == "running":
                points = points_for(job.submission, job.version, held.config)
                report(held, Report(verdict="Accepted" if points == 100 else "Partial", score=points, max_score=100))

    def stop(self):
        if (held := self._still_held()) is not None:
            release(held)

    def fail(self):
        if (held := self._still_held()) is not None:
            report(held, Report(infrastructure_failure=True, unjudgeable=True, failure_reason="Broken."))

    def _still_held(self):
        held = self.held.pop() if self.held else None
        return held if held and Job.objects.filter(id=held.row.id, state="running").exists() else None

    def correct_tests(self):
        self.teacher.correct_tests()
        self.chosen.clear()

    def correct_limit(self):
        before = self.teacher.problem.lane.config
        self.teacher.set_limit(self.random.choice([7, 8]))
        if self.teacher.problem.lane.config != before:
            self.chosen.clear()

    def wait(self):
        self.teacher.wait()

    def apply(self):
        for batch in Rejudging.objects.filter(state="open"):
            self.teacher.answer("apply", batch)

    def discard(self):
        for batch in Rejudging.objects.filter(state__in=OPEN):
            self.teacher.answer("cancel", batch)
            authors = set(batch.items.values_list("submission__author", flat=True))
            self.chosen |= {team.name for team in (self.cup.otters, self.cup.ravens) if team.id in authors}

    def afresh(self):
        problem = self.teacher.problem
        version = present_version(problem)
        expected = {}
        for team in (self.cup.otters, self.cup.ravens):
            points = [points_for(sent, version, problem.lane.config) for sent in Submission.objects.filter(author=team.id)]
            expected[team.name] = str(max(points, default=0))
        return expected

    def check(self):
        """Return whether a cell is empty."""
        exported, expected = self.teacher.points(self.random.choice(list(LAYOUTS))), self.afresh()
        for name in expected.keys() - self.chosen:
            assert exported[name] in ("", expected[name])
        return "" in exported.values()

    def finish(self):
        """Judge everything, and answer every question."""
        for _ in range(4):
            for sent in self.cup.activity.submissions.filter(verdict=None, state="failed"):
                queue.rejudge(sent.id, by="user:1", reason="It was given up.")
            self.wait()
            while self.held or Job.objects.filter(state="queued").exists():
                self.judge()
            self.wait()
            self.apply()


WEIGHTS = {"submit": 4, "claim": 2, "judge": 8, "stop": 1, "fail": 1, "correct_tests": 1, "correct_limit": 1, "wait": 4, "apply": 3}


@first_in_gate("seed", range(1, 7))
def test_each_cell_is_empty_or_what_judging_afresh_would_give(cup, seed):
    term = Term(cup, seed)
    weights = WEIGHTS | {"discard": (seed + 1) % 2}

    for step in term.random.choices(list(weights), list(weights.values()), k=STEPS):
        getattr(term, step)()
        if term.check():
            assert Override.UNJUDGED in publishing.readiness(cup.activity).unfinished
    term.finish()

    assert not term.check()
    assert Override.UNJUDGED not in publishing.readiness(cup.activity).unfinished
    assert Rejudging.objects.exists()
    equal()
