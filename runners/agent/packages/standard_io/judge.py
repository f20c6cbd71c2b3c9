"""Judging one submission against one `standard-io@1` package."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.judging.base import Trial, known_language
from runners.agent.judging.blame import LEFT, Bad, crashed_thread, interactor_first, misbehaved
from runners.agent.judging.checker_trial import Findings, gives_all, try_checker
from runners.agent.judging.checkers import SPOKEN_CHARACTERS, Word, files_left_by, was_wronged, word_of
from runners.agent.judging.compare import compare_tokens
from runners.agent.judging.compilation import Built, Program
from runners.agent.judging.data import open_answer, open_input
from runners.agent.judging.dialogue import Ending
from runners.agent.judging.evidence import Written
from runners.agent.judging.judgement import Judged, Judgement, RunLimits, Submission, Test
from runners.agent.judging.languages import Language
from runners.agent.judging.scoring import overall, score_group
from runners.agent.judging.side_by_side import SideBySide
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages.standard_io import TYPE
from runners.agent.packages.standard_io.config import Config, Jury, file_of
from runners.agent.packages.standard_io.interactor_arguments import Arguments, arguments_of
from runners.agent.packages.standard_io.package import Package
from runners.agent.sandbox import Command, Ended, Outcome
from runners.agent.sandbox.memfd import Blob, holding

SAID = "said"
WORD = f"{SAID}/word"
"""The file in which an interactor can say its judgement: its standard output is the participant's input."""

UNREAD = "the interactor wrote a file that no checker judges: name a checker in config.yml, unless the exit code is the whole verdict"
SUBMITTED = "submitted-"


@dataclass(frozen=True, slots=True)
class Interaction:
    """The jury's side of a dialogue."""

    interactor: Program
    arguments: Arguments
    checker: Program | None

    def command(self, trial: Trial, given: Blob, answer: Blob, wall_ms: int) -> Command:
        names = ("input", "answer") if self.arguments is Arguments.TWO else ("input", WORD, "answer")
        command = trial.jury_command(self.interactor, {"input": given, "answer": answer}, *names, extra_wall_ms=wall_ms)
        copies = {WORD: answer} if self.arguments is Arguments.EITHER and 0 < answer.size <= command.keep_bytes else {}
        return replace(command, folders=(SAID,), copies=copies, keep=SAID)

    def spoken(self, outcome: Outcome, answer: Blob) -> bytes:
        """Return the judgement in the interactor's file. There is none if the file is for a checker, or still holds the answer."""
        text = outcome.kept[WORD].read(SPOKEN_CHARACTERS) if WORD in outcome.kept and not self.checker else b""
        if self.arguments is not Arguments.EITHER:
            return text
        rest = text.removeprefix(answer.read(SPOKEN_CHARACTERS))
        return rest if not rest or rest.startswith((b"OK", b"WRONG")) else text


