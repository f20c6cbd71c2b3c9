"""Which folders of a drop 0.3.0 took for problems. It never asked, so programs rely on these being imported.

This describes a release. Do not change it when the search changes.
"""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from contests.importing.formats import Format
from contests.importing.formats.pairs import pairs_among
from contests.importing.formats.source import is_visible
from contests.importing.problems.places import Place
from contests.importing.problems.unpacking import is_ignored
from contests.importing.problems.walking import is_history

FORMATS = frozenset(
    {
        Format.NATIVE,
        Format.POLYGON,
        Format.CMS,
        Format.TPS,
        Format.DMOJ,
        Format.DOMJUDGE,
        Format.PLAIN,
    }
)
MARKERS = (
    "problem.yaml",
    "config.yml",
    "domjudge-problem.ini",
    "data/secret",
    "data/sample",
    "problem.xml",
    "task.yaml",
    "init.yml",
    "problem.json",
)
DOCUMENTS = frozenset({".pdf", ".md", ".tex", ".html"})
TOOLS = re.compile(r"testdata[-_]tools", re.IGNORECASE)
TEST_FOLDER = re.compile(
    r"(?:tests?[-_ ]?)?(?:data|cases)?|in|out|ans|secret|(?:input|output|answer|sample|example)s?",
    re.IGNORECASE,
)


def read_alike(places: list[Place], top: Path, unpacked: Mapping[Path, Path]) -> set[Place]:
    """Return the places of the best reading that 0.3.0 read in the same way. `unpacked` has the folders of the ZIPs in `top`."""
    taken = set(_folders_taken(top, unpacked))
    # Beside an original, 0.3.0 imported its copies too, which is another reading.
    alike = [place for place in places if place.ticked and not place.passed_over]
    return {place for place in alike if place.format in FORMATS and place.folder in taken}


def _folders_taken(folder: Path, unpacked: Mapping[Path, Path]) -> Iterator[Path]:
    """Yield the highest folders at or below a folder that look like one problem."""
    if _is_problem(folder):
        yield folder
        return
    for path in _entries(folder):
        if path in unpacked:
            # A ZIP beside the folder that it was made of was left out.
            if not (path.with_suffix("").is_dir() and _is_problem(path.with_suffix(""))):
                yield from _folders_taken(unpacked[path], unpacked)
        elif path.is_dir() and not (path.is_symlink() or TOOLS.fullmatch(path.name) or is_history(path)):
            yield from _folders_taken(path, unpacked)


def _is_problem(folder: Path) -> bool:
    if _has_settings(folder):
        return True
    entries = _entries(folder)
    folders = [path for path in entries if path.is_dir()]
    if any(map(_has_settings, folders)):
        return False
    has_statement = any(path.suffix.lower() in DOCUMENTS and path.stem.lower() != "readme" for path in entries)
    for below in folders:
        if TEST_FOLDER.fullmatch(below.name):
            inside = list(below.rglob("*"))
            if any(path.name in MARKERS for path in inside):
                return False
            entries += inside
        elif has_statement and len(folders) == 1:
            entries += below.iterdir()
    files = [path for path in entries if path.is_file() and is_visible(path.relative_to(folder))]
    return bool(pairs_among(files, folder))


def _has_settings(folder: Path) -> bool:
    return any((folder / name).exists() for name in MARKERS)


def _entries(folder: Path) -> list[Path]:
    return [path for path in folder.iterdir() if not is_ignored(path.name)]
