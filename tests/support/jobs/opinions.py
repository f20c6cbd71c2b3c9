"""Scripted runners that judge a class's programs, and check each other."""

from dataclasses import dataclass
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from judging import queue
from judging.models import Submission
from runners.models import Runner
from tests import factories
from tests.support.jobs.fleets import register
from tests.support.jobs.protocol import Api

RIGHT, WRONG = "Accepted", "Wrong answer"


def honest(source: str) -> str:
    return RIGHT if "right" in source else WRONG


@dataclass
class Judge:
    """`verdict_for` turns a program's text into its verdict."""

    api: Api
    verdict_for: Any = honest

    @property
    def id(self):
        return self.api.box.id

    def _verdict(self, job, files):
        source = next(file for file in job["files"] if file["name"] == "source")
        answer = self.api.get(f"{files}/{source['fileId']}")
        assert answer.status_code == 200
        return self.verdict_for(answer.body.decode())

    def judge(self, **more):
        job = self.api.claim()
        assert self.api.about(job, "report", verdict=self._verdict(job, "runner/files"), **more).status_code == 200

    def ask(self):
        answer = self.api.post("runner/opinions/ask")
        assert answer.status_code in (200, 204), answer.content
        return answer.json() if answer.status_code == 200 else None

    def answer(self, asked, **more):
        address = f"runner/opinions/{asked['resultId']}"
        opinion = {"submissionId": asked["submissionId"], "timeLimitMs": 1000, **more}
        if "verdict" not in opinion:
            opinion["verdict"] = self._verdict(asked, f"{address}/files")
        return self.api.post(f"{address}/report", opinion)

    def give_opinion(self, **more):
        """Return False if none is wanted."""
        asked = self.ask()
        if asked:
            assert self.answer(asked, **more).status_code == 204
        return asked is not None


class OpinionSite:
    def __init__(self, lesson):
        self.lesson = lesson

    def runner(self, name, verdict_for=honest, **declared):
        key = Ed25519PrivateKey.generate()
        row = Runner.objects.get(id=register(key, name=name, **declared).json()["runnerId"])
        queue.approve(row.id)
        return Judge(Api(factories.Box(row, key, factories.new_token(factories.Box(row, key)))), verdict_for)

    def judged(self, by, source="right", *, problem=None, team=None, **report):
        """Return a new submission of Ada or that team, which this runner has judged."""
        problem = problem or self.lesson.problem
        work = factories.Work(problem.problem, problem.problem.versions.get(), problem.lane)
        source = factories.stored_file(source.encode())
        receipt = factories.submission(work, source=source, author=(team or self.lesson.ada).id, props='{"language":"python3"}')
        by.judge(**report)
        return Submission.objects.get(id=receipt.submission)

    def idle(self, *runners):
        """Let them give opinions in turn, until none is wanted."""
        for _ in range(500):
            if not [runner for runner in runners if runner.give_opinion()]:
                return
        raise AssertionError("They are asked without end.")
