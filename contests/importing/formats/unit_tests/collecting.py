"""Find the tests that unittest or pytest would run, with what their decorators say."""

import ast
import math
import operator
import re
from collections import ChainMap, Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import takewhile

from contests.importing.formats.unit_tests.modules import DEFINITIONS, is_placeholder, last_name, strings_in

Function = ast.FunctionDef | ast.AsyncFunctionDef
Scope = ast.Module | ast.ClassDef
Trees = Mapping[str, ast.Module]

SKIPS = frozenset({"skip", "skipTest", "SkipTest", "xfail", "expectedFailure"})
SKIPS_IF = {"skipIf": True, "skipif": True, "skipUnless": False}
PREPARATIONS = frozenset({"setUp", "setUpClass", "setUpModule"})
GIVES_VALUE = frozenset({"fixture", "property", "cached_property"})
RUNS_COROUTINES = frozenset({"asyncio", "anyio", "trio"})
REPLACES_TEST = frozenset({"expand", "parameterized_class", "data", "file_data"})
"""These decorators of `parameterized` and `ddt` put tests with other names in its place."""

HIDDEN_NAME = re.compile(r"(?i)hidden|(?:private|secret)[-_]?(?:tests?)?(?:/|\.py)")
CATCHES_ASSERTION = frozenset({"AssertionError", "Exception", "BaseException"})
ARITHMETIC = {ast.Add: operator.add, ast.Mult: operator.mul, ast.Div: operator.truediv}


