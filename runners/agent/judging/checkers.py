"""The jury's own programs, checkers and interactors: built once and kept, run in the box, never trusted to be right."""

import contextlib
import hashlib
import re
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, LanguageBroken
from runners.agent.judging import trial_program
from runners.agent.judging.compilation import Program, Source, build
from runners.agent.judging.compiler import Compiler, Missed
from runners.agent.judging.language_table import find_language
from runners.agent.judging.languages import Language, Recipe, Toolchains
from runners.agent.judging.libraries import prove_library
from runners.agent.judging.verdicts import Verdict
from runners.agent.packages.cache import Cache
from runners.agent.sandbox import Box, Cancelled, Ended, Limits, Outcome
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import first_line, printable

MOST_HEARD = 8 << 20
"""A jury program is expected to bear so many bytes from a submission."""

LIMITS = Limits(cpu_ms=30_000, memory_bytes=1 << 30, output_bytes=8 * MOST_HEARD)
"""It can quote all that it hears, with more beside each line."""

ACCEPT, REFUSE, REFUSE_FORMAT, PART = 0, 1, 2, 7
POINTS = re.compile(r"points\s+([0-9]*\.?[0-9]+)\b")
PARTIALLY = re.compile(r"partially correct \(([0-9]{1,9})\)")
PARTIALLY_CODES_FROM = (0, 50)
"""testlib's `_pc(n)` ends with the code n, or with 50 + n if it was built for Testsys."""

PERCENTAGE = re.compile(r"(?:[0-9]+(?:\.[0-9]+)?)?", re.ASCII)
SPOKEN_CHARACTERS = 8192
CMS_RESULT = re.compile(
    rb"(?P<share>0(?:\.[0-9]+)?|1(?:\.0+)?)\n(?:(?P<failure>Judge Failure|FAILURE)|OK\n|Correct|Partial|Wrong (?:Answer|Output)"
    rb"|Presentation Error|\w+ Violation|Output is|translate:)"
)
"""What a checker for CMS writes to its standard output and then to its standard error. It ends with 0 even if it rejects."""


@dataclass(frozen=True, slots=True)
class Word:
    """A jury program's judgement of a run."""

    share: float
    """Of the test's points: 1 accepts, 0 refuses."""

    said: str
    """Its first line. For the jury only: such lines tend to quote the answer."""

    @property
    def refused(self) -> bool:
        return self.share <= 0

    @property
    def verdict(self) -> Verdict:
        return Verdict.WRONG_ANSWER if self.refused else Verdict.ACCEPTED if self.share >= 1 else Verdict.PARTIAL

    def reason(self, role: str) -> str:
        """Return what the participant may know of it."""
        return {Verdict.WRONG_ANSWER: f"refused by the {role}", Verdict.PARTIAL: "worth a part of the points"}.get(self.verdict, "")


