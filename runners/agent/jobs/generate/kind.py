"""The job that generates a package's tests, and attaches them as they are made."""

from typing import Any

from runners.agent.errors import InfrastructureFailure
from runners.agent.jobs.files import cached_package
from runners.agent.jobs.generate.result import zipped_in_parts
from runners.agent.jobs.generate.tests import generate_tests
from runners.agent.jobs.kind import HeldJob, JobKind
from runners.agent.packages import icpc
from runners.agent.packages.icpc.generating_plan import GENERATED
from runners.agent.programs.executor import Executor
from runners.agent.programs.manifest import Damaged


class GeneratingKind(JobKind):
    def do(self, job: HeldJob, executor: Executor) -> dict[str, Any]:
        sent: list[str] = []

        def attach(role: str, content: bytes) -> None:
            sent.append(role)
            job.attach(role, content)

        cached = cached_package(icpc.TYPE, job.claim.package, job.fetch, executor.tools.cache)
        try:
            with zipped_in_parts(attach) as store, cached as (package, manifest):
                manifest.check()
                generate_tests(package.root, executor, store, job.pause, job.progress)
                manifest.check()
        except Damaged as damage:
            if sent:
                # The server has parts of this result, so only a new lease can begin anew.
                raise InfrastructureFailure(str(damage)) from damage
            raise
        return {"verdict": GENERATED}
