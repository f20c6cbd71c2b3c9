"""Write the form's tests into a package, in place of those that it has. Missing answers get placeholders and a plan for a runner."""

import shutil
from collections.abc import Mapping
from dataclasses import replace
from itertools import groupby
from operator import attrgetter
from pathlib import Path
from typing import Any

import yaml

from contests.errors import PackageRefused
from contests.features.writing.content import (
    COMPUTED_MARK,
    MAX_TESTS_BYTES,
    Comparison,
    ModelSolution,
    PointsRule,
    TestData,
    TestFile,
    Written,
    WrittenTests,
)
from contests.features.writing.functions import checks, package_files
from contests.importing.formats.problem import Group, Problem, Test
from contests.importing.formats.source import Source
from contests.importing.formats.writer import MIB, write
from contests.problems.functions.signing import DRIVER
from contests.problems.naming_tests import in_order, name_after
from contests.problems.statements.statement import MODEL_SOLUTION
from runners.agent.packages.features import EVAL_MACRO, LINE_RULES, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import FOLDER, PLAN_FILE, Plan, PlannedProgram, PlannedTest
from runners.agent.packages.icpc.limits import OUTPUT_MIB
from runners.agent.packages.icpc.own_file import OWN_FILE
from runners.agent.packages.icpc.problem_file import read_problem_file
from runners.agent.rules.language_table import find_language
from runners.agent.rules.languages import Language
from runners.agent.rules.yaml_documents import parse_yaml

SOLUTIONS_FILE = "submissions/submissions.yaml"
MEMORY_MIB = 1024

Files = Mapping[str, Path]
"""The content of each TestFile, by its digest."""


def flags_of(tests: WrittenTests) -> tuple[str, ...]:
    """Return the arguments of the format's default output validator."""
    return {
        Comparison.WORDS: ("case_sensitive",),
        Comparison.ANY_CASE: (),
        Comparison.NUMBERS: ("case_sensitive", "float_tolerance", repr(tests.tolerance)),
        Comparison.EXACT: ("case_sensitive", "space_change_sensitive"),
    }[tests.comparison]


def with_known_answers(tests: WrittenTests, earlier: WrittenTests) -> WrittenTests:
    """Keep what the same model solution has printed for the same input, so that only new tests wait for a runner."""
    known = {row.input: row.computed for row in earlier.rows} if tests.computing == earlier.computing else {}
    return replace(tests, rows=tuple(replace(row, computed=known.get(row.input)) for row in tests.rows))


def write_tests(root: Path, tests: WrittenTests, *, was_written: Written, title: str, files: Files, scratch: Path) -> None:
    """Replace the tests of the package at `root`, which may be empty. Raises PackageRefused, Unconvertible."""
    given, written = scratch / "given", scratch / "written"
    given.mkdir()
    problem = _problem(tests, title, _test_files(tests, files, given))
    problem.features |= _lasting_features(root)
    write(problem, Source(given, scratch), written)

    for folder in ("data", FOLDER):
        if (root / folder).exists():
            shutil.rmtree(root / folder)
    (root / OWN_FILE).unlink(missing_ok=True)
    for name in ("data", OWN_FILE):
        if (written / name).exists():
            (written / name).rename(root / name)
    _update_settings(root, read_problem_file(written).settings)
    # The languages of a dropped problem stay as they are, as long as teams write whole programs.
    if tests.written is not Written.PROGRAM or was_written is not Written.PROGRAM:
        write_settings(root, {**settings_of(root), "languages": package_files.languages_of(tests)}, limits={})
        package_files.write_files(root, tests)
    _write_solution(root, tests.solution)
    _plan_answers(root, tests)


def _lasting_features(root: Path) -> set[str]:
    """A task of an olympiad is compiled as before and its lines count, whatever its tests are."""
    path = root / OWN_FILE
    declared = (parse_yaml(path.read_bytes(), OWN_FILE) if path.is_file() else None) or {}
    return {EVAL_MACRO, *LINE_RULES}.intersection(declared.get("features", []))


