"""Choose the tests that are judged and the code that they need, and name what is left out."""

import ast
import builtins
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from contests.importing.formats.source import Source, Unconvertible
from contests.importing.formats.unit_tests.collecting import (
    UnitTest,
    is_never_collected,
    is_switched_off,
    lines_of_other_tests,
    only_serving,
    tests_in,
)
from contests.importing.formats.unit_tests.layout import SOLUTION_WORD, Layout, has_role, is_test_file, lies_apart
from contests.importing.formats.unit_tests.modules import Import, Modules, last_name, text_of
from runners.agent.rules.findings import listed

MAX_WEIGHT = 1e9
MAX_NAMED = 100
HIDES_ALL = re.compile(r"""\bvisibility\s*=\s*["'](?:hidden|after_)""")
POINTS_WORD = re.compile(r"(?i)point|score|weight|grade|credit|worth|^(?:pts?|marks)$")
TAKES_OTHER_NUMBER = re.compile(r"(?i)time|limit|number|order|repeat|flaky|retr|seed|task|level|step|part|skip|cache|example|^tags$")

REMOVED_NAMES = """
    assertEquals:assertEqual assertNotEquals:assertNotEqual assertAlmostEquals:assertAlmostEqual assertNotAlmostEquals:assertNotAlmostEqual
    assert_:assertTrue failUnless:assertTrue failIf:assertFalse failUnlessEqual:assertEqual failIfEqual:assertNotEqual
    failUnlessAlmostEqual:assertAlmostEqual failIfAlmostEqual:assertNotAlmostEqual failUnlessRaises:assertRaises
    assertRegexpMatches:assertRegex assertNotRegexpMatches:assertNotRegex assertRaisesRegexp:assertRaisesRegex
    assertDictContainsSubset:assertEqual makeSuite:TestLoader().loadTestsFromTestCase findTestCases:TestLoader().loadTestsFromModule
"""
NO_TESTS = "These do not count, since they are switched off, or only serve other tests"
NOT_COLLECTED = "These tests are left out, since pytest takes no class with a constructor"
NOT_FOR_UNITTEST = "These tests are left out, since unittest runs only a TestCase. To count them, add import pytest to their file"
LOAD_TESTS = "load_tests is ignored: tests that it leaves out count, and those that it adds do not"
HOOKS = "pytest's hooks and collect_ignore do not choose the tests here. One that they skip or leave out still counts"
OUTSIDE = "The tests will not find these, which lie outside the problem's folder. Move them into it"
BUFFER = "sys.stdout is not a buffer here, so right programs fail. Use contextlib.redirect_stdout in place of these"
REMOVED = "Python 3.12 or 3.13 has removed these names, so right programs fail on such a runner"
SKIPPED = "These tests are left out, since they are skipped or expected to fail"
HIDDEN = "These hidden tests are left out"
LEADERBOARD = "These tests are left out, since they are for a leaderboard"
PARTIAL = "These tests are left out, since they give partial credit"
UNKNOWN_WEIGHT = "These tests are left out, since their weight is not a plain number from 0 up"
NOT_FOUND = "These tests are left out. Each must be a function among the others, with a name of its own"
UNREAD_POINTS = "Only @weight gives points. Those of these tests are not read"
DEPENDENT = "Each test runs alone, so these count even if a test fails that they depend on"
NO_ASSERTION = "These tests assert nothing, so wrong programs pass them"
CAUGHT_ASSERTION = "These tests catch their own failed assertion, so wrong programs can pass them"
ABSOLUTE_PATH = "There is no folder /autograder here. Name the files without it"
LOST_POINTS = {
    PARTIAL: "partial credit",
    UNKNOWN_WEIGHT: "weight",
    NOT_FOUND: "tests not found",
    NOT_FOR_UNITTEST: "tests outside TestCase",
}
"""The kinds of the warnings. The other tests give no points at home either."""


def code_of_tests(modules: Modules, layout: Layout) -> tuple[list[str], list[Import]]:
    """Return the sources that the tests need, and their other imports. Raises Unconvertible."""
    folders = {above for name in (*layout.tests, *layout.expected) for above in Path(name).parents}
    unasked = {str(folder / name) for folder in folders for name in ("conftest.py", "__init__.py")}
    present = unasked.intersection(modules.files).difference(layout.expected)
    return modules.follow([*layout.tests, *sorted(present)], expected=layout.expected)


