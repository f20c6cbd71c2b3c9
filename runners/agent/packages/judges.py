"""The judge of each problem type. Apart from `formats.py`, because the server reads packages and must not import the sandbox."""

from collections.abc import Callable, Mapping
from dataclasses import fields
from typing import Any, Protocol

from runners.agent.judging.base import Trial
from runners.agent.judging.checker_trial import Findings
from runners.agent.judging.judgement import Judgement, Submission
from runners.agent.packages import icpc, output_only, standard_io
from runners.agent.packages.icpc.judge import Judge as IcpcJudge
from runners.agent.packages.output_only.judge import Judge as AnswersJudge
from runners.agent.packages.standard_io.judge import Judge as StandardJudge


class Judging(Protocol):
    """A judge of one type, made for one job."""

    def judge(self, package: Any, over: Mapping[str, Any], submission: Submission) -> Judgement:
        """Raises InfrastructureFailure when there can be no verdict, Interrupted when told to stop."""

    def prepare(self, package: Any) -> None:
        """Build the jury's programs, which are kept for all submissions. Raises as `judge` does."""

    def try_checker(self, package: Any, over: Mapping[str, Any], /) -> Findings:
        """Give the package's checker the answers themselves, and garbled ones. Raises as `judge` does if it cannot be built."""


JUDGES: Mapping[str, Callable[..., Judging]] = {standard_io.TYPE: StandardJudge, output_only.TYPE: AnswersJudge, icpc.TYPE: IcpcJudge}


def judge_for(problem_type: str, trial: Trial) -> Judging:
    """Return a judge of that type, made of the trial's members."""
    return JUDGES[problem_type](**{member.name: getattr(trial, member.name) for member in fields(trial)})
