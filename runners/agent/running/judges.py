"""Judges that compile and start a program as the real ones do, but give it only a run's inputs, and keep what it writes."""

import contextlib
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, fields, replace
from functools import partial
from typing import Any, TypeVar

from runners.agent.errors import Interrupted, Unjudgeable
from runners.agent.judging.base import Trial
from runners.agent.judging.checkers import Bench
from runners.agent.judging.compilation import Built, Program
from runners.agent.judging.evidence import Evidence, Written
from runners.agent.judging.file_names import compiled_name, source_name
from runners.agent.judging.judgement import Judged, Judgement, RunLimits, Submission, Test
from runners.agent.judging.languages import Language
from runners.agent.judging.repeat import Repeat
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages import icpc, standard_io
from runners.agent.packages.icpc.data import SAMPLE, Case
from runners.agent.packages.icpc.judge import Judge as IcpcJudge
from runners.agent.packages.icpc.package import Package as IcpcPackage
from runners.agent.packages.icpc.run_test import Bout
from runners.agent.packages.standard_io.config import Config
from runners.agent.packages.standard_io.judge import Judge as StandardJudge
from runners.agent.packages.standard_io.package import Package as StandardPackage
from runners.agent.running import ALL_INPUTS_SECONDS, COMPILE_SECONDS, FINISHED, ONE_INPUT_SECONDS, STOPPED
from runners.agent.running.inputs import Inputs
from runners.agent.running.transcript import Transcript
from runners.agent.sandbox import Cancelled, Command
from runners.agent.sandbox.memfd import Blob

T = TypeVar("T", bound=Test)
CANNOT_RUN = "Programs for this problem cannot be run."
OWN = "own input"
LONGEST_MS = ONE_INPUT_SECONDS * 1000
LONGEST_WALL_MS = LONGEST_MS + 1000


@dataclass(slots=True)
class Stopwatch:
    """Tells the sandbox to stop when the job is cancelled, or when the present step has had its time."""

    job_cancelled: Cancelled
    deadline: float | None = None

    def __call__(self) -> bool:
        is_over = self.deadline is not None and time.monotonic() > self.deadline
        return is_over or self.job_cancelled()

    def allow(self, seconds: float) -> None:
        self.deadline = time.monotonic() + seconds


@dataclass(slots=True)
class LastOutput(Evidence):
    """Keeps what the program wrote last, and nothing for the jury."""

    written: Written = field(default_factory=Written)

    def keep(self, judged: Judged, written: Written) -> Judged:
        self.written = written
        return judged


@dataclass(frozen=True, kw_only=True)
class RunBench(Bench):
    """After a compilation error, the compiler is tested once for all jobs. That must not use up the run's time."""

    stopwatch: Stopwatch

    def prove(self, language: Language, cancelled: Cancelled) -> None:
        self.stopwatch.deadline = None
        super().prove(language, cancelled)


@dataclass(frozen=True, kw_only=True)
class RunTrial(Trial):
    """The common part of the judges of runs. `source` is the team's file."""

    inputs: Inputs
    source: Blob
    stopwatch: Stopwatch
    last: LastOutput
    transcript: Transcript

    def compile(self, language: Language, submission: Submission, asked: RunLimits | None = None) -> Built:
        """Compile in a run's time, and note the name by which messages call the team's file."""
        self.transcript.source_name = self._name_in_box(language, submission)
        self.stopwatch.allow(COMPILE_SECONDS)
        built = super().compile(language, submission, asked)
        # The jury's checker is built next, once for all jobs. Stopping that would only make the next job begin it again.
        self.stopwatch.deadline = None
        self.transcript.compiled(built)
        return built

    def _name_in_box(self, language: Language, submission: Submission) -> str:
        """Return the name of the team's file. A package's included file can be the main one."""
        if submission.source is self.source:
            return compiled_name(source_name(submission.file_name, language), self.source.read(), language, is_main=True)
        name = next((name for name, blob in submission.others.items() if blob is self.source), "")
        return name and compiled_name(name, self.source.read(), language, is_main=False)

    def start(self, program: Program, limits: RunLimits, *arguments: str) -> Command:
        """Start the program with the problem's limits, but for no longer than a run may take."""
        command = super().start(program, limits, *arguments)
        allowed = replace(command.limits, cpu_ms=min(command.limits.cpu_ms, LONGEST_MS))
        allowed = replace(allowed, extra_wall_ms=min(0, LONGEST_WALL_MS - allowed.wall_ms))
        self.transcript.time_limit_ms = limits.time_ms
        self.transcript.is_shortened = allowed != command.limits
        return replace(command, limits=allowed)

    def play(self, tests: Mapping[int | None, T], attempt: Callable[[T], Judged]) -> None:
        """Run the program on each test. The key is a sample's number, or None for own input."""
        self.stopwatch.allow(ALL_INPUTS_SECONDS)
        for number, test in tests.items():
            self.transcript.begin(number)
            judged = attempt(test)
            self.on_test(judged)
            self.transcript.end(self._status(judged, is_own=number is None), judged, self.last.written)
            if judged.verdict is Verdict.TIME_LIMIT:
                # The next sample would probably take as long.
                return

    def _status(self, judged: Judged, *, is_own: bool) -> str:
        if is_own and judged.verdict in {Verdict.ACCEPTED, Verdict.WRONG_ANSWER}:
            return FINISHED
        within_problems_limit = judged.time_ms < self.transcript.time_limit_ms
        if judged.verdict is Verdict.TIME_LIMIT and self.transcript.is_shortened and within_problems_limit:
            return STOPPED
        return judged.status


