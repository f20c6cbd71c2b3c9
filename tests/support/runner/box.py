"""Fixtures of a real box and this machine's compilers."""

import os

import pytest

from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.sandbox import BoxSettings, open_box
from tests.support.harness import needs


@pytest.fixture(scope="session")
def installations():
    return find_installations(languages())


@pytest.fixture(scope="session")
def isolated_box(tmp_path_factory):
    """One proven box for the whole run."""
    needs.sandbox()
    return open_box(BoxSettings(tmp_path_factory.mktemp("box") / "scratch", f"t{os.getpid()}"))
