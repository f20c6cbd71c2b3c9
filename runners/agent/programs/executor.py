"""Compile and run the programs of one job: teams', the jury's, generators and a function's.

Its callers decide only who is told of a failure.
"""

import contextlib
import inspect
import json
import math
import signal
import tempfile
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from types import ModuleType
from typing import Self

from runners.agent.errors import InfrastructureFailure, LanguageBroken
from runners.agent.programs import trial_program
from runners.agent.programs.compilation import Built, Program, ProgramCommand, Source
from runners.agent.programs.compiler import NotCompiled
from runners.agent.programs.libraries import prove_library
from runners.agent.programs.plain_commands import plain_command
from runners.agent.programs.ran import Ran, interactor_first
from runners.agent.programs.repeat import Repeat
from runners.agent.programs.sources import build_submission
from runners.agent.programs.stopwatch import Stopwatch
from runners.agent.programs.tools import Tools
from runners.agent.rules import jury_code
from runners.agent.rules.judgement import RunLimits, Submission
from runners.agent.rules.languages import Language, Recipe
from runners.agent.sandbox import Box, Cancelled, Ended, Limits
from runners.agent.sandbox.memfd import Blob, holding

MOST_HEARD = 8 << 20
"""A jury program is expected to bear so many bytes from a submission."""

JURY_LIMITS = RunLimits(time_ms=30_000, memory_bytes=1 << 30, output_bytes=8 * MOST_HEARD)
"""It can quote all that it hears, with more beside each line."""

LONGEST_ANSWER = 1 << 20
KILLED = (128 + signal.SIGKILL, 128 + signal.SIGTERM)