def _test_files(tests: WrittenTests, files: Files, folder: Path) -> list[Test]:
    """Write each row's two files."""
    found = []
    names = _names(tests)
    for number, row in enumerate(tests.rows, start=1):
        answer = row.answer if row.answer is not None else row.computed or ""
        paths = folder / f"{number}.in", folder / f"{number}.ans"
        for data, path in zip((row.input, answer), paths, strict=True):
            _write_data(data, path, files)
        found.append(Test(*paths, points=row.points, name=names[number - 1]))
        if sum(path.stat().st_size for path in folder.iterdir()) > MAX_TESTS_BYTES:
            raise PackageRefused(f"The tests have more than {MAX_TESTS_BYTES >> 20} MB together. Drop so large a problem as a ZIP.")
    return found


def check_calls(tests: WrittenTests, earlier: WrittenTests, files: Files) -> None:
    """Check the uploaded calls and values. The form has checked those that were typed, and an earlier edit its own."""
    if tests.written is not Written.FUNCTION:
        return
    checked = earlier.rows if earlier.written is Written.FUNCTION else ()
    calls, values = {row.input for row in checked}, {row.answer for row in checked}
    budget = checks.Budget()
    for number, row in enumerate(tests.rows, start=1):
        for data, known, find_fault in ((row.input, calls, budget.call_fault), (row.answer, values, budget.value_fault)):
            if isinstance(data, TestFile) and data not in known and (fault := find_fault(_content_of(data, files))):
                raise PackageRefused(f"Test {number}: {fault}")


def _content_of(file: TestFile, files: Files) -> bytes:
    """Return enough of a file to check it."""
    if not file.size:
        return b""
    with _path_of(file, files).open("rb") as content:
        return content.read(checks.MAX_BYTES + 1)


def _path_of(file: TestFile, files: Files) -> Path:
    if file.sha256 not in files:
        raise PackageRefused(f"The file {file.name} is no longer on the server. Remove its test, and add the file again.")
    return files[file.sha256]


def _names(tests: WrittenTests) -> list[str]:
    """Keep the names that tests came with. Those in one folder must sort as their rows do."""
    names: list[str] = []
    for _, rows in groupby(tests.rows, key=attrgetter("is_sample", "subtask")):
        own: list[str] = []
        for number, row in enumerate(rows, start=len(names) + 1):
            own.append(row.name or (name_after(own[-1]) if own else f"{number:03}"))
        names += in_order(own)
    return names


def _write_data(data: TestData, path: Path, files: Files) -> None:
    if not isinstance(data, TestFile):
        path.write_bytes(data.encode())
    elif not data.size:
        path.touch()
    else:
        shutil.copyfile(_path_of(data, files), path)


def _problem(tests: WrittenTests, title: str, files: list[Test]) -> Problem:
    samples: list[Test] = []
    by_subtask: dict[int, list[Test]] = {}
    for row, test in zip(tests.rows, files, strict=True):
        if row.is_sample:
            samples.append(test)
        else:
            by_subtask.setdefault(row.subtask, []).append(test)

    if tests.points_rule is PointsRule.SUBTASKS:
        groups = [Group(str(number), by_subtask[number], points) for number, points in enumerate(tests.subtask_points, start=1)]
    else:
        # One subtask: where subtasks combine, a team could otherwise collect the tests with one guess for each.
        groups = [Group("", by_subtask.get(0, samples))]
    problem = Problem(title, groups, samples, memory_mib=MEMORY_MIB, comparison=flags_of(tests))
    problem.features |= package_files.FEATURES[tests.written]
    if any(row.answer is None and row.computed is None for row in tests.rows):
        problem.features.add(TESTS_TO_GENERATE)
    return problem


def _update_settings(root: Path, written: dict[str, Any]) -> None:
    """Take from the new `problem.yaml` only what depends on the tests."""
    settings = settings_of(root) or written
    output = (settings.get("limits") or {}).get("output", OUTPUT_MIB)
    largest_answer = max(path.stat().st_size for path in root.glob("data/**/*.ans"))
    if largest_answer > output * MIB:
        output = written["limits"]["output"]
    write_settings(root, {**settings, "type": written["type"]}, limits={"output": output})


