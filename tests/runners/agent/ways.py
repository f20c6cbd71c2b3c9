"""The ways in which the runner starts a program. Each takes the same program and input, and returns a verdict."""

import contextlib
import hashlib
import io
import json
import re
import zipfile
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path

from runners.agent.client.claim import Claim
from runners.agent.jobs.function.kind import Functions
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import BUILT_IN, JobKinds
from runners.agent.packages.icpc.generating_plan import PLAN_FILE, Plan, PlannedProgram, PlannedTest
from runners.agent.programs.places import Places
from runners.agent.programs.tools import Tools
from runners.agent.rules.language_table import known_language
from runners.agent.running import sample_digest
from tests.support.runner.judging import PROJECT, never, packed

MEMORY_MIB, OUTPUT_MIB = 256, 1
ANSWER = "42\n"
MANUAL = (PROJECT / "docs/contest/judge-function.md").read_text()
EXAMPLE = "from runners.judge import Job, Result\n" + re.findall(r"(?s)```python\n(.*?)```", MANUAL)[1]
GENERATING_FAILURES = {
    "of memory": "Memory limit exceeded",
    "needed more than": "Time limit exceeded",
    "wrote more than": "Output limit exceeded",
    "the exit code": "Runtime error",
    "a thread that ended": "Runtime error",
}


@dataclass
class Entry:
    """A program with its input. Packages have a second test, so that two can run at once."""

    tools: Tools
    folder: Path
    language: str
    source: str
    given: str
    seconds: float

    @property
    def name(self):
        return f"Main{known_language(self.language).extensions[0]}"

    def package(self, problem_type):
        if problem_type == "icpc@1":
            files = {
                "problem.yaml": f"name: Ways\nlimits: {{memory: {MEMORY_MIB}, output: {OUTPUT_MIB}}}\n",
                ".timelimit": f"{self.seconds}\n",
            }
            names = ["data/sample/1.in", "data/sample/1.ans", "data/secret/1.in", "data/secret/1.ans"]
        else:
            limits = {"timeMs": int(self.seconds * 1000), "memoryBytes": MEMORY_MIB << 20, "outputBytes": OUTPUT_MIB << 20}
            groups = [{"group": 0, "points": 0, "examples": True}, {"group": 1, "points": 1}]
            files = {"config.yml": json.dumps({"limits": limits, "groups": groups})}
            names = ["tests/0a.in", "tests/0a.out", "tests/1a.in", "tests/1a.out"]
        return files | dict(zip(names, [self.given, ANSWER, "0\n", ANSWER], strict=True))

    def do(self, problem_type, package, *, places=1, kinds=BUILT_IN, **props):
        """Return the job's report, and all its attachments."""
        content = {"package": packed(package), "source": self.source.encode()}
        digest = hashlib.sha256(repr(package).encode()).hexdigest()
        document = {
            "problemType": problem_type,
            "props": {"language": self.language, **props},
            "packageFileId": "package",
            "packageSha256": digest,
            "files": [{"name": "source", "fileName": self.name, "fileId": "source", "sha256": digest}],
        }

        def fetch(file, target):
            target.write_bytes(content[file.file_id])

        sent = {}
        job = HeldJob(Claim("job", "token", 60, document), fetch, sent.__setitem__)
        finished = JobKinds(replace(self.tools, places=Places(places)), kinds).do(job, never)
        return finished.report, sent | finished.attachments


def verdict(problem_type, places, entry):
    report, _ = entry.do(problem_type, entry.package(problem_type), places=places)
    return report.get("verdict") or report["failureReason"]


def team_run(problem_type, entry):
    samples = [{"number": 1, "sha256": sample_digest(entry.given)}]
    report, attachments = entry.do("run@1", entry.package(problem_type), type=problem_type, samples=samples)
    return report.get("failureReason") or json.loads(attachments["output"])["tests"][0]["status"]


def generating(entry):
    """The program is the model solution. The verdict says what was stored, or what the jury is told."""
    solution = PlannedProgram(f"generators/{entry.name}", [entry.language], [])
    test = PlannedTest(1, "", ["data/sample/1.in"], ["data/sample/1.ans"], [], "")
    plan = Plan([test], {}, [], solution, None, [])
    files = {PLAN_FILE: json.dumps(asdict(plan)), solution.source: entry.source}
    report, attachments = entry.do("generate-tests@1", entry.package("icpc@1") | files)
    if reason := report.get("failureReason"):
        headline = reason.splitlines()[0]
        return next((name for words, name in GENERATING_FAILURES.items() if words in headline), reason)
    stored = zipfile.ZipFile(io.BytesIO(attachments["tests-1"])).read("1.ans")
    return "Accepted" if stored.decode() == ANSWER else "Wrong answer"


def function(entry, text=EXAMPLE):
    """The judge is the manual's, with this input and these limits."""
    options = f"stdin={entry.given!r}, seconds={entry.seconds}, output_mib={OUTPUT_MIB}"
    file = entry.folder / "judge.py"
    file.write_text(text.replace(r'stdin="20 22\n"', options))
    with contextlib.closing(Functions({"own@1": f"{file}:judge"}, scratch=entry.folder, seconds=500)) as kind:
        report, _ = entry.do("own@1", {}, kinds={"own@1": kind})
    return report.get("verdict") or report["failureReason"]


WAYS = {
    "icpc, serial": ("icpc@1", partial(verdict, "icpc@1", 1)),
    "icpc, parallel": ("icpc@1", partial(verdict, "icpc@1", 2)),
    "standard-io, serial": ("standard-io@1", partial(verdict, "standard-io@1", 1)),
    "standard-io, parallel": ("standard-io@1", partial(verdict, "standard-io@1", 2)),
    "icpc, a team's run": ("run@1", partial(team_run, "icpc@1")),
    "standard-io, a team's run": ("run@1", partial(team_run, "standard-io@1")),
    "generating": ("generate-tests@1", generating),
    "a function": ("own@1", function),
}
"""Each with the type of its job."""
