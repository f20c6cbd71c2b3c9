"""The demo on a machine that has no Python below /usr."""

import os
import sys
from pathlib import Path

import pytest

from config.standalone import own_python
from runners.agent.rules.language_table import VARIABLE, languages
from runners.agent.rules.languages import find_toolchains

pytestmark = pytest.mark.quick


@pytest.fixture(autouse=True)
def no_system_python(monkeypatch):
    monkeypatch.setattr(own_python, "tool_path", lambda _: None)
    monkeypatch.setenv(VARIABLE, "")
    yield
    languages.cache_clear()


def test_the_demo_judges_with_the_python_that_runs_it(tmp_path):
    own_python.offer_own_python(tmp_path)
    found = find_toolchains(languages(), searched=str(tmp_path))

    assert found.command(found.languages["python3"].run, program="a.py") == (str(Path(sys.executable).resolve()), "a.py")


def test_an_operators_table_of_languages_stays(tmp_path, monkeypatch):
    monkeypatch.setenv(VARIABLE, "mine.yaml")
    own_python.offer_own_python(tmp_path)

    assert os.environ[VARIABLE] == "mine.yaml"
