"""Warn of the tests and checkers that a conversion has left unused. The folder may only look like its format."""

import hashlib
import re
from pathlib import Path

from contests.importing.formats import plain
from contests.importing.formats.programs import HEADERS, family_of
from contests.importing.formats.source import Source, listed

LIKE_CHECKER = re.compile(r"check(?!ers)|chk(?![a-z])|spj|interactor|^(?:judge|grader|manager)$", re.IGNORECASE)
WINDOWS_PROGRAMS = frozenset({".exe", ".dll"})


def warn_of_leftovers(source: Source) -> None:
    """Call this after the package is written, when `source.used` is complete."""
    files = [path for path in plain.files_below(source.root) if not path.is_symlink()]
    unused = [path for path in files if path not in source.used and not path.is_relative_to(source.scratch)]
    inputs = _without_copies([given for given, _ in plain.pairs_among(unused, source.root)], source)
    if inputs:
        names = listed([source.name(path) for path in inputs])
        source.notes.append(f"warning: These look like tests, but the format does not use them: {names}.")
    warnings = " ".join(note for note in source.notes if note.startswith("warning: "))
    programs = [path for path in unused if _is_like_checker(path) and path.name not in warnings]
    if programs := _without_copies(programs, source):
        names = listed([source.name(path) for path in programs])
        source.notes.append(f"warning: These look like checkers or graders, but the format does not use them: {names}.")


def _is_like_checker(path: Path) -> bool:
    is_program = bool(family_of(path)) or path.suffix.lower() in WINDOWS_PROGRAMS
    return is_program and path.suffix not in HEADERS and bool(LIKE_CHECKER.search(path.stem))


def _without_copies(paths: list[Path], source: Source) -> list[Path]:
    """Leave out the files that equal a used one. Rime, for example, copies its handwritten tests to the built ones."""
    if not paths:
        return []
    sizes = {path.stat().st_size for path in paths}
    used = {_digest(path) for path in source.used if path.is_file() and path.stat().st_size in sizes}
    return [path for path in paths if not used or _digest(path) not in used]


def _digest(path: Path) -> bytes:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").digest()
