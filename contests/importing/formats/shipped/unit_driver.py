"""Run the unit test that standard input names, and print its result as JSON.

This file is a package's `__main__.py`. It needs only the standard library of Python 3.8.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    # The submission lies here, and could have a file such as `unittest.py`.
    del sys.path[0]

import ast
import builtins
import contextlib
import importlib.machinery
import importlib.util
import inspect
import io
import itertools
import json
import os
import traceback
import unittest
from collections.abc import Callable
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any

HOME = Path(__file__).absolute().parent
TESTS = HOME / "assize_tests"
SETTINGS = HOME / "assize_tests.json"
WORK = HOME / "assize_work"
DECORATORS = "weight number visibility tags hide_errors leaderboard partial_credit"
SOURCE_FOLDERS = ("src", "lib")
NOT_RUN = "The test was skipped, or did not run to its end."
EQUALS_EVERYTHING = "The program gave a value that equals everything, so the test could not check it."
PLAIN = frozenset({int, float, str, bytes, bool, type(None)})
MAX_CHECKED_ITEMS = 40
MAX_CHARACTERS = 1200
MAX_FRAMES = 4


def place_files(settings: dict[str, Any]) -> list[str]:
    """Put the submission and the tests into one folder. Return the expected files that lack."""
    paths = [path for path in HOME.rglob("*") if path.is_file() and TESTS not in path.parents]
    paths = [path for path in paths if path not in (SETTINGS, HOME / "__main__.py")]
    submitted = {str(path.relative_to(HOME)): path for path in paths}
    if len(paths) == len(settings["expected"]) == 1:
        submitted = {settings["expected"][0]: paths[0]}

    files = {}
    for name, path in submitted.items():
        replaces_module = Path(Path(name).parts[0]).stem in settings["imported"]
        if not replaces_module and path.name not in settings["ignored"]:
            files[name] = path
    for name in settings["expected"]:
        # A browser sends files without their folders, and Windows ignores capitals.
        alike = [path for path in submitted.values() if path.name.lower() == Path(name).name.lower()]
        if found := submitted.get(name) or submitted.get(Path(name).name) or min(alike, default=None):
            files[name] = found
    files.update({name: TESTS / name for name in settings["included"]})
    for name, path in files.items():
        (WORK / name).parent.mkdir(parents=True, exist_ok=True)
        (WORK / name).write_bytes(path.read_bytes())
        (WORK / name).chmod(0o755)
    return [name for name in settings["expected"] if name not in files]


class Marks:
    """Stands in for `pytest.mark`. A mark only notes its arguments on the test."""

    def __getattr__(self, name: str) -> Callable[..., Any]:
        def mark(*arguments: Any, **_options: Any) -> Any:
            def decorate(test: Any) -> Any:
                test.assize_marks = [*getattr(test, "assize_marks", ()), (name, arguments)]
                return test

            is_bare = len(arguments) == 1 and callable(arguments[0])
            return arguments[0] if is_bare else decorate

        return mark


def do_nothing(*_arguments: Any, **_options: Any) -> None:
    """Replaces `main()`, with which some files start all their tests when they are imported."""


def check_submitted_files(paths: list[str], base: str = "") -> list[str]:
    return [path for path in paths if not (WORK / path).is_file()]


def add_module(name: str, **members: Any) -> None:
    module = sys.modules.setdefault(name, ModuleType(name))
    vars(module).update(members)
    parent, _, child = name.rpartition(".")
    if parent:
        add_module(parent, **{child: module})


def add_stand_ins(*, needs_pytest: bool) -> None:
    utils = "gradescope_utils.autograder_utils"
    decorators = {name: getattr(Marks(), name) for name in DECORATORS.split()}
    add_module(f"{utils}.decorators", **decorators)
    add_module(f"{utils}.files", check_submitted_files=check_submitted_files, SUBMISSION_BASE=str(WORK))
    add_module(f"{utils}.json_test_runner", JSONTestRunner=None)
    add_module("unittest", main=do_nothing)
    if needs_pytest:
        importlib.import_module("pytest")
    else:
        add_module("pytest", mark=Marks(), main=do_nothing)


def flush() -> None:
    for stream in (sys.__stdout__, sys.stderr):
        # The submission can have closed or replaced it.
        with contextlib.suppress(Exception):
            stream.flush()  # type: ignore[union-attr]


def print_to(descriptor: int) -> None:
    flush()
    os.dup2(descriptor, 1)
    os.dup2(descriptor, 2)


class Curtain:
    """Loading a file runs parts of its hidden tests, such as their parameters. None of that is shown."""

    files: frozenset[str] = frozenset()

    def close(self, files: list[str]) -> None:
        self.files = frozenset(str(WORK / file) for file in files)
        self.printed = os.dup(2)
        print_to(os.open(os.devnull, os.O_WRONLY))

    def open(self) -> None:
        if self.files:
            self.files = frozenset()
            print_to(self.printed)


CURTAIN = Curtain()


def describe(error: BaseException) -> str:
    """Return an exception's message, and the lines of test and submission that led to it."""
    message = "".join(traceback.format_exception_only(type(error), error))
    if len(message) > MAX_CHARACTERS:
        message = message[:MAX_CHARACTERS] + "…\n"
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if frame.filename.startswith(str(WORK))]
    own = [frame for frame in own if frame.filename not in CURTAIN.files]
    for frame in own[-MAX_FRAMES:]:
        message += f"\n{frame.filename}, line {frame.lineno}, in {frame.name}\n    {frame.line}"
    return message.replace(f"{WORK}/", "")


