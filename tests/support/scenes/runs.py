"""A class whose pupils can run programs, and a runner that takes their runs through the protocol."""

import json
import os
from dataclasses import dataclass
from pathlib import Path

import pytest
from django.test import Client

from config.shared.database import database_now
from contests.models import Activity, Assignment, ContestOptions, Participant
from contests.pools.routing import assign
from runners.agent.client.claim import Claim
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.packages import icpc, standard_io
from runners.agent.programs.cache import Cache
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.running import OUTPUT_ROLE, RAN, RUN_TYPE
from runners.agent.sandbox import BoxSettings, open_box
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory, ParticipantFactory, ProblemFactory, ProblemVersionFactory, RoundFactory, logged_in
from tests.support.harness import needs
from tests.support.jobs.protocol import Api
from tests.support.runner.judging import never, packed

ADD = "print(sum(map(int, input().split())))\n"
SECRET = "987654 1\n"
SUM = {
    "problem.yaml": "problem_format_version: 2025-09\nname: Sum\nlimits: {time_limit: 1}\n",
    "statement/problem.en.txt": "Add two numbers.\n",
    "data/sample/1.in": "1 2\n",
    "data/sample/1.ans": "3\n",
    "data/sample/2.in": "-4 11\n",
    "data/sample/2.ans": "7\n",
    "data/secret/1.in": SECRET,
    "data/secret/1.ans": "987655\n",
}
FETCH = {"X-Requested-With": "fetch"}


def connected(*, types=(icpc.TYPE, standard_io.TYPE, RUN_TYPE), **declared) -> Api:
    """Return the calls of an approved runner that was seen just now."""
    box = factories.box(problem_types=types, **declared)
    Runner.objects.filter(id=box.id).update(last_seen_at=database_now())
    return Api(box)


@dataclass
class Lesson:
    """`browser` is Ada's."""

    contest: Activity
    problem: Assignment
    ada: Participant
    bob: Participant
    browser: Client
    runner: Api

    def add(self, files: dict[str, str], letter: str = "B") -> Assignment:
        return _problem(self.problem.round, files, letter)

    def post(self, code: str = ADD, *, own: str | None = None, by: Client | None = None, headers=FETCH, **fields):
        """Press one of the two buttons."""
        button = {"run": "samples"} if own is None else {"run": "input", "input": own}
        data = {"code": code, "problem": "A", "page": "A", "language": "python3", **button, **fields}
        return (by or self.browser).post("/contests/school/runs", data, headers=headers)

    def start(self, code: str = ADD, **more) -> str:
        """Start a run, and return the address of its result."""
        answer = self.post(code, **more)
        assert answer.status_code == 303, answer.content.decode()
        return answer["Location"].partition("#")[0]

    def read(self, address: str):
        return self.browser.get(address, headers=FETCH)

    def report(self, job: dict, transcript: object) -> None:
        """End a claimed run with this transcript."""
        content = transcript if isinstance(transcript, bytes) else json.dumps(transcript).encode()
        file = self.runner.upload(content).json()["id"]
        assert self.runner.about(job, "files", fileId=file, name=OUTPUT_ROLE).status_code < 300
        assert self.runner.about(job, "report", verdict=RAN).status_code == 200

    def finish(self, output: str = "3\n") -> dict:
        """Take the next run, and say that it passed the first sample. Return the job."""
        job = self.runner.claim()
        test = {"sample": 1, "status": "Accepted", "output": {"text": output, "size": len(output)}}
        self.report(job, {"compilation": {"status": "ok"}, "tests": [test]})
        return job

    def work(self, tools: Tools) -> dict:
        """Have the reference runner do the next run. Return its transcript."""

        def fetch(file, target: Path) -> None:
            target.write_bytes(self.runner.get(f"runner/files/{file.file_id}").body)

        job = self.runner.claim()
        finished = JobKinds(tools).do(HeldJob(Claim.read(job, granted_s=60), fetch), never)
        assert finished.report.get("verdict") == RAN, finished
        self.report(job, finished.attachments[OUTPUT_ROLE])
        return json.loads(finished.attachments[OUTPUT_ROLE])


def _problem(part, files: dict[str, str], letter: str) -> Assignment:
    problem = ProblemFactory(problem_type=standard_io.TYPE if "config.yml" in files else icpc.TYPE, title="Sum")
    ProblemVersionFactory(problem=problem, package=factories.package(packed(files)))
    return assign(part, problem, slug=letter)


@pytest.fixture
def lesson(transactional_db) -> Lesson:
    contest = ActivityFactory(slug="school", title="Programming 1", organization=None)
    ContestOptions.objects.create(activity=contest, runs=True)
    problem = _problem(RoundFactory(activity=contest), SUM, "A")
    ada, bob = (ParticipantFactory(activity=contest, user__username=name, name=name.title()) for name in ("ada", "bob"))
    return Lesson(contest, problem, ada, bob, logged_in(ada.user), connected())


@pytest.fixture(scope="session")
def tools(tmp_path_factory) -> Tools:
    needs.sandbox()
    folder = tmp_path_factory.mktemp("runs")
    box = open_box(BoxSettings(folder / "scratch", f"r{os.getpid()}"))
    return Tools(box, find_installations(languages()), Cache(folder / "cache").open())
