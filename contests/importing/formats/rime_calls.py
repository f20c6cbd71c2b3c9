"""Read the calls in a file of Rime's settings. The file is Python, which is parsed and never run."""

import ast
import operator
import re
import warnings
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from contests.importing.formats.source import Source, Unconvertible

MAX_SETTINGS_BYTES = 1 << 16
MAX_COMPUTED = 10_000
"""Of a text's length, and of a number. A few lines can double a value until it fills the memory."""

KNOWN_CALL = re.compile(r"\w+_(?:generator|validator|judge|solution)|testlib_checker|problem|subtask_testset|expected_\w+|\w+_config")
"""Those that end with `_config` are for exports to other sites."""

ARITHMETIC: dict[type[ast.operator], Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
}
NOT_COMPUTED = (ValueError, TypeError, LookupError, ArithmeticError, RecursionError)


@dataclass(frozen=True, slots=True)
class Call:
    """A call in a file of settings, such as `cxx_judge(src='judge.cc')`."""

    function: str
    arguments: dict[str | int, ast.expr]
    """By keyword or by position."""

    variables: Mapping[str, Any]
    file: str
    source: Source

    def value(self, key: str | int, position: int = -1) -> Any:
        """Return an argument, or None if it is not given. One that cannot be computed is None too, and gets a warning."""
        node = self.arguments.get(key) or self.arguments.get(position)
        try:
            return _computed(node, self.variables) if node else None
        except NOT_COMPUTED:
            text = "{files} computes {detail} in a way that Assize cannot follow, so it is not used."
            self.source.warn("computed setting", text, [self.file], detail=key)
            return None


def calls_in(path: Path, source: Source) -> list[Call]:
    name = source.name(path)
    if path.stat().st_size > MAX_SETTINGS_BYTES:
        raise Unconvertible(f"{name} is larger than {MAX_SETTINGS_BYTES >> 10} KB.")
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(source.text(path))
    except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
        raise Unconvertible(f"{name} is not readable Python: {error}") from error
    variables: dict[str, Any] = {}
    calls = []
    for statement in tree.body:
        before, variables = variables, _after(statement, variables)
        # Within a branch or a loop, nothing is known of the variables that it sets.
        known = before if isinstance(statement, ast.Assign) else variables
        for node in ast.walk(statement):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
                arguments: dict[str | int, ast.expr] = dict(enumerate(node.args))
                arguments.update({keyword.arg or "": keyword.value for keyword in node.keywords})
                calls.append(Call(node.func.id, arguments, known, name, source))
    statements = [node.value for node in tree.body if isinstance(node, ast.Expr)]
    called = [ast.unparse(node.func) for node in statements if isinstance(node, ast.Call)]
    source.note_ignored(name, (function for function in called if not KNOWN_CALL.fullmatch(function)))
    return calls


def _after(statement: ast.stmt, before: dict[str, Any]) -> dict[str, Any]:
    """Return the variables whose values are known after a statement."""
    names = (node for node in ast.walk(statement) if isinstance(node, ast.Name))
    changed = {node.id for node in names if not isinstance(node.ctx, ast.Load)}
    if not changed:
        return before
    variables = {name: value for name, value in before.items() if name not in changed}
    with suppress(*NOT_COMPUTED):
        match statement:
            case ast.Assign(targets=[ast.Name(id=name), *_], value=value):
                variables[name] = _computed(value, before)
            case ast.AugAssign(target=ast.Name(id=name), op=sign, value=right):
                variables[name] = _computed(ast.BinOp(ast.Name(name), sign, right), before)
    return variables


def _computed(node: ast.expr, variables: Mapping[str, Any]) -> Any:
    """Return the value of literals and variables, of arithmetic, and of joined texts. Raises one of NOT_COMPUTED."""
    match node:
        case ast.Name(id=name):
            return variables[name]
        case ast.BinOp(left=left, op=sign, right=right):
            return _bounded(_operated(_computed(left, variables), sign, _computed(right, variables)))
        case ast.JoinedStr(values=parts):
            return _bounded("".join(_text(_computed(part, variables)) for part in parts))
        case ast.FormattedValue(value=value, conversion=-1, format_spec=None):
            return _computed(value, variables)
    return ast.literal_eval(node)


def _operated(left: Any, sign: ast.operator, right: Any) -> Any:
    if isinstance(left, int | float) and isinstance(right, int | float):
        return ARITHMETIC[type(sign)](left, right)
    if isinstance(sign, ast.Add):
        return left + right
    if isinstance(sign, ast.Mod) and isinstance(left, str) and left.count("%") == left.count("%s") == 1:
        return left % _text(right)
    raise ValueError


def _text(value: Any) -> str:
    if not isinstance(value, str | int | float):
        raise TypeError
    return str(_bounded(value))


def _bounded(value: Any) -> Any:
    size = abs(value) if isinstance(value, int | float) else len(value)
    if size > MAX_COMPUTED:
        raise ValueError
    return value