class ShowComparedValues(ast.NodeTransformer):
    """Gives each bare `assert a == b` a message with both values."""

    def visit_Assert(self, node: ast.Assert) -> list[ast.stmt]:
        comparison = node.test
        if node.msg or not isinstance(comparison, ast.Compare) or len(comparison.ops) > 1:
            return [node]
        left, right = "_assize_left", "_assize_right"
        comparison.left = ast.NamedExpr(ast.Name(left, ast.Store()), comparison.left)
        comparison.comparators = [ast.NamedExpr(ast.Name(right, ast.Store()), *comparison.comparators)]
        message = f"'the left side is %r, the right side %r' % ({left}, {right})"
        node.msg = ast.parse(message, mode="eval").body
        # A test can check that an object is gone.
        release = ast.Delete([ast.Name(name, ast.Del()) for name in (left, right)])
        return [node, ast.copy_location(release, node)]


class Wildcards:
    """Notices a value of the program that equals everything, such as `mock.ANY`. A test can have such values of its own."""

    teachers_files: frozenset[str] = frozenset()
    was_found = False

    def watch(self, included: list[str]) -> None:
        self.teachers_files = frozenset(str(WORK / name) for name in included)
        vars(builtins)[CheckValues.NAME] = self.check
        self._watch_helpers()
        # Importing mock takes longer than most tests.
        if any(b"mock" in path.read_bytes() for path in WORK.rglob("*.py") if self._is_submitted(str(path))):
            self._give_program_another_any()

    def check(self, value: Any) -> Any:
        """Return the value. Of a collection only the first items are checked, because a test may compare in a long loop."""
        if type(value) in PLAIN:
            return value
        found = [value]
        for item in itertools.islice(found, MAX_CHECKED_ITEMS):
            if type(item) in PLAIN:
                continue
            self.was_found |= self._equals_everything(item)
            # The methods of the built-in types run none of the program's code.
            for kind in (list, tuple, set, frozenset, dict):
                if issubclass(type(item), kind):
                    items = dict.values(item) if kind is dict else kind.__iter__(item)
                    found += itertools.islice(items, MAX_CHECKED_ITEMS)
        return value

    def _equals_everything(self, value: Any) -> bool:
        compare = type(value).__eq__
        if not isinstance(compare, FunctionType):
            return False
        file = compare.__code__.co_filename
        mock = sys.modules.get("unittest.mock")
        is_of_mock = mock is not None and file == mock.__file__ and value is not vars(mock)["ANY"]
        if not (is_of_mock or self._is_submitted(file)):
            return False
        try:
            return bool(value == object())
        except Exception:
            # Many honest classes can only be compared with their own kind.
            return False

    def _is_submitted(self, file: str) -> bool:
        is_library = os.path.isabs(file) and not file.startswith(str(WORK))  # noqa: PTH117
        return not is_library and file not in self.teachers_files

    def _give_program_another_any(self) -> None:
        mock = importlib.import_module("unittest.mock")
        of_tests, of_program = mock.ANY, type(mock.ANY)()

        def any_of_caller(_module: ModuleType) -> Any:
            caller = sys._getframe(1).f_code.co_filename
            return of_program if self._is_submitted(caller) else of_tests

        def keep(module: ModuleType, value: Any) -> None:
            vars(module)["ANY"] = value

        mock.__class__ = type("module", (ModuleType,), {"ANY": property(any_of_caller, keep)})

    def _watch_helpers(self) -> None:
        """Check the assertions of the teacher's other modules. The rest of their code keeps its speed."""
        loader: Any = importlib.machinery.SourceFileLoader
        to_code = loader.source_to_code

        def with_checks(own: Any, source: Any, path: str, *more: Any, **options: Any) -> Any:
            if path in self.teachers_files:
                source = ast.parse(source, path)
                for node in list(ast.walk(source)):
                    method = getattr(getattr(node, "func", None), "attr", "")
                    if isinstance(node, ast.Assert) or method.startswith("assert"):
                        CheckValues().visit(node)
            return to_code(own, source, path, *more, **options)

        loader.source_to_code = with_checks


