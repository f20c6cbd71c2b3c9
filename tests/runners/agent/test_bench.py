"""How many tests a second a machine judges, as a table."""

import io
import os
import re

import pytest

from runners.agent import bench
from runners.agent.errors import Interrupted
from runners.agent.sandbox import BoxSettings
from tests.support.runner.judging import never

pytestmark = [pytest.mark.sandbox, pytest.mark.each_user]


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_the_table_shows_tests_a_second_in_the_box_beside_those_without_one(tmp_path, monkeypatch):
    monkeypatch.setattr(bench, "TESTS", 6)
    out = io.StringIO()

    assert bench.bench(BoxSettings(tmp_path / "scratch", f"b{os.getpid()}"), out, never) == 0
    heading, *rows = [re.split(r"  +", line) for line in out.getvalue().splitlines()[2:]]
    assert heading[:2] == ["Tests a second", "one at a time"]
    assert [row[0] for row in rows] == ["without a box", "in the box"]
    assert {len(row) for row in (heading, *rows)} == {3 if (os.cpu_count() or 1) > 1 else 2}
    assert all(int(rate) > 0 for row in rows for rate in row[1:])


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_measuring_can_be_stopped(tmp_path):
    with pytest.raises(Interrupted):
        bench.bench(BoxSettings(tmp_path / "scratch", f"b{os.getpid()}"), io.StringIO(), lambda: True)
