"""Read how a task of CMS lists its tests: in cmsMake's `gen/GEN`, or in task-maker's `gen/cases.gen`."""

import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from contests.importing.formats.problem import Test
from contests.importing.formats.programs import HEADERS, family_of
from contests.importing.formats.recipes import Recipe
from contests.importing.formats.source import Source, Unconvertible, beginning
from runners.agent.packages.icpc.generating_plan import INPUT_ARGUMENT
from runners.agent.packages.icpc.generating_script import words_of_command

GEN, CASES = "gen/GEN", "gen/cases.gen"
GENERATORS, VALIDATORS = ("generator", "generatore"), ("validator", "valida")
DEFAULT, ALL_SUBTASKS = "default", "*"
ECHO_SCRIPT = re.compile(r"""(?>(?:\s*+#.*\n)*)\s*echo ("?)\$[@*]\1\s*""")
"""With such a generator, a line's arguments are the input."""


@dataclass(slots=True)
class Subtask:
    points: str
    name: str = ""
    needs: list[str] = field(default_factory=list)
    """The names of the subtasks whose tests it has too."""

    tests: list[int] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Line:
    """One test: a file to copy, or a generator's arguments. The programs are named by their paths; None means the usual one."""

    subtask: int
    copied: str = ""
    arguments: tuple[str, ...] = ()
    generator: str | None = None
    check: tuple[str, ...] | None = None
    """The validator's path and arguments. Empty if there is no validator."""


@dataclass(slots=True)
class Listing:
    subtasks: list[Subtask] = field(default_factory=list)
    lines: list[Line] = field(default_factory=list)

    def add(
        self, *, copied: str = "", arguments: Iterable[str] = (), generator: str | None = None, check: tuple[str, ...] | None = None
    ) -> None:
        if self.subtasks:
            self.subtasks[-1].tests.append(len(self.lines))
        self.lines.append(Line(len(self.subtasks), copied, tuple(arguments), generator, check))

    def tests_of(self, subtask: Subtask) -> list[int]:
        """Return the positions of a subtask's tests, with those of all subtasks that it depends on."""
        by_name = {one.name: one for one in self.subtasks}
        tests, seen, waiting = set(subtask.tests), set(), list(subtask.needs)
        while waiting:
            name = waiting.pop()
            if name == ALL_SUBTASKS:
                return sorted(at for one in self.subtasks for at in one.tests)
            if name not in by_name:
                raise Unconvertible(f"A subtask depends on {name:.50}, which is not the name of a subtask.")
            if name not in seen:
                seen.add(name)
                tests.update(by_name[name].tests)
                waiting += by_name[name].needs
        return sorted(tests)


def read_listing(source: Source, *, has_tests: bool, of_task_maker: bool) -> Listing:
    """task-maker writes a GEN with the subtasks, but without the generators, when it builds the tests of a `cases.gen`."""
    gen, cases = source.find(GEN), source.find(CASES)
    if cases and (of_task_maker or not (gen and has_tests)):
        source.explained.update(filter(None, [gen]))
        return _read_cases(source.text(cases))
    return _read_gen(source.text(gen), of_task_maker=of_task_maker) if gen else Listing()


def _read_gen(text: str, *, of_task_maker: bool) -> Listing:
    listing = Listing()
    for line in text.splitlines():
        arguments, comment = [*line.split("#"), ""][:2]
        # To task-maker, `# ST: 30` is a comment. cmsMake follows it.
        if of_task_maker and comment[:1].isspace():
            comment = ""
        arguments, comment = arguments.strip(), comment.strip()
        command, _, value = (part.strip() for part in comment.partition(":"))
        if comment.startswith("ST:"):
            listing.subtasks.append(Subtask(value))
        elif arguments:
            listing.add(arguments=arguments.split())
        elif comment.startswith("COPY:"):
            listing.add(copied=value)
        elif command == "STNAME" and listing.subtasks:
            listing.subtasks[-1].name = value
        elif command == "STDEP" and listing.subtasks:
            listing.subtasks[-1].needs += value.split()
    return listing