WILDCARDS = Wildcards()


class CheckValues(ast.NodeVisitor):
    """Passes each value that a test compares, or hands to a function such as `assertEqual`, through `Wildcards.check`."""

    NAME = "_assize_check"

    def visit_Compare(self, node: ast.Compare) -> None:
        self.generic_visit(node)
        node.left, *node.comparators = map(self._checked, [node.left, *node.comparators])

    def visit_Call(self, node: ast.Call) -> None:
        self.generic_visit(node)
        node.args = [self._checked(argument) for argument in node.args]

    def _checked(self, value: ast.expr) -> ast.expr:
        if isinstance(value, (ast.Constant, ast.Starred)):
            return value
        name = ast.copy_location(ast.Name(self.NAME, ast.Load()), value)
        return ast.copy_location(ast.Call(name, [value], []), value)


def calls_test(line: ast.stmt, tree: ast.Module) -> bool:
    """Return True for a line such as `test_sum()`. If it failed, all other tests would too."""
    if not isinstance(line, ast.Expr) or not isinstance(line.value, ast.Call):
        return False
    name = getattr(line.value.func, "id", "")
    return name.startswith("test") and any(getattr(one, "name", "") == name for one in tree.body)


def load(file: str) -> ModuleType:
    parts = Path(file).with_suffix("").parts
    module = ModuleType(".".join(parts))
    module.__file__ = str(WORK / file)
    # A relative import can lead up to the exercise's own folder.
    add_module(WORK.name, __path__=[str(WORK)])
    module.__package__ = ".".join([WORK.name, *parts[:-1]])
    for depth in range(1, len(parts)):
        if WORK.joinpath(*parts[:depth], "__init__.py").is_file():
            package = ".".join(parts[:depth])
            sys.modules[f"{WORK.name}.{package}"] = importlib.import_module(package)
    # Only now, since a file that is named like its package would hide that.
    sys.path.insert(0, str((WORK / file).parent))
    sys.modules[module.__name__] = module
    tree = ast.parse((WORK / file).read_bytes(), module.__file__)
    tree.body = [line for line in tree.body if not calls_test(line, tree)]
    CheckValues().visit(tree)
    ast.fix_missing_locations(ShowComparedValues().visit(tree))
    exec(compile(tree, module.__file__, "exec", dont_inherit=True), vars(module))
    return module


