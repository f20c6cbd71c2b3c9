"""A mark on a whole file would keep its next test out of the gate, however cheap and important it is."""

import ast
from pathlib import Path

from tests.support.harness.levels import JOURNEYS

ROOT = Path(__file__).parents[3]
END_TO_END = (*JOURNEYS, "tests/system/browser/")


def is_exhaustive_as_a_whole(file):
    statements = map(ast.unparse, ast.parse(file.read_bytes()).body)
    return any(line.startswith("pytestmark") and "exhaustive" in line for line in statements)


def test_only_end_to_end_tests_are_exhaustive_by_the_file():
    names = [str(file.relative_to(ROOT)) for file in ROOT.glob("tests/**/test_*.py")]
    others = [name for name in names if not name.startswith(END_TO_END)]

    assert others
    assert [name for name in others if is_exhaustive_as_a_whole(ROOT / name)] == []
