"""Give each job to its kind, inside the protections that all kinds share."""

import logging
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from runners.agent import VERSION
from runners.agent.client.claim import Claim
from runners.agent.client.finished import Finished, failed, failed_with, unjudgeable
from runners.agent.engines.table import ENGINES
from runners.agent.errors import AgentError, InfrastructureFailure, OutOfRoom, Unjudgeable
from runners.agent.jobs.generate.kind import GeneratingKind
from runners.agent.jobs.kind import HeldJob, JobKind
from runners.agent.jobs.team_run.kind import TeamRunKind
from runners.agent.jobs.verdict import VerdictKind
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.agent.programs.executor import Executor
from runners.agent.programs.manifest import Damaged
from runners.agent.programs.tools import Tools
from runners.agent.rules.installations import Installations
from runners.agent.rules.language_table import find_language
from runners.agent.rules.language_versions import leading_language, toolchain_key
from runners.agent.rules.languages import Language
from runners.agent.running import RUN_TYPE
from runners.agent.sandbox import Cancelled

log = logging.getLogger(__name__)
BUILT_IN: Mapping[str, JobKind] = {
    **dict.fromkeys(ENGINES, VerdictKind()),
    GENERATING_TYPE: GeneratingKind(),
    RUN_TYPE: TeamRunKind(),
}


@dataclass(frozen=True, slots=True)
class JobKinds:
    """The runner registers with the keys of `by_type`."""

    tools: Tools
    by_type: Mapping[str, JobKind] = field(default_factory=lambda: BUILT_IN)

    def __iter__(self) -> Iterator[JobKind]:
        return iter(dict.fromkeys(self.by_type.values()))

    def prove_machine(self) -> None:
        """Raises Unavailable."""
        for kind in self:
            if kind.is_of_machine:
                kind.prove()

    def do(self, job: HeldJob, cancelled: Cancelled) -> Finished:
        """Return the job's report, or that of its failure. Raises Interrupted when told to stop."""
        claim = job.claim
        chosen = self.tools.installations.for_job(claim.language_versions)
        executor = Executor(replace(self.tools, installations=chosen), cancelled)
        try:
            with self.tools.places.job():
                report = {**self._report(job, executor), "runnerVersion": VERSION}
            language = _language_of(claim, report)
            compiler = chosen.of(language).compiler if language else ""
            if compiler:
                report["compiler"] = compiler
            return Finished(claim.job_id, claim.lease_token, report, job.attachments)
        except Unjudgeable as failure:
            finished = unjudgeable(claim, failure)
        except OutOfRoom as failure:
            return replace(failed(claim, str(failure)), out_of_room=failure)
        except InfrastructureFailure as failure:
            finished = failed_with(claim, failure)
        except AgentError:
            raise
        except Exception as error:
            # A fault of ours or of the machine must reach the queue, and not end the runner.
            log.exception("job %s could not be judged", claim.job_id)
            finished = failed_with(claim, _unexpected(error))
        finally:
            self.tools.sandbox.discard_prepared()
        # A broken compiler may have built the jury's programs, which would fail every attempt.
        self.tools.cache.remove(executor.entries)
        attached = (job.attachments, finished.attachments)
        logs = [files["log"] for files in attached if "log" in files]
        if logs:
            # The job and its failure can have the same log.
            joined = b"\n".join(dict.fromkeys(logs))
            finished = replace(finished, attachments={"log": joined})
        return replace(finished, suspects=frozenset(executor.used), installations=chosen)

    def _report(self, job: HeldJob, executor: Executor) -> dict[str, Any]:
        kind = self.by_type.get(job.claim.problem_type)
        if kind is None:
            raise InfrastructureFailure(f"this runner does not judge {job.claim.problem_type!r}")
        _require_toolchain(job.claim, executor.tools.installations)
        if kind.begins_at_once:
            job.began()
        try:
            report = kind.do(job, executor)
        except Damaged:
            # The cache has mended itself by now.
            job.attachments.clear()
            executor.repeat.allow()
            report = kind.do(job, executor)
        executor.rule_out_machine()
        return report


def _require_toolchain(claim: Claim, installations: Installations) -> None:
    """A toolchain can be withdrawn while a claim is under way. No other compiler may stand in for it."""
    language = find_language(claim.named_language)
    wanted = claim.language_versions.get(leading_language(language.id), "") if language else ""
    if language and toolchain_key(wanted) and installations.of(language).version != wanted:
        raise InfrastructureFailure(f"this runner has no toolchain {toolchain_key(wanted)} any more")


def _language_of(claim: Claim, report: Mapping[str, Any]) -> Language | None:
    """Return the language in which the submission was judged. The report knows it if that is not the claim's."""
    props = report.get("props")
    named = props.get("language") if isinstance(props, Mapping) else None
    return find_language(str(named)) or find_language(claim.named_language)


def _unexpected(error: Exception) -> InfrastructureFailure:
    """An error's text can name a team's file. The system's own words, such as those for a full disk, cannot."""
    sentence = f"the runner failed: {type(error).__name__}"
    if isinstance(error, OSError) and error.strerror:
        return InfrastructureFailure(f"{sentence}: {error.strerror}", quote=f": {error.filename or ''}")
    return InfrastructureFailure(sentence, quote=f": {error}")