def add_getvalue(stream: Any) -> None:
    """Let a test read what is printed from now on, as under unittest's option `buffer`."""
    printed = io.StringIO()
    write = stream.write

    def write_twice(text: str) -> int:
        write(text)
        return printed.write(text)

    stream.write = write_twice
    stream.getvalue = printed.getvalue


class Result(unittest.TestResult):
    """Keeps the messages of one test and its subtests."""

    def __init__(self) -> None:
        super().__init__()
        self.messages: list[str] = []
        self.has_passed = False

    def startTest(self, test: Any) -> None:  # noqa: N802
        super().startTest(test)
        # Gradescope sets `buffer`. Here, that would lose the output of a test that is stopped.
        add_getvalue(sys.__stdout__)
        add_getvalue(sys.__stderr__)

    def addSuccess(self, _test: Any) -> None:  # noqa: N802
        self.has_passed = True

    def addError(self, _test: Any, error: Any) -> None:  # noqa: N802
        self.messages.append(describe(error[1]))

    def addFailure(self, test: Any, error: Any) -> None:  # noqa: N802
        self.addError(test, error)

    def addSubTest(self, test: Any, subtest: Any, error: Any) -> None:  # noqa: N802
        if error:
            parameters = subtest.id()[len(test.id()) :].strip()
            self.messages.append(f"{describe(error[1])}\nIn the subtest {parameters}")


def calls_of(function: Any) -> list[dict[str, Any]]:
    """Return the arguments of each call that the function's marks ask for."""
    tables = []
    for mark, arguments in getattr(function, "assize_marks", ()):
        if mark == "parametrize":
            names, rows = arguments[:2]
            if isinstance(names, str):
                if "," not in names:
                    rows = [[value] for value in rows]
                names = names.replace(",", " ").split()
            tables.append([list(zip(names, row)) for row in rows])  # noqa: B905
    return [dict(itertools.chain(*rows)) for rows in itertools.product(*tables)]


def run_alone(test: str) -> str:
    """Return why a test fails, or nothing."""
    file, *classes, name = test.split("::")
    owner: Any = load(file)
    CURTAIN.open()
    for inner in classes:
        owner = getattr(owner, inner)
    if classes and issubclass(owner, unittest.TestCase):
        result = Result()
        # The suite calls `setUpClass` and `setUpModule`.
        unittest.TestSuite([owner(name)]).run(result)
        if result.messages:
            return result.messages[0]
        return "" if result.has_passed and not result.skipped else NOT_RUN

    calls = calls_of(getattr(owner, name))
    for arguments in calls:
        shown = f"\nWith {arguments}" if arguments else ""
        try:
            returned = getattr(owner() if classes else owner, name)(**arguments)
        except Exception as error:
            return describe(error) + shown
        if inspect.isawaitable(returned):
            return NOT_RUN
    return "" if calls else NOT_RUN


class Plugin:
    """Collects from pytest what `Result` collects from unittest."""

    def __init__(self) -> None:
        self.messages: list[str] = []
        self.waiting: set[str] = set()
        self.has_failed = False

    def pytest_collection(self) -> None:
        # pytest keeps the stream that it has started with for its own report.
        sys.stdout = sys.__stdout__

    def pytest_collection_modifyitems(self, items: list[Any]) -> None:
        # The teacher can skip single parameters. A `skipif` could depend on the submission.
        for mark in ("skip", "xfail"):
            items[:] = [item for item in items if not item.get_closest_marker(mark)]
        self.waiting = {item.nodeid for item in items}

    def pytest_runtest_logstart(self) -> None:
        CURTAIN.open()

    def pytest_runtest_logreport(self, report: Any) -> None:
        self.has_failed |= not report.passed
        if report.when == "teardown":
            self.waiting.discard(report.nodeid)

    def pytest_exception_interact(self, node: Any, call: Any) -> None:
        error = call.excinfo.value
        if call.when == "collect":
            error = error.__cause__ or error
        self.messages.append(f"{describe(error)}\nIn {node.name}")


