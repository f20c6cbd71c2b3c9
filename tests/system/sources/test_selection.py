"""The quick tests touch every feature, and pytest itself can choose the long ones."""

import subprocess
import sys

import pytest

from config.features import FEATURES
from config.launch import PROJECT

pytestmark = pytest.mark.slow


def collected(*arguments):
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", *arguments]
    lines = subprocess.check_output(command, cwd=PROJECT, text=True).splitlines()
    return [line for line in lines if "::" in line]


def test_every_feature_has_a_quick_test():
    parts = [*FEATURES, "contests.erasing", "config.backup"]
    folders = {"tests/" + part.replace(".", "/") for part in parts}

    with_tests = {test.partition("/test_")[0] for test in collected()}

    assert folders - with_tests == set()


@pytest.mark.server
@pytest.mark.parametrize(
    ("arguments", "has_long_tests"),
    [
        (["tests/system/sources"], False),
        (["tests/system/sources", "--all"], True),
        (["tests/system/sources/test_selection.py"], True),
        (["tests/system/sources/test_selection.py::test_every_feature_has_a_quick_test"], True),
        (["tests/system/sources/test_selection.py", "tests/config/doctor", "-m", "not slow"], False),
    ],
)
def test_a_named_file_runs_whole_and_a_folder_needs_the_option(arguments, has_long_tests):
    tests = collected(*arguments)

    assert any("test_every_feature_has_a_quick_test" in test for test in tests) == has_long_tests
