"""The first line of a shipped program. It tells that nobody has changed the copy, and which revision it is."""

import hashlib
from pathlib import Path

DRIVER = "include/python3/__main__.py"
"""The driver's place in a package."""

FIRST_HEADING = "Written by Assize"
HEADING = "Written by Assize, revision 2"
"""Count it up when a correction changes verdicts. Exercises with an earlier heading are then offered a renewal."""


def signed(program: bytes, heading: str = HEADING) -> bytes:
    digest = hashlib.sha256(program).hexdigest()
    return f"# {heading}. SHA-256 of the other lines: {digest}\n".encode() + program


def heading_of(copy: bytes) -> str:
    """Return the heading of a program that is as some release wrote it; empty for any other."""
    program = copy.partition(b"\n")[2]
    return next((heading for heading in (HEADING, FIRST_HEADING) if copy == signed(program, heading)), "")


def has_old_driver(root: Path) -> bool:
    """Return True if the package at `root` has the driver of an earlier revision."""
    path = root / DRIVER
    return path.is_file() and heading_of(path.read_bytes()) not in {"", HEADING}
