"""Small exercises with unit tests, and converting them without a database."""

import io
import shutil
import subprocess
import sys

import pytest

from contests.importing.formats import convert
from contests.importing.formats.shipped.unit_validator import failure_in
from contests.importing.problems.finding import Search
from contests.importing.problems.unit_tests import write_layout
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.dropping import archive
from tests.support.problems.foreign_problems import write_files

RIGHT = "def double(n):\n    return 2 * n\n"
STARTER = "def double(n):\n    pass\n"
SQUARE = "def double(n):\n    return n * n\n"
HEAD = "import unittest, pytest\nfrom twice import double\n"
TESTS = HEAD + "def test_three():\n    assert double(3) == 6\n"
PLAIN = {"test_twice.py": TESTS}
TWICE = "from maths import add\ndef double(n):\n    return add(n, n)\n"
ADD = "def add(a, b):\n    return a + b\n"
PROJECT = PLAIN | {"twice.py": TWICE, "maths.py": ADD}
PAIRS = {"input.txt": "3", "output.txt": "6"}


def readings(files):
    return Search().readings_of(io.BytesIO(archive(files)), name="week.zip")


def confirmed_rows(exercise, answers):
    """Return the rows as the page sends them: those that the teacher leaves alone keep our reading."""
    return exercise.answered(exercise.rows, {row.name: row.answer for row in exercise.rows} | (answers or {}))


@pytest.fixture
def dropped(tmp_path):
    """Returns the package and its notes. Without `answers`, there must be no question."""

    def drop(files, answers=None):
        shutil.rmtree(tmp_path / "package", ignore_errors=True)
        with readings(files) as found:
            assert found.has_doubt == (answers is not None)
            (chosen,) = found.best()
            assert chosen.exercise, chosen.fault
            rows = confirmed_rows(chosen.exercise, answers)
            assert write_layout(chosen.exercise, rows, chosen.folder)[1] == ""
            notes = [*chosen.notes, *convert(chosen.folder, tmp_path / "package")]
        return read_package(tmp_path / "package"), "\n".join(notes)

    return drop


def contents(package, folder):
    return [path.read_text() for path in (package.root / folder).rglob("*") if path.is_file()]


def names(package):
    return [case.name.rpartition("/")[2] for case in package.cases]


def failures(package, files):
    """Return what the driver says of each test. Unlike a sandbox's, this Python has pytest."""
    found = []
    for case in package.cases:
        home = write_files(package.root.with_name("home"), files)
        shutil.copytree(package.root / "include/python", home, dirs_exist_ok=True)
        ran = subprocess.run(
            [sys.executable, "./__main__.py"],
            input=case.input.read_bytes(),
            cwd=home,
            env={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
            capture_output=True,
            check=True,
        )
        found.append(failure_in(ran.stdout, case.input.read_text().strip()))
        shutil.rmtree(home)
    return found
