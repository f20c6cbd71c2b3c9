"""An unpacked ICPC package, read whole: every fault and every oddity in it is named with its file."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.features import FUNCTION_CALLS, HIDDEN_CODE, TESTS_TO_GENERATE
from runners.agent.packages.icpc import TYPE
from runners.agent.packages.icpc.data import Case, DataReader
from runners.agent.packages.icpc.domjudge import INI, with_named_programs
from runners.agent.packages.icpc.flags import BadFlags, Flags, read_flags
from runners.agent.packages.icpc.grading_notes import notes_on_grading
from runners.agent.packages.icpc.hidden_code import FOLDER as HIDDEN_FOLDER
from runners.agent.packages.icpc.hidden_code import read_hidden_code
from runners.agent.packages.icpc.included_names import driver_among, languages_in, possible_names, warning_of_name
from runners.agent.packages.icpc.limits import PackageLimits, read_limits
from runners.agent.packages.icpc.metadata import FILE, Metadata, Version, read_metadata
from runners.agent.packages.icpc.own_file import OWN_FILE, Declared, read_declared
from runners.agent.packages.icpc.points import Points, share_out
from runners.agent.packages.icpc.problem_file import read_problem_file
from runners.agent.packages.icpc.scoring import Folder, Graders, folders
from runners.agent.packages.icpc.subtasks import FolderSubtask, pass_fail_subtasks, scoring_subtasks
from runners.agent.packages.icpc.validators import Validator, read_validators
from runners.agent.packages.python_2 import has_python_2
from runners.agent.rules.findings import for_author
from runners.agent.rules.hidden_code import HiddenCode
from runners.agent.rules.language_table import names_of_family
from runners.agent.rules.languages import Language
from runners.agent.rules.limits import MAX_TIME_MS, MEMBERS, Allowance, read_allowance
from runners.agent.rules.validation import Reading, overlay
from runners.agent.rules.yaml_documents import at_line

OLD_FOLDER, NEW_FOLDER = "output_validators", "output_validator"
INPUT_FOLDERS = ("input_validators", "input_format_validators", "input_validator")
STATEMENT = ("statement", "problem_statement", "problem.pdf", "problem.html", "problem.txt")
KNOWN_AT_TOP = frozenset(
    {FILE, INI, "data", "submissions", "include", "attachments", "solution", "solutions", "generators", "graders", OLD_FOLDER, NEW_FOLDER}
    | {
        OWN_FILE,
        HIDDEN_FOLDER,
        *INPUT_FOLDERS,
        *STATEMENT,
        "input_visualizer",
        "output_visualizer",
        "static_validator",
        "answer_validator",
        "answer_validators",
        "problem_slide",
        "submissions.json",
    }
)
CHECKER = re.compile(r"(?:check|(?:\w+[-_])?(?:checkers?|compare|interactor|scorer))(?:\.(?!md|ya?ml|txt)\w+)?", re.IGNORECASE)
ALL_TESTS = "allTests"
"""Of a job's configuration: run the tests after a failed one too, as a comparison with the jury's promises needs."""

FUNCTIONS_FILE = "main.py"
NO_TIME = "the package says no time limit: give limits.timeMs in the configuration"


@dataclass(frozen=True, slots=True)
class Package:
    """The package's own settings, before any job's configuration."""

    root: Path
    metadata: Metadata
    limits: PackageLimits
    cases: tuple[Case, ...]
    validators: tuple[Validator, ...]
    """Output validators; none for the default one."""

    input_validators: tuple[Validator, ...]
    notes: tuple[str, ...]
    root_folder: Folder
    """`data/`, with how it is graded."""

    points: Points | None = None
    """How tests become points; None where folders are graded as in the legacy format."""

    grader: Validator | None = None
    """The package's own, where one is asked for."""

    static_validator: Validator | None = None

    declared: Declared = field(default_factory=Declared)

    hidden_code: Mapping[str, HiddenCode] = field(default_factory=dict)
    """By the name of a family of languages."""

    @property
    def tests(self) -> tuple[Case, ...]:
        return self.cases

    @property
    def subtasks(self) -> tuple[FolderSubtask, ...]:
        """Return the parts whose scores add up to a submission's, in the order of a report."""
        if not self.metadata.scoring:
            return pass_fail_subtasks(self.cases)
        scoring = self.points or Graders(self.metadata.by_validator)
        return tuple(scoring_subtasks(self.root_folder, scoring, self.declared.subtasks))

    @property
    def max_score(self) -> float:
        """Return the highest score. It is infinite where nothing says."""
        if not self.metadata.scoring:
            return 1
        if self.points:
            return self.points.shares[self.root_folder.items[-1].name].most
        return Graders(self.metadata.by_validator).points_of(self.root_folder)

    @property
    def is_graded(self) -> bool:
        """True if another result can follow than that of the first test that fails."""
        return self.metadata.scoring or not self.root_folder.is_plain

    @property
    def longest_ms(self) -> int:
        """How much time all tests together may take; 0 when the package says none."""
        return round(min((self.limits.time_ms or 0) * self.declared.limit_factors.largest_time, MAX_TIME_MS)) * len(self.cases)

    def document(self) -> dict[str, Any]:
        """Return what a job's configuration is laid over."""
        limits = {"memoryBytes": self.limits.memory_bytes, "outputBytes": self.limits.output_bytes}
        if self.limits.time_ms is not None:
            limits["timeMs"] = self.limits.time_ms
        return {"limits": limits, "overrideLimits": {}, "languages": list(self.metadata.languages), ALL_TESTS: False}

    def configured(self, over: Mapping[str, Any]) -> Allowance:
        """The package's limits and languages with the job's configuration laid over them. Raises Invalid."""
        if TESTS_TO_GENERATE in self.declared.features:
            raise Invalid("package", ["Its tests are not generated yet."])
        reading = Reading()
        top = reading.members(overlay(self.document(), over), "config", known=MEMBERS | {ALL_TESTS})
        if isinstance(top["limits"], Mapping) and "timeMs" not in top["limits"]:
            raise Invalid("configuration", [NO_TIME])
        allowance = read_allowance(top, reading)
        reading.flag(top[ALL_TESTS], f"config.{ALL_TESTS}")
        if reading.faults:
            raise Invalid("configuration", reading.faults)
        return allowance

    def wants_all_tests(self, over: Mapping[str, Any]) -> bool:
        """Return whether a configuration that `configured` found valid wants the tests after a failed one too."""
        return bool(overlay(self.document(), over)[ALL_TESTS])

    def included(self, language: Language) -> dict[str, Path]:
        """Return the files that are added to every submission in a language of this family."""
        found: dict[str, Path] = {}
        for name in ("default", *sorted(names_of_family(language.family))):
            folder = self.root / "include" / name
            found |= {str(path.relative_to(folder)): path for path in sorted(folder.rglob("*")) if path.is_file()}
        return found

    def driver(self, language: Language) -> str | None:
        """Return the included file that is started in place of a submission."""
        # Kattis finds a driver in a subfolder too.
        return driver_among(self.included(language), language, in_subfolders=not self.metadata.version.is_new)

    def source_names(self, language: Language) -> list[str]:
        """Return the names that the included files may need for a team's only source."""
        if FUNCTION_CALLS in self.declared.features:
            return [FUNCTIONS_FILE]
        has_driver = self.driver(language) is not None
        return possible_names(self.root, self.included(language), language, has_driver=has_driver)


