"""The plan of a package whose tests are still to be generated. The server writes it, a runner follows it.

Such a package declares the feature `TESTS_TO_GENERATE` and has placeholders in `data/`. All paths are relative to the package.
"""

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.archive import name_fault

GENERATING_TYPE = "generate-tests@1"
"""The problem type of the job. Only a runner that declares it gets one."""

GENERATED = "Generated"
"""The verdict of such a job."""

PART_PREFIX = "tests-"
"""The job's result is one ZIP, cut into the attachments `tests-1`, `tests-2` and so on."""

FOLDER = "generators"
TEST_PLACES = ("data/", "attachments/", "submissions/")
"""An output-only problem also offers its inputs to teams, and has its answers as a submission."""

PLAN_NAME = "assize-plan.json"
PLAN_FILE = f"{FOLDER}/{PLAN_NAME}"
REPORT_NAME = "report.json"
"""In the runner's ZIP, if there is something to tell: its `warnings`, and the `found` tests with their `number`, `name` and `folders`."""

INPUT_ARGUMENT = "{input}"
"""In a check's command, it stands for the name of the input's file."""

STARTERS = ("__main__.py", "Main.java")
"""An included file of such a name is started in place of a solution, which is then the first of its `graders`."""

MAX_PLAN_BYTES = 16 << 20
PLAIN_NAME = re.compile(r"(?:\w[\w.-]{0,99})?", re.ASCII)
"""Of a file that a program reads or writes. It is empty if there is none."""


@dataclass(frozen=True, slots=True)
class PlannedProgram:
    """A source, the languages to try in turn, and the graders that are compiled with it."""

    source: str
    languages: list[str]
    graders: list[str]
    folder: str = ""
    """The files below this folder lie in its working directory."""

    features: list[str] = field(default_factory=list)
    """Those of the package's features that apply to it."""


@dataclass(frozen=True, slots=True)
class PlannedTest:
    """A test that lacks its input, its answer or both. A test in several groups has several paths."""

    number: int
    group: str
    inputs: list[str]
    answers: list[str]
    """Empty if the package has the answer."""

    command: list[str]
    """The generator's name and its arguments. Empty if the package has the input."""

    from_file: str
    """The file that the generator writes. Empty if it prints the input."""

    checks: list[list[str]] = field(default_factory=list)
    """Commands that read the generated input. One that fails gives a warning."""

    @property
    def input_name(self) -> str:
        """Return the input's name in the runner's ZIP."""
        return f"{self.number}.in"

    @property
    def answer_name(self) -> str:
        """Return the answer's name in the runner's ZIP."""
        return f"{self.number}.ans"


@dataclass(frozen=True, slots=True)
class OpenFolder:
    """A folder for tests that only a run can name. It gets those whose file or subtask matches one of its `patterns`."""

    placeholder: str
    """The input that the folder has until then."""

    patterns: list[str]
    checks: list[list[str]]


@dataclass(frozen=True, slots=True)
class Plan:
    """The programs, and the tests that they must complete. Checks, open folders and all after them need the feature `RECIPES`."""

    tests: list[PlannedTest]
    generators: dict[str, PlannedProgram]
    """All programs that a command can name."""

    validators: list[PlannedProgram]
    solution: PlannedProgram | None
    interactor: PlannedProgram | None
    resources: list[str]
    """Headers, modules and data that any of the programs may need."""

    input_file: str = ""
    output_file: str = ""
    """What the solution reads and writes. Empty for the standard streams."""

    tidies_inputs: bool = False
    """True if needless white space is removed from generated inputs."""

    open_folders: list[OpenFolder] = field(default_factory=list)
    writers: list[str] = field(default_factory=list)
    """Generators that write any number of files `NAME.in`, and perhaps answers `NAME.diff`."""

    lister: str = ""
    """A program that prints a list of tests. See `generating_script.py`."""

    header: str = ""
    footer: str = ""
    """The texts before and after each generated input."""

    other_solutions: list[PlannedProgram] = field(default_factory=list)
    """Correct ones too. The first that compiles replaces a solution that does not compile, or that fails on a test."""

    @property
    def places(self) -> dict[str, list[str]]:
        """Return each name that the runner's ZIP must have, with the placeholders that it replaces."""
        inputs = {test.input_name: test.inputs for test in self.tests if test.command}
        answers = {test.answer_name: test.answers for test in self.tests if test.answers}
        return inputs | answers

    def as_json(self) -> str:
        return json.dumps(asdict(self), indent=1)


