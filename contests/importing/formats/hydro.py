"""Read a problem of Hydro: its export with `problem.yaml` and `testdata/`, or the tests alone with their `config.yaml`."""

import re
from pathlib import Path

from contests.importing.formats.source import beginning

CONFIG_FILES = ("testdata/config.yaml", "testdata/config.yml", "config.yaml", "config.yml", "data/config.yaml", "data/config.yml")
HYDRO_SETTING = re.compile(
    r"""(?mi)^(?:checker_type\s*:|time\s*:\s*["']?[0-9.]+m?s\b|memory\s*:\s*["']?[0-9.]+[kmg]"""
    r"|type\s*:\s*(?:default|submit_answer|objective|remote_judge)\b)"
)
LISTS_TESTS = (re.compile(r"(?m)^(?:subtasks|cases)\s*:"), re.compile(r"\b(?:input|cases)\s*:|\btype\s*:\s*(?:min|sum|max)\b"))


def config_of(folder: Path) -> str | None:
    """Return the name of the file that has Hydro's settings for judging, if there is one."""
    for name in CONFIG_FILES:
        text = beginning(folder / name)
        if HYDRO_SETTING.search(text) or all(pattern.search(text) for pattern in LISTS_TESTS):
            return name
    return None
