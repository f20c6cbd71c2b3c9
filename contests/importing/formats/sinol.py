"""Read a Sinol package, the format of SIO2, Szkopuł and sinol-make."""

import re
from pathlib import Path

from contests.importing.formats.source import beginning

SINOL_SETTING = re.compile(r"(?m)^(?:title(?:_\w+)?|time_limits?|memory_limits?|scores|sinol_\w+)\s*:")
INPUT_NAME = re.compile(r"(?P<task>[A-Za-z][\w-]*?)(?P<name>(?P<group>[0-9]{1,9})(?P<suffix>[a-z][a-z0-9]*)?)\.in")


def is_sinol(folder: Path) -> bool:
    """Return True for a folder with Sinol's settings and folders, or with its names for both the tests and a program or the statement."""
    if (folder / "problem.yaml").exists() or not any((folder / part).is_dir() for part in ("in", "prog")):
        return False
    if SINOL_SETTING.search(beginning(folder / "config.yml")):
        return True
    first = next(folder.glob("in/[!.]*.in"), None)
    named = INPUT_NAME.fullmatch(first.name) if first else None
    if named is None:
        return False
    return any(folder.glob(f"prog/{named['task']}*")) or any(folder.glob(f"doc/{named['task']}zad*"))