@dataclass(frozen=True, slots=True)
class Bench:
    """The folder where the jury's programs are built and kept."""

    box: Box
    toolchains: Toolchains
    cache: Cache
    missed: Missed = field(default_factory=Counter)
    used: set[str] = field(default_factory=set)
    """The ids of the languages that were asked for. A failure may be the fault of any of them."""
    entries: set[str] = field(default_factory=set)
    """The cache's entries that were asked for. So it may be of any of these."""

    @property
    def compiler(self) -> Compiler:
        return Compiler(self.box, self.toolchains, self.cache, self.missed)

    def program(self, source: Path, root: Path, language: str, cancelled: Cancelled) -> Program:
        """Return the program of a source in the package at `root`, built with what lies in the same folder.

        Raises InfrastructureFailure if it does not compile.
        """
        known = find_language(language)
        if known is not None:
            self.used.add(known.id)
        if known is None or known.id not in self.toolchains.languages:
            raise InfrastructureFailure(f"{source.name}: this runner has no toolchain for {language!r}")
        beside = [source] if source.parent == root else sorted(path for path in source.parent.rglob("*") if path.is_file())
        files = {str(path.relative_to(source.parent)): path for path in beside}
        return self.made(Recipe(source.name, known, (source.name,), files), cancelled)

    def made(self, recipe: Recipe, cancelled: Cancelled) -> Program:
        """The program of a recipe, from the cache when it was made before. Raises InfrastructureFailure as `program` does."""
        self.used.add(recipe.language.id)
        name = f"program-{self._key(recipe)}"
        self.entries.add(name)
        with self.cache.entry(name, lambda target: self._build(recipe, target, cancelled)) as kept:
            return Program.load(kept, recipe.language)

    def prove(self, language: Language, cancelled: Cancelled) -> None:
        """Compile the language's trial program anew, run it, and check the library. Raises LanguageBroken.

        A kept program would prove nothing: a part of the compiler may have been deleted since.
        """
        if language.id not in self.toolchains.languages:
            raise LanguageBroken(language.id, "it is not installed")
        if not language.trial:
            return
        name, text = trial_program.source_name(language), Blob.of(language.trial.encode())
        with holding(text):
            built = self.compiler.build(language, Source(name, {name: text}), cancelled)
        if built.program is None:
            raise LanguageBroken(language.id, built.log[:1500] or "the compiler fails")
        self._run_trial(built.program, cancelled)

    def prove_running(self, language: Language, cancelled: Cancelled) -> None:
        """Run the language's trial program, which is compiled only once, and check the library. Raises InfrastructureFailure."""
        if not language.trial:
            return
        with tempfile.TemporaryDirectory() as folder:
            source = Path(folder, trial_program.source_name(language))
            source.write_text(language.trial)
            recipe = Recipe(source.name, language, (source.name,), {source.name: source}, is_of_package=False)
            program = self.made(recipe, cancelled)
        self._run_trial(program, cancelled)

    def _run_trial(self, program: Program, cancelled: Cancelled) -> None:
        with contextlib.closing(program):
            fault, _ = trial_program.run_trial(self.box, self.toolchains, program, cancelled)
        if fault:
            raise LanguageBroken(program.language.id, f"a trial program {fault}")
        prove_library(self.box, self.toolchains, program.language, cancelled)

    def _key(self, recipe: Recipe) -> str:
        """Everything the program follows from: its files, its command, and the compilers by size and time."""
        digest = hashlib.sha256(repr((recipe.language, recipe.sources, sorted(recipe.files))).encode())
        for tool in recipe.language.tools:
            if tool not in self.toolchains.paths:
                raise InfrastructureFailure(f"{recipe.name}: this runner has no {tool}")
            try:
                seen = Path(self.toolchains.paths[tool]).stat()
            except OSError as error:
                raise LanguageBroken(recipe.language.id, f"{tool}: {error.strerror}") from error
            digest.update(repr((tool, seen.st_size, seen.st_mtime_ns)).encode())
        for _, path in sorted(recipe.files.items()):
            with path.open("rb") as file:
                digest.update(hashlib.file_digest(file, "sha256").digest())
        return digest.hexdigest()

    def _build(self, recipe: Recipe, target: Path, cancelled: Cancelled) -> None:
        blobs = {name: Blob.of_file(path) for name, path in recipe.files.items()}
        with holding(*blobs.values()):
            source = Source(next(iter(recipe.sources), ""), blobs, recipe.sources[1:])
            built = self.compiler.build(recipe.language, source, cancelled)
            # Packages outlive the default standard, and C++ 20 refuses some older code.
            if (
                built.program is None
                and recipe.language.id == "cpp"
                and recipe.is_of_package
                and (older := self.toolchains.languages.get("cpp17"))
            ):
                built = replace(build(self.box, self.toolchains, older, source, cancelled), log=built.log)
        if built.program is None:
            raise InfrastructureFailure(f"{recipe.name} does not compile: {built.log[:1500]}")
        built.program.save(target)
        built.program.close()