@dataclass(slots=True)
class _Cases:
    """The state while `cases.gen` is read: the programs that it has defined, and those that apply now. Both are by GEN and VAL."""

    listing: Listing = field(default_factory=Listing)
    defined: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    """The path of each program, and the names of its arguments."""

    defaults: dict[str, str] = field(default_factory=dict)
    chosen: dict[str, str] = field(default_factory=dict)

    def program(self, kind: str, name: str = "") -> list[str]:
        """Return the definition of the named program, or of the one that applies now. It is empty if none was defined."""
        name = name or self.chosen.get(kind) or self.defaults.get(kind, "")
        if name and (kind, name) not in self.defined:
            role = "generator" if kind == "GEN" else "validator"
            raise Unconvertible(f"{CASES} uses the {role} {name:.50}, which it does not define.")
        return self.defined.get((kind, name), [])

    def add(self, arguments: list[str], generator: str = "") -> None:
        path = next(iter(self.program("GEN", generator)), None)
        self.listing.add(arguments=arguments, generator=path, check=self._check())

    def _check(self) -> tuple[str, ...]:
        validator = self.program("VAL")
        if not validator:
            return ()
        subtasks = self.listing.subtasks
        # Unlike for GEN, task-maker counts the subtasks from 0 here.
        values = {"INPUT": INPUT_ARGUMENT, "ST_NUM": str(len(subtasks) - 1), "ST_NAME": subtasks[-1].name if subtasks else ""}
        path, *declared = validator
        return (path, *(values.get(word.removeprefix("$"), word) for word in declared or ["INPUT", "ST_NUM"]))

    def follow(self, command: list[str]) -> None:
        match command:
            case ["GEN" | "VAL" as kind, name]:
                self.chosen[kind] = name
            case ["GEN" | "VAL" as kind, name, *definition]:
                self.defined[kind, name] = definition
                if name == DEFAULT or kind not in self.defaults:
                    self.defaults[kind] = name
            case ["SUBTASK", points, *words]:
                self.listing.subtasks.append(Subtask(points, "".join(words)))
                self.chosen.clear()
            case ["STDEP", *names] if self.listing.subtasks:
                self.listing.subtasks[-1].needs += names
            case ["COPY", path]:
                self.listing.add(copied=path)
            case ["RUN", generator, *arguments]:
                self.add(arguments, generator)
            case ["CONSTRAINT", *_]:
                pass  # They check the arguments, which the jury's own run has done.
            case _:
                raise Unconvertible(f"{CASES} has a command that Assize does not know: {' '.join(command):.100}")


def _read_cases(text: str) -> Listing:
    cases = _Cases()
    for commented in text.splitlines():
        line = commented.partition("#")[0].strip()
        if line.startswith(":"):
            cases.follow(words_of_command(line[1:]))
        elif line:
            cases.add(words_of_command(line))
    return cases.listing


def has_generator(listing: Listing, source: Source) -> bool:
    return any(line.generator for line in listing.lines) or _named(source, *GENERATORS) is not None


def planned_tests(listing: Listing, recipe: Recipe) -> list[Test]:
    """Return a test for each line."""
    source = recipe.source
    usual_generator, usual_validator = _named(source, *GENERATORS), _named(source, *VALIDATORS)
    tests = []
    for line in listing.lines:
        if line.copied:
            tests.append(recipe.given(source.file(line.copied, recipe.advice)))
            continue
        generator = source.find(line.generator) if line.generator else usual_generator
        if generator is None:
            raise recipe.refusal(f"{line.generator or 'gen/generator'} is missing, or is a link that leads out of the dropped files")
        if not family_of(generator) and ECHO_SCRIPT.fullmatch(beginning(generator)):
            source.used.add(generator)
            tests.append(recipe.given(_echoed(line.arguments, source)))
            continue
        command = [recipe.generator(generator, name=source.name(generator)), *line.arguments]
        tests.append(recipe.generated(command, checks=_checks(line, usual_validator, recipe)))
    return tests


def _echoed(arguments: Iterable[str], source: Source) -> Path:
    text = f"{' '.join(arguments)}\n".encode(errors="replace")
    path = source.scratch / f"echoed-{hashlib.sha256(text).hexdigest()}.in"
    path.write_bytes(text)
    return path


def _checks(line: Line, usual_validator: Path | None, recipe: Recipe) -> list[list[str]]:
    if line.check is None:
        # Both tools give the validator the input's file, and the subtask's number if there are subtasks.
        subtask = [str(line.subtask)] if line.subtask else []
        return recipe.check(usual_validator, INPUT_ARGUMENT, *subtask)
    if not line.check:
        return []
    path, *arguments = line.check
    return recipe.check(recipe.source.find(path), *arguments)


def _named(source: Source, *names: str) -> Path | None:
    """Prefer a source in a known language to any other file of that name."""
    paths = [path for name in names for path in source.files("gen", f"{name}.*") if path.suffix not in HEADERS and path.stem == name]
    return min(paths, key=lambda path: not family_of(path), default=None)