@dataclass(frozen=True, slots=True)
class Judge(Trial):
    """Judges submissions in one box."""

    def judge(self, package: Package, over: Mapping[str, Any], submission: Submission) -> Judgement:
        """Raises InfrastructureFailure when there can be no verdict, Interrupted when told to stop."""
        config = package.configured(over)
        language = known_language(submission.language)
        limits = config.limits_for(None, language)
        judgement = Judgement(TYPE, Verdict.ACCEPTED, config.max_score, limits)
        if not config.allowance.allows(language):
            return replace(judgement, verdict=Verdict.POLICY_VIOLATION, reason=f"{language.id} is not allowed here")
        built = self._built(package, config, language, submission)
        judgement = replace(judgement, compiled=built.program is not None, compiler_log=built.log)
        if built.program is None:
            return replace(judgement, verdict=Verdict.COMPILATION_ERROR)
        with contextlib.closing(built.program) as program:
            tests = self._tests(package, config, program)
        groups = tuple(score_group(group, tests) for group in config.groups)
        return replace(judgement, verdict=overall(tests), tests=tests, groups=groups)

    def prepare(self, package: Package) -> None:
        """Build the checker and the interactor, where the package has them."""
        with contextlib.ExitStack() as stack:
            for jury in (package.config.checker, package.config.interactor):
                self._made(package, jury, stack)

    def try_checker(self, package: Package, _over: Mapping[str, Any]) -> Findings:
        """Raises InfrastructureFailure if the checker cannot be built."""
        with contextlib.ExitStack() as stack:
            checker = self._made(package, package.config.checker, stack)
            if checker is None or package.config.interactor:
                return Findings()
            return try_checker(package.tests, partial(gives_all, self, checker))

    def _made(self, package: Package, jury: Jury | None, stack: contextlib.ExitStack) -> Program | None:
        program = jury_program(self, package, jury)
        return stack.enter_context(contextlib.closing(program)) if program else None

    def _built(self, package: Package, config: Config, language: Language, submission: Submission) -> Built:
        """Compile the submission with the package's files for it. These win over a file that the participant calls the same."""
        found = {Path(name).name: file_of(package.root, name) for name in config.compiled_along}
        along = {name: Blob.of_file(path) for name, path in found.items() if path}
        name = submission.file_name if submission.file_name not in along else f"{SUBMITTED}{submission.file_name}"
        with holding(*along.values()):
            return self.compile(language, replace(submission, file_name=name, others={**submission.others, **along}))

    def _tests(self, package: Package, config: Config, program: Program) -> tuple[Judged, ...]:
        """In order. The rest of a group that has failed is skipped: it cannot win the points any more."""
        judged: list[Judged] = []
        failed: set[int | str] = set()
        with contextlib.ExitStack() as stack:
            attempt = self._attempt(package, config, program, stack)
            turns = stack.enter_context(SideBySide(self, package.tests, attempt))
            for done, test in enumerate(package.tests):
                self.progress(done, len(package.tests))
                if self.cancelled():
                    raise Interrupted
                if test.group in failed:
                    turns.skip(test)
                    judged.append(Judged(test, None, reason="an earlier test of the group failed"))
                    continue
                judged.append(turns.judged(test))
                if judged[-1].failed:
                    failed.add(test.group)
        self.progress(len(package.tests), len(package.tests))
        return tuple(judged)

    def _attempt(self, package: Package, config: Config, program: Program, stack: contextlib.ExitStack) -> Callable[[Judge, Test], Judged]:
        """How one test is judged in this package: by a dialogue, by a checker, or by comparing tokens."""
        groups = {group.group: group for group in config.groups}

        def limits(test: Test) -> RunLimits:
            return config.limits_for(groups[test.group], program.language)

        checker, interactor = self._made(package, config.checker, stack), self._made(package, config.interactor, stack)
        if interactor:
            jury = Interaction(interactor, arguments_of(config, package.root), checker)
            return lambda judge, test: judge._dialogue(test, limits(test), program, jury)
        return lambda judge, test: judge._run(test, limits(test), program, checker)

    def _run(self, test: Test, limits: RunLimits, program: Program, checker: Program | None) -> Judged:
        given = open_input(test)
        with holding(given):
            command = replace(self.start(program, limits), stdin=given)
            outcome = self.run_submission(command)
            with contextlib.closing(outcome):
                bad = misbehaved(outcome, limits)
                judged = _judged(test, outcome, bad) if bad else self._output_judged(test, outcome, given, checker)
                judged = _with_its_cause(judged, outcome, program.language, limits)
                return self.evidence.keep(judged, Written.of(outcome))

    def _output_judged(self, test: Test, outcome: Outcome, given: Blob, checker: Program | None) -> Judged:
        answer = open_answer(test)
        with holding(answer):
            if checker is None:
                return _compared(test, outcome, answer)
            return _by_word(test, outcome, self.check(checker, given, outcome.stdout, answer), "checker")

    def _dialogue(self, test: Test, limits: RunLimits, program: Program, jury: Interaction) -> Judged:
        given = open_input(test)
        answer = open_answer(test)
        with holding(given, answer):
            mine = self.start(program, limits)
            theirs = jury.command(self, given, answer, mine.limits.wall_ms)
            with files_left_by("the interactor"):
                outcome, other = self.converse(mine, theirs)
            with contextlib.closing(outcome), contextlib.closing(other):
                try:
                    judged = _dialogue_judged(test, limits, outcome, other, jury.interactor.language, spoken=jury.spoken(other, answer))
                except InfrastructureFailure as failure:
                    if not was_wronged(other, given, answer):
                        raise
                    judged = _by_word(test, outcome, Word(0, str(failure)), "interactor")
                if jury.checker and judged.verdict is Verdict.ACCEPTED:
                    with contextlib.closing(Blob.of(b"")) as empty:
                        judged = _by_word(test, outcome, self.check(jury.checker, given, other.kept.get(WORD, empty), answer), "checker")
                if not interactor_first(outcome, other):
                    judged = _with_its_cause(judged, outcome, program.language, limits)
                dialogue = self.dialogue_of(mine, theirs, Ending.of(outcome, other)) if judged.failed else None
                return self.evidence.keep(judged, replace(Written.of(outcome), dialogue=dialogue))


def _dialogue_judged(test: Test, limits: RunLimits, outcome: Outcome, other: Outcome, language: Language, *, spoken: bytes) -> Judged:
    """Judge by the side that ended first: see the package's calling convention."""
    bad = misbehaved(outcome, limits)
    if not interactor_first(outcome, other):
        if bad:
            return _judged(test, outcome, bad)
        if other.ended is Ended.DESERTED:
            return _judged(test, outcome, LEFT)
    word = word_of(other, language, "interactor", spoken)
    if spoken.strip() and spoken.splitlines()[0].strip() not in {b"OK", b"WRONG"}:
        word = replace(word, said=f"{word.said} ({UNREAD})")
    return _judged(test, outcome, bad) if bad and not word.refused else _by_word(test, outcome, word, "interactor")


def _judged(test: Test, outcome: Outcome, bad: Bad) -> Judged:
    return Judged(test, bad[0], time_ms=outcome.cpu_ms, memory_bytes=outcome.memory_bytes, reason=bad[1])


def _with_its_cause(judged: Judged, outcome: Outcome, language: Language, limits: RunLimits) -> Judged:
    if judged.verdict is Verdict.WRONG_ANSWER and (crash := crashed_thread(outcome, language, limits)):
        return _judged(judged.test, outcome, crash)
    return judged


def _compared(test: Test, outcome: Outcome, answer: Blob) -> Judged:
    difference = compare_tokens(outcome.stdout, answer)
    if difference is not None:
        return _judged(test, outcome, (Verdict.WRONG_ANSWER, str(difference)))
    return Judged(test, Verdict.ACCEPTED, share=1, time_ms=outcome.cpu_ms, memory_bytes=outcome.memory_bytes)


def _by_word(test: Test, outcome: Outcome, word: Word, role: str) -> Judged:
    log = f"{role}: {word.said}" if word.said else ""
    return Judged(test, word.verdict, word.share, outcome.cpu_ms, outcome.memory_bytes, word.reason(role), log)


def jury_program(trial: Trial, package: Package, jury: Jury | None) -> Program | None:
    """Return the program that a valid configuration names, if it names one. The caller closes it."""
    path = jury and jury.path(package.root)
    return trial.bench.program(path, package.root, jury.language, trial.cancelled) if jury and path else None
