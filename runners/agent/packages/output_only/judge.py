"""Judging answers against one `output-only@1` package."""

import contextlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from runners.agent.errors import Interrupted, Invalid, WrongLanguage
from runners.agent.judging.base import Trial
from runners.agent.judging.checker_trial import Findings, gives_all, try_checker
from runners.agent.judging.compare import compare_tokens
from runners.agent.judging.compilation import Program
from runners.agent.judging.data import open_answer, open_input
from runners.agent.judging.evidence import Excerpt, Written
from runners.agent.judging.judgement import Judged, Judgement, Submission, Test
from runners.agent.judging.scoring import overall, score_group
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages.output_only import LANGUAGE, TYPE
from runners.agent.packages.output_only.answers import Answers, TooLarge, Unreadable, opened
from runners.agent.packages.standard_io.config import Config
from runners.agent.packages.standard_io.judge import jury_program
from runners.agent.packages.standard_io.package import Package
from runners.agent.sandbox.memfd import Blob, holding


@dataclass(frozen=True, slots=True)
class Judge(Trial):
    """Judges answers; only a checker is ever run."""

    def judge(self, package: Package, over: Mapping[str, Any], submission: Submission) -> Judgement:
        """Raises InfrastructureFailure when there can be no verdict, Interrupted when told to stop."""
        config = package.configured(over)
        if submission.language != LANGUAGE:
            raise WrongLanguage(f"Answers are sent as an archive, in the language {LANGUAGE!r}, not {submission.language[:100]!r}.")
        judgement = Judgement(TYPE, Verdict.ACCEPTED, config.max_score, config.allowance.limits)
        try:
            with opened(submission.source) as answers:
                tests = self._tests(package, config, answers)
        except Invalid as error:
            return replace(judgement, verdict=Verdict.COMPILATION_ERROR, compiled=False, compiler_log="\n".join(error.faults))
        groups = tuple(score_group(group, tests) for group in config.groups)
        return replace(judgement, verdict=overall(tests), tests=tests, groups=groups, compiler_log="\n".join(answers.notes))

    def prepare(self, package: Package) -> None:
        """Build the checker, if there is one."""
        if checker := jury_program(self, package, package.config.checker):
            checker.close()

    def try_checker(self, package: Package, _over: Mapping[str, Any]) -> Findings:
        """Raises InfrastructureFailure if the checker cannot be built."""
        checker = jury_program(self, package, package.config.checker)
        if checker is None:
            return Findings()
        with contextlib.closing(checker):
            return try_checker(package.tests, partial(gives_all, self, checker))

    def _tests(self, package: Package, config: Config, answers: Answers) -> tuple[Judged, ...]:
        """All of them: nothing is saved by skipping, and a participant may want to know of each."""
        judged = []
        with contextlib.ExitStack() as stack:
            checker = jury_program(self, package, config.checker)
            if checker:
                stack.callback(checker.close)
            for done, test in enumerate(package.tests):
                self.progress(done, len(package.tests))
                if self.cancelled():
                    raise Interrupted
                judged.append(self._test(test, answers, config.allowance.limits.output_bytes, checker))
                self.on_test(judged[-1])
        self.progress(len(package.tests), len(package.tests))
        return tuple(judged)

    def _test(self, test: Test, answers: Answers, limit: int, checker: Program | None) -> Judged:
        try:
            said = answers.of(test.name, limit)
        except TooLarge:
            return Judged(test, Verdict.OUTPUT_LIMIT, reason=f"more than {limit} bytes")
        except Unreadable:
            return Judged(test, Verdict.WRONG_ANSWER, reason="the answer is damaged in the archive")
        if said is None:
            return Judged(test, Verdict.WRONG_ANSWER, reason="there is no answer")
        wanted = open_answer(test)
        with holding(said, wanted):
            judged = self._compared(test, said, wanted) if checker is None else self._checked(test, said, wanted, checker)
            return self.evidence.keep(judged, Written(Excerpt.of(said)))

    def _compared(self, test: Test, said: Blob, wanted: Blob) -> Judged:
        difference = compare_tokens(said, wanted)
        if difference is not None:
            return Judged(test, Verdict.WRONG_ANSWER, reason=str(difference))
        return Judged(test, Verdict.ACCEPTED, share=1)

    def _checked(self, test: Test, said: Blob, wanted: Blob, checker: Program) -> Judged:
        given = open_input(test)
        with holding(given):
            word = self.check(checker, given, said, wanted)
        return Judged(test, word.verdict, word.share, reason=word.reason("checker"), log=f"checker: {word.said}" if word.said else "")
