"""PURE: find a name that a team's Python code and the hidden code around it both use, for different things.

Python lets the later one win in silence, and a right function would fail for a reason that its author cannot see.
"""

import ast
import builtins
import symtable
from collections.abc import Iterator
from typing import NamedTuple

MAX_CHARACTERS = 64 << 10
"""Parsing takes some hundred bytes of memory for each."""

DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)
OWN_SCOPES = (ast.Lambda, ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)


class TakenName(NamedTuple):
    """`line` is that of the team's code."""

    name: str
    line: int


class Binding(NamedTuple):
    """A global name gets a value in this statement."""

    name: str
    statement: ast.stmt

    @property
    def is_definition(self) -> bool:
        return isinstance(self.statement, DEFINITIONS)


def taken_name(code: str, *, before: str, after: str) -> TakenName | None:
    """Return the first such name. There is none if the team writes statements, which are meant to change the hidden variables."""
    if len(code) > MAX_CHARACTERS:
        return None
    try:
        own, above, below = (ast.parse(text) for text in (code, before, after))
        read_by_functions = set(_read_by_functions(symtable.symtable(code, "main.py", "exec")))
        return _first_taken(own, above, below, read_by_functions)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None  # The parts are not whole by themselves, as where the hidden code begins a function.


def _first_taken(own: ast.Module, above: ast.Module, below: ast.Module, read_by_functions: set[str]) -> TakenName | None:
    bindings = list(_bindings(own))
    used = _read_in(above) | _read_in(below)
    if not any(binding.is_definition and binding.name in used for binding in bindings):
        return None
    earlier, later = _data_of(above), _data_of(below)
    helpers = {binding.name for binding in _bindings(above) if binding.is_definition}
    called = {node.func.id for node in ast.walk(below) if isinstance(node, ast.Call) and isinstance(node.func, ast.Name)}
    helpers |= called & vars(builtins).keys()
    hidden_statements = {ast.dump(binding.statement) for binding in _bindings(above)}

    for binding in bindings:
        name, statement = binding
        replaces_data = name in earlier and name in used
        replaces_helper = name in helpers and name in used and not binding.is_definition and not _may_be_function(statement)
        is_replaced = name in later and name in read_by_functions
        if not (replaces_data or replaces_helper or is_replaced):
            continue
        # `numbers = sorted(numbers)` means the hidden variable, and a copied line changes nothing.
        is_meant = isinstance(statement, ast.AugAssign) or (replaces_data and name in _read_in(getattr(statement, "value", None)))
        if not is_meant and ast.dump(statement) not in hidden_statements:
            return TakenName(name, statement.lineno)
    return None


def _bindings(node: ast.AST, statement: ast.stmt | None = None) -> Iterator[Binding]:
    """Yield the global variables, functions and classes of a module. Two imports of one name mean the same."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, DEFINITIONS):
            yield Binding(child.name, child)
        elif isinstance(child, ast.Name) and isinstance(child.ctx, ast.Store) and statement:
            yield Binding(child.id, statement)
        elif not isinstance(child, OWN_SCOPES):
            yield from _bindings(child, child if isinstance(child, ast.stmt) else statement)


def _data_of(hidden: ast.Module) -> set[str]:
    """Return the variables of hidden code, without those that only get a constant: a team may be meant to set these."""
    return {
        binding.name
        for binding in _bindings(hidden)
        if not binding.is_definition and not isinstance(getattr(binding.statement, "value", None), ast.Constant)
        if not _may_be_function(binding.statement)
    }


def _may_be_function(statement: ast.stmt) -> bool:
    """Return True for a line such as `input = sys.stdin.readline`."""
    return isinstance(getattr(statement, "value", None), ast.Attribute | ast.Lambda)


def _read_in(code: ast.AST | None) -> set[str]:
    nodes = ast.walk(code) if code else ()
    return {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}


def _read_by_functions(table: symtable.SymbolTable) -> Iterator[str]:
    """Yield the global names that functions read without a `global` statement. One with it is meant to be shared."""
    for inner in table.get_children():
        yield from (symbol.get_name() for symbol in inner.get_symbols() if symbol.is_global() and not symbol.is_declared_global())
        yield from _read_by_functions(inner)
