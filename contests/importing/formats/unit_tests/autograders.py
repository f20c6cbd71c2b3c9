"""Read what an autograder for Gradescope declares. None of its scripts is run."""

import ast
import posixpath
import re
from fnmatch import fnmatch
from pathlib import Path

from contests.importing.formats.unit_tests.modules import Modules, last_name, strings_in, text_of

PLAIN_NAME = re.compile(r"\w[\w/.-]*\.\w+")
FROM_SUBMISSION = re.compile(r"\bsubmission\b/?([^\s;&|]*)[ \t]*([^\s;&|]*)")


def tests_that_run(modules: Modules, tests: list[str]) -> list[str]:
    """Return the files of tests that `run_tests.py` discovers. Raises Unconvertible."""
    if "run_tests.py" not in modules.files:
        return tests
    patterns = []
    for call in _calls(modules, "run_tests.py", "discover"):
        stated = [*call.args[1:2], *(one.value for one in call.keywords if one.arg == "pattern")]
        patterns += (strings_in(stated[0]) or ["*"]) if stated else ["test*.py"]
    return [name for name in tests if any(fnmatch(Path(name).name, one) for one in patterns)] or tests


def submitted_files(modules: Modules, tests: list[str]) -> tuple[list[str], bool]:
    """Return the files that it takes from a submission, and True if it can take no others."""
    script = modules.files.get("run_autograder")
    commands = re.sub(r"#.*|[\"']", "", text_of(script)) if script else ""
    taken = FROM_SUBMISSION.findall(commands)
    copied = {}
    for name, target in taken:
        if PLAIN_NAME.fullmatch(name):
            # The tests import a copy by its new name.
            is_renamed = Path(target).suffix == Path(name).suffix and "submission" not in target
            copied[name] = posixpath.basename(target) if is_renamed else name
    calls = [call for test in tests for call in _calls(modules, test, "check_submitted_files")]
    checked = [name for call in calls for name in strings_in(call) if name not in copied]
    names = {name for name in (*copied.values(), *checked) if PLAIN_NAME.fullmatch(name)}
    is_complete = bool(taken) and all(name in copied for name, _ in taken)
    return sorted(name for name in names.difference(tests) if ".." not in name), is_complete


def _calls(modules: Modules, file: str, function: str) -> list[ast.Call]:
    nodes = ast.walk(modules.tree(file))
    return [node for node in nodes if isinstance(node, ast.Call) and last_name(node) == function]
