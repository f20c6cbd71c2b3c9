"""A runner for the converted problems."""

import os

import pytest

from tests.support.harness import needs
from tests.support.problems.converted_problems import Runner


@pytest.fixture(scope="session")
def runner(tmp_path_factory):
    needs.sandbox()
    return Runner(tmp_path_factory.mktemp("runner"), f"c{os.getpid()}")
