"""Read a call from standard input, make it with the submitted functions, and write the value as Python would spell it.

What the submission prints goes to standard error. If the call gives no value, the output is a line `# REASON` and then the details.
"""

from __future__ import annotations

import ast
import builtins
import io
import itertools
import json
import os
import re
import sys
import textwrap
import types
from pathlib import Path
from typing import Any, NoReturn

DRIVER, SUBMITTED, MODEL = "__main__.py", "main.py", "model.py"
CALL = "<call>"
COMPARABLE = "<comparable>"
MAX_COMPARED_DEPTH, MAX_COMPARED_ITEMS = 3, 5
MAX_PRINTED_CHARACTERS = 15_000
MAX_VALUE_CHARACTERS = 500_000
MAX_DEPTH = 90
MAX_FRAMES = 12
WRONG_ARGUMENTS = re.compile(r"\(\) (takes|missing|got) ")


class ReadsInput(EOFError):
    """A function has no input to read."""


class NoPlainValue(Exception):
    """The message is the name of a type that tests cannot compare."""


class NoInput(io.RawIOBase):
    """Lies below `sys.stdin`, which has all its usual members. Only reading fails."""

    def readable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 0

    def readinto(self, _buffer: Any) -> NoReturn:
        raise ReadsInput


class Printed(io.TextIOWrapper):
    """Drops what nobody would read, so that much printing does not break a limit."""

    characters = 0

    def write(self, text: str) -> int:
        room = MAX_PRINTED_CHARACTERS - self.characters
        self.characters += len(text)
        if room >= len(text):
            super().write(text)
        elif room >= 0:
            super().write(text[:room] + "…\n")
        return len(text)


def spelled(value: Any, depth: int = 0) -> str:
    """Return a value as a literal. Only the built-in types' own methods are asked, since an object can lie about itself."""
    kind = type(value)
    if depth > MAX_DEPTH:
        raise NoPlainValue(kind.__name__)
    if value is None or kind is bool:
        return repr(value)
    for plain in (int, float, complex, str, bytes):
        if issubclass(kind, plain):
            return plain.__repr__(value)
    if kind.__module__ == "numpy" and getattr(value, "shape", None) == ():
        return spelled(value.item(), depth + 1)
    return spelled_collection(value, depth + 1)


def spelled_collection(value: Any, depth: int) -> str:
    kind = type(value)
    if issubclass(kind, dict):
        pairs = [f"{spelled(key, depth)}: {spelled(item, depth)}" for key, item in dict.items(value)]
        return "{" + ", ".join(pairs) + "}"
    base: Any = next((one for one in (list, tuple, set, frozenset) if issubclass(kind, one)), None)
    if base is None:
        raise NoPlainValue(kind.__name__)
    items = [spelled(item, depth) for item in base.__iter__(value)]
    if base is list:
        return "[" + ", ".join(items) + "]"
    if base is tuple:
        return "(" + ", ".join(items) + (",)" if len(items) == 1 else ")")
    # The order of a set changes from one start to the next.
    members = "{" + ", ".join(sorted(items, key=lambda item: (len(item), item))) + "}" if items else ""
    if base is frozenset:
        return f"frozenset({members})"
    return members or "set()"


def parsed(typed: str) -> ast.Module:
    """Return a call's statements. They may all be indented."""
    # Only then, because `dedent` also empties the blank lines of a text.
    is_indented = typed.lstrip("\r\n")[:1].isspace()
    return ast.parse(textwrap.dedent(typed) if is_indented else typed, CALL)


def bound_in(code: ast.AST) -> set[str]:
    """Return the names of a code's own variables, functions, parameters and imports."""
    names = set()
    for node in ast.walk(code):
        if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load):
            names.add(node.id)
        elif isinstance(node, ast.arg):
            names.add(node.arg)
        elif isinstance(node, ast.alias):
            names.add(node.asname or node.name.partition(".")[0])
        elif isinstance(getattr(node, "name", None), str):
            names.add(vars(node)["name"])
    return names


def free_names(call: ast.Module) -> list[ast.Name]:
    """Return each use of a name that the call does not define."""
    own = bound_in(call)
    return [node for node in ast.walk(call) if isinstance(node, ast.Name) and node.id not in own]


