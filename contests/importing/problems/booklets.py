"""Give a statement that a contest's booklet includes the commands that the booklet defines."""

import codecs
import re
from pathlib import Path

from contests.importing.formats.source import BEGINNING_BYTES, beginning
from contests.importing.formats.statements import INCLUDED
from contests.importing.problems.places import Workspace
from contests.importing.problems.unpacking import target_within
from runners.agent.text import unicode_encoding

COMMAND = re.compile(r"\\([A-Za-z]+)")
DEFINITION = re.compile(r"(?m)^\\newcommand\*?\{?\\(?P<name>[A-Za-z]+).{1,500}\}[ \t]*$")
MAX_FILES = 20


def with_booklets_commands(statement: Path, documents: list[Path], workspace: Workspace) -> Path:
    """Return the statement, or a copy that begins with the definitions that it needs."""
    text = beginning(statement)
    is_part = statement.suffix == ".tex" and "\\documentclass" not in text
    if not is_part or statement.stat().st_size > BEGINNING_BYTES:
        return statement
    content = statement.read_bytes().removeprefix(codecs.BOM_UTF8)
    if unicode_encoding(content) != "utf-8":
        return statement
    near = [path for path in documents if path.parent in statement.parents[:2]]
    booklet = next((path for path in near[:MAX_FILES] if _includes(path, statement)), None)
    if booklet is None:
        return statement
    lacking = set(COMMAND.findall(text)) - _definitions(statement).keys()
    styles = sorted(booklet.parent.glob("*.sty"))[:MAX_FILES]
    lines: dict[str, str] = {}
    for path in (*styles, booklet):
        if target_within(path, booklet.parent):
            lines |= {name: line for name, line in _definitions(path).items() if name in lacking}
    if not lines:
        return statement
    copy = workspace.new_folder() / statement.name
    # Without a line end, messages about the statement still count its own lines.
    definitions = "".join(lines.values()).encode()
    copy.write_bytes(definitions + content)
    return copy


def _includes(booklet: Path, statement: Path) -> bool:
    names = INCLUDED.findall(beginning(booklet)) if booklet.suffix == ".tex" else []
    return any(booklet.parent / f"{name.removesuffix('.tex')}.tex" == statement for name in names)


def _definitions(path: Path) -> dict[str, str]:
    """Return the definitions of one line. Only those in ASCII fit a statement in any code page."""
    lines = {}
    for found in DEFINITION.finditer(beginning(path)):
        line = found[0]
        is_whole = "%" not in line and line.count("{") == line.count("}")
        if is_whole and line.isascii():
            lines[found["name"]] = line
    return lines
