"""Judging answers against one `output-only@1` package."""

import contextlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from runners.agent.engines.answers import Answers, TooLarge, Unreadable, opened
from runners.agent.engines.data import open_input
from runners.agent.engines.evidence import Excerpt, Written
from runners.agent.engines.standard_io import StandardEngine, judge_output
from runners.agent.errors import Invalid, WrongLanguage
from runners.agent.packages.output_only import LANGUAGE, TYPE
from runners.agent.packages.standard_io.config import Config
from runners.agent.packages.standard_io.package import Package
from runners.agent.programs.compilation import Program
from runners.agent.rules.judgement import Judged, Judgement, Submission, Test
from runners.agent.rules.scoring import overall, score_group
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox.memfd import holding


class OutputOnlyEngine(StandardEngine):
    """Judges answers; only a checker is ever run."""

    def judge(self, package: Package, over: Mapping[str, Any], submission: Submission) -> Judgement:
        config = package.configured(over)
        if submission.language != LANGUAGE:
            raise WrongLanguage(
                f"Answers are sent as an archive, in the language {LANGUAGE!r}.", f"It names {submission.language[:100]!r}."
            )
        judgement = Judgement(TYPE, Verdict.ACCEPTED, config.max_score, config.allowance.limits)
        try:
            with opened(submission.source) as answers:
                tests = self._answers(package, config, answers)
        except Invalid as error:
            return replace(judgement, verdict=Verdict.COMPILATION_ERROR, compiled=False, compiler_log="\n".join(error.faults))
        groups = tuple(score_group(group, tests) for group in config.groups)
        return replace(judgement, verdict=overall(tests), tests=tests, groups=groups, compiler_log="\n".join(answers.notes))

    def _answers(self, package: Package, config: Config, answers: Answers) -> tuple[Judged, ...]:
        """All of them: nothing is saved by skipping, and a participant may want to know of each."""
        judged = []
        with contextlib.ExitStack() as stack:
            checker = self._made(package, config.checker, stack)
            for done, test in enumerate(package.tests):
                self.before_test(done, len(package.tests))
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
        with holding(said), contextlib.closing(open_input(test)) as given:
            judged = judge_output(self.executor, test, given, said, checker)
            return self.evidence.keep(judged, Written(Excerpt.of(said)))