def read_package(root: Path, *, notes: tuple[str, ...] = ()) -> Package:
    """Read the package unpacked at `root`; `notes` are those of the unpacking. Raises Invalid with every fault found."""
    reading = Reading()
    metadata = read_metadata(_problem_yaml(root, reading), reading, partial(at_line, FILE, root / FILE))
    metadata = with_named_programs(metadata, root, reading)
    limits = read_limits(metadata.limits, metadata.version, root, reading)
    data = DataReader(root, metadata, reading)
    cases = data.cases()
    validators = _output_validators(root, metadata, reading)
    inputs = tuple(found for name in INPUT_FOLDERS for found in read_validators(root / name, _notes_only(reading), one_only=False))
    if not validators:
        _check_flags(cases, metadata.version, reading)
    scored = metadata.scoring and not data.has_graders
    tree = folders(cases, data.gradings, data.groups() if scored and metadata.version is Version.NEW else None)
    points = (
        share_out(tree, data.plans, reading, is_draft=metadata.version is Version.DRAFT, is_validated=bool(validators)) if scored else None
    )
    grader = _only_program(root / "graders", "grading is custom", reading, needed=tree.asks_for_grader)
    static = _only_program(root / "static_validator", "sources are tested", reading, needed=any(case.is_static for case in cases))
    for program in filter(None, (*validators, grader, static)):
        _warn_of_python_2(program, reading)
    declared = read_declared(root, tree, reading)
    hidden_code = read_hidden_code(root, reading) if HIDDEN_CODE in declared.features else {}
    _look_around(root, limits, reading)
    if not validators:
        _warn_of_unused_checker(root, reading)
    if reading.faults:
        raise Invalid("package", reading.faults)
    package = Package(root, metadata, limits, cases, validators, inputs, (*notes, *reading.notes), tree, points, grader, static, declared)
    package = replace(package, hidden_code=hidden_code, notes=(*package.notes, *_on_unknown_names(package)))
    if points:
        return package
    return replace(package, notes=(*package.notes, *notes_on_grading(tree, package.subtasks)))


