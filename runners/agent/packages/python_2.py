"""Tell a source that only Python 2 can run. Older contests have many, under the same ending."""

import ast
import warnings
from collections.abc import Iterable
from pathlib import Path

MAX_CHARACTERS = 1 << 20
OLD_BUILTINS = frozenset({"raw_input", "xrange"})
FALLBACK_NAMES = frozenset({"NameError", "input", "range"})
"""A handler with one of these names is there for Python 3."""
STRICT_GRAMMAR = (3, 13)
"""The last one that refuses Python 2's `except ValueError, error:`. Later ones take `error` for a second exception."""


def has_python_2(sources: Iterable[Path]) -> bool:
    """Return True if one of these files needs Python 2."""
    for path in sources:
        with path.open(encoding="utf-8-sig", errors="replace") as file:
            if needs_python_2(file.read(MAX_CHARACTERS)):
                return True
    return False


def needs_python_2(source: str) -> bool:
    """Return True if it prints without brackets, or uses a function that Python 3 has dropped."""
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(source)
    except SyntaxError as error:
        return "Missing parentheses" in error.msg
    except (ValueError, RecursionError, MemoryError):
        return False
    # A program for both versions asks which one runs it, or catches the missing name.
    if "sys.version" in source or "version_info" in source:
        return False
    nodes = list(ast.walk(tree))
    guarded: set[ast.AST] = set()
    for node in nodes:
        if isinstance(node, ast.Try):
            guarded |= _guarded_by(node)
    names = [node for node in nodes if isinstance(node, ast.Name)]
    defined = {name.id for name in names if isinstance(name.ctx, ast.Store)}
    defined |= {node.name for node in nodes if isinstance(node, ast.FunctionDef | ast.alias)}
    defined |= {node.arg for node in nodes if isinstance(node, ast.arg)}
    return any(name.id in OLD_BUILTINS - defined for name in names if name not in guarded)


def _guarded_by(attempt: ast.Try) -> set[ast.AST]:
    """Return the parts of a `try` that may use a name which Python 3 lacks."""
    nodes = set(ast.walk(attempt))
    for handler in attempt.handlers:
        names = {node.id for node in ast.walk(handler) if isinstance(node, ast.Name)}
        if names & FALLBACK_NAMES:
            return nodes
    # Many programs call raw_input() in a `try` only to find the end of the input.
    calls = [node for node in nodes if isinstance(node, ast.Call)]
    return nodes - {call.func for call in calls}
