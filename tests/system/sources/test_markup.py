"""Markup that is longer than one tag belongs in a template."""

import ast
import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[3]
OPENING_TAG = re.compile(r"<(a|b|br|code|d[dlt]|div|em|h[1-6]|i|li|mark|[ou]l|p|pre|small|span|strong|t[dhr]|table|time)[ >]")
EXCEPTIONS = {"contests/importing/admin/participant_import.py"}


def test_no_string_of_the_operators_or_teams_pages_holds_two_tags():
    folders = ("contests/admin", "contests/site", "contests/templatetags", "config", "judging/admin", "judging/markup", "runners/admin")
    of_features = [path.relative_to(ROOT) for name in ("admin", "site") for path in ROOT.glob(f"contests/*/{name}")]
    found = {
        path.relative_to(ROOT).as_posix()
        for folder in (*folders, *of_features)
        for path in (ROOT / folder).rglob("*.py")
        for node in ast.walk(ast.parse(path.read_bytes()))
        if isinstance(node, ast.Constant | ast.JoinedStr) and len(OPENING_TAG.findall(ast.unparse(node))) > 1
    }

    assert found <= EXCEPTIONS
