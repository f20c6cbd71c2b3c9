"""Jobs for a runner, without a server."""

import hashlib
from dataclasses import dataclass, field

from runners.agent.client.claim import Claim
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.packages import icpc, standard_io
from runners.agent.programs.tools import Tools
from tests.support.harness import needs
from tests.support.runner.judging import never, packed

FILE_NAMES = {"java": "Main.java"}


def number_problem(*, memory_mib=256, time_s=1, answer=None):
    """Print the number: the sample 1, and the secret tests 7 and 8. With an answer, there is one test."""
    files = {
        "problem.yaml": f"name: Number\nlimits: {{memory: {memory_mib}, output: 16}}\n",
        ".timelimit": f"{time_s}\n",
    }
    if answer is not None:
        return files | {"data/secret/1.in": "1\n", "data/secret/1.ans": answer}
    for name, number in {"sample/1": 1, "secret/1": 7, "secret/2": 8}.items():
        files |= {f"data/{name}.in": f"{number}\n", f"data/{name}.ans": f"{number}\n"}
    return files


@dataclass
class Jobs:
    """Gives jobs to a runner, and notes what it fetched and told."""

    tools: Tools
    fetched: list[str] = field(default_factory=list)
    told: list[str] = field(default_factory=list)

    def report(self, package, source, language="python3", *, pause=lambda: None, props=None, versions=None):
        needs.languages(language)
        extension = self.tools.installations.languages[language].extensions[0]
        content = {"package": packed(package), "source": source.encode()}
        # A ZIP holds the time at which it was made.
        digest = hashlib.sha256(repr(package).encode()).hexdigest()
        name = FILE_NAMES.get(language, f"main{extension}")
        document = {
            "problemType": standard_io.TYPE if "config.yml" in package else icpc.TYPE,
            "problemVersionId": digest[:8],
            "props": {"language": language, **(props or {})},
            "languageVersions": versions,
            "packageFileId": "package",
            "packageSha256": digest,
            "files": [{"name": "source", "fileName": name, "fileId": "source", "sha256": digest}],
        }

        def fetch(file, target):
            self.fetched.append(file.role)
            target.write_bytes(content[file.file_id])

        def on_test(judged):
            self.told.append(judged.status)

        self.told.clear()
        claim = Claim("job", "token", 60, document)
        self.finished = JobKinds(self.tools).do(HeldJob(claim, fetch, on_test=on_test, pause=pause), never)
        return self.finished.report

    def verdict(self, *job, **how):
        """Return the verdict, or why there is none."""
        report = self.report(*job, **how)
        return report.get("verdict") or report["failureReason"]

    @property
    def log(self):
        return self.finished.attachments["log"].decode()
