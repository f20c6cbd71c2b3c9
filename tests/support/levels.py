"""Choose tests by their level: quick, gate or exhaustive. pytest loads this file as a plugin."""

from pathlib import Path

import pytest

QUICK, GATE, EXHAUSTIVE = LEVELS = ("quick", "gate", "exhaustive")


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
    parser.addoption("--level", action="append", choices=LEVELS, help="run this level; repeatable")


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


def pytest_collection_modifyitems(config, items):
    levels = chosen_levels(config)
    whole_files = set() if config.option.level else _named_paths(config)
    chosen, left_out = [], []
    for test in items:
        is_chosen = level_of(test) in levels or test.path.resolve() in whole_files
        (chosen if is_chosen else left_out).append(test)
    config.hook.pytest_deselected(items=left_out)
    items[:] = chosen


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
