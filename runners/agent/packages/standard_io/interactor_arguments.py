"""The first release called `interactor input answer`, later ones `interactor input word answer`. A package does not say which it means.

So the source decides. In doubt an interactor is served both ways: the file `word` starts as a copy of the answer.
"""

import re
from enum import Enum, auto
from pathlib import Path

from runners.agent.packages.standard_io.config import Config

MAX_SOURCE_BYTES = 4 << 20
"""No more of a source is searched."""
TAKES_TWO = re.compile(
    rb"(?:\bargc|len\((?:sys\.)?argv\))\s*!=\s*3\b|assert\W{1,9}(?:argc|len\((?:sys\.)?argv\))\s*==\s*3\b|\bargs\.length\s*!=\s*2\b"
    rb"|^[ \t]*\w+, *\w+(?:, *\w+ *= *(?:sys\.)?argv| *= *(?:sys\.)?argv\[1:\])\s*$",
    re.MULTILINE,
)
TAKES_THREE = re.compile(
    rb"(?<!process\.)\bargv\[3\]|registerInteraction|ofstream|O_WRONLY|File(?:Writer|OutputStream)|(?:write|append)File|write_text"
    rb"""|open\s*\([^\n;]{0,200}["'][wax][bt+]*["']"""
)
"""It reads a third argument, or writes a file."""


class Arguments(Enum):
    """The arguments that an interactor expects."""

    TWO = auto()
    THREE = auto()
    EITHER = auto()


def arguments_of(config: Config, root: Path) -> Arguments:
    """Return what the interactor of the package at `root` expects."""
    path = config.interactor.path(root) if config.interactor and not config.checker else None
    if path is None:
        return Arguments.THREE
    with path.open("rb") as file:
        source = file.read(MAX_SOURCE_BYTES)
    if TAKES_THREE.search(source):
        return Arguments.THREE
    return Arguments.TWO if TAKES_TWO.search(source) else Arguments.EITHER
