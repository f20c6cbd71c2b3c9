"""Find pandoc: the system's if it is new enough, else conda-forge's."""

import re
import shutil
import subprocess

from runners import conda_forge

PACKAGE = conda_forge.Package("pandoc", "3.12.1")
OLDEST = (3, 1, 6)
"""Earlier versions have known holes in their handling of files."""


def find_pandoc() -> str:
    """Return the program's path, after downloading it if need be. Raises conda_forge.Unavailable."""
    own = shutil.which("pandoc")
    return own if own and _version(own) >= OLDEST else str(conda_forge.obtain(PACKAGE) / "pandoc")


def _version(program: str) -> tuple[int, ...]:
    try:
        output = subprocess.run([program, "--version"], capture_output=True, timeout=30, check=True).stdout
    except OSError, subprocess.SubprocessError:
        return ()
    return tuple(map(int, re.findall(rb"\d+", output.partition(b"\n")[0])))