def read_plan(root: Path) -> Plan:
    """Return the plan of the package that is unpacked at `root`. Raises Invalid."""
    path = root / PLAN_FILE
    if not path.is_file() or path.stat().st_size > MAX_PLAN_BYTES:
        raise Invalid("package", [f"{PLAN_FILE}: it is missing or too large, so the tests cannot be generated"])
    try:
        plan = _plan(json.loads(path.read_bytes()))
        _check(plan, root)
    except (ValueError, TypeError, LookupError, AttributeError, RecursionError) as error:
        raise Invalid("package", [f"{PLAN_FILE}: it is not a valid plan: {error!s:.200}"]) from error
    return plan


def _plan(document: Any) -> Plan:
    solution, interactor = document["solution"], document["interactor"]
    return Plan(
        tests=[_test(test) for test in document["tests"]],
        generators={name: _program(program) for name, program in document["generators"].items()},
        validators=[_program(program) for program in document["validators"]],
        solution=_program(solution) if solution else None,
        interactor=_program(interactor) if interactor else None,
        resources=_texts(document["resources"]),
        input_file=_plain_name(document["input_file"]),
        output_file=_plain_name(document["output_file"]),
        tidies_inputs=bool(document["tidies_inputs"]),
        open_folders=[_open_folder(folder) for folder in document.get("open_folders", [])],
        writers=_texts(document.get("writers", [])),
        lister=str(document.get("lister", "")),
        header=str(document.get("header", "")),
        footer=str(document.get("footer", "")),
        other_solutions=[_program(program) for program in document.get("other_solutions", [])],
    )


def _open_folder(document: Any) -> OpenFolder:
    checks = [_texts(check) for check in document["checks"]]
    return OpenFolder(str(document["placeholder"]), _texts(document["patterns"]), checks)


def _program(document: Any) -> PlannedProgram:
    folder = str(document.get("folder", ""))
    features = _texts(document.get("features", []))
    return PlannedProgram(str(document["source"]), _texts(document["languages"]), _texts(document["graders"]), folder, features)


def _test(document: Any) -> PlannedTest:
    return PlannedTest(
        number=int(str(document["number"])),
        group=str(document["group"]),
        inputs=_texts(document["inputs"]),
        answers=_texts(document["answers"]),
        command=_texts(document["command"]),
        from_file=_plain_name(document["from_file"]),
        checks=[_texts(check) for check in document.get("checks", [])],
    )


def _texts(items: Any) -> list[str]:
    return [str(item) for item in items]


def _plain_name(name: str) -> str:
    if not PLAIN_NAME.fullmatch(name):
        raise ValueError(f"{name!r} is not the plain name of a file")
    return name


def _check(plan: Plan, root: Path) -> None:
    """A director can drop a package with any plan. The server writes to its tests' paths, so each must be a file where tests lie."""
    if len({test.number for test in plan.tests}) < len(plan.tests):
        raise ValueError("two tests have the same number")
    for test in plan.tests:
        if not test.inputs:
            raise ValueError(f"test {test.number} has no input")
        if test.command and test.command[0] not in plan.generators:
            raise ValueError(f"test {test.number} has no generator")
        if test.answers and plan.solution is None:
            raise ValueError("there is no solution to compute the answers")
        _check_files([*test.inputs, *test.answers], root, below=TEST_PLACES)
    _check_files([folder.placeholder for folder in plan.open_folders], root, below=("data/",))
    _check_programs(plan, root)


def _check_programs(plan: Plan, root: Path) -> None:
    checks = [check for test in plan.tests for check in test.checks]
    checks += [check for folder in plan.open_folders for check in folder.checks]
    for name in filter(None, [plan.lister, *plan.writers, *(check[0] for check in checks)]):
        if name not in plan.generators:
            raise ValueError(f"there is no program {name!r}")
    for program in filter(None, [*plan.generators.values(), *plan.validators, plan.solution, *plan.other_solutions, plan.interactor]):
        _check_files([program.source, *program.graders], root, below=(f"{FOLDER}/",))
        if program.folder and (name_fault(program.folder) or not program.folder.startswith(f"{FOLDER}/")):
            raise ValueError(f"{program.folder!r} is not a folder in {FOLDER}/")
    _check_files(plan.resources, root, below=(f"{FOLDER}/",))


def _check_files(names: list[str], root: Path, *, below: tuple[str, ...]) -> None:
    for name in names:
        if name_fault(name) or not name.startswith(below) or not (root / name).is_file():
            raise ValueError(f"{name!r} is not a file in {below[0]}")