def tested_names(modules: Modules, layout: Layout) -> set[str]:
    """Return the names that the tests take from pupils' files."""
    stems = {Path(file).stem for file in layout.expected}
    wanted: set[str] = set()
    for tree in map(modules.tree, layout.tests):
        are_pupils_stars = set()
        for node in ast.walk(tree):
            if isinstance(node, ast.ImportFrom):
                is_pupils = (node.module or "").split(".")[-1] in stems
                if node.names[0].name == "*":
                    are_pupils_stars.add(is_pupils)
                elif is_pupils:
                    wanted.update(alias.name for alias in node.names)
            elif isinstance(node, ast.Attribute) and last_name(node.value) in stems:
                wanted.add(node.attr)
        # After a second `import *`, nothing tells which module a name comes from.
        if are_pupils_stars == {True}:
            wanted |= _undefined_calls(tree)
    return {name for name in wanted if not name.startswith("__")}


def _undefined_calls(tree: ast.Module) -> set[str]:
    """Return the names that a file calls, but neither defines nor imports by name."""
    called, defined = set(), set(dir(builtins))
    for node in ast.walk(tree):
        match node:
            case ast.Call(ast.Name(name)):
                called.add(name)
            case ast.Name(name, ast.Store()) | ast.arg(name) | ast.FunctionDef(name) | ast.ClassDef(name):
                defined.add(name)
            case ast.alias(name, other_name):
                defined.add(other_name or name)
    return called - defined


def hidden_tests(modules: Modules, layout: Layout) -> list[UnitTest]:
    script = modules.files.get("run_tests.py")
    by_default = bool(script and HIDES_ALL.search(text_of(script)))
    return [test for test, reason in _with_reasons(modules, layout).items() if not reason and test.is_hidden(by_default=by_default)]


def _with_reasons(modules: Modules, layout: Layout) -> dict[UnitTest, str]:
    """Return all that are named like tests, each with the reason why it is left out, if it is."""
    trees = {name: modules.tree(name) for name in code_of_tests(modules, layout)[0]}
    tests = [test for file in layout.tests for test in tests_in(file, trees)]
    serving = only_serving(tests, trees)
    for_unittest = _files_for_unittest(modules, tests)
    reasons = {}
    for test in tests:
        if test in serving or is_switched_off(test):
            reasons[test] = NO_TESTS
        elif test.file in for_unittest and not test.base:
            reasons[test] = NOT_FOR_UNITTEST
        else:
            reasons[test] = _why_left_out(test)
    return reasons


def _files_for_unittest(modules: Modules, tests: list[UnitTest]) -> set[str]:
    """Return those with a `TestCase`, or all of an autograder, unless they import pytest."""
    files = {test.file for test in tests if test.base}
    script = modules.files.get("run_tests.py")
    if files and script and "pytest" not in text_of(script):
        files = {test.file for test in tests}
    return {file for file in files if "pytest" not in {one.top for one in modules.imports(file)}}


def _why_left_out(test: UnitTest) -> str:
    if is_never_collected(test):
        return NOT_COLLECTED
    if test.is_skipped:
        return SKIPPED
    if "partial_credit" in test.marks or ("leaderboard" in test.marks and test.weight):
        return PARTIAL
    if "leaderboard" in test.marks:
        return LEADERBOARD
    if not 0 <= (test.weight or 0) < MAX_WEIGHT:
        return UNKNOWN_WEIGHT
    return "" if test.can_be_called else NOT_FOUND


def chosen_tests(modules: Modules, layout: Layout, source: Source) -> list[UnitTest]:
    """Return the tests that are judged, and name the others."""
    why_left_out = _with_reasons(modules, layout)
    hidden = set() if layout.takes_hidden else set(hidden_tests(modules, layout))
    chosen = [test for test, reason in why_left_out.items() if not (reason or test in hidden)]
    left_out: defaultdict[str, list[str]] = defaultdict(list)
    for test in why_left_out:
        reason = HIDDEN if test in hidden else why_left_out[test]
        if reason:
            # A method of the same name can count in another class.
            left_out[reason].append(test.id.partition("::")[2] if reason == NO_TESTS else test.function.name)
    for name in _tests_not_found(modules, layout, list(why_left_out)):
        left_out[NOT_FOUND].append(name)
    for reason, names in left_out.items():
        if reason in LOST_POINTS:
            source.warn(LOST_POINTS[reason], reason, detail=listed(names, MAX_NAMED))
        else:
            source.notes.append(f"{reason}: {listed(names, MAX_NAMED)}.")
    if not chosen:
        reasons = [f"{reason}: {listed(names)}." for reason, names in left_out.items()]
        raise Unconvertible(" ".join(["It has no test to judge.", *reasons]))
    source.count_tests(len(chosen))
    _warn_of_doubtful_tests(chosen, source)
    return chosen