def check_values_in_pytest() -> None:
    """The checks come after pytest has rewritten a file, so that its messages do not quote them."""
    rewriting = importlib.import_module("_pytest.assertion.rewrite")
    rewrite = rewriting.rewrite_asserts

    def with_checks(tree: ast.Module, *more: Any, **options: Any) -> None:
        rewrite(tree, *more, **options)
        CheckValues().visit(tree)

    vars(rewriting)["rewrite_asserts"] = with_checks


def run_with_pytest(test: str) -> str:
    """Return why a test fails, or nothing."""
    check_values_in_pytest()
    plugin = Plugin()
    start = sys.modules["pytest"].main
    add_module("pytest", main=do_nothing)
    # Settings that came with the submission must not count.
    options = ["-c", os.devnull, f"--rootdir={WORK}", f"--confcutdir={WORK}"]
    # The plugin `dependency` would skip a test that runs without those before it.
    options += ["-pno:cacheprovider", "-pno:dependency"]
    sys.path.insert(0, str((WORK / test.partition("::")[0]).parent))
    with contextlib.redirect_stdout(io.StringIO()):
        status = start([*options, "-qxs", "--tb=no", test], plugins=[plugin])
    if plugin.messages:
        return plugin.messages[0]
    return NOT_RUN if status or plugin.has_failed or plugin.waiting else ""


def failure_of(test: str, settings: dict[str, Any]) -> str:
    for library in settings["libraries"]:
        if library.isidentifier() and importlib.util.find_spec(library) is None:
            return f"The tests need {library}, which this Python lacks. Choose Python 3."
    missing = place_files(settings)
    on_missing = "".join(f"Your submission has no file {Path(name).name}.\n" for name in missing)
    if missing == settings["expected"]:
        return on_missing

    needs_pytest = "pytest" in settings["libraries"]
    add_stand_ins(needs_pytest=needs_pytest)
    WILDCARDS.watch(settings["included"])
    for name in settings["expected"]:
        # Python's own `queue` must not pass the tests of a pupil's `queue.py`.
        sys.modules.pop(Path(name).stem, None)
        if name in missing:
            sys.modules[Path(name).stem] = None  # type: ignore[assignment]
    os.chdir(WORK)
    sys.path[:0] = map(str, [WORK, *(WORK / name for name in SOURCE_FOLDERS)])
    try:
        failure = run_with_pytest(test) if needs_pytest else run_alone(test)
    except BaseException as error:
        failure = describe(error)
    if WILDCARDS.was_found and not failure:
        failure = EQUALS_EVERYTHING
    return on_missing + settings["messages"].get(test, failure) if failure else ""


def main() -> None:
    test = sys.stdin.read().strip()
    settings = json.loads(SETTINGS.read_bytes())
    is_hidden = test in settings["hidden"]
    # So the lines are not lost if the test is stopped.
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    with os.fdopen(os.dup(1), "w") as report:
        # Nothing that is printed can be taken for the result. The teacher's own message replaces it.
        print_to(os.open(os.devnull, os.O_WRONLY) if test in settings["messages"] else 2)
        if settings["hidden"] and not is_hidden:
            # Any of the teacher's files can have a hidden test's values, and be imported.
            CURTAIN.close(settings["included"])
        failure = failure_of(test, settings)
        json.dump({"test": test, "failure": failure, "hidden": is_hidden}, report)
    flush()
    # Threads that the submission has left must not cost a test that has passed.
    os._exit(0)


if __name__ == "__main__":
    main()