class IcpcRun(RunTrial, IcpcJudge):
    """Runs a program for an ICPC package."""

    def judge(self, package: IcpcPackage, over: Mapping[str, Any], submission: Submission) -> Judgement:
        if package.metadata.interactive or package.metadata.answers:
            raise Unjudgeable(CANNOT_RUN)
        # The jury's validators trust their input, so they never get the team's.
        validators = () if self.inputs.own else package.validators
        return super().judge(replace(package, validators=validators, static_validator=None), over, submission)

    def _judged(
        self, judgement: Judgement, bout: Bout, over: Mapping[str, Any], stack: contextlib.ExitStack, limits_of: Callable[[Case], RunLimits]
    ) -> Judgement:
        def attempt(case: Case) -> Judged:
            return replace(bout, limits=limits_of(case)).judged(case)

        self.play(self._cases(bout.package), attempt)
        return judgement

    def _cases(self, package: IcpcPackage) -> dict[int | None, Case]:
        samples = self.inputs.among(case for case in package.cases if case.group == SAMPLE and not case.is_static)
        if self.inputs.own is None:
            return dict(samples.items())
        own = Case(1, OWN, SAMPLE, self.inputs.own, None)
        if first := next(iter(samples.values()), None):
            # A program may need the arguments and the files that its tests come with.
            own = replace(own, args=first.args, files=first.files)
        return {None: own}


class StandardRun(RunTrial, StandardJudge):
    """Runs a program for a `standard-io@1` package."""

    def judge(self, package: StandardPackage, over: Mapping[str, Any], submission: Submission) -> Judgement:
        if package.configured(over).interactor:
            raise Unjudgeable(CANNOT_RUN)
        return super().judge(package, over, submission)

    def _tests(self, package: StandardPackage, config: Config, program: Program) -> tuple[Judged, ...]:
        examples = [group.group for group in config.groups if group.examples]
        tests: dict[int | None, Test]
        if self.inputs.own is None:
            tests = dict(self.inputs.among(test for test in package.tests if test.group in examples).items())
        else:
            # The group only gives the limits.
            group = examples[0] if examples else config.groups[0].group
            tests = {None: Test(1, OWN, group, self.inputs.own, None)}
            config = replace(config, checker=None)
        with contextlib.ExitStack() as stack:
            self.play(tests, partial(self._attempt(package, config, program, stack), self))
        return tuple(Judged(test, None) for test in package.tests)


JUDGES: Mapping[str, type[IcpcRun | StandardRun]] = {icpc.TYPE: IcpcRun, standard_io.TYPE: StandardRun}


def run_program(
    problem_type: str, trial: Trial, package: Any, *, config: Mapping[str, Any], submission: Submission, inputs: Inputs
) -> Transcript:
    """Compile a program and run it on these inputs. Raises InfrastructureFailure, Unjudgeable, and Interrupted when told to stop."""
    if problem_type not in JUDGES:
        raise Unjudgeable(CANNOT_RUN)
    stopwatch = Stopwatch(trial.cancelled)
    last = LastOutput()
    transcript = Transcript()
    bench = RunBench(**_members(trial.bench), stopwatch=stopwatch)
    # A run gives no verdict, and its time is too short for a repeat.
    members = _members(replace(trial, bench=bench, cancelled=stopwatch, evidence=last, repeat=Repeat(most=0)))
    judge = JUDGES[problem_type](**members, inputs=inputs, source=submission.source, stopwatch=stopwatch, last=last, transcript=transcript)
    try:
        judgement = judge.judge(package, config, submission)
    except Interrupted:
        if trial.cancelled():
            raise
        transcript.stop()
        return transcript
    if judgement.verdict is Verdict.POLICY_VIOLATION:
        transcript.refusal = judgement.reason
    return transcript


def _members(value: Trial | Bench) -> dict[str, Any]:
    return {member.name: getattr(value, member.name) for member in fields(value)}
