"""`domjudge-problem.ini`, in which DOMjudge keeps a problem's time limit and the names of its validators."""

import re
from dataclasses import replace
from pathlib import Path

from runners.agent.packages.icpc.metadata import Metadata
from runners.agent.rules.validation import Reading
from runners.agent.text import unicode_encoding

INI = "domjudge-problem.ini"
SETTING = re.compile(r"""[ \t]*([A-Za-z_-]+)[ \t]*=[ \t]*('[^']*'|"[^"]*"|[^;]*)""")
OUTER_QUOTE = re.compile(r"""\A['"]|['"]\Z""")
DEFAULT_PROGRAMS = {"special_compare": "compare", "special_run": "run"}


def read_text(path: Path) -> str:
    raw = path.read_bytes()
    return raw.decode(unicode_encoding(raw), errors="replace")


def read_ini(root: Path) -> dict[str, str]:
    """Return the settings of the package at `root`; none if it lacks the file."""
    return {found[1].lower(): found[2].strip().strip("'\"") for line in _lines(root) if (found := SETTING.match(line))}


def read_name(root: Path) -> str:
    """Return the problem's title, or nothing. Unlike other settings, it can contain quotes and semicolons."""
    for line in _lines(root):
        key, _, value = line.partition("=")
        if key.strip() == "name" and value.strip():
            return OUTER_QUOTE.sub("", value.strip()).strip()
    return ""


def _lines(root: Path) -> list[str]:
    return read_text(root / INI).splitlines() if (root / INI).is_file() else []


def with_named_programs(metadata: Metadata, root: Path, reading: Reading) -> Metadata:
    """Add what the file says of validators. A name without its program is a fault: that program stayed in a DOMjudge."""
    settings = read_ini(root)
    brought = {name for path in root.glob("output_validator*/*") for name in (path.name, path.stem)}
    for key, default in DEFAULT_PROGRAMS.items():
        name, runs = settings.get(key), key == "special_run"
        is_declared = metadata.interactive if runs else metadata.custom or metadata.version.is_new
        if name in brought:
            metadata = replace(metadata, custom=True, interactive=metadata.interactive or runs)
        elif name and name != default and not (brought and is_declared):
            reading.fault(INI, f"{key} names a program that is not in the package: {name[:100]!r}")
    return metadata