@dataclass(slots=True)
class Executor:
    """Raises InfrastructureFailure when there can be no result, and Interrupted when it must stop.

    The caller closes each program and each run that it gets.
    """

    tools: Tools
    cancelled: Cancelled
    repeat: Repeat = field(default_factory=Repeat)
    deadline: float = math.inf
    shorten: Callable[[Limits], Limits] = field(default=lambda limits: limits)
    """A kind of job can give a team's program less than the problem allows."""

    used: set[str] = field(default_factory=set)
    entries: set[str] = field(default_factory=set)
    """The job's languages, and its entries of the cache. Any of them may cause a failure."""

    suspects: set[str] = field(default_factory=set)
    """The languages that `rule_out_machine` will try."""

    is_timed: bool = False
    """The job stands for a team's new program, so a kept compilation must not shorten it."""

    aside: Stopwatch = field(default_factory=Stopwatch)
    """The time for work that a usual job does not have."""

    def inside(self, sandbox: Box) -> Self:
        return replace(self, tools=replace(self.tools, sandbox=sandbox))

    def allow(self, seconds: float) -> None:
        """Stop after so long. That never stops work which is done once for all jobs."""
        self.deadline = time.monotonic() + seconds

    def must_stop(self) -> bool:
        return self.cancelled() or time.monotonic() > self.deadline

    def compile(
        self,
        language: Language,
        submission: Submission,
        limits: RunLimits | None = None,
    ) -> Built:
        """Return the program, or none and why."""
        self.used.add(language.id)
        if language.id not in self.tools.installations.languages:
            raise InfrastructureFailure(f"this runner has no toolchain for {language.id!r}")
        return build_submission(partial(self._build, language), language, submission, limits)

    def _build(self, language: Language, source: Source) -> Built:
        built = self.tools.compiler.build_once(language, source, self.must_stop, anew=self.is_timed)
        if built.is_doubtful and self.repeat.take():
            built = self.tools.compiler.build_once(language, source, self.must_stop)
        if built.program is None:
            self.prove(language)
        return built

    def jury_program(self, recipe: Recipe) -> Program:
        """Return a program that must compile, from the cache if it was made before.

        If it does not suit the job's version, the runner's default is used: a contest's choice must not break a checker.
        """
        self.used.add(recipe.language.id)
        chosen, defaults = self.tools.installations, self.tools.installations.defaults
        if defaults is None or not recipe.is_of_package or defaults.of(recipe.language) == chosen.of(recipe.language):
            return self._kept_program(self.tools, recipe)
        name = self.tools.compiler.entry_of(recipe)
        if name not in self.tools.suits_version:
            self.tools.suits_version[name] = self._suits_version(recipe)
        if self.tools.suits_version[name]:
            return self._kept_program(self.tools, recipe)
        program = self._kept_program(replace(self.tools, installations=defaults), recipe)
        return replace(program, installation=defaults.of(recipe.language))

    def _suits_version(self, recipe: Recipe) -> bool:
        """Return True if the job's version compiles a jury's program, and has the libraries that it imports."""
        try:
            self._kept_program(self.tools, recipe)
        except NotCompiled:
            self.prove(recipe.language)
            return False
        if recipe.language.family != "python":
            return True
        texts = {name: path.read_text("utf-8-sig", "replace") for name, path in recipe.files.items() if recipe.language.takes(name)}
        own = {part for name in recipe.files for part in Path(name).with_suffix("").parts}
        libraries = {word for text in texts.values() for word in jury_code.imported_words(text)} - own
        pieces = [{"name": name, "text": text} for name, text in texts.items()]
        return not self.ask_python(recipe.language, jury_code, {"pieces": pieces, "libraries": sorted(libraries)})

    def ask_python(self, language: Language, script: ModuleType, question: object) -> str:
        """Run one of our modules in the job's Python, and return what it prints."""
        source, given = Blob.of(inspect.getsource(script).encode()), Blob.of(json.dumps(question).encode())
        with holding(source, given):
            command = self.jury_command(Program(language, {"main.py": source}, "./main.py"), {})
            with contextlib.closing(self.ask(replace(command, stdin=given))) as ran:
                return "" if ran.failure else ran.outcome.stdout.read(LONGEST_ANSWER).decode(errors="replace")

    def _kept_program(self, tools: Tools, recipe: Recipe) -> Program:
        compiler = tools.compiler
        name = compiler.entry_of(recipe)
        self.entries.add(name)
        make = partial(compiler.build_recipe, recipe, self.cancelled)
        with self.aside.running(), self.tools.cache.entry(name, make) as folder:
            return Program.load(folder, recipe.language)

    def command(self, program: Program, limits: RunLimits, *arguments: str) -> ProgramCommand:
        """Return the command that starts a team's program."""
        allowed = self.shorten(replace(_in_sandbox(limits), are_promised=True))
        return program.started(self.tools.installations, allowed, *arguments)

    def plain_command(self, argv: tuple[str, ...], limits: RunLimits) -> ProgramCommand:
        """Return a command that a judge has written, which may start a team's program."""
        allowed = replace(_in_sandbox(limits), are_promised=True)
        return plain_command(self.tools.installations, argv, allowed)

    def jury_command(
        self,
        program: Program,
        data: Mapping[str, Blob],
        *arguments: str,
        limits: RunLimits | None = None,
        extra_wall_ms: int = 0,
    ) -> ProgramCommand:
        """Return the command that starts a jury's program. It can read `data` by their names."""
        allowed = replace(_in_sandbox(limits or JURY_LIMITS), extra_wall_ms=extra_wall_ms)
        return replace(program.started(self.tools.installations, allowed, *arguments), data=data)

    def ask(self, command: ProgramCommand) -> Ran:
        """Run a program whose exit code is its answer, and so no reason for a repeat."""
        self.used.add(command.language.id)
        return Ran(command, self.tools.sandbox.run(command, self.must_stop))

    def run(self, command: ProgramCommand) -> Ran:
        """Run a program, and again if the machine may have made it fail."""
        ran = self.ask(command)
        if ran.outcome.is_doubtful and self.repeat.take():
            ran.close()
            ran = self.ask(command)
        if ran.has_crashed:
            self.suspect_machine()
        return ran

    def converse(self, command: ProgramCommand, interactor: ProgramCommand) -> tuple[Ran, Ran]:
        """Run a program in a dialogue, and again if the machine may have made it fail."""
        outcome, other = self.tools.sandbox.converse(command, interactor, self.must_stop)
        # A crash after the interactor's end only follows from that.
        # A stopped program leaves both sides idle.
        was_left = interactor_first(outcome, other) and other.ended is not Ended.IDLE
        was_killed = other.ended is Ended.EXITED and other.status in KILLED
        is_doubtful = was_killed or (outcome.is_doubtful and not was_left)
        if is_doubtful and self.repeat.take():
            outcome.close()
            other.close()
            outcome, other = self.tools.sandbox.converse(command, interactor, self.must_stop)
        return Ran(command, outcome), Ran(interactor, other)

    def suspect_machine(self) -> None:
        """Note a failure that a broken interpreter or library would explain."""
        self.suspects |= self.used

    def rule_out_machine(self) -> None:
        """Raise LanguageBroken if a suspected language fails on the runner's own program too."""
        for language in self.tools.installations.languages.values():
            if language.id in self.suspects:
                self.prove_running(language)

    def prove(self, language: Language) -> None:
        """Compile the language's trial program anew, and run it. Raises LanguageBroken.

        A kept program would prove nothing: a part of the compiler may have been deleted since.
        """
        if language.id not in self.tools.installations.languages:
            raise LanguageBroken(language.id, "it is not installed")
        if not language.trial:
            return
        began = time.monotonic()
        name, text = trial_program.source_name(language), Blob.of(language.trial.encode())
        with holding(text):
            built = self.tools.compiler.build(language, Source(name, {name: text}), self.cancelled)
        if built.program is None:
            raise LanguageBroken(language.id, built.log[:1500] or "the compiler fails")
        self._run_trial(built.program)
        self.deadline += time.monotonic() - began

    def prove_running(self, language: Language) -> None:
        """Run the language's trial program, which is compiled only once. Raises LanguageBroken."""
        if not language.trial:
            return
        name = trial_program.source_name(language)
        with tempfile.TemporaryDirectory() as folder:
            source = Path(folder, name)
            source.write_text(language.trial)
            recipe = Recipe(name, language, (name,), {name: source}, is_of_package=False)
            self._run_trial(self.jury_program(recipe))

    def _run_trial(self, program: Program) -> None:
        sandbox, installations = self.tools.sandbox, self.tools.installations
        with contextlib.closing(program):
            fault, _ = trial_program.run_trial(sandbox, installations, program, self.cancelled)
        if fault:
            raise LanguageBroken(program.language.id, f"a trial program {fault}")
        prove_library(sandbox, installations.of(program.language), program.language, self.cancelled)


def _in_sandbox(limits: RunLimits) -> Limits:
    return Limits(limits.time_ms, limits.memory_bytes, limits.output_bytes)
