"""The common work of all judges: compile a submission, run it in a sandbox, run the jury's programs beside it."""

import contextlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from runners.agent.errors import InfrastructureFailure, Shortage, WrongLanguage
from runners.agent.judging.blame import interactor_first
from runners.agent.judging.checkers import LIMITS, SPOKEN_CHARACTERS, Bench, Word, cms_result, cms_word, provokes, word_of
from runners.agent.judging.compilation import Built, Program, Source
from runners.agent.judging.compiler_flags import about_online_judge
from runners.agent.judging.dialogue import SHORT_SECONDS, Dialogue, Ending, record
from runners.agent.judging.evidence import Evidence
from runners.agent.judging.file_names import class_with_main, compiled_name, source_name
from runners.agent.judging.hidden_code import HiddenCode, OwnCode
from runners.agent.judging.judgement import Judged, Progress, RunLimits, Submission
from runners.agent.judging.language_table import find_language, languages
from runners.agent.judging.languages import Language, Toolchains
from runners.agent.judging.places import Places
from runners.agent.judging.repeat import Repeat
from runners.agent.judging.source_text import as_utf8
from runners.agent.sandbox import Box, Cancelled, Command, Ended, Limits, Outcome
from runners.agent.sandbox.memfd import Blob

HEADERS = (".h", ".hh", ".hpp", ".hxx", ".inc")


@dataclass(frozen=True, slots=True)
class Trial:
    """A sandbox, the tools of this machine, and the function that gets the progress."""

    box: Box
    toolchains: Toolchains
    bench: Bench
    cancelled: Cancelled
    progress: Progress = field(default=lambda _done, _total: None)
    evidence: Evidence = field(default_factory=Evidence)
    places: Places = field(default_factory=Places)
    on_test: Callable[[Judged], None] = field(default=lambda _judged: None)
    repeat: Repeat = field(default_factory=Repeat)

    def compile(self, language: Language, submission: Submission, asked: RunLimits | None = None) -> Built:
        """The program, or none and why. Raises InfrastructureFailure when this machine lacks the language."""
        self.repeat.allow()
        self.bench.used.add(language.id)
        if language.id not in self.toolchains.languages:
            raise InfrastructureFailure(f"this runner has no toolchain for {language.id!r}")
        name = source_name(submission.file_name or f"main{language.extensions[0]}", language)
        extension = PurePosixPath(name).suffix
        if not language.takes(name):
            return Built(None, f"{language.id} takes {', '.join(language.extensions)}, not {extension or 'a name without extension'!r}")
        name = str(PurePosixPath(submission.folder, name))
        with _readable({name: submission.source, **submission.others}, language) as (files, guesses):
            source = replace(_named(name, files, language), asked=asked, flags=submission.flags)
            if submission.hidden_code:
                built = self._build_within(submission.hidden_code, language, source)
            else:
                built = self._build(language, source)
        if built.program is None:
            self.bench.prove(language, self.cancelled)
        return replace(built, log=guesses + built.log)

    def _build(self, language: Language, source: Source) -> Built:
        built = self.bench.compiler.build_once(language, source, self.cancelled)
        if built.is_doubtful and self.repeat.take():
            return self.bench.compiler.build_once(language, source, self.cancelled)
        return built

    def _build_within(self, hidden: HiddenCode, language: Language, source: Source) -> Built:
        """Compile a single file with the hidden code around it."""
        code = source.files[source.name].read().decode(errors="surrogateescape")
        with contextlib.closing(Blob.of(hidden.around(code, language.family).encode(errors="surrogateescape"))) as joined:
            whole = replace(_named(source.name, {source.name: joined}, language), asked=source.asked, flags=source.flags)
            built = self._build(language, whole)
        own = OwnCode(hidden, code, name=source.name, compiled_name=whole.name, family=language.family)
        program = built.program
        if program and (fault := own.name_fault()):
            program.close()
            return Built(None, fault, own, fault)
        # A team's public class names the file, so a `main` that it has left there would start instead.
        if program and language.jar and (main := class_with_main(hidden.around(""))):
            package, dot, _ = program.main.rpartition(".")
            program = replace(program, main=f"{package}{dot}{main}")
        return Built(program, own.compiler_log(built.log, has_failed=program is None), own, built.log)

    def start(self, program: Program, limits: RunLimits, *arguments: str) -> Command:
        """How the submission is run."""
        return program.started(self.toolchains, replace(_in_box(limits), are_promised=True), *arguments)

    def run_submission(self, command: Command) -> Outcome:
        """Run it, and again if the machine may have made it fail."""
        outcome = self.box.run(command, self.cancelled)
        if outcome.is_doubtful and self.repeat.take():
            outcome.close()
            return self.box.run(command, self.cancelled)
        return outcome

    def converse(self, command: Command, interactor: Command) -> tuple[Outcome, Outcome]:
        """Run the submission in a dialogue, and again if the machine may have made it fail."""
        outcome, other = self.box.converse(command, interactor, self.cancelled)
        # A crash after the interactor's end only follows from that. A stopped program leaves both sides idle.
        was_left = interactor_first(outcome, other) and other.ended is not Ended.IDLE
        if outcome.is_doubtful and not was_left and self.repeat.take():
            outcome.close()
            other.close()
            return self.box.converse(command, interactor, self.cancelled)
        return outcome, other

    def jury_command(
        self, program: Program, data: Mapping[str, Blob], *arguments: str, limits: RunLimits | None = None, extra_wall_ms: int = 0
    ) -> Command:
        """How a program of the jury's is run. It can read `data` by their names."""
        allowed = replace(_in_box(limits) if limits else LIMITS, extra_wall_ms=extra_wall_ms)
        return replace(program.started(self.toolchains, allowed, *arguments), data=data)

    def dialogue_of(self, program: Command, interactor: Command, ending: Ending) -> Dialogue | None:
        """Return the dialogue of a test that has just failed, if the jury will see that test."""
        if not self.evidence.wants_dialogue or (self.evidence.failed and ending.seconds > SHORT_SECONDS):
            return None
        return record(self.box, program, interactor, ending, self.cancelled)

    def check(self, checker: Program, given: Blob, output: Blob, answer: Blob) -> Word:
        """Return a checker's judgement of an output. Raises InfrastructureFailure when it gives none and the output is not why."""
        data = {"input": given, "output": output, "answer": answer}
        outcome = self.box.run(self.jury_command(checker, data, *data), self.cancelled)
        with contextlib.closing(outcome):
            try:
                if cms_result(outcome):  # It took the output for the answer: CMS has another order.
                    command = self.jury_command(checker, data, "input", "answer", "output")
                    with contextlib.closing(self.box.run(command, self.cancelled)) as again:
                        return cms_word(again)
                return word_of(outcome, checker.language, "checker", outcome.stdout.read(SPOKEN_CHARACTERS))
            except Shortage:
                raise
            except InfrastructureFailure as failure:
                if provokes(output, checker.language):
                    return Word(0, str(failure))
                raise


