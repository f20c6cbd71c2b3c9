"""Decide which tests are quick, and mark each test with what its fixtures need."""

import re
from pathlib import Path

import pytest

QUICK = "not slow or quick"
"""The marks that a run chooses by default, as in pyproject.toml."""

MARK_OF_FIXTURE = {
    "besieged": "server",
    "classroom": "server",
    "impatient": "server",
    "live_server": "server",
    "one_process": "server",
    "served": "server",
    "two_processes": "server",
    "isolated_box": "box",
}
SLOW_FILE = re.compile(r"^pytestmark = (\[[^]]*)?pytest\.mark\.(slow|browser)\b", re.MULTILINE)
COLLECTED = pytest.StashKey[set]()
"""The names of a module's or class's test functions that have a quick case already."""
NAMED_FILES = pytest.StashKey[set]()


def pytest_addoption(parser):
    parser.addoption("--all", action="store_true", dest="all_tests", help="run the long tests too")


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config):
    if config.option.all_tests and is_quick_run(config):
        config.option.markexpr = ""
    named = (argument.partition("::")[0] for argument in config.args)
    config.stash[NAMED_FILES] = {Path(config.invocation_params.dir, name).resolve() for name in named}


def is_quick_run(config):
    return config.option.markexpr == QUICK


def pytest_ignore_collect(collection_path, config):
    """Let a quick run skip files without a quick test. They may import packages that it lacks."""
    if is_quick_run(config) and collection_path.match("test_*.py"):
        source = collection_path.read_text()
        if SLOW_FILE.search(source) and "pytest.mark.quick" not in source:
            return True
    return None


def pytest_itemcollected(item):
    for fixture in MARK_OF_FIXTURE.keys() & item.fixturenames:
        item.add_marker(MARK_OF_FIXTURE[fixture])
    if item.get_closest_marker("browser") or _is_further_variant(item):
        item.add_marker("slow")
    # A file that the command names runs whole.
    if is_quick_run(item.config) and item.path.resolve() in item.config.stash[NAMED_FILES]:
        item.add_marker("quick")


def _is_further_variant(test):
    """Return True for each case after the first of a test that needs the database or the sandbox."""
    marks = {mark.name for mark in test.iter_markers()}
    is_costly = marks & {"django_db", "box"} or {"db", "transactional_db"} & set(test.fixturenames)
    if "slow" in marks or not is_costly:
        return False

    collected = test.parent.stash.setdefault(COLLECTED, set())
    is_known = test.originalname in collected
    collected.add(test.originalname)
    return is_known


def pytest_terminal_summary(terminalreporter, exitstatus, config):
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and is_quick_run(config):
        terminalreporter.write_line("No quick test matches. Add --all to run the long ones too.")
    if any("ModuleNotFoundError" in report.longreprtext for report in terminalreporter.getreports("error")):
        terminalreporter.write_line("Long tests need more packages. `python3 manage.py test FILE` installs them.")
