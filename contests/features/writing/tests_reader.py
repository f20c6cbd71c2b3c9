"""Read a package's tests as rows of the form, if the form can say all that they depend on. Otherwise an edit would lose something."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from contests.features.writing.content import (
    COMPUTED_MARK,
    MAX_POINTS,
    MAX_TESTS,
    MAX_TESTS_BYTES,
    Comparison,
    ModelSolution,
    PointsRule,
    TestData,
    Written,
    WrittenTest,
    WrittenTests,
    as_test_data,
    as_text,
)
from contests.features.writing.functions import package_files
from contests.features.writing.tests_writer import SOLUTIONS_FILE, flags_of
from contests.problems.functions.signing import DRIVER, has_old_driver
from contests.problems.statements.statement import MAX_SOLUTION_BYTES, MODEL_SOLUTION
from runners.agent.packages.features import EVAL_MACRO, LINE_RULES, TESTS_TO_GENERATE
from runners.agent.packages.icpc.data import SAMPLE, SECRET, Case
from runners.agent.packages.icpc.flags import read_flags
from runners.agent.packages.icpc.generating_plan import FOLDER, PLAN_NAME, read_plan
from runners.agent.packages.icpc.metadata import Version
from runners.agent.packages.icpc.package import Package, default_flags
from runners.agent.packages.icpc.plans import SUM
from runners.agent.packages.icpc.points import Points
from runners.agent.packages.icpc.scoring import Folder
from runners.agent.rules.language_table import find_language, language_of
from runners.agent.rules.yaml_documents import parse_yaml

GROUP_KEYS = frozenset({"output_validator_args", "max_score", "score_aggregation"})
SOLUTION_KEYS = frozenset({"language", "permitted"})
OTHER_POINTS = "it gives points in a way that the form does not have"


class NotEditable(Exception):
    """The message says what the package has that the form lacks."""


def read_tests(package: Package) -> WrittenTests:
    """Raises NotEditable."""
    written = package_files.written_in(package)
    _check_programs(package, written)
    _check_data(package)
    solution = _model_solution(package.root)
    tests = replace(_comparison(package), solution=solution, written=written, hidden_code=package.hidden_code)
    tests = replace(tests, has_old_driver=has_old_driver(package.root))
    rows = {case.name: _row(case, package, can_compute=solution is not None) for case in package.cases}
    if not package.metadata.scoring:
        return replace(tests, rows=tuple(rows.values()))
    return _with_points(tests, rows, package)


def _check_programs(package: Package, written: Written) -> None:
    metadata = package.metadata
    has_own_programs = bool(package.validators) or (package.root / "include").exists()
    if written is Written.FUNCTION:
        has_own_programs = not package_files.has_only_shipped_programs(package.root)
    if has_own_programs or package.grader or package.static_validator:
        raise NotEditable("it has its own checker, interactor or grader")
    if metadata.version is not Version.NEW:
        raise NotEditable("its package has an older format")
    if metadata.answers or package.declared.features - {TESTS_TO_GENERATE, EVAL_MACRO, *LINE_RULES} - package_files.FEATURES[written]:
        raise NotEditable("it has settings that the form does not have")
    if _has_own_generators(package):
        raise NotEditable("its tests come from generators")
    for settings in _settings(package.root / SOLUTIONS_FILE).values():
        if not isinstance(settings, dict) or settings.keys() - SOLUTION_KEYS:
            raise NotEditable("it says what its solutions must score")


def _has_own_generators(package: Package) -> bool:
    if TESTS_TO_GENERATE not in package.declared.features:
        return (package.root / FOLDER).exists()
    solution = read_plan(package.root).solution
    if solution is None:
        return True
    # The form's own plan comes with a copy of the model solution, and for functions with one of the driver.
    stems = {path.stem for path in (package.root / FOLDER).iterdir() if path.name != PLAN_NAME}
    if package_files.written_in(package) is Written.FUNCTION:
        stems.discard(Path(DRIVER).stem)
    return stems != {MODEL_SOLUTION.name}


def _check_data(package: Package) -> None:
    if len(package.cases) > MAX_TESTS:
        raise NotEditable(f"it has more than {MAX_TESTS} tests")
    files = [path for path in (package.root / "data").rglob("*") if path.is_file()]
    if sum(path.stat().st_size for path in files) > MAX_TESTS_BYTES:
        raise NotEditable(f"they have more than {MAX_TESTS_BYTES >> 20} MB")
    of_tests = {path for case in package.cases for path in (case.input, case.answer)}
    for path in sorted(set(files) - of_tests):
        is_plain_group = path.name == "test_group.yaml" and _settings(path).keys() <= GROUP_KEYS
        if not is_plain_group and not _is_computed_mark(path):
            raise NotEditable(f"the form has no place for {path.relative_to(package.root)}")
    if package.is_graded and package.points is None:
        raise NotEditable(OTHER_POINTS)


def _settings(path: Path) -> dict[str, Any]:
    document = parse_yaml(path.read_bytes(), path.name) if path.is_file() else None
    return document if isinstance(document, dict) else {}


def _is_computed_mark(path: Path) -> bool:
    return path.suffix == ".yaml" and path.is_file() and path.read_bytes() == COMPUTED_MARK.encode()


def _model_solution(root: Path) -> ModelSolution | None:
    paths = sorted(root.glob(f"{MODEL_SOLUTION}.*"))
    if not paths:
        return None
    path = paths[0]
    stated = _settings(root / SOLUTIONS_FILE).get(f"accepted/{path.name}", {}).get("language")
    language = find_language(str(stated)) if stated else language_of(path.name)
    code = as_text(path.read_bytes(), max_bytes=MAX_SOLUTION_BYTES) if path.is_file() else None
    if len(paths) > 1 or language is None or not code:
        raise NotEditable(f"the form cannot show {path.relative_to(root)}")
    return ModelSolution(language.id, code)


def _comparison(package: Package) -> WrittenTests:
    """Return no tests yet, but the comparison that all of them have."""
    used = {default_flags(case) for case in package.cases}
    for comparison in Comparison:
        tolerance = (next(iter(used)).absolute or 0) if comparison is Comparison.NUMBERS else None
        tests = WrittenTests(comparison=comparison, tolerance=tolerance)
        if used == {read_flags(flags_of(tests))}:
            return tests
    raise NotEditable("it compares outputs in a way that the form does not have")


def _row(case: Case, package: Package, *, can_compute: bool) -> WrittenTest:
    assert case.answer is not None
    given, answer = _data(case.input), _data(case.answer)
    row = WrittenTest(given, answer, is_sample=case.group == SAMPLE, name=case.input.stem)
    if can_compute and _is_computed_mark(case.input.with_suffix(".yaml")):
        is_placeholder = TESTS_TO_GENERATE in package.declared.features and not case.answer.stat().st_size
        return replace(row, answer=None, computed=None if is_placeholder else answer)
    # An empty input needs no file where an output shows that the row is a test.
    return row if case.input.stat().st_size else replace(row, input="")


def _data(path: Path) -> TestData:
    return as_test_data(path.read_bytes(), name=path.name)


def _with_points(tests: WrittenTests, rows: dict[str, WrittenTest], package: Package) -> WrittenTests:
    points = package.points
    assert points is not None
    secret = package.root_folder.items[-1]
    if not isinstance(secret, Folder) or secret.name != SECRET:
        raise NotEditable(OTHER_POINTS)
    subtasks = [subtask for subtask in package.subtasks if subtask.folder.startswith(SECRET)]
    if sum(_whole(subtask.points) for subtask in subtasks) != package.max_score or not package.max_score:
        raise NotEditable(OTHER_POINTS)

    if len(subtasks) == 1 and _adds_tests(secret, points):
        for case, worth in _points_of_tests(secret, points):
            rows[case.name] = replace(rows[case.name], points=_whole(worth))
        if sum(row.points for row in rows.values()) != package.max_score:
            raise NotEditable(OTHER_POINTS)
        return replace(tests, rows=tuple(rows.values()), points_rule=PointsRule.TESTS)

    for number, subtask in enumerate(subtasks, start=1):
        is_flat = {test.input.parent for test in subtask.tests} == {package.root / "data" / subtask.folder}
        is_all_or_nothing = points.shares[subtask.folder].how != SUM or len(subtask.tests) == 1
        if not (is_flat and is_all_or_nothing):
            raise NotEditable(OTHER_POINTS)
        for test in subtask.tests:
            rows[test.name] = replace(rows[test.name], subtask=number)
    subtask_points = tuple(_whole(subtask.points) for subtask in subtasks)
    return replace(tests, rows=tuple(rows.values()), points_rule=PointsRule.SUBTASKS, subtask_points=subtask_points)


def _adds_tests(folder: Folder, points: Points) -> bool:
    """Return True if each test below the folder earns its points, whatever becomes of the others."""
    if len(folder.items) > 1 and points.shares[folder.name].how != SUM:
        return False
    return all(_adds_tests(item, points) for item in folder.items if isinstance(item, Folder))


def _points_of_tests(folder: Folder, points: Points) -> Iterator[tuple[Case, float]]:
    for item in folder.items:
        if isinstance(item, Folder):
            yield from _points_of_tests(item, points)
        else:
            yield item, points.shares[folder.name].points_of(item)


def _whole(points: float) -> int:
    if not float(points).is_integer() or not 0 <= points <= MAX_POINTS:
        raise NotEditable(OTHER_POINTS)
    return int(points)
