"""Somebody has decided for each kind of warning whether it holds a problem's submissions."""

import ast
from pathlib import Path

import pytest

from runners.agent.rules.finding_kinds import effect_of
from runners.agent.rules.findings import warning

ROOT = Path(__file__).parents[3]
FOLDERS = ("contests/importing", "contests/problems", "runners/agent/packages")
MAKERS = {"warning", "warn", "choice", "Finding"}


def written_kinds():
    """A kind that is computed fails the tests that meet it, as the last test here shows."""
    for path in (path for folder in FOLDERS for path in (ROOT / folder).rglob("*.py")):
        for call in ast.walk(ast.parse(path.read_text())):
            match call:
                case ast.Call(ast.Name(name) | ast.Attribute(attr=name), [ast.Constant(str(kind)), _, *_]):
                    if name in MAKERS and kind:
                        yield kind


def test_each_kind_in_the_source_has_a_decision():
    kinds = set(written_kinds())

    assert len(kinds) > 50
    assert {kind for kind in kinds if effect_of(kind) is None} == set()


def test_a_new_kind_fails_the_test_that_meets_it():
    with pytest.raises(UserWarning, match="Enter the kind 'novel'"):
        warning("novel", "Something is odd.")