@dataclass(frozen=True)
class UnitTest:
    """`scopes` are its module and its classes."""

    file: str
    scopes: tuple[Scope, ...]
    function: Function
    base: str = ""
    """The class of unittest that it inherits from."""

    ancestors: tuple[Scope, ...] = ()
    """Its innermost scope, and the classes that this inherits from."""

    @property
    def id(self) -> str:
        classes = [scope.name for scope in self.scopes if isinstance(scope, ast.ClassDef)]
        return "::".join([self.file, *classes, self.function.name])

    @cached_property
    def decorators(self) -> list[tuple[str, ast.expr]]:
        """Its own, and those of its classes and its module, each with the name that it has at home."""
        marks: list[ast.expr] = []
        for scope in (*self.scopes[:-1], *reversed(self.ancestors)):
            marks += getattr(scope, "decorator_list", [])
            if shared := _reading(scope).assigned.get("pytestmark"):
                marks += getattr(shared, "elts", [shared])
        module = self.scopes[0]
        # Gradescope reads no weight of a class.
        marks = [mark for mark in marks if _original_name(mark, module) != "weight"]
        marks += self.function.decorator_list
        marks = [_reading(module).assigned.get(getattr(mark, "id", ""), mark) for mark in marks]
        return [(_original_name(mark, module), mark) for mark in marks]

    @cached_property
    def marks(self) -> dict[str, list[ast.expr]]:
        """The arguments of its `decorators`."""
        return {name: _arguments(mark) for name, mark in self.decorators}

    @property
    def is_skipped(self) -> bool:
        """True if the teacher skips it for every submission."""
        for mark, skips in SKIPS_IF.items():
            arguments = self.marks.get(mark)
            if arguments and getattr(arguments[0], "value", None) is skips:
                return True
        members = _members(self.ancestors)
        functions = [self.function, *(members[name] for name in PREPARATIONS if name in members)]
        is_skipped_by_code = _reading(self.scopes[0]).skips or any(_skips(one.body) for one in functions)
        return is_skipped_by_code or not SKIPS.isdisjoint(self.marks)

    @property
    def can_be_skipped(self) -> bool:
        """True if it or one of its parameters has a condition for skipping."""
        rows = [_arguments(mark)[1] for _, mark in self.decorators if parameter_names(mark)]
        rows = [_reading(self.scopes[0]).assigned.get(getattr(one, "id", ""), one) for one in rows]
        names = {*self.marks, *(last_name(node) for one in rows for node in ast.walk(one))}
        return not names.isdisjoint(SKIPS_IF)

    @property
    def can_be_called(self) -> bool:
        """False also if calling it runs none of its lines, so that it would always pass."""
        has_loop = self.base not in {"", "TestCase"} or RUNS_COROUTINES & self.marks.keys()
        if isinstance(self.function, ast.AsyncFunctionDef) and not has_loop:
            return False
        lines = [line for line in self.function.body if not isinstance(line, DEFINITIONS)]
        nodes = [node for line in lines for node in ast.walk(line)]
        yields = any(isinstance(node, ast.Yield | ast.YieldFrom) for node in nodes)
        return not (yields or REPLACES_TEST & self.marks.keys())

    @property
    def checks_nothing(self) -> bool:
        """True if it is empty, or returns, drops or prints the comparison that it should assert."""
        last = self.function.body[-1]
        if isinstance(last, ast.Return | ast.Expr) and isinstance(last.value, ast.Compare):
            return True
        nodes = list(ast.walk(self.function))
        values = [node.value for node in nodes if isinstance(node, ast.Expr)]
        calls = {last_name(value) for value in values if not isinstance(value, ast.Constant)}
        kinds = set(map(type, nodes))
        if calls == {"print"} and ast.Compare in kinds:
            return kinds.isdisjoint([ast.Assert, ast.Raise, ast.With])
        return all(map(is_placeholder, self.function.body))

    @property
    def catches_own_failure(self) -> bool:
        """True if it goes on as if nothing had happened when an assertion fails."""
        for node in ast.walk(self.function):
            if isinstance(node, ast.Try) and any(map(_asserts, node.body)):
                handler = next(filter(_catches_assertion, node.handlers), None)
                # The test could note its success there, and check that later.
                rest = takewhile(lambda line: not _asserts(line), reversed(node.body))
                if handler and all(map(self._has_no_effect, [*handler.body, *node.orelse, *rest])):
                    return True
        return False

    def _has_no_effect(self, line: ast.stmt) -> bool:
        match line:
            case ast.Pass() | ast.Expr(ast.Constant() | ast.Call(ast.Name("print"))):
                return True
            case ast.Return():
                # Nobody reads a test's value, but an early return can pass over a failure.
                return line in ast.walk(self.function.body[-1])
        return False

    def is_hidden(self, *, by_default: bool) -> bool:
        if stated := self.marks.get("visibility"):
            return strings_in(stated[0]) != ["visible"]
        return by_default or "hidden" in self.marks or bool(HIDDEN_NAME.search(self.id))

    @property
    def weight(self) -> float | None:
        """NaN if only running the file would tell it."""
        if not self.marks.get("weight"):
            return None
        constants = ChainMap(_reading(self.scopes[-1]).assigned, _reading(self.scopes[0]).assigned)
        try:
            return _number(self.marks["weight"][0], constants)
        except ArithmeticError, RecursionError:
            return math.nan


class _Reading:
    """The names that a module or a class binds. `assigned` has the variables that get a value only once."""

    def __init__(self, scope: Scope) -> None:
        self.members = {line.name: line for line in scope.body if isinstance(line, DEFINITIONS)}
        self.skips = _skips(scope.body)
        self.assigned: dict[str, ast.expr] = {}
        self.aliases: dict[str, str] = {}
        self.deleted: set[str] = set()
        self.switched_off: set[str] = set()
        for line in scope.body:
            match line:
                case ast.ImportFrom(_, names):
                    self.aliases |= {one.asname: one.name for one in names if one.asname}
                case ast.Delete(targets):
                    self.deleted.update(map(last_name, targets))
                case ast.Assign([ast.Attribute(owner, "__test__")], ast.Constant(False)):
                    self.switched_off.add(last_name(owner))
                case ast.Assign([ast.Name(name)], value) | ast.AugAssign(ast.Name(name), _, value):
                    self.assigned[name] = ast.Constant(...) if name in self.assigned else value
                    if isinstance(value, ast.Name | ast.Attribute):
                        self.aliases.setdefault(name, last_name(value))