@contextlib.contextmanager
def files_left_by(program: str) -> Iterator[None]:
    """Raise InfrastructureFailure if the jury's program left files that cannot be taken out of the sandbox."""
    try:
        yield
    except BadArtefact as error:
        raise InfrastructureFailure(f"{program} left files that cannot be taken: {error}") from error


def provokes(output: Blob, language: Language) -> bool:
    """Return True if no honest program writes such an output.

    A jury program of this language that fails on it is not at fault: otherwise every participant could have no verdict at will.
    """
    if output.size > MOST_HEARD:
        return True
    written = output.read()
    try:
        written.decode()
    except UnicodeDecodeError:
        return True
    return language.crashed(written)


def was_wronged(outcome: Outcome, *data: Blob) -> bool:
    """Return True if the jury's side of a dialogue was left in the middle, or had to read far more than its own `data`.

    When it fails after that, the submission caused it.
    """
    return outcome.was_left or outcome.read_bytes > MOST_HEARD + sum(blob.size for blob in data)


def word_of(outcome: Outcome, language: Language, role: str, spoken: bytes) -> Word:
    """Read a checker's or an interactor's judgement: its words, `spoken`, or else its exit code.

    Raises InfrastructureFailure for any other answer.
    """
    said = first_line(outcome.stderr) or first_line(spoken)
    if outcome.ended is not Ended.EXITED:
        raise InfrastructureFailure(f"the {role} was stopped: {outcome.ended}; {said}")
    lines = [*printable(spoken, SPOKEN_CHARACTERS).splitlines(), "", "", ""]
    if outcome.status == ACCEPT and lines[0].strip() in {"OK", "WRONG"}:
        return _spoken_word(lines, role)
    if partial := _partially_correct(outcome, said, role):
        return partial
    if outcome.status == ACCEPT:
        return Word(1, said)
    if outcome.status in {REFUSE, REFUSE_FORMAT} and lines[0].strip() != "OK" and not language.crashed(outcome.stderr):
        return Word(0, said)
    points = POINTS.match(said)
    if outcome.status == PART and points:
        if float(points[1]) > 1:
            raise InfrastructureFailure(f"the {role} ended with {PART}, but its points must be a share from 0 to 1; {said}")
        return Word(float(points[1]), said)
    raise InfrastructureFailure(f"the {role} ended with {outcome.status}, which is no judgement; {said}")


def cms_result(outcome: Outcome) -> re.Match[bytes] | None:
    return CMS_RESULT.match(outcome.stdout.read(SPOKEN_CHARACTERS).strip() + b"\n" + outcome.stderr)


def cms_word(outcome: Outcome) -> Word:
    """Read the judgement of a checker for CMS. Raises InfrastructureFailure if there is none."""
    result, said = cms_result(outcome), first_line(outcome.stderr)
    if outcome.ended is not Ended.EXITED or outcome.status != ACCEPT or not result or result["failure"]:
        raise InfrastructureFailure(f"the checker, which is one for CMS, gave no judgement; {said}")
    return Word(float(result["share"]), said)


def _partially_correct(outcome: Outcome, first: str, role: str) -> Word | None:
    """Read testlib's `_pc(n)` as n percent. Only its message tells it from the other judgements, whose exit codes it shares."""
    for line in (first, first_line(outcome.stderr.rstrip().rpartition(b"\n")[2])):
        found = PARTIALLY.match(line)
        if found and (outcome.status - int(found[1])) % 256 in PARTIALLY_CODES_FROM:
            return _spoken_word(("OK", line, found[1]), role)
    return None


def _spoken_word(lines: Sequence[str], role: str) -> Word:
    """Of a first line `OK` or `WRONG`, a second one for people, and a third one with the percentage of the points."""
    accepted, comment, percentage = lines[0].strip() == "OK", lines[1].strip(), lines[2].strip()
    if not accepted:
        return Word(0, comment)
    if not PERCENTAGE.fullmatch(percentage) or float(percentage or 100) > 100:
        raise InfrastructureFailure(f"the {role} gave {percentage[:50]!r} as a percentage, which is no number from 0 to 100")
    return Word(float(percentage or 100) / 100, comment)
