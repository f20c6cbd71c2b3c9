"""One test of an ICPC package: run and validated, in as many passes as its validator asks for."""

import contextlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from runners.agent.engines.answers import TooLarge, Unreadable
from runners.agent.engines.base import Engine
from runners.agent.engines.checkers import files_left_by, provokes, was_wronged
from runners.agent.engines.data import open_answer, open_input
from runners.agent.engines.evidence import MOST_BYTES, Excerpt, Written
from runners.agent.engines.icpc.answers import Answers, answer_to
from runners.agent.engines.icpc.compare import compare_lines, validate
from runners.agent.engines.icpc.output_file import with_file_as_output, with_output_folder
from runners.agent.engines.icpc.verdicts import FEEDBACK, NEXT, REFUSED, Word, all_of, blamed, carried, gave_word, word_of
from runners.agent.errors import InfrastructureFailure
from runners.agent.packages.features import OUTPUT_FILE
from runners.agent.packages.icpc.data import SAMPLE, Case
from runners.agent.packages.icpc.package import Package, default_flags
from runners.agent.programs.compilation import Program, ProgramCommand
from runners.agent.programs.dialogue import Ending
from runners.agent.programs.ran import LEFT, Bad, Ran, interactor_first
from runners.agent.rules.file_names import source_name
from runners.agent.rules.hidden_code import OwnCode
from runners.agent.rules.judgement import Judged, RunLimits, Submission
from runners.agent.rules.languages import SCRIPT
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Ended, Outcome
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.memfd import Blob, holding

FORMATS_NAMES = {"python": "python3"}
"""The format's name for each of our language families."""

VALIDATOR = "validator"
REFUSED_SOURCES: Bad = (Verdict.WRONG_ANSWER, "refused by the static validator")
NO_OUTPUT_FILE: Bad = (Verdict.WRONG_ANSWER, "the output file is too large, or is not a plain file")
ANY_CODE = frozenset(range(256))
"""Also a validator that failed may have said why."""


@dataclass
class Pass:
    """One pass over one test, with what the next one starts from. Whoever made it closes it."""

    given: Blob
    feedback: Mapping[str, Blob]
    bad: Bad | None = None
    word: Word | None = None
    time_ms: int = 0
    memory_bytes: int | None = None
    written: Written = field(default_factory=Written)

    def heard(self, outcome: Outcome) -> None:
        """Note what the submission used and wrote."""
        self.time_ms, self.memory_bytes = outcome.cpu_ms, outcome.memory_bytes
        self.written = Written.of(outcome)

    def close(self) -> None:
        for blob in (self.given, *self.feedback.values()):
            blob.close()


