"""The reaper's page names all periodic work but the daily one, which is that of `prune`."""

import pytest

from config.launcher.launch import PROJECT
from config.shared.registry import PERIODIC, Every


@pytest.mark.quick
def test_the_reapers_page_names_all_its_work():
    page = (PROJECT / "docs/operate/reaper.md").read_text()

    assert [str(step) for step in PERIODIC if step.every is not Every.DAY and str(step).lower() not in page.lower()] == []
