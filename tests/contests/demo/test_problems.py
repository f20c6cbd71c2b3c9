"""The jury's programs of the demo's problems: contests/demo/problems."""

import subprocess
import sys

import pytest

from contests.demo.packages import PROBLEMS

pytestmark = pytest.mark.quick

CHECKER = PROBLEMS / "B" / "checker" / "checker.py"
INTERACTOR = PROBLEMS / "C" / "interactor" / "interactor.py"


def checked(tmp_path, output: str, *, answer: str = "2"):
    """The checker on the task to pay 6 with coins of 1, 3 and 4."""
    for name, text in (("in", "6 3\n1 3 4\n"), ("out", output), ("answer", answer)):
        (tmp_path / name).write_text(text)
    argv = [sys.executable, CHECKER, *(tmp_path / name for name in ("in", "out", "answer"))]
    return subprocess.run(argv, capture_output=True, text=True, check=False)


@pytest.mark.gate
@pytest.mark.parametrize(
    ("output", "word", "percentage"),
    [
        ("2\n3 3\n", "OK", "100"),
        ("  2 3   3", "OK", "100"),
        ("3\n4 1 1\n", "OK", "50"),
        ("2\n3 4\n", "WRONG", "0"),
        ("2\n5 1\n", "WRONG", "0"),
        ("3\n3 3\n", "WRONG", "0"),
        ("", "WRONG", "0"),
        ("two coins", "WRONG", "0"),
        ("2 3 3 0", "WRONG", "0"),
        ("9" * 10_000, "WRONG", "0"),
    ],
)
def test_a_way_of_paying_is_best_longer_or_wrong(tmp_path, output, word, percentage):
    seen = checked(tmp_path, output)

    assert (seen.returncode, seen.stderr) == (0, "")
    assert seen.stdout.splitlines()[::2] == [word, percentage]


def test_a_jury_that_missed_the_best_is_told(tmp_path):
    assert checked(tmp_path, "2\n3 3\n", answer="3").returncode == 3


def conversation(tmp_path, *lines: str, secret: int = 42):
    (tmp_path / "in").write_text(f"{secret}\n")
    argv = [sys.executable, INTERACTOR, tmp_path / "in", tmp_path / "word", tmp_path / "answer"]
    done = subprocess.run(argv, input="".join(f"{line}\n" for line in lines), capture_output=True, text=True, check=True)
    return (tmp_path / "word").read_text(), done.stdout.split()


def test_a_number_that_is_found_in_time_is_right(tmp_path):
    assert conversation(tmp_path, "50", "40", "42") == ("OK\n", ["<", ">", "="])


@pytest.mark.parametrize("lines", [[], ["7"], ["x"], ["1"] * 30, ["9" * 5000], ["7", ""]])
def test_a_number_that_is_not_found_in_time_is_wrong(tmp_path, lines):
    assert conversation(tmp_path, *lines)[0] == "WRONG\n"