def _on_unknown_names(package: Package) -> Iterator[str]:
    allowed = package.metadata.languages
    for language in languages_in(package.root / "include"):
        names = package.source_names(language)
        is_allowed = not allowed or not names_of_family(language.family).isdisjoint(allowed)
        if is_allowed and len(names) != 1:
            yield warning_of_name(package.driver(language) or "include/", names, language)


def default_flags(case: Case) -> Flags:
    """The default validator's arguments for a test that was read."""
    return read_flags(case.flags, last_wins=True)


def _problem_yaml(root: Path, reading: Reading) -> Any:
    path = root / FILE
    if path.is_file():
        try:
            found = read_problem_file(root)
        except Invalid as error:
            reading.faults += error.faults
            return None
        reading.notes += found.notes
        return found.settings
    if (root / INI).is_file():
        reading.note(FILE, "is missing")
        return None
    return {"validation": _guessed_validation(root, reading)}


def _guessed_validation(root: Path, reading: Reading) -> str:
    """Published archives often have nothing but tests and programs."""
    if any(root.glob("data/sample/*.interaction")):
        guess = "the problem is taken as interactive, since its samples are dialogues"
        reading.warn("guessed interactor", FILE, f"is missing; {guess}")
        return "custom interactive"
    if _filled(root / OLD_FOLDER) or _filled(root / NEW_FOLDER):
        guess = "the package's output validator is used, and taken as not interactive"
        reading.warn("guessed checker", FILE, f"is missing; {guess}")
        return "custom"
    reading.note(FILE, "is missing, and there is no checker: outputs are compared word by word")
    return "default"


def _notes_only(reading: Reading) -> Reading:
    """For programs that judging does without: what is wrong with them is noted."""
    lenient = Reading()
    lenient.faults = lenient.notes = reading.notes
    return lenient


def _output_validators(root: Path, metadata: Metadata, reading: Reading) -> tuple[Validator, ...]:
    """The package's own, when it means them to be used."""
    new = metadata.version.is_new
    wanted, other = (NEW_FOLDER, OLD_FOLDER) if new else (OLD_FOLDER, NEW_FOLDER)
    if _filled(root / other) and not _filled(root / wanted):
        reading.note(f"{other}/", f"in {metadata.version} it is called {wanted}/, but understood")
        wanted = other
    if not new and not metadata.custom:
        if read_validators(root / wanted, Reading(), one_only=False):
            sentence = "not used: validation is default. If outputs need it, put validation: custom into problem.yaml"
            if metadata.states_validation:
                # With BAPCtools, such a package keeps the program that validates its answer files there.
                reading.note(f"{wanted}/", sentence)
            else:
                reading.warn("unused checker", f"{wanted}/", sentence)
        return ()
    found = read_validators(root / wanted, reading, one_only=new or wanted == NEW_FOLDER)
    _check_number(found, metadata, wanted, reading)
    return found


