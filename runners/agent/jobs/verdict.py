"""Judge a submission by its package."""

import contextlib
import json
import math
import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from runners.agent.client.claim import Claim, File
from runners.agent.engines.checker_trial import Findings
from runners.agent.engines.evidence import Evidence
from runners.agent.engines.table import ENGINES
from runners.agent.jobs.files import cached_package, in_memory, opened
from runners.agent.jobs.kind import Fetch, HeldJob, JobKind, may_try_both_pythons
from runners.agent.packages.examples import thoroughly
from runners.agent.packages.expected import CHECKER_TRIAL, TIMED_TESTS, Demand
from runners.agent.programs.executor import Executor
from runners.agent.rules.details import compilation, details, log
from runners.agent.rules.inferred_limit import misses_timed_tests
from runners.agent.rules.judgement import Judged, Judgement
from runners.agent.rules.pythons import in_either_python
from runners.agent.rules.verdicts import Verdict
from runners.agent.text import printable

PROPS_LOG_CHARACTERS = 16 << 10
"""The whole document may have 256 KiB of JSON, in which one character can take six bytes."""


class VerdictKind(JobKind):
    def do(self, job: HeldJob, executor: Executor) -> dict[str, Any]:
        problem_type, config = job.claim.problem_type, job.claim.opaque("config")
        promise = _promise(job)
        # The server's forecast rests on the jury's solutions, which are among the jobs that give way.
        executor.is_timed = job.claim.gives_way
        tries_both = may_try_both_pythons(job, executor)
        evidence: dict[str, Evidence] = {}

        def progress(done: int, total: int) -> None:
            job.progress(done, total)
            if done < total:
                with executor.aside.running():
                    job.pause()

        def on_test(judged: Judged) -> None:
            # Nobody may hear a result that came from damaged data.
            manifest.check_files(judged.test.data)
            # The result of the other Python may replace this one.
            if not tries_both:
                job.on_test(judged)

        def judge(language: str) -> Judgement:
            engine = ENGINES[problem_type](executor, progress, on_test)
            evidence[language] = engine.evidence
            sent = replace(submission, language=language)
            executor.repeat.allow()
            judgement = engine.judge(package, config, sent)
            if not _needs_all_tests(promise, judgement):
                return judgement
            engine.evidence.forget()
            executor.repeat.allow()
            executor.is_timed = False
            with executor.aside.running():
                return engine.judge(package, thoroughly(problem_type, config), sent)

        with contextlib.ExitStack() as stack:
            with executor.aside.running():
                files = opened(problem_type, job, executor.tools.cache)
                package, manifest, submission = stack.enter_context(files)
            if promise.get(CHECKER_TRIAL):
                findings = ENGINES[problem_type](executor).try_checker(package, config)
                manifest.check()
                return _report_of_checker(problem_type, findings)
            judgement = in_either_python(judge) if tries_both else judge(submission.language)

        # A broken interpreter can also make the checker refuse every output.
        verdicts = {test.verdict for test in judgement.tests} - {None}
        if Verdict.RUNTIME_ERROR in verdicts or verdicts == {Verdict.WRONG_ANSWER}:
            executor.suspect_machine()
        counted = evidence[judgement.language or submission.language]
        job.attachments |= attachments_of(judgement, package.notes) | counted.attachments()
        report = report_of(job.claim, judgement, isolated=executor.tools.sandbox.isolated)
        if job.claim.gives_way:
            report["props"]["asideMs"] = round(1000 * executor.aside.seconds)
        return report


def prepare(problem_type: str, file: File, fetch: Fetch, executor: Executor) -> None:
    """Have a package and its programs ready for its first job. Raises as a job does."""
    try:
        with cached_package(problem_type, file, fetch, executor.tools.cache) as (package, _):
            ENGINES[problem_type](executor).prepare(package)
    finally:
        executor.tools.sandbox.discard_prepared()


def _promise(job: HeldJob) -> dict[str, Any]:
    """Return what the jury expects of the job. It is empty for a participant's submission."""
    if job.claim.promise is None:
        return {}
    with in_memory(job.claim.promise, job.fetch) as blob:
        return dict(json.loads(blob.read()))


def _needs_all_tests(promise: dict[str, Any], judgement: Judgement) -> bool:
    """Return True if tests that were not run can decide whether the jury's promise is kept, or which time limit is inferred."""
    is_open = any(Demand.read(one).is_open(judgement) for one in promise.get("demands", ()))
    timed_tests = [re.compile(names) for names in promise.get(TIMED_TESTS, ())]
    return is_open or misses_timed_tests(timed_tests, judgement)


def _report_of_checker(problem_type: str, findings: Findings) -> dict[str, Any]:
    """The verdict is that of the jury's own answers."""
    is_sound = findings.tests and findings.accepts_answers
    return {
        "verdict": str(Verdict.ACCEPTED if is_sound else Verdict.WRONG_ANSWER),
        "props": {"type": problem_type, CHECKER_TRIAL: findings.document()},
    }


def attachments_of(judgement: Judgement, notes: tuple[str, ...]) -> dict[str, bytes]:
    return {
        "log": printable(log(judgement, notes), 1 << 20).encode(),
        "details": json.dumps(details(judgement), ensure_ascii=False).encode(),
    }


def report_of(claim: Claim, judgement: Judgement, *, isolated: bool) -> dict[str, Any]:
    report: dict[str, Any] = {
        "verdict": str(judgement.verdict),
        "score": judgement.score,
        "props": props(claim, judgement),
    }
    if math.isfinite(judgement.max_score):
        report["maxScore"] = judgement.max_score
    if not isolated:
        report["extra"] = {"isolated": False}
    return report


def props(claim: Claim, judgement: Judgement) -> Mapping[str, Any]:
    """For the participant: the costliest test, the first one that failed, the points of each group, and what the compiler said."""
    document: dict[str, Any] = {
        "type": judgement.problem_type,
        "language": judgement.language or claim.language,
        "timeMs": max((one.time_ms for one in judgement.tests), default=0),
        "compilation": compilation(judgement, log_characters=PROPS_LOG_CHARACTERS),
        "tests": len(judgement.tests),
        "groupScores": [group.score for group in judgement.groups],
    }
    failed_test = next((place for place, one in enumerate(judgement.tests, start=1) if one.failed), None)
    if failed_test is not None:
        document["failedTest"] = failed_test
    memory = [one.memory_bytes for one in judgement.tests if one.memory_bytes is not None]
    if memory:
        document["memoryBytes"] = max(memory)
    if judgement.reason:
        document["reason"] = judgement.reason
    return document