def _reading(scope: Scope) -> _Reading:
    """The node keeps it, because each of a scope's thousands of tests asks."""
    return vars(scope).get("reading") or vars(scope).setdefault("reading", _Reading(scope))


def _skips(lines: list[ast.stmt]) -> bool:
    for line in lines:
        match line:
            case ast.Expr(ast.Call(ast.Attribute(ast.Name("self" | "pytest")) as cause)) | ast.Raise(ast.expr() as cause):
                if last_name(cause) in SKIPS:
                    return True
    return False


def parameter_names(mark: ast.expr) -> list[str]:
    """Return the arguments that a `parametrize` gives, if they can be read."""
    match mark:
        case ast.Call(args=[ast.Constant() | ast.Tuple() | ast.List() as names, _, *_]) if last_name(mark) == "parametrize":
            return " ".join(strings_in(names)).replace(",", " ").split()
    return []


def _original_name(node: ast.expr, module: Scope) -> str:
    """Return `weight` also for `pts`, after `import weight as pts` or `pts = weight`."""
    return _reading(module).aliases.get(last_name(node), last_name(node))


def _asserts(line: ast.stmt) -> bool:
    """`pytest.fail` does not count: it passes through `except Exception`."""
    for node in ast.walk(line):
        match node:
            case ast.Assert():
                return True
            case ast.Attribute(ast.Name("self"), name) if name == "fail" or name.startswith("assert"):
                return True
    return False


def _catches_assertion(handler: ast.ExceptHandler) -> bool:
    return handler.type is None or not CATCHES_ASSERTION.isdisjoint(map(last_name, ast.walk(handler.type)))


def _arguments(mark: ast.expr) -> list[ast.expr]:
    return [*mark.args, *(keyword.value for keyword in mark.keywords)] if isinstance(mark, ast.Call) else []


def _number(node: ast.expr, constants: Mapping[str, ast.expr]) -> float:
    match node:
        case ast.Constant(int() | float() as value):
            return float(value)
        case ast.Name(name) if name in constants:
            return _number(constants[name], {})
        case ast.BinOp(left, sign, right) if type(sign) in ARITHMETIC:
            return float(ARITHMETIC[type(sign)](_number(left, constants), _number(right, constants)))
    return math.nan


def tests_in(file: str, trees: Trees) -> list[UnitTest]:
    """Return a file's tests in their order. A base class can be in any of the `trees`."""
    lines = [line for tree in (*trees.values(), trees[file]) for line in tree.body]
    classes = {line.name: line for line in lines if isinstance(line, ast.ClassDef)}
    return list(_tests_below(file, (trees[file],), classes))


def _tests_below(file: str, scopes: tuple[Scope, ...], classes: Mapping[str, ast.ClassDef]) -> Iterator[UnitTest]:
    scope = scopes[-1]
    ancestors, base = _ancestors(scope, scopes[0], classes)
    if isinstance(scope, ast.ClassDef) and not (base or scope.name.startswith("Test")):
        return
    for member in _members(ancestors).values():
        if isinstance(member, ast.ClassDef):
            if _reading(scope).members.get(member.name) is member and not base:
                yield from _tests_below(file, (*scopes, member), classes)
        elif _is_named_as_test(member):
            yield UnitTest(file, scopes, member, base, tuple(ancestors))


def _members(ancestors: Sequence[Scope]) -> Mapping[str, Function | ast.ClassDef]:
    return ChainMap(*(_reading(ancestor).members for ancestor in ancestors))


