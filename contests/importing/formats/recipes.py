"""The one plan for tests that a runner must generate, into which CMS, TPS and Rime translate their recipes. Nothing is run here."""

import hashlib
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from contests.importing.formats.includes import included_names, with_headers
from contests.importing.formats.problem import Files, Problem, Test
from contests.importing.formats.programs import COMPILERS, HEADERS, family_of
from contests.importing.formats.source import Source, Unconvertible, beginning
from runners.agent.packages.features import RECIPES, SHARED_FOLDER, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import (
    FOLDER,
    PLAN_NAME,
    STARTERS,
    TEST_PLACES,
    OpenFolder,
    Plan,
    PlannedProgram,
    PlannedTest,
)
from runners.agent.packages.python_2 import needs_python_2
from runners.agent.rules.language_table import find_language, language_of

FALLBACKS = {"cpp": ["cpp17", "cpp11"], "python": ["python3"]}
"""By family. They are tried if a runner lacks the stated language, or if its compiler refuses the source."""

MAX_COMMAND_CHARACTERS = 10_000
MAX_FILES_BESIDE = 300
"""In one program's working directory. Each is an open file on the runner."""

STARTS_PYTHON_2 = re.compile(r"#!.*\b(?:python2[.0-9]*|pypy2?)\s")
MAX_SOLUTIONS = 12
QUOTED_FILE = re.compile(r"""["']([\w./-]{1,100}\.\w{1,5})["']""")

Command = Sequence[str]
"""A program's name in the plan, and its arguments."""


def placeholder(source: Source, name: str, command: str) -> Path:
    """Return the file that stands for a test's input or answer until it is generated.

    Subtasks are known by their inputs, so its text follows from the generator's command. Teams may see it, so it is a digest.
    """
    mark = hashlib.sha256(f"{name} {command}".encode(errors="replace")).hexdigest()[:12]
    path = source.scratch / f"placeholder-{name}"
    path.write_text(f"(not generated yet: {mark})\n")
    return path


def places_in(package: Files) -> dict[Path | str, list[str]]:
    """Return the names that the writer has given each file of a test, those in `data/` first."""
    names: dict[Path | str, list[str]] = {}
    for name, content in package.items():
        if name.startswith(TEST_PLACES):
            names.setdefault(content, []).append(name)
    return names


def languages_of(path: Path) -> list[str]:
    """Return the languages to try for a source. Empty if runners have none for it."""
    language = language_of(path.name)
    if language is None:
        return []
    if is_python_2(path):
        # An operator can add it to the table. Python 3 would run some programs, with other results.
        return ["python2"] if find_language("python2") else []
    return list(dict.fromkeys([*FALLBACKS.get(language.family, []), language.id]))


def is_python_2(path: Path) -> bool:
    if family_of(path) != "python":
        return False
    text = beginning(path)
    return bool(STARTS_PYTHON_2.match(text)) or needs_python_2(text)


@dataclass(frozen=True, slots=True)
class _Step:
    test: Test
    command: list[str]
    checks: list[list[str]]
    lacks_answer: bool


