"""A workload as a runner's job, so that reading and checking the cached package are measured too."""

import hashlib
import shutil
from pathlib import Path

from runners.agent.client.claim import Claim, File
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.jobs.verdict import prepare
from runners.agent.packages.icpc import TYPE
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from tests.benchmarks.workloads import Workload


class Job:
    """The workload's right submission, and its package in a folder."""

    def __init__(self, tools: Tools, work: Workload, package: Path, file_name: str) -> None:
        self._tools = tools
        self._work = work
        self._package = package
        digest = hashlib.sha256(work.name.encode()).hexdigest()
        document = {
            "problemType": TYPE,
            "props": {"language": work.language},
            "packageFileId": "package",
            "packageSha256": digest,
            "files": [{"name": "source", "fileName": file_name, "fileId": "source", "sha256": digest}],
        }
        self._claim = Claim("job", "token", 60, document)

    def prepare(self) -> None:
        """Bring the package into the cache, and build its programs."""
        prepare(TYPE, self._claim.package, self._fetch, Executor(self._tools, bool))

    def judge(self) -> None:
        """Raises RuntimeError unless the submission is accepted."""
        report = JobKinds(self._tools).do(HeldJob(self._claim, self._fetch), bool).report
        if report.get("verdict") != "Accepted":
            raise RuntimeError(f"{self._work.name}: {report}")

    def _fetch(self, file: File, target: Path) -> None:
        if file.role == "source":
            target.write_text(self._work.source)
        else:
            shutil.move(shutil.make_archive(str(self._package), "zip", self._package), target)