def _only_program(folder: Path, why: str, reading: Reading, *, needed: bool) -> Validator | None:
    """Return the one program in a folder, if it is needed."""
    if not needed:
        return None
    found = read_validators(folder, reading, one_only=True)
    if len(found) != 1:
        reading.fault(f"{folder.name}/", f"{why}, so there must be one program, not {len(found)}")
    return found[0] if found else None


def _warn_of_python_2(program: Validator, reading: Reading) -> None:
    """A trial would only say that the runners could not judge the solutions."""
    for name, path in program.recipe.files.items():
        if name.endswith(".py") and has_python_2([path]):
            reading.warn("checker", name, "is written in Python 2, but runners start it with Python 3. Convert it")


def _check_number(found: tuple[Validator, ...], metadata: Metadata, folder: str, reading: Reading) -> None:
    alone = metadata.version.is_new or metadata.interactive or metadata.multi_pass
    if metadata.custom and not found:
        reading.fault(f"{folder}/", "there is no output validator, but the problem needs its own")
    if alone and len(found) > 1:
        reading.fault(f"{folder}/", f"{len(found)} validators where there can only be one: {', '.join(one.name for one in found)}")


def _filled(folder: Path) -> bool:
    return folder.is_dir() and any(not path.name.startswith(".") for path in folder.iterdir())


def _check_flags(cases: tuple[Case, ...], version: Version, reading: Reading) -> None:
    seen: dict[tuple[str, ...], str] = {}
    for case in cases:
        if not case.is_static:
            seen.setdefault(case.flags, case.name)
    for flags, name in seen.items():
        try:
            read_flags(flags, last_wins=version is not Version.NEW)
        except BadFlags as error:
            reading.fault(f"data/{name}", str(error))


def _look_around(root: Path, limits: PackageLimits, reading: Reading) -> None:
    """Note the members that judging does not need, and those that it does not support."""
    if limits.time_ms is None:
        reading.notes.append(for_author(f"time limit: {NO_TIME}"))
    if not any((root / name).exists() for name in STATEMENT):
        reading.note(f"{STATEMENT[0]}/", "there is no problem statement")
    if not any(_filled(root / name) for name in INPUT_FOLDERS):
        reading.notes.append(for_author(f"{INPUT_FOLDERS[0]}/: there is no input validator"))
    if not _filled(root / "submissions" / "accepted"):
        reading.notes.append(for_author("submissions/accepted/: there is no accepted submission"))
    # A stray solution is tried through its copy there.
    tried = {path.name for path in root.glob("submissions/other/*")}
    for path in sorted(root.iterdir()):
        contents = [path, *path.rglob("*")] if tried else []
        holds_tried_solution = any(one.name in tried for one in contents)
        if holds_tried_solution:
            continue
        if path.name not in KNOWN_AT_TOP and not path.name.startswith(".") and not path.name.upper().startswith(("README", "LICENSE")):
            reading.note(path.name, f"not part of {TYPE}, ignored")


def _warn_of_unused_checker(root: Path, reading: Reading) -> None:
    """A jury's own tools may keep the checker where the format does not look."""
    unknown = (path for path in sorted(root.iterdir()) if path.name not in KNOWN_AT_TOP and not path.name.startswith("."))
    for path in (one for top in unknown for one in (top, *sorted(top.glob("*")))):
        if CHECKER.fullmatch(path.name):
            sentence = f"looks like a checker, but is not used. If outputs need it, make it the package's {NEW_FOLDER}/"
            reading.warn("unused checker", str(path.relative_to(root)), sentence)
            return