def settings_of(root: Path) -> dict[str, Any]:
    """Return `problem.yaml` to be written again. Its titles stay as they are spelled, where YAML alone makes 7 of `007`."""
    file = read_problem_file(root)
    settings = dict(file.settings or {})
    if file.names:
        settings["name"] = file.names.get("") or dict(file.names)
    return settings


def write_settings(root: Path, settings: Mapping[str, Any], *, limits: Mapping[str, float]) -> None:
    """Write `problem.yaml`, with these limits laid over those of the settings."""
    all_limits = {**(settings.get("limits") or {}), **limits}
    for name, value in all_limits.items():
        # The reader returns 1024 as 1024.0, and the format wants whole megabytes.
        if isinstance(value, float) and value.is_integer():
            all_limits[name] = int(value)
    _write_yaml(root / "problem.yaml", {**settings, "limits": all_limits})


def _write_yaml(path: Path, document: Mapping[str, Any]) -> None:
    path.write_text(yaml.safe_dump(dict(document), allow_unicode=True, sort_keys=False), encoding="utf-8")


def _write_solution(root: Path, solution: ModelSolution | None) -> None:
    """Replace the model solution, which keeps its permitted verdicts. The package's other solutions stay."""
    path = root / SOLUTIONS_FILE
    described = (parse_yaml(path.read_bytes(), path.name) if path.is_file() else None) or {}
    of_model = {}
    for old in root.glob(f"{MODEL_SOLUTION}.*"):
        of_model = described.pop(f"accepted/{old.name}", {})
        old.unlink()
    if solution:
        source = root / MODEL_SOLUTION.with_name(_file_name(solution))
        source.parent.mkdir(parents=True, exist_ok=True)
        source.write_bytes(solution.code.encode())
        described[f"accepted/{source.name}"] = {**of_model, "language": solution.language}
    path.unlink(missing_ok=True)
    if described:
        _write_yaml(path, described)


def _language_of(solution: ModelSolution) -> Language:
    language = find_language(solution.language)
    assert language is not None
    return language


def _file_name(solution: ModelSolution) -> str:
    return f"{MODEL_SOLUTION.name}{_language_of(solution).extensions[0]}"


def _plan_answers(root: Path, tests: WrittenTests) -> None:
    """Mark the tests whose answers are computed, and ask for those that are not known yet."""
    # The rows stand in the order of judging, which is that of the names.
    stems = sorted(path.relative_to(root).with_suffix("") for path in root.glob("data/**/*.in"))
    planned = []
    for number, row in enumerate(tests.rows, start=1):
        path = stems[number - 1].with_suffix(".in")
        if row.answer is None:
            (root / path.with_suffix(".yaml")).write_text(COMPUTED_MARK)
        if row.answer is None and row.computed is None:
            planned.append(PlannedTest(number, "", [str(path)], [str(path.with_suffix(".ans"))], command=[], from_file=""))
    if not planned:
        return
    program = _write_computing_program(root, tests)
    plan = Plan(planned, generators={}, validators=[], solution=program, interactor=None, resources=[])
    (root / PLAN_FILE).write_text(plan.as_json())


def _write_computing_program(root: Path, tests: WrittenTests) -> PlannedProgram:
    """Put a copy of the model solution beside the plan, with all that a submission gets."""
    assert tests.solution is not None
    language = _language_of(tests.solution)
    source = f"{FOLDER}/{_file_name(tests.solution)}"
    hidden = tests.hidden_code.get(language.family)
    code = hidden.around(tests.solution.code, language.family) if hidden else tests.solution.code
    (root / FOLDER).mkdir()
    (root / source).write_bytes(code.encode())
    if tests.written is not Written.FUNCTION:
        return PlannedProgram(source, [language.id], graders=[], features=sorted(_lasting_features(root)))
    driver = Path(shutil.copy(root / DRIVER, root / FOLDER))
    return PlannedProgram(f"{FOLDER}/{driver.name}", [language.id], graders=[source])