def keep_builtins(names: list[ast.Name]) -> None:
    """Let Python's own names stay that in a call: in `all(map(is_prime, numbers))`, only `is_prime` can be the submission's."""
    known = vars(builtins)
    for name in names:
        # The compiler looks for the name `super`.
        if name.id in known and name.id != "super" and not name.id.startswith("_"):
            unspellable = f"<{name.id}>"
            known[unspellable] = known[name.id]
            name.id = unspellable


def comparable(value: Any, depth: int = 0) -> Any:
    """Return a value that a call compares by itself, as in `fare(1) == 5`. Raises NoPlainValue if it equals everything."""
    if type(value) in (list, tuple, dict) and depth < MAX_COMPARED_DEPTH:
        items = value.values() if isinstance(value, dict) else value
        for item in itertools.islice(items, MAX_COMPARED_ITEMS):
            comparable(item, depth + 1)
    if not isinstance(type(value).__eq__, types.FunctionType):
        return value
    try:
        equals_everything = bool(value == object())
    except Exception:
        # Many honest classes can only be compared with their own kind.
        return value
    if equals_everything:
        raise NoPlainValue(type(value).__name__)
    return value


def check_comparisons(call: ast.Module) -> None:
    # A call that names ANY means to compare with it.
    if any(getattr(node, "id", getattr(node, "attr", "")) == "ANY" for node in ast.walk(call)):
        return
    vars(builtins)[COMPARABLE] = comparable
    for node in list(ast.walk(call)):
        if isinstance(node, ast.Compare):
            sides = [node.left, *node.comparators]
            checked: list[ast.expr] = [ast.Call(ast.Name(COMPARABLE, ast.Load()), [side], []) for side in sides]
            node.left, *node.comparators = checked
    ast.fix_missing_locations(call)


def load(path: Path) -> dict[str, Any]:
    """Run the submitted file as a module, and return its globals."""
    module = types.ModuleType("main")
    module.__file__ = path.name
    sys.modules["main"] = module
    exec(compile(path.read_bytes(), path.name, "exec", dont_inherit=True), vars(module))
    return vars(module)


def imports_of(path: Path, names: dict[str, Any]) -> set[str]:
    """Return those of a file's globals that it has only imported."""
    modules = {name for name, value in names.items() if isinstance(value, types.ModuleType)}
    return modules | {name for name, value in from_imports(path).items() if name in names and names[name] is value}


def from_imports(path: Path) -> dict[str, Any]:
    """Return what a file's lines `from … import` bring, by name."""
    imported: dict[str, Any] = {}
    lines: list[ast.stmt] = [line for line in ast.parse(path.read_bytes()).body if isinstance(line, ast.ImportFrom)]
    exec(compile(ast.Module(lines, []), path.name, "exec", dont_inherit=True), {}, imported)
    return imported


def borrowed_by(call: ast.Module, imported: set[str]) -> str:
    """Return one of these names that the call uses without importing it itself; empty if there is none."""
    if "*" in bound_in(call):
        return ""
    return next((name.id for name in free_names(call) if name.id in imported), "")


def evaluate(call: ast.Module, names: dict[str, Any]) -> Any:
    """Run the call's statements as if they stood below the submission, and return the value of the last one."""
    last = call.body[-1]
    if not isinstance(last, ast.Expr):
        exec(compile(call, CALL, "exec", dont_inherit=True), names)
        return None
    exec(compile(ast.Module(call.body[:-1], []), CALL, "exec", dont_inherit=True), names)
    return eval(compile(ast.Expression(last.value), CALL, "eval", dont_inherit=True), names)


def failure(error: BaseException, names: dict[str, Any]) -> tuple[str, str]:
    """Return the reason and the details of a call that ended with this error."""
    # Only a failure pays the time for these.
    import difflib  # noqa: PLC0415
    import traceback  # noqa: PLC0415

    own_files = {path.name for path in Path().iterdir()} - {DRIVER}
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if os.path.relpath(frame.filename) in own_files]
    lines = "".join(traceback.format_list(frames[-MAX_FRAMES:]))
    if isinstance(error, ReadsInput):
        return "input", lines
    if isinstance(error, SystemExit):
        return "exit", lines
    message = "".join(traceback.format_exception_only(type(error), error))
    missing = re.match(r"NameError: name '(\w+)'", message)
    if missing and not frames:
        functions = {name.lower(): name for name, value in names.items() if callable(value)}
        similar = [functions[name] for name in difflib.get_close_matches(missing[1].lower(), functions, n=1)]
        return " ".join(["missing", missing[1], *similar]), message
    if isinstance(error, TypeError) and not frames and WRONG_ARGUMENTS.search(message):
        return "arguments", message
    return "error", lines + message