def _ancestors(scope: Scope, module: Scope, classes: Mapping[str, ast.ClassDef]) -> tuple[list[Scope], str]:
    """Return a class with those that it inherits from, and its base in unittest."""
    ancestors, base = [scope], ""
    for ancestor in ancestors:
        for parent in getattr(ancestor, "bases", ()):
            name = _original_name(parent, module)
            if name in classes and classes[name] not in ancestors:
                ancestors.append(classes[name])
            elif name.endswith("TestCase"):
                base = name
    return ancestors, base


def is_switched_off(test: UnitTest) -> bool:
    """Return True if the loaded file does not have it any more, or tells pytest that it is none."""
    names = test.id.split("::")[1:]
    module = _reading(test.scopes[0])
    if names[0] in module.deleted or not module.switched_off.isdisjoint(names):
        return True
    # unittest does not know `__test__`, so a base must not switch off the classes that use it.
    inherited = test.ancestors[:1] if test.base else test.ancestors
    settings = ChainMap(*(_reading(scope).assigned for scope in (*inherited, *reversed(test.scopes))))
    replacement = settings.get(test.function.name)
    is_replaced = isinstance(replacement, ast.Constant) and replacement.value is None
    return is_replaced or getattr(settings.get("__test__"), "value", True) is False


def only_serving(tests: list[UnitTest], trees: Trees) -> set[UnitTest]:
    """Return those that are named like tests, but are bases and helpers of the real ones."""
    bases = {scope for test in tests for scope in test.ancestors[1:]}
    abstract = set(filter(_is_abstract, bases))
    of_unittest = [test for test in tests if test.base]
    mixins = {scope for test in of_unittest for scope in test.ancestors[1:]}
    nodes = [node for tree in trees.values() for node in ast.walk(tree)]
    calls = {last_name(node) for node in nodes if isinstance(node, ast.Call)}
    serving = set()
    for test in tests:
        scope = test.scopes[-1]
        # pytest would take a helper's arguments for fixtures.
        is_helper = isinstance(scope, ast.Module) and test.function.name in calls and test.function.args.args and not test.marks
        if (is_helper and of_unittest) or (scope in mixins and not test.base) or scope in abstract:
            serving.add(test)
    return serving


def _is_abstract(scope: Scope) -> bool:
    """A base can also skip its own tests while it prepares them."""
    others = [line for line in scope.body if not getattr(line, "name", "").startswith("test")]
    names = {last_name(node) for line in others for node in ast.walk(line)}
    return not names.isdisjoint({"abstractmethod", "skipTest", "SkipTest"})


def is_never_collected(test: UnitTest) -> bool:
    """pytest takes no class that has a constructor."""
    has_constructor = "__init__" in _members(test.ancestors) or "dataclass" in test.marks
    return has_constructor and not test.base


def _is_named_as_test(function: Function) -> bool:
    return function.name.startswith("test") and GIVES_VALUE.isdisjoint(map(last_name, function.decorator_list))


def lines_of_other_tests(tree: ast.Module, found: list[UnitTest]) -> Iterator[int]:
    """Yield the lines that seem to make a test which was not found."""
    known = {test.function for test in found}
    uses = Counter(map(last_name, ast.walk(tree)))
    waiting: list[ast.AST] = [tree]
    while waiting:
        node = waiting.pop()
        if node in known:
            continue
        waiting += ast.iter_child_nodes(node)
        match node:
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                if _is_named_as_test(node) or node.name == "runTest":
                    yield node.lineno
            case ast.Call(ast.Name("setattr" | "type"), [_, _, _]) | ast.Subscript(ast.Call(ast.Name("globals" | "locals"))):
                if any(text.lower().startswith("test") for text in strings_in(tree)):
                    yield node.lineno
            case ast.Assign([target], ast.Call(ast.Name()) | ast.Lambda() | ast.Name()):
                # A variable such as `test_data` is read somewhere.
                if last_name(target).startswith("test") and uses[last_name(target)] == 1:
                    yield node.lineno
