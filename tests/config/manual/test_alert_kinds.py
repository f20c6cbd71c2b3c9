"""The reference says of each kind of alert whether it is red."""

import re

import pytest

from config.launcher.launch import PROJECT
from judging.alerts.current import declared_kinds

pytestmark = pytest.mark.quick

PAGE = "docs/reference/alerts.md"


def kinds_on_the_page():
    first_cells = re.findall(r"(?m)^\| (`.*?) \|", (PROJECT / PAGE).read_text())
    return re.findall(r"`([^`]+)`", " ".join(first_cells))


def test_every_kind_of_alert_has_a_row():
    missing = sorted(declared_kinds().keys() - set(kinds_on_the_page()))

    rows = "\n".join(f"| `{name}` | What is wrong |" for name in missing)
    assert not missing, f"Add to {PAGE}, under Always red, Sometimes red or Never red:\n{rows}"


def test_the_page_names_only_declared_kinds_and_each_once():
    named = kinds_on_the_page()

    unknown = sorted(set(named) - declared_kinds().keys())
    repeated = sorted({name for name in named if named.count(name) > 1})
    assert not unknown, f"Remove these from {PAGE}, because no source declares them: {unknown}"
    assert not repeated, f"Keep one row for each of these in {PAGE}: {repeated}"