@contextlib.contextmanager
def _readable(files: Mapping[str, Blob], language: Language) -> Iterator[tuple[dict[str, Blob], str]]:
    """Give the files with sources and headers in UTF-8, and a line for the log about each guessed encoding and each use of ONLINE_JUDGE."""
    converted, guesses = dict(files), ""
    with contextlib.ExitStack() as stack:
        for name, blob in files.items():
            if language.takes(name) or name.lower().endswith(HEADERS):
                text, guessed = as_utf8(blob.read())
                converted[name] = stack.enter_context(contextlib.closing(Blob.of(text)))
                guesses += f"{name} is not UTF-8 and was read as {guessed}.\n" if guessed else ""
                guesses += about_online_judge(name, text)
        yield converted, guesses


def _named(main: str, files: dict[str, Blob], language: Language) -> Source:
    """Rename the sources as their compiler needs it, where the new name is free."""
    for name in [name for name in files if language.takes(name)]:
        better = compiled_name(name, files[name].read(), language, is_main=name == main)
        if better not in files:
            files[better] = files.pop(name)
            main = better if name == main else main
    return Source(main, files, tuple(name for name in files if name != main and language.takes(name)))


def _in_box(limits: RunLimits) -> Limits:
    return Limits(limits.time_ms, limits.memory_bytes, limits.output_bytes)


def known_language(identifier: str) -> Language:
    """Return the language of that name. Raises WrongLanguage if the table has none."""
    language = find_language(identifier)
    if language is None:
        known = ", ".join(language.id for language in languages())
        raise WrongLanguage(f"The language {identifier[:100]!r} is not known here. These are: {known}.")
    return language