def _tests_not_found(modules: Modules, layout: Layout, found: list[UnitTest]) -> Iterator[str]:
    # A file of tests can import further tests.
    for file in code_of_tests(modules, layout)[0]:
        for line in sorted(set(lines_of_other_tests(modules.tree(file), found))):
            yield f"line {line} of {file}"
    known = {test.function.name for test in found}
    for file, path in modules.files.items():
        if lies_apart(file) and is_test_file(path):
            names = set(re.findall(r"def (test\w*)", text_of(path))) - known
            names.update(_differing_tests(modules, file, found))
            yield from (f"{name} in {file}" for name in sorted(names))


def _differing_tests(modules: Modules, file: str, found: list[UnitTest]) -> list[str]:
    """The copy of a test beside the solution can be stricter than the pupils'."""
    if has_role(Path(file).parts[0], SOLUTION_WORD):
        with suppress(Unconvertible, RecursionError):
            known = {ast.dump(test.function) for test in found}
            copies = [test.function for test in tests_in(file, {file: modules.tree(file)})]
            return [copy.name for copy in copies if ast.dump(copy) not in known]
    return []


def warn_of_differences(modules: Modules, code: list[str], source: Source, *, uses_pytest: bool) -> None:
    """Name what works at home, but not here or not on every runner."""
    texts = {name: text_of(modules.files[name]) for name in code}
    # Of unittest's option `buffer`, the driver has only `getvalue`, and only without pytest.
    methods = "seek|truncate|read|tell|getvalue" if uses_pytest else "seek|truncate|read|tell"
    inside = "|".join({re.escape(part) for name in modules.files for part in Path(name).parts})
    for kind, advice, pattern in (
        ("outer files", OUTSIDE, rf"""(?<=["'])(?:\.\./)+(?!(?:{inside})(?![\w.-]))\w[\w.-]*"""),
        ("load_tests", LOAD_TESTS, r"(?m)^def (load_tests)\b"),
        ("hooks", HOOKS, r"(?<=def )pytest_(?!generate_tests)\w+|\bcollect_ignore\w*"),
        ("absolute path", ABSOLUTE_PATH, r"/autograder/(?:submission|source)"),
        ("buffered output", BUFFER, rf"(?s)\A(?!.*StringIO).*?(sys\.std(?:out|err)\.(?:{methods}))\("),
    ):
        places: set[str] = set()
        for name, text in texts.items():
            places.update(f"{word} in {name}" for word in re.findall(pattern, text))
        if places:
            source.warn(kind, advice, detail=listed(sorted(places)))
    called = {word for text in texts.values() for word in re.findall(r"\b\w+(?=\()", text)}
    replacements = re.findall(r"(\w+):(\S+)", REMOVED_NAMES)
    removed = [f"{old} (write {new})" for old, new in replacements if old in called]
    if removed:
        source.warn("removed names", REMOVED, detail=listed(removed, MAX_NAMED))


def _seems_to_give_points(name: str, mark: ast.expr) -> bool:
    """Return True for `@points(3)`, `@task(points=3)`, and an unknown name with one number."""
    if name == "weight" or not isinstance(mark, ast.Call):
        return False
    if any(map(POINTS_WORD.search, [name, *(one.arg or "" for one in mark.keywords)])):
        return True
    match mark.args:
        case [ast.Constant(int() | float())]:
            return not TAKES_OTHER_NUMBER.search(name)
    return False


def _warn_of_doubtful_tests(tests: list[UnitTest], source: Source) -> None:
    doubts: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    for test in tests:
        if any(_seems_to_give_points(name, mark) for name, mark in test.decorators):
            doubts["unread points", UNREAD_POINTS].append(test.function.name)
        if test.marks.get("dependency") and "depends" in ast.unparse(dict(test.decorators)["dependency"]):
            doubts["dependent tests", DEPENDENT].append(test.function.name)
        if test.checks_nothing:
            doubts["no assertion", NO_ASSERTION].append(test.function.name)
        elif test.catches_own_failure:
            doubts["caught assertion", CAUGHT_ASSERTION].append(test.function.name)
    for (kind, text), names in doubts.items():
        source.warn(kind, text, detail=listed(names))
    names = [test.function.name for test in tests if test.can_be_skipped]
    if names:
        source.notes.append(f"These tests fail whenever they are skipped: {listed(names)}.")
