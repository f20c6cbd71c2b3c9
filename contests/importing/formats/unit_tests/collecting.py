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

    @property
    def local_id(self) -> str:
        return self.id.partition("::")[2]

    @cached_property
    def decorators(self) -> list[tuple[str, ast.expr]]:
        """Its own, and those of its classes and its module, each with the name that it has at home."""
        marks: list[ast.expr] = []
        for scope in (*self.scopes[:-1], *reversed(self.ancestors)):
            marks += getattr(scope, "decorator_list", [])
            if shared := _assigned(scope).get("pytestmark"):
                marks += getattr(shared, "elts", [shared])
        module = self.scopes[0]
        # Gradescope reads no weight of a class.
        marks = [mark for mark in marks if _original_name(mark, module) != "weight"]
        marks += self.function.decorator_list
        aliases = _assigned(module)
        marks = [aliases.get(getattr(mark, "id", ""), mark) for mark in marks]
        return [(_original_name(mark, module), mark) for mark in marks]

    @cached_property
    def marks(self) -> dict[str, list[ast.expr]]:
        """The arguments of its `decorators`."""
        return {name: _arguments(mark) for name, mark in self.decorators}

    @property
    def is_skipped(self) -> bool:
        """True if the teacher skips it for every submission."""
        for mark, skips in SKIPS_IF.items():
            match self.marks.get(mark):
                case [ast.Constant(bool(condition)), *_] if condition is skips:
                    return True
        names = set(self.marks)
        statements = [*self.scopes[0].body, *self.function.body]
        for name, member in _members(self.ancestors).items():
            if name in PREPARATIONS:
                statements += member.body
        for statement in statements:
            match statement:
                case ast.Expr(ast.Call(ast.Attribute(ast.Name("self" | "pytest"), name))):
                    names.add(name)
                case ast.Raise(ast.expr() as error):
                    names.add(last_name(error))
        return bool(SKIPS & names)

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
        constants = _assigned(self.scopes[0]) | _assigned(self.scopes[-1])
        try:
            return _number(self.marks["weight"][0], constants)
        except (ArithmeticError, RecursionError):
            return math.nan


def parameter_names(mark: ast.expr) -> list[str]:
    """Return the arguments that a `parametrize` gives, if they can be read."""
    match mark:
        case ast.Call(args=[ast.Constant(str(names)), _, *_]) if last_name(mark) == "parametrize":
            return names.replace(",", " ").split()
        case ast.Call(args=[ast.Tuple(names) | ast.List(names), _, *_]) if last_name(mark) == "parametrize":
            return [text for name in names for text in strings_in(name)]
    return []


def _original_name(node: ast.expr, module: Scope) -> str:
    """Return `weight` also for `pts`, after `import weight as pts` or `pts = weight`."""
    name = last_name(node)
    for line in module.body:
        match line:
            case ast.ImportFrom(_, aliases):
                name = next((one.name for one in aliases if one.asname == name), name)
            case ast.Assign([ast.Name(alias)], ast.Name() | ast.Attribute() as value) if alias == name:
                return last_name(value)
    return name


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
    if handler.type is None:
        return True
    return not CATCHES_ASSERTION.isdisjoint(map(last_name, ast.walk(handler.type)))


def _arguments(mark: ast.expr) -> list[ast.expr]:
    if isinstance(mark, ast.Call):
        return [*mark.args, *(keyword.value for keyword in mark.keywords)]
    return []


def _assigned(scope: Scope) -> dict[str, ast.expr]:
    """Return the variables that get a value only once."""
    values: dict[str, ast.expr] = {}
    for line in scope.body:
        match line:
            case ast.Assign([ast.Name(name)], value) | ast.AugAssign(ast.Name(name), _, value):
                values[name] = ast.Constant(...) if name in values else value
    return values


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


def _tests_below(
    file: str,
    scopes: tuple[Scope, ...],
    classes: Mapping[str, ast.ClassDef],
) -> Iterator[UnitTest]:
    scope = scopes[-1]
    ancestors, base = _ancestors(scope, scopes[0], classes)
    if isinstance(scope, ast.ClassDef) and not (base or scope.name.startswith("Test")):
        return
    for member in _members(ancestors).values():
        if isinstance(member, ast.ClassDef):
            if member in scope.body and not base:
                yield from _tests_below(file, (*scopes, member), classes)
        elif _is_named_as_test(member):
            yield UnitTest(file, scopes, member, base, tuple(ancestors))


def _members(ancestors: Sequence[Scope]) -> dict[str, Function | ast.ClassDef]:
    lines = [line for ancestor in reversed(ancestors) for line in ancestor.body]
    return {line.name: line for line in lines if isinstance(line, DEFINITIONS)}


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
    names = test.local_id.split("::")
    for line in test.scopes[0].body:
        match line:
            case ast.Delete(targets) if any(last_name(one) == names[0] for one in targets):
                return True
            case ast.Assign([ast.Attribute(owner, "__test__")], ast.Constant(False)) if last_name(owner) in names:
                return True
    # unittest does not know `__test__`, so a base must not switch off the classes that use it.
    inherited = test.ancestors[:1] if test.base else test.ancestors
    settings = ChainMap(*map(_assigned, [*inherited, *reversed(test.scopes)]))
    replacement = settings.get(test.function.name)
    is_replaced = isinstance(replacement, ast.Constant) and replacement.value is None
    return is_replaced or getattr(settings.get("__test__"), "value", True) is False


def only_serving(tests: list[UnitTest], trees: Trees) -> set[UnitTest]:
    """Return those that are named like tests, but are bases and helpers of the real ones."""
    bases = {scope for test in tests for scope in test.ancestors[1:]}
    of_unittest = [test for test in tests if test.base]
    mixins = {scope for test in of_unittest for scope in test.ancestors[1:]}
    nodes = [node for tree in trees.values() for node in ast.walk(tree)]
    calls = {last_name(node) for node in nodes if isinstance(node, ast.Call)}
    serving = set()
    for test in tests:
        scope = test.scopes[-1]
        if isinstance(scope, ast.Module):
            is_helper = test.function.name in calls and test.function.args.args and not test.marks
            # pytest would take its arguments for fixtures.
            serves = bool(is_helper) and any(one.base for one in tests)
        elif scope in mixins and not test.base:
            serves = True
        else:
            serves = scope in bases and _is_abstract(scope)
        if serves:
            serving.add(test)
    return serving


def _is_abstract(scope: ast.ClassDef) -> bool:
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