@dataclass(frozen=True, slots=True)
class Bout:
    """A submission against a package's tests: a built program, or answers."""

    engine: Engine
    package: Package
    limits: RunLimits
    validators: Mapping[str, Program]
    program: Program | None = None
    source: Submission | None = None
    """The sources of `program`, for the static validator."""

    static: Program | None = None
    answers: Answers | None = None
    for_validators: Mapping[str, Blob] = field(default_factory=dict)
    """Files that replace the output validators' own."""

    shows_sources: bool = False
    """True if the output validators find the submission's sources in their working directory."""

    own_code: OwnCode | None = None
    """Set if hidden code surrounds the submission."""

    keeps_end_of_error: bool = False
    """True if the evidence has the end of a long standard error, and not its beginning."""

    def judged(self, case: Case) -> Judged:
        """Raises InfrastructureFailure for a fault of the jury's."""
        if case.is_static:
            return self._looked_over(case)
        return self._answered(case, self.answers) if self.answers else self._played(case)

    def gives_all(self, case: Case, output: Blob) -> bool:
        """Return True if the validators give an output all points of a test. Raises InfrastructureFailure if they fail."""
        judged = self._judged_alone(case, output)
        if judged.failed or judged.points == 0 or (judged.part is not None and judged.part < 1):
            return False
        if judged.points is None:
            return True
        # Points that a validator writes have no upper bound here, so the jury's answer sets one.
        with contextlib.closing(open_answer(case)) as answer:
            return judged.points >= (self._judged_alone(case, answer).points or 0)

    def _judged_alone(self, case: Case, output: Blob) -> Judged:
        turn, answer = Pass(open_input(case), {}), open_answer(case)
        with contextlib.closing(turn), holding(answer):
            for blob in self._output_judged(case, turn, output, answer).values():
                blob.close()
        return _summed(case, [turn])

    def _looked_over(self, case: Case) -> Judged:
        """Let the static validator read the sources, which lie in its working directory."""
        if not (self.static and self.program and self.source):
            raise InfrastructureFailure("there is nothing for the static validator to read")
        language = self.program.language
        name = source_name(self.source.file_name, language)
        sources, entry = self._sources(), self.program.main if language.jar else name
        arguments = (FORMATS_NAMES.get(language.family, language.family), entry, f"{FEEDBACK}/", *case.flags)
        limits = self.package.limits.validation
        command = self.engine.executor.jury_command(self.static.below(VALIDATOR), {}, *arguments, limits=limits)
        command = self._with_feedback(replace(command, files={**sources, **command.files}), {})
        with files_left_by("the static validator"):
            outcome = self.engine.executor.ask(command).outcome
        with contextlib.closing(outcome):
            turn = Pass(Blob.of(b""), {}, word=word_of(outcome, "static", scoring=self.package.metadata.scoring))
        turn.close()
        turn.bad = None if turn.word and turn.word.accepted else REFUSED_SOURCES
        return _summed(case, [turn])

    def _sources(self) -> dict[str, Blob]:
        """Return the submission's files with the included ones, as their author called them. No name leads elsewhere."""
        assert self.source is not None
        assert self.program is not None
        return {**self.source.others, source_name(self.source.file_name, self.program.language): self.source.source}

    def _sources_for(self, validator: Program) -> dict[str, Blob]:
        """Return those that an output validator gets. It must never load one of them in place of a library."""
        if not self.shows_sources or self.program is None:
            return {}
        language = self.program.language
        helpers = [name for name in validator.files if name.endswith(".py") and name != "__init__.py" and f"./{name}" != validator.entry]
        if language.family == "python" and (helpers or validator.language == SCRIPT):
            # It may start a Python of its own, which would import from the working directory.
            return {}
        return {name: blob for name, blob in self._sources().items() if language.takes(name) and "/" not in name}

    def _answered(self, case: Case, answers: Answers) -> Judged:
        """Judge the answer that was sent. Nobody has to send those to the samples."""
        try:
            output = answer_to(case, self.package.cases, answers, self.limits.output_bytes)
        except TooLarge:
            return Judged(case, Verdict.OUTPUT_LIMIT, reason=f"more than {self.limits.output_bytes} bytes")
        except Unreadable:
            return Judged(case, Verdict.WRONG_ANSWER, reason="the answer is damaged in the archive")
        if output is None and case.group == SAMPLE:
            return Judged(case, None, share=1, reason="no answer was sent")
        if output is None:
            return Judged(case, Verdict.WRONG_ANSWER, reason="there is no answer")
        turn, answer = Pass(open_input(case), {}), open_answer(case)
        with contextlib.closing(turn), holding(output, answer):
            turn.written = Written(Excerpt.of(output))
            for blob in self._output_judged(case, turn, output, answer).values():
                blob.close()
        return self.engine.evidence.keep(_summed(case, [turn]), turn.written)

    def _played(self, case: Case) -> Judged:
        turn, passes = Pass(open_input(case), {}), list[Pass]()
        for _ in range(self.package.limits.passes if self.package.metadata.multi_pass else 1):
            with contextlib.closing(turn):
                following = self._turn(case, turn)
            passes.append(turn)
            if following is None:
                return self.engine.evidence.keep(_summed(case, passes), self._readable(turn.written, case))
            turn = following
        turn.close()
        raise InfrastructureFailure(f"the output validator asks for more than {len(passes)} passes")

    def _readable(self, written: Written, case: Case) -> Written:
        """Take hidden code out of what the program wrote. A traceback quotes it."""
        if self.own_code is None:
            return written
        with contextlib.closing(open_answer(case)) as answer:
            # Only the output's beginning was kept. A wrong one can lack lines, so somewhat more is read.
            beginning = answer.read(len(written.output.text) + 4096)
        rewrite = partial(self.own_code.program_output, answer=beginning.decode(errors="replace"))
        return replace(written, output=written.output.rewritten(rewrite), error=written.error.rewritten(rewrite))

    def _turn(self, case: Case, turn: Pass) -> Pass | None:
        """Play one pass; answers what the next one starts from, None when there is none."""
        answer = open_answer(case)
        files = {name: Blob.of_file(path) for name, path in case.files.items()}
        with holding(answer, *files.values()):
            if self.program is None:
                raise InfrastructureFailure("there is no program to run")
            command = self.engine.executor.command(self.program, self.limits, *case.args)
            # An interpreted program has the included files already.
            beside = self.source.others if self.source and self.program.language.keep else {}
            command = replace(command, files={**beside, **command.files, **files})
            play = self._dialogue if self.package.metadata.interactive else self._run
            kept = play(case, turn, command, answer)
        if turn.bad is None and turn.word and turn.word.again:
            return Pass(kept[NEXT], carried(kept))
        for blob in kept.values():
            blob.close()
        return None

    def _run(self, case: Case, turn: Pass, command: ProgramCommand, answer: Blob) -> dict[str, Blob]:
        if OUTPUT_FILE in self.package.declared.features:
            command = with_output_folder(command)
        try:
            ran = self.engine.executor.run(replace(command, stdin=turn.given))
        except BadArtefact:
            turn.bad = NO_OUTPUT_FILE
            return {}
        with contextlib.closing(with_file_as_output(ran.outcome)) as outcome:
            turn.heard(outcome)
            if self.keeps_end_of_error:
                end = Excerpt(outcome.stderr[-MOST_BYTES:], len(outcome.stderr))
                turn.written = replace(turn.written, error=end)
            turn.bad = ran.failure
            if turn.bad:
                return {}
            kept = self._output_judged(case, turn, outcome.stdout, answer)
            self._name_the_cause(turn, ran)
            return kept

    def _name_the_cause(self, turn: Pass, ran: Ran) -> None:
        if turn.bad and turn.bad[0] is Verdict.WRONG_ANSWER:
            turn.bad = ran.dead_thread or turn.bad

    def _output_judged(self, case: Case, turn: Pass, output: Blob, answer: Blob) -> dict[str, Blob]:
        """Compare an output, or let the package's validators read it. Return what they left for the next pass."""
        if self.validators:
            return self._validated(case, turn, output, answer)
        difference = validate(output, answer, default_flags(case))
        difference = difference or compare_lines(output, answer, self.package.declared.features)
        turn.bad = (Verdict.WRONG_ANSWER, str(difference)) if difference else None
        return {}

    def _validated(self, case: Case, turn: Pass, output: Blob, answer: Blob) -> dict[str, Blob]:
        """Every validator's word on an output; in multi-pass there is but one."""
        words: list[Word] = []
        kept: dict[str, Blob] = {}
        for name, validator in self.validators.items():
            command = replace(self._validation(validator, case, turn, answer), stdin=output)
            with files_left_by(f"the output validator {name}"):
                outcome = self.engine.executor.ask(command).outcome
            words.append(self._word(outcome, name, partial(provokes, output, validator.language)))
            kept = self._left(outcome)
        turn.word = all_of(words)
        turn.bad = None if turn.word.accepted else REFUSED
        return kept

    def _dialogue(self, case: Case, turn: Pass, command: ProgramCommand, answer: Blob) -> dict[str, Blob]:
        ((name, validator),) = self.validators.items()
        theirs = self._validation(validator, case, turn, answer, extra_wall_ms=command.limits.wall_ms)
        with files_left_by(f"the output validator {name}"):
            ran, validated = self.engine.executor.converse(command, theirs)
        outcome, other = ran.outcome, validated.outcome
        with contextlib.closing(outcome):
            turn.heard(outcome)
            ending = Ending.of(outcome, other)
            bad = ran.failure
            if other.ended is Ended.DESERTED:
                turn.bad = bad or LEFT
            elif bad and outcome.ended_at < other.ended_at and not gave_word(other):
                turn.bad = bad
            else:
                turn.word = self._word(other, name, partial(was_wronged, other, turn.given, answer))
                turn.bad = blamed(ran, other, turn.word)
            if not interactor_first(outcome, other):
                self._name_the_cause(turn, ran)
        if not turn.bad:
            return self._left(other)
        other.close()
        turn.written = replace(turn.written, dialogue=self.engine.dialogue_of(command, theirs, ending))
        return {}

    def _left(self, outcome: Outcome) -> dict[str, Blob]:
        """Return what a validator left for the next pass, if there can be one; the rest is closed."""
        if not self.package.metadata.multi_pass:
            outcome.close()
            return {}
        outcome.stdout.close()
        return dict(outcome.kept)

    def _word(self, outcome: Outcome, name: str, is_provoked: Callable[[], bool]) -> Word:
        """Return a validator's judgement. Raises InfrastructureFailure when it gives none and the submission did not provoke that."""
        try:
            said = self.package.metadata
            return word_of(outcome, name, multi_pass=said.multi_pass, scoring=said.scoring)
        except InfrastructureFailure as failure:
            outcome.close()
            if is_provoked():
                return Word(accepted=False, said=str(failure))
            raise

    def _validation(self, validator: Program, case: Case, turn: Pass, answer: Blob, *, extra_wall_ms: int = 0) -> ProgramCommand:
        """How a validator is run. Its input is what the submission was given in this pass."""
        data = {"input": turn.given, "answer": answer}
        limits = replace(self.package.limits.validation, output_bytes=self._most_feedback())
        arguments = (*data, f"{FEEDBACK}/", *case.flags)
        sources, own = self._sources_for(validator), {**validator.files, **self.for_validators}
        if sources and validator.language.keep is None:
            # An interpreter imports from the folder of its script. The copies beside the sources are for relative paths.
            validator = replace(validator, files=own).below(VALIDATOR)
        command = self.engine.executor.jury_command(validator, data, *arguments, limits=limits, extra_wall_ms=extra_wall_ms)
        return self._with_feedback(replace(command, files={**sources, **command.files, **own}), turn.feedback)

    def _with_feedback(self, command: ProgramCommand, feedback: Mapping[str, Blob]) -> ProgramCommand:
        """Give a validator its feedback directory, with what is in it."""
        most = self._most_feedback()
        return replace(command, folders=(FEEDBACK,), copies=feedback, keep=FEEDBACK, keep_bytes=most, keep_after=ANY_CODE)

    def _most_feedback(self) -> int:
        """Return how many bytes a validator can write. It can quote all that the submission wrote, where a byte takes up to four."""
        return self.package.limits.validation.output_bytes + 4 * self.limits.output_bytes


def _summed(case: Case, passes: list[Pass]) -> Judged:
    """Each pass has the whole limit, so the costliest counts."""
    last = passes[-1]
    word = last.word if last.bad in {None, REFUSED, REFUSED_SOURCES} else None
    said = " | ".join(turn.word.said for turn in passes[-1:] if turn.word and turn.word.said)
    memory = [turn.memory_bytes for turn in passes if turn.memory_bytes is not None]
    return Judged(
        case,
        last.bad[0] if last.bad else Verdict.ACCEPTED,
        share=0 if last.bad else 1,
        points=word.points if word else None,
        part=word.part if word else None,
        team_message=word.team_message if word else "",
        time_ms=max(turn.time_ms for turn in passes),
        memory_bytes=max(memory, default=None),
        reason=last.bad[1] if last.bad else "",
        log=said + (f"  pass {len(passes)}" if len(passes) > 1 else ""),
    )