def attempt(call: ast.Module, path: Path) -> tuple[str, str]:
    """Return a reason and its details. The reason is empty if the details are the value."""
    printed = Printed(io.FileIO(2, "w", closefd=False), encoding="utf-8", errors="replace", write_through=True)
    sys.stdin = io.TextIOWrapper(io.BufferedReader(NoInput()), encoding="utf-8")
    sys.stdout = sys.stderr = printed
    free = free_names(call)
    call_prints = any(name.id == "print" for name in free)
    # A call's own `from math import *` may replace any of Python's names.
    if "*" not in bound_in(call):
        keep_builtins(free)
    check_comparisons(call)
    names: dict[str, Any] = {}
    try:
        names = load(path)
        # A call that relies on the model's imports would fail for a right submission without them.
        if path.name == MODEL and (borrowed := borrowed_by(call, imports_of(path, names))):
            return f"missing {borrowed}", ""
        before = printed.characters
        value = evaluate(call, names)
        if hasattr(sys, "set_int_max_str_digits"):
            sys.set_int_max_str_digits(0)
        if value is None and printed.characters > before and not call_prints:
            return "printed", "None\n"
        return "", spelled(value) + "\n"
    except NoPlainValue as kind:
        return "object", f"<{kind}>\n"
    except BaseException as error:
        return failure(error, names)


def attempt_apart(call: ast.Module, path: Path) -> tuple[str, str]:
    """Make the call in a process of its own, which lacks the real output and can end in any way."""
    # What the submission writes into the pipe by itself lacks this mark.
    mark = os.urandom(16).hex().encode()
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            os.dup2(2, 1)
            result = json.dumps(attempt(call, path)).encode()
            with os.fdopen(writing, "wb") as sent:
                sent.write(mark + result + mark)
        finally:
            os._exit(0)
    os.close(writing)
    with os.fdopen(reading, "rb") as received:
        pieces = received.read().split(mark)
    _, status = os.waitpid(child, 0)
    if len(pieces) < 3:
        return "crash" if os.WIFSIGNALED(status) else "exit", ""
    reason, details = json.loads(pieces[1])
    return reason, details


def result_of(typed: str, path: Path) -> tuple[str, str]:
    try:
        call = parsed(typed)
    except (SyntaxError, ValueError, MemoryError, RecursionError):
        return "call", ""
    return attempt_apart(call, path) if call.body else ("call", "")


def main() -> None:
    sent = sorted(path for path in Path().iterdir() if path.suffix.lower() in {".py", ".py3"} and path.name != DRIVER)
    path = Path(SUBMITTED) if Path(SUBMITTED) in sent else sent[0]
    reason, details = result_of(sys.stdin.buffer.read().decode("utf-8-sig", errors="replace"), path)
    if path.name == MODEL and reason == "printed":
        sys.exit("It printed, but returned nothing. Use return, or type None as the expected value.")
    if path.name == MODEL and reason == "object":
        sys.exit(f"It returned {details.strip()}. A test compares only numbers, texts, lists, tuples, sets, dicts, True, False and None.")
    if path.name == MODEL and reason.startswith("missing"):
        sys.exit(f"The call uses {reason.split()[1]}. Define that in the model solution, or import it in the call's first line.")
    if path.name == MODEL and not reason and len(details) > MAX_VALUE_CHARACTERS:
        sys.exit(f"Its value has over {MAX_VALUE_CHARACTERS:,} characters. Let the call shorten it, as in sum(primes(10**6)).")

    output = f"# {reason}\n{details}" if reason else details
    sys.stdout.buffer.write(output.encode(errors="replace"))
    if reason not in {"", "printed", "object"}:
        # A runner looks here for a lack of memory, and shows this of a model solution.
        sys.stderr.buffer.write(details.encode(errors="replace"))
        sys.exit(1)


if __name__ == "__main__":
    main()
