"""The contract used as its page says: from another project, which has a package `tests` of its own.

The product is not on the path there, so the contract cannot depend on it.
"""

import os
import subprocess
import sys
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[2]
THEIRS = """
import pytest
from queue_contract.cases import QueueContract
from queue_contract.model import Model
from tests.words import GREETING
import queue_contract.channel, queue_contract.needs

class TestTheirStore(QueueContract):
    @pytest.fixture
    def store(self):
        assert GREETING == "from their own tests"
        return Model()
"""


@pytest.mark.exhaustive
def test_another_project_runs_it_from_its_own_tests(tmp_path):
    folder = tmp_path / "tests"
    folder.mkdir()
    (folder / "__init__.py").touch()
    (folder / "words.py").write_text('GREETING = "from their own tests"\n')
    (folder / "test_theirs.py").write_text(THEIRS)
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(PROJECT / "tests/contract")}
    command = [sys.executable, "-m", "pytest", "tests", "-q", "-p", "no:cacheprovider", "-k", "retry"]

    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr
    assert " passed" in done.stdout