@dataclass
class Recipe:
    """Collects a problem's programs and its incomplete tests. Its methods raise Unconvertible with the reason."""

    source: Source
    advice: str
    """How the director gets the tests without a runner."""

    needs_answers: bool = True
    """False if the jury's program that judges reads no answer."""

    starts_at_top: bool = False
    """True if generators name files from the top of the problem's folder, as in `gen/words.txt`."""

    shares_folder: bool = False
    """True if the writers find the handwritten tests, and those of the writers before them."""

    header: str = ""
    footer: str = ""
    writers: list[str] = field(default_factory=list)
    lister: str = ""
    _programs: dict[str, PlannedProgram] = field(default_factory=dict)
    _files: Files = field(default_factory=dict)
    _steps: list[_Step] = field(default_factory=list)
    _open: dict[Test, OpenFolder] = field(default_factory=dict)
    _folders: dict[Path, str] = field(default_factory=dict)

    def refusal(self, reason: str) -> Unconvertible:
        return Unconvertible(f"Its tests must be generated, but {reason}. {self.advice}")

    def generator(self, path: Path, *, name: str = "", macros: Iterable[str] = (), ending: str = "") -> str:
        """Add a program that makes inputs, and return its name in the plan. `ending` says its language if its own does not."""
        name = name or path.name
        if name not in self._programs:
            planned = self._program(path, "generator", macros=macros, ending=ending)
            features = [SHARED_FOLDER] if self.shares_folder else []
            self._programs[name] = replace(planned, folder=self._folder_of(path), features=features)
            self._carry_named(name, QUOTED_FILE.findall(beginning(path)))
        return name

    def _carry_named(self, program: str, words: Iterable[str]) -> None:
        """Give a program that starts at the top the files that its source or its arguments name."""
        if not self.starts_at_top:
            return
        folder = self._programs[program].folder.removeprefix(f"{FOLDER}/")
        for word in words:
            with suppress(Unconvertible):
                if "." in word and (path := self.source.find(word)):
                    self._carry(f"{folder}/{self.source.name(path)}", path)

    def _carry(self, name: str, path: Path) -> None:
        self._add(name, path)
        if path not in self.source.used:
            self.source.carried.add(path)

    def check(
        self,
        path: Path | None,
        *arguments: str,
        macros: Iterable[str] = (),
        ending: str = "",
    ) -> list[list[str]]:
        """Return the command of a validator, in a list. It is only a precaution, so the list is empty if it cannot run."""
        if path is None:
            return []
        name = f"the validator {self.source.name(path)}"
        try:
            return [[self.generator(path, name=name, macros=macros, ending=ending), *arguments]]
        except Unconvertible:
            self.source.used.add(path)
            self.source.notes.append(f"The validator {self.source.name(path)} cannot run here, so it does not check the generated inputs.")
            return []

    def generated(self, command: Command, *, name: str = "", checks: Iterable[list[str]] = ()) -> Test:
        """Return a test whose input a generator prints."""
        line = " ".join(command)
        if len(line) > MAX_COMMAND_CHARACTERS or "\0" in line:
            raise self.refusal(f"a command of {command[0]:.100} has a NUL or more than {MAX_COMMAND_CHARACTERS} characters")
        self._carry_named(command[0], command[1:])
        given = placeholder(self.source, f"{len(self._steps)}.in", line)
        return self._step(Test(given, None, name=name), list(command), list(checks))

    def given(self, path: Path, *, name: str = "", answer: Path | None = None) -> Test:
        """Return a test whose input is there."""
        if self.header or self.footer:
            self.source.used.add(path)
            text = self.header.encode() + path.read_bytes() + self.footer.encode()
            path = self.source.scratch / f"framed-{hashlib.sha256(text).hexdigest()}.in"
            path.write_bytes(text)
        test = Test(path, answer, name=name)
        if answer or not self.needs_answers:
            self.source.count_tests(1)
            return test
        return self._step(test, [], [])

    def open_tests(self, patterns: list[str], *, checks: Iterable[list[str]] = ()) -> Test:
        """Return one test that stands for all that the writers or the lister give, if their file or subtask matches a pattern."""
        name = f"to-generate-{len(self._open) + 1}"
        test = Test(placeholder(self.source, f"{name}.in", " ".join(patterns)), placeholder(self.source, f"{name}.ans", ""), name=name)
        self._open[test] = OpenFolder("", patterns, list(checks))
        return test

    def _step(self, test: Test, command: list[str], checks: list[list[str]]) -> Test:
        self.source.count_tests(1)
        if self.needs_answers:
            test = replace(test, answer=placeholder(self.source, f"{len(self._steps)}.ans", " ".join(command)))
        self._steps.append(_Step(test, command, checks, lacks_answer=self.needs_answers))
        return test

    def finish(self, problem: Problem, solutions: Sequence[Path]) -> None:
        """Give the problem the plan, if anything is missing. Call it after the graders were added. The model solution comes first."""
        if not self._steps and not self._open:
            return
        usable = self._usable_solutions(problem, solutions) if self.needs_answers else []
        planned = [self._solution(problem, path) for path in usable]
        problem.features |= {TESTS_TO_GENERATE, RECIPES}
        if self.shares_folder:
            problem.features.add(SHARED_FOLDER)
        problem.generators = lambda package: self._with_plan(package, planned)
        self.source.notes.append("The folder lacks tests or answers. A runner generates them once.")

    def _usable_solutions(self, problem: Problem, solutions: Sequence[Path]) -> list[Path]:
        """If none is usable, the model solution is left to give the reason for the refusal."""
        if not solutions:
            raise self.refusal("no solution is marked as the one that computes the answers")
        usable = [path for path in solutions if languages_of(path) and (not problem.included or family_of(path) in problem.included)]
        if usable and usable[0] != solutions[0]:
            self.source.notes.append(f"{self.source.name(solutions[0])} cannot run here, so {usable[0].name} computes the answers.")
        return usable[:MAX_SOLUTIONS] or [solutions[0]]

    def _solution(self, problem: Problem, chosen: Path) -> PlannedProgram:
        """The solution is built as a submission is: with the graders, and with the files that stand for its streams."""
        included = problem.included.get(family_of(chosen), {})
        planned = replace(self._program(chosen, "solution", provided=included), features=sorted(problem.features))
        files = {name: self._add(f"included/{name}", content) for name, content in included.items()}
        starter = next((files.pop(name) for name in STARTERS if name in files), None)
        if starter:
            return replace(planned, source=starter, graders=[planned.source, *files.values()])
        return replace(planned, graders=list(files.values()))

    def _program(
        self, path: Path, role: str, *, macros: Iterable[str] = (), ending: str = "", provided: Iterable[str] = ()
    ) -> PlannedProgram:
        name = path.with_suffix(ending or path.suffix)
        languages = languages_of(name)
        if not languages:
            lacking = "Python 2, which" if is_python_2(path) else "a language that"
            raise self.refusal(f"the {role} {self.source.name(path)} is in {lacking} runners lack")
        content = path
        if family_of(name) in COMPILERS:
            content = with_headers(path, self.source, provided=set(provided), macros=macros)
            if role != "solution" and "testlib.h" in (Path(header).name for header in included_names(content.read_bytes())):
                raise self.refusal(f"the {role} {self.source.name(path)} needs testlib.h, which is not among the dropped files")
        self.source.carried.discard(path)
        self.source.used.add(path)
        return PlannedProgram(self._add(f"programs/{len(self._files)}/{name.name}", content), languages, [])

    def _folder_of(self, program: Path) -> str:
        """Add the modules and data beside a program, and return their folder in the package."""
        folder = program.parent
        if folder not in self._folders:
            name = f"files/{len(self._folders)}"
            beside = self.source.tree(self.source.name(folder))
            wanted = {inside: path for inside, path in beside.items() if self._may_be_read(inside, path)}
            if len(wanted) > MAX_FILES_BESIDE:
                raise self.refusal(f"{self.source.name(folder)}/ has more than {MAX_FILES_BESIDE} files that its programs may need")
            if self.starts_at_top:
                wanted = self._with_names_from_top(wanted, self.source.name(folder))
            for inside, path in wanted.items():
                self._carry(f"{name}/{inside}", path)
            self._folders[folder] = f"{FOLDER}/{name}"
        return self._folders[folder]

    def _with_names_from_top(self, files: dict[str, Path], folder: str) -> dict[str, Path]:
        """Python looks for a module beside the program, but for data from the working directory. So data gets both names."""
        data = {self.source.name(path): path for path in files.values() if not family_of(path)}
        # A package cannot have both the file GEN and the folder gen.
        beside = {name: path for name, path in files.items() if name.casefold() != folder.casefold()}
        return beside | data if len(beside) + len(data) <= MAX_FILES_BESIDE else files

    def _may_be_read(self, name: str, path: Path) -> bool:
        """Sources in C and C++ are in their programs already. Most programs do not read the tests that were written by hand."""
        if family_of(path) in COMPILERS or path.suffix in {*HEADERS, ".exe"}:
            return False
        is_test = path.suffix in {".in", ".diff"} or name.startswith("manual/")
        return not is_test or bool(self.lister) or self.shares_folder

    def _add(self, name: str, content: Path | str) -> str:
        self._files[name] = content
        return f"{FOLDER}/{name}"

    def _with_plan(self, package: Files, solutions: list[PlannedProgram]) -> Files:
        places = places_in(package)
        tests = []
        for number, step in enumerate(self._steps, start=1):
            inputs = places.get(step.test.input or "", [])
            answers = places.get(step.test.answer or "", []) if step.lacks_answer else []
            if inputs and (step.command or answers):  # A test can be in no subtask.
                tests.append(PlannedTest(number, "", inputs, answers, step.command, "", step.checks))
        folders = [replace(folder, placeholder=name) for test, folder in self._open.items() for name in places.get(test.input or "", [])]
        plan = Plan(
            tests=tests,
            generators=self._programs,
            validators=[],
            solution=next(iter(solutions), None),
            other_solutions=solutions[1:],
            interactor=None,
            resources=[],
            open_folders=folders,
            writers=self.writers,
            lister=self.lister,
            header=self.header,
            footer=self.footer,
        )
        return {**self._files, PLAN_NAME: plan.as_json()}
