"""The quick tests touch every feature."""

import subprocess
import sys

import pytest

from config.features import FEATURES
from config.launch import PROJECT

pytestmark = pytest.mark.slow


def collected():
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q"]
    lines = subprocess.check_output(command, cwd=PROJECT, text=True).splitlines()
    return [line for line in lines if "::" in line]


def test_every_feature_has_a_quick_test():
    parts = [*FEATURES, "contests.erasing", "config.backup"]
    folders = {"tests/" + part.replace(".", "/") for part in parts}

    with_tests = {test.partition("/test_")[0] for test in collected()}

    assert folders - with_tests == set()
