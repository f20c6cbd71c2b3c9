"""Choose tests by their level: quick, gate or exhaustive. pytest loads this file as a plugin."""

from collections import defaultdict
from pathlib import Path
from xml.etree import ElementTree

import pytest

QUICK, GATE, EXHAUSTIVE = LEVELS = ("quick", "gate", "exhaustive")
WIDE, LONG = SHARES = ("wide", "long")
"""The two shares of the exhaustive tests. No mark chooses between them."""

JOURNEYS = (
    "tests/benchmarks/",
    "tests/config/bootstrap/",
    "tests/config/deploy/",
    "tests/contests/demo/",
    "tests/system/features/",
    "tests/system/jury/",
    "tests/system/kill/",
    "tests/system/secrets_kept/",
    "tests/system/term/",
    "tests/system/tutorials/",
)
"""The folders that `wide` leaves to `long`."""


def level_of(test):
    """The nearest mark decides. If a case and its function both have one, the later level does."""
    for node in test.iter_parents():
        levels = [mark.name for mark in node.own_markers if mark.name in LEVELS]
        if levels:
            return max(levels, key=LEVELS.index)
    return GATE


def first_in_gate(names, cases, **options):
    """Parametrize a costly test, and mark all cases but the first as exhaustive."""
    first, *others = cases
    rows = [[case] for case in others] if isinstance(names, str) else others
    marked = [pytest.param(*row, marks=pytest.mark.exhaustive) for row in rows]
    return pytest.mark.parametrize(names, [first, *marked], **options)


def pytest_addoption(parser):
    parser.addoption("--all", action="store_true", dest="all_levels", help="run every level")
    parser.addoption("--level", action="append", choices=LEVELS + SHARES, help="run this level; repeatable")
    parser.addoption(
        "--repeat-after",
        metavar="REPORT",
        help="of the quick tests, run only those that can do more than in this JUnit report",
    )


def chosen_levels(config):
    if config.option.level:
        return set(config.option.level)
    if config.option.all_levels or config.option.markexpr:
        return set(LEVELS)
    return {QUICK}


def is_quick_run(config):
    return chosen_levels(config) == {QUICK}


def pytest_ignore_collect(collection_path, config):
    """Let a quick run skip files without a quick test. They may import packages that it lacks."""
    if not (is_quick_run(config) and collection_path.match("test_*.py")):
        return None
    # False would overrule --ignore.
    return None if b"pytest.mark.quick" in collection_path.read_bytes() else True


@pytest.hookimpl(tryfirst=True)  # before a shuffle or -k changes which case is the first
def pytest_collection_modifyitems(config, items):
    levels = chosen_levels(config)
    whole_files = set() if config.option.level else _named_paths(config)
    wide = _wide_tests(items)
    done = _done_in_quick_run(items, config.option.repeat_after)
    chosen, left_out = [], []
    for test in items:
        names = {level_of(test)}
        if EXHAUSTIVE in names:
            names.add(WIDE if test in wide else LONG)
        is_chosen = names & levels or test.path.resolve() in whole_files
        (chosen if is_chosen and test not in done else left_out).append(test)
    config.hook.pytest_deselected(items=left_out)
    items[:] = chosen


def _function_of(test):
    return test.nodeid.partition("[")[0]


def _wide_tests(tests):
    """Return the first case of each function that has none in the gate."""
    functions = defaultdict(list)
    for test in tests:
        if not test.nodeid.startswith(JOURNEYS):
            functions[_function_of(test)].append(test)
    return {cases[0] for cases in functions.values() if set(map(level_of, cases)) == {EXHAUSTIVE}}


def _done_in_quick_run(tests, report):
    """Return the quick tests that a second run would only repeat."""
    if report is None:
        return set()
    ran, skipped = set(), set()
    for case in ElementTree.parse(report).iter("testcase"):
        function = f"{case.get('classname')}.{case.get('name').partition('[')[0]}"
        (ran if case.find("skipped") is None else skipped).add(function)
    ran_whole = ran - skipped

    def is_done(test):
        in_report = _function_of(test).replace(".py::", ".").replace("::", ".").replace("/", ".")
        tries_more_values = getattr(test.obj, "is_hypothesis_test", False)
        return in_report in ran_whole and not tries_more_values and not test.get_closest_marker("each_user")

    return {test for test in tests if level_of(test) == QUICK and is_done(test)}


def _named_paths(config):
    names = (argument.partition("::")[0] for argument in config.args)
    return {Path(config.invocation_params.dir, name).resolve() for name in names}


def pytest_terminal_summary(terminalreporter, exitstatus, config):
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and is_quick_run(config):
        terminalreporter.write_line("No quick test matches. Add --all to run the long ones too.")
    errors = terminalreporter.getreports("error")
    if any("ModuleNotFoundError" in report.longreprtext for report in errors):
        remedy = "`python3 manage.py test FILE` installs them."
        terminalreporter.write_line(f"Long tests need more packages. {remedy}")
