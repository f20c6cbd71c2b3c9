"""The formatters leave a line long when they find no place to break it. Such a line needs a named part, or a decision in the view."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
LONGEST = 160
UNBREAKABLE = re.compile(r'\{% translate "[^"]*" %\}|d="[^"]*"')
"""A single translated sentence, or the path of an SVG."""


@pytest.mark.parametrize("pattern", ["templates/**/*.html", "contests/static/**/*.css", "contests/static/**/*.js"])
def test_no_line_is_too_long_to_read(pattern):
    # What lies in vendor/ is built from libraries.
    files = sorted(file for file in ROOT.glob(pattern) if file.parent.name != "vendor")
    too_long = [
        f"{file.relative_to(ROOT)}:{number}"
        for file in files
        for number, line in enumerate(file.read_text(encoding="utf-8").splitlines(), start=1)
        if len(line) > LONGEST and not UNBREAKABLE.fullmatch(line.strip())
    ]

    assert files
    assert too_long == []
