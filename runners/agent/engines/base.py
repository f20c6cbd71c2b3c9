"""The interface of an engine, which judges by the conventions of one package format."""

import abc
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Self

from runners.agent.engines.checker_trial import Findings
from runners.agent.engines.evidence import Evidence
from runners.agent.errors import Interrupted
from runners.agent.programs.compilation import Built
from runners.agent.programs.dialogue import SHORT_SECONDS, Dialogue, Ending, record
from runners.agent.programs.executor import Executor
from runners.agent.rules.judgement import Judged, Judgement, Progress, Submission
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Command


@dataclass(frozen=True, slots=True)
class Engine(abc.ABC):
    """Judges one submission. Its methods raise what the executor raises."""

    executor: Executor
    progress: Progress = field(default=lambda _done, _total: None)
    on_test: Callable[[Judged], None] = field(default=lambda _judged: None)
    evidence: Evidence = field(default_factory=Evidence)

    @abc.abstractmethod
    def judge(self, package: Any, over: Mapping[str, Any], submission: Submission) -> Judgement:
        """`over` is the job's configuration."""

    @abc.abstractmethod
    def prepare(self, package: Any) -> None:
        """Build the jury's programs, which are kept for all submissions."""

    @abc.abstractmethod
    def try_checker(self, package: Any, over: Mapping[str, Any], /) -> Findings:
        """Give the package's checker the answers themselves, and garbled ones."""

    def before_test(self, done: int, total: int) -> None:
        self.progress(done, total)
        if self.executor.must_stop():
            raise Interrupted

    def dialogue_of(self, program: Command, interactor: Command, ending: Ending) -> Dialogue | None:
        """Return the dialogue of a test that has just failed, if the jury will see that test."""
        is_too_long = self.evidence.failed and ending.seconds > SHORT_SECONDS
        if is_too_long or not self.evidence.wants_dialogue:
            return None
        sandbox = self.executor.tools.sandbox
        return record(sandbox, program, interactor, ending, self.executor.must_stop)


JudgeTest = Callable[[Engine, Any], Judged]
"""Judges one test, with that engine's executor and evidence."""


@dataclass(frozen=True, slots=True)
class Compiled:
    """A submission before its tests. Without `judge_test`, its judgement is final."""

    judgement: Judgement
    sources: Submission | None = None
    """The team's files, with the package's files."""

    judge_test: JudgeTest | None = None

    @classmethod
    def refused(cls, judgement: Judgement, reason: str) -> Self:
        return cls(replace(judgement, verdict=Verdict.POLICY_VIOLATION, reason=reason))

    @classmethod
    def of(cls, judgement: Judgement, sources: Submission, built: Built, judge_test: JudgeTest | None = None) -> Self:
        judgement = replace(
            judgement,
            verdict=judgement.verdict if built.program else Verdict.COMPILATION_ERROR,
            compiled=built.program is not None,
            compiler_log=built.log,
            whole_compiler_log=built.whole_log,
        )
        return cls(judgement, sources, judge_test)
