"""PURE: say what is wrong with a test's call or its expected value. Neither is run."""

import ast
import builtins
from dataclasses import dataclass

from contests.problems.functions.shipped.driver import bound_in, parsed
from contests.problems.functions.shipped.validator import UNREADABLE, value_of
from runners.agent.rules.python_modules import STANDARD_MODULES

MAX_BYTES = 500_000
"""Of a call or a typed value. Parsing takes some hundred bytes of memory for each."""

MAX_TOTAL_BYTES = 1_000_000
"""Of the calls and values that one request checks. That takes about a second."""

ADVICE = "Let the call build its data, as in total(list(range(10**6)))."
TOO_LARGE = f"A call or a value can have {MAX_BYTES // 1000} kB. {ADVICE}"
TOO_MUCH = f"The new calls and values can have {MAX_TOTAL_BYTES // 1_000_000} MB together. {ADVICE}"
EXAMPLE = "such as warmest([3, 8, 5])"
USUAL_MODULES = STANDARD_MODULES - {"array", "code", "numbers", "queue", "token", "types"}
"""Without the names that are more often a pupil's variables."""


@dataclass(slots=True)
class Budget:
    """Checks calls and values until they are too much for one request."""

    used_bytes: int = 0

    def call_fault(self, content: bytes) -> str:
        return self._take(content) or call_fault(content)

    def value_fault(self, content: bytes) -> str:
        return self._take(content) or value_fault(content)

    def _take(self, content: bytes) -> str:
        if len(content) > MAX_BYTES:
            return TOO_LARGE
        self.used_bytes += len(content)
        return TOO_MUCH if self.used_bytes > MAX_TOTAL_BYTES else ""


def call_fault(content: bytes) -> str:
    """Return why this is no call; empty if it is one."""
    if len(content) > MAX_BYTES:
        return TOO_LARGE
    try:
        call = parsed(content.decode("utf-8-sig"))
    except SyntaxError as error:
        return f"Python cannot read the call: {error.msg}. Type one {EXAMPLE}."
    except UNREADABLE:
        return f"Python cannot read the call. Type one {EXAMPLE}."
    return _why_untestable(call)


def _why_untestable(call: ast.Module) -> str:
    if not _names_in(call) or not isinstance(call.body[-1], ast.Expr):
        return f"The last line must be a call, {EXAMPLE}."
    last = call.body[-1].value
    if isinstance(last, ast.Call) and getattr(last.func, "id", "") == "print":
        return "Leave out print. The test compares the value that the call returns."
    if isinstance(last, ast.Name) and last.id in vars(builtins) and last.id not in bound_in(call):
        return f"In a call, {last.id} is Python's own. For the program's variable, begin with: from main import {last.id}"
    from_submission = _free_names(call) - vars(builtins).keys()
    if not from_submission and not _imports_submission(call):
        return "Python has this function itself, so an empty program would pass. Give the function another name."
    before_dot = {getattr(node.value, "id", "") for node in ast.walk(call) if isinstance(node, ast.Attribute)}
    if modules := sorted(from_submission & before_dot & USUAL_MODULES):
        names = ", ".join(modules)
        return (
            f"Begin the call with the line import {names}. A right program need not import that. "
            f"If it is the program's own variable, begin with: from main import {names}"
        )
    return ""


def _names_in(code: ast.AST) -> set[str]:
    return {node.id for node in ast.walk(code) if isinstance(node, ast.Name)}


def _free_names(call: ast.Module) -> set[str]:
    """Return the names that the call reads before it defines them, as `area` in `area = area(3)`."""
    free: set[str] = set()
    defined: set[str] = set()
    for line in call.body:
        read = line.value if isinstance(line, ast.Assign) else line
        free |= _names_in(read) - bound_in(read) - defined
        defined |= bound_in(line)
    return free


def _imports_submission(call: ast.Module) -> bool:
    for node in ast.walk(call):
        match node:
            case ast.alias(name="main") | ast.ImportFrom(module="main"):
                return True
    return False


def value_fault(content: bytes) -> str:
    """Return why this is no value; empty if it is one."""
    if len(content) > MAX_BYTES:
        return TOO_LARGE
    try:
        text = content.decode("utf-8-sig").strip()
        value = value_of(text)
    except UNREADABLE:
        return "Type the expected value as in Python, such as 8, 2.5, True, [1, 2] or 'Ada'. A text needs straight quotes."
    if isinstance(value, tuple) and not text.startswith("("):
        return "Python reads a comma as a tuple. Type a number as 2.5, and a tuple as (2, 5)."
    return ""
