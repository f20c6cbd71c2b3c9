"""Read what an autograder for Gradescope declares. None of its scripts is run."""

import ast
import posixpath
import re
from contextlib import suppress
from fnmatch import fnmatch
from pathlib import Path

from contests.importing.formats.source import Unconvertible
from contests.importing.formats.unit_tests.modules import Modules, last_name, strings_in, text_of

PLAIN_NAME = re.compile(r"\w[\w/.-]*\.\w+")
FROM_SUBMISSION = re.compile(r"\bsubmission\b/?([^\s;&|]*)(?=[ \t]*([^\s;&|]*))")


def tests_that_run(modules: Modules, tests: list[str]) -> list[str]:
    """Return the files of tests that `run_tests.py` discovers. If it finds none, return all."""
    if "run_tests.py" not in modules.files:
        return tests
    found = []
    for call in _calls(modules, "run_tests.py", "discover"):
        arguments = dict(zip(("start_dir", "pattern"), call.args, strict=False))
        arguments |= {one.arg or "": one.value for one in call.keywords}
        texts = {name: getattr(value, "value", None) for name, value in arguments.items()}
        start, pattern = texts.get("start_dir"), texts.get("pattern", "test*.py")
        # Of an argument that is computed, nothing is known.
        folder = Path(start if isinstance(start, str) else "")
        pattern = pattern if isinstance(pattern, str) else "*"
        inside = [name for name in tests if folder in Path(name).parents] or tests
        found += [name for name in inside if fnmatch(Path(name).name, pattern)] or inside
    return [name for name in tests if name in found] or tests


def submitted_files(modules: Modules, tests: list[str]) -> tuple[list[str], bool]:
    """Return the files that it takes from a submission, and True if it can take no others."""
    script = modules.files.get("run_autograder")
    commands = re.sub(r"#[^\r\n]*|[\"']", "", text_of(script)) if script else ""
    taken = FROM_SUBMISSION.findall(commands)
    copied = {}
    for name, target in taken:
        if PLAIN_NAME.fullmatch(name):
            # The tests import a copy by its new name.
            is_renamed = Path(target).suffix == Path(name).suffix and "submission" not in target
            copied[name] = posixpath.basename(target) if is_renamed else name
    checked = [name for test in tests for name in _checked_by(modules, test) if name not in copied]
    names = {name for name in (*copied.values(), *checked) if PLAIN_NAME.fullmatch(name)}
    is_complete = bool(taken) and all(name in copied for name, _ in taken)
    return sorted(name for name in names.difference(tests) if ".." not in name), is_complete


def _checked_by(modules: Modules, test: str) -> list[str]:
    """Return the names that a file hands to `check_submitted_files`, also through a variable."""
    arguments = [argument for call in _calls(modules, test, "check_submitted_files") for argument in call.args[:1]]
    variables = set(map(last_name, arguments)) - {""}
    assignments = [node for node in ast.walk(modules.tree(test)) if isinstance(node, ast.Assign)]
    arguments += [one.value for one in assignments if last_name(one.targets[0]) in variables]
    return [name for argument in arguments for name in strings_in(argument)]


def _calls(modules: Modules, file: str, function: str) -> list[ast.Call]:
    with suppress(Unconvertible):
        nodes = ast.walk(modules.tree(file))
        return [node for node in nodes if isinstance(node, ast.Call) and last_name(node) == function]
    return []
