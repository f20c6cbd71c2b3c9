"""A test's level says where it runs, and the gate's tests have a budget."""

import re
import subprocess
import sys

import pytest
from django.db import connection

from config.launcher.launch import PROJECT
from tests.support.harness.budget import METER
from tests.support.harness.patience import until
from tests.support.jobs.meeting import in_threads

MIXED = """
import pytest
pytestmark = pytest.mark.quick
def test_quick(): pass
@pytest.mark.gate
def test_gate(): pass
@pytest.mark.gate
@pytest.mark.parametrize("case", [pytest.param(1, marks=pytest.mark.exhaustive)])
def test_long(case): pass
"""
SWEEPS = """
import pytest
from tests.support.harness.levels import first_in_gate
@pytest.mark.exhaustive
@pytest.mark.parametrize("case", ["z", "a"])
def test_outside(case): pass
@first_in_gate("case", ["z", "a"])
def test_inside(case): pass
"""
REPEATED = """
import os, hypothesis, hypothesis.strategies, pytest
pytestmark = pytest.mark.quick
class TestOnce:
    @pytest.mark.parametrize("case", ["a.py::b/c"])
    def test_once(self, case): pass
@pytest.mark.skipif(not os.path.exists("report.xml"), reason="needs a program")
def test_skipped(): pass
@hypothesis.given(hypothesis.strategies.booleans())
def test_values(value): pass
"""
COSTLY = """
import pytest
from tests.support.harness.budget import METER, MOST_STATEMENTS
@pytest.fixture(scope="module")
def shared(): METER.statements += 1
@pytest.fixture
def own(): METER.statements += 1
def test_within(shared): METER.statements += MOST_STATEMENTS
def test_over(own): METER.statements += MOST_STATEMENTS
@pytest.mark.exhaustive
def test_long(own): METER.statements += MOST_STATEMENTS
"""


def run(folder, *arguments):
    plugins = ["--disable-plugin-autoload", "-ptests.support.harness.levels", "-ptests.support.harness.budget"]
    command = [sys.executable, "-m", "pytest", "-rA", "-o", f"pythonpath='{PROJECT}'", *plugins]
    ended = subprocess.run([*command, *arguments], cwd=folder, capture_output=True, check=False)
    return ended.stdout.decode()


def passed(output):
    return set(re.findall(r"PASSED \S+::test_(\w+)", output))


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ([], {"quick"}),
        (["--level=gate"], {"gate", "unmarked"}),
        (["--all"], {"quick", "gate", "unmarked", "long"}),
        (["test_mixed.py"], {"quick", "gate", "long"}),
        (["test_mixed.py", "--level=exhaustive"], {"long"}),
    ],
)
def test_the_nearest_mark_decides_and_a_named_file_runs_whole(tmp_path, arguments, expected):
    (tmp_path / "test_mixed.py").write_text(MIXED)
    (tmp_path / "test_plain.py").write_text("def test_unmarked(): pass")

    assert passed(run(tmp_path, *arguments)) == expected


@pytest.mark.exhaustive
def test_wide_has_the_first_case_of_what_the_gate_lacks_and_long_has_the_rest(tmp_path):
    for folder in ("tests/judging", "tests/system/kill"):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / f"test_{folder[-4:]}.py").write_text(SWEEPS)

    def cases(level):
        return set(re.findall(r"PASSED \S+/(\w+)/\S+::test_(\S+)", run(tmp_path, f"--level={level}")))

    journeys = {("kill", "outside[z]"), ("kill", "outside[a]"), ("kill", "inside[a]")}
    assert cases("wide") == {("judging", "outside[z]")}
    assert cases("long") == {("judging", "outside[a]"), ("judging", "inside[a]"), *journeys}


@pytest.mark.exhaustive
def test_a_quick_test_is_repeated_if_it_was_skipped_or_tries_more_values(tmp_path):
    (tmp_path / "test_repeated.py").write_text(REPEATED)
    assert "2 passed, 1 skipped" in run(tmp_path, "--junitxml=report.xml")

    output = run(tmp_path, "--level=quick", "--repeat-after=report.xml")

    assert passed(output) == {"skipped", "values"}
    assert "2 passed, 1 deselected" in output


def test_a_test_over_the_budget_fails_unless_it_is_exhaustive(tmp_path):
    (tmp_path / "test_costly.py").write_text(COSTLY)

    output = run(tmp_path, "--all")

    assert passed(output) == {"within", "long"}
    assert "Make it cheaper, or mark it `exhaustive`." in output


def test_statements_count_in_every_thread_but_not_while_a_test_waits(transactional_db):
    def ask():
        with connection.cursor() as cursor:
            cursor.execute("SELECT 1")
        return True

    before = METER.statements
    ask()
    in_threads(ask)
    until(ask)

    assert METER.statements == before + 2
