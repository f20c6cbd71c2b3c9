"""Drop a problem, and let a runner with both Pythons judge whatever waits, by the seconds that a test gives for each program."""

import json

from config.shared.database import database_now
from contests.models import Assignment
from contests.problems import trials
from judging import queue
from judging.models import Job, VerificationItem
from judging.queue.attach import attach_stored
from runners.agent.rules.details import details
from runners.agent.rules.judgement import Judged, Judgement, RunLimits, Test
from runners.agent.rules.verdicts import Verdict
from runners.models import Runner
from tests import factories
from tests.support.problems.dropping import drop, problem

NEW_FORMAT = "problem_format_version: 2025-09\n"
REST = {
    "statement/problem.en.md": "Add.",
    "data/secret/1.in": "2 5\n",
    "data/secret/1.ans": "7\n",
    "data/secret/2.in": "4 5\n",
    "data/secret/2.ans": "9\n",
}
TESTS = ("sample/1", "secret/1")


class Bench:
    def __init__(self, cup, client):
        self.cup, self.client = cup, client
        self.box = factories.box(problem_types=["icpc@1"])
        languages = ["c", "pypy3", "python3"]
        Runner.objects.filter(id=self.box.id).update(
            languages=languages, machine=json.dumps({"languages": languages}), last_seen_at=database_now()
        )

    def add(self, solutions, settings="limits: {time_limit: 2}", *, name="oak"):
        """Drop a problem with these files in `submissions/`, and begin its trial."""
        files = problem(name, NEW_FORMAT + settings) | {f"submissions/{path}": text for path, text in solutions.items()}
        drop(self.client, self.cup.activity, **{name: files | REST})
        assignment = Assignment.objects.get(problem__title=name)
        trials.prove(assignment, by="system")
        queue.sweep()
        return assignment

    def next_item(self):
        """Claim a job, and return it with its solution."""
        claimed = queue.claim(self.box.id)
        if not isinstance(claimed, queue.ClaimedJob):
            return None, None
        return claimed, VerificationItem.objects.filter(job=claimed.row.id).first()

    def judge(self, claimed, *seconds, is_wrong=False):
        """Report these times of the two tests, under the job's own limit."""
        config = json.loads(Job.objects.get(id=claimed.row.id).lane.config or "{}")
        limit_ms = config.get("limits", {}).get("timeMs", 2000)
        tests = []
        for number, (name, time) in enumerate(zip(TESTS, seconds, strict=True), 1):
            verdict = Verdict.WRONG_ANSWER if is_wrong else Verdict.ACCEPTED
            if time * 1000 > limit_ms:
                verdict = Verdict.TIME_LIMIT
            tests.append(Judged(Test(number, name, "", None, None), verdict, time_ms=min(round(time * 1000), limit_ms)))
        whole = next((one.verdict for one in tests if one.verdict != Verdict.ACCEPTED), Verdict.ACCEPTED)
        told = details(Judgement("icpc@1", whole, 1, RunLimits(1, 1), tests=tuple(tests), test_scores=dict.fromkeys((1, 2), (0, 0))))
        uploads = [("details", factories.stored_file(json.dumps(told).encode()))]
        attach_stored(claimed.row.id, uploads, token=claimed.row.token, runner=self.box.id)
        self.report(claimed, queue.Report(verdict=str(whole), props=json.dumps({"timeMs": max(one.time_ms for one in tests)})))

    def report(self, claimed, report):
        queue.report(claimed.row.id, report, token=claimed.row.token, runner=self.box.id)

    def work(self, times=None):
        """Judge until nothing waits. `times` has the secret test's seconds by a solution's name, or by its name and language."""
        times = times or {}
        for _ in range(6):
            while (pair := self.next_item())[0]:
                claimed, item = pair
                name, language = (item.name, item.language) if item else ("", "")
                seconds = times.get((name, language), times.get(name, 0.003))
                self.judge(claimed, 0.003, seconds, is_wrong=name.startswith("wrong_answer"))
            queue.sweep()
