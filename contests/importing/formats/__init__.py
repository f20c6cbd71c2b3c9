"""Convert problems of other systems to ICPC packages, which runners read. Needs no Django and runs no code of a package.

Each importer reads a `Source` and returns a `Problem`, and `writer` makes the package of that.
"""

import tempfile
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from contests.importing.formats import cms, dmoj, domjudge, plain, polygon, tps
from contests.importing.formats.mistakes import Mistake
from contests.importing.formats.source import Source, is_visible
from contests.importing.formats.writer import write
from runners.agent.errors import Invalid
from runners.agent.packages.icpc.package import read_package


class Format(StrEnum):
    """The format of a problem's folder, as people call it."""

    NATIVE = "Problem package"
    """Runners read it as it is."""

    POLYGON = "Polygon package"
    CMS = "CMS task"
    TPS = "TPS task"
    DMOJ = "DMOJ problem"
    DOMJUDGE = "Scored problem of DOMjudge"
    PLAIN = "Folder of tests"


MARKERS = {
    "problem.yaml": Format.NATIVE,
    "config.yml": Format.NATIVE,
    "domjudge-problem.ini": Format.NATIVE,
    "data/secret": Format.NATIVE,
    "data/sample": Format.NATIVE,
    "problem.xml": Format.POLYGON,
    "task.yaml": Format.CMS,
    "init.yml": Format.DMOJ,
    "problem.json": Format.TPS,
}
IMPORTERS = {Format.POLYGON: polygon.read, Format.CMS: cms.read, Format.TPS: tps.read, Format.DMOJ: dmoj.read, Format.PLAIN: plain.read}


@dataclass(frozen=True, slots=True)
class Conversion:
    """The `notes` on what was dropped or guessed, and what the first revision of the conversion got wrong about the problem."""

    notes: tuple[str, ...]
    mended: frozenset[Mistake]


def format_of(folder: Path) -> Format | None:
    """Return the format, or None if the folder is not one problem."""
    marked = next((found for name, found in MARKERS.items() if (folder / name).exists()), None)
    if marked is Format.NATIVE and domjudge.is_scored(folder):
        return Format.DOMJUDGE
    if marked or any((below / name).exists() for below in folder.glob("[!.]*/") for name in MARKERS):
        return marked
    return Format.PLAIN if plain.is_problem(folder) and not _holds_packages(folder) else None


def _holds_packages(folder: Path) -> bool:
    """Return True if the tests below a folder are those of packages, as in `examples/sum/data/`."""
    with_tests = [below for below in folder.glob("*/") if plain.TEST_FOLDER.fullmatch(below.name) and not below.is_symlink()]
    return any(is_visible(path.relative_to(folder)) for below in with_tests for name in MARKERS for path in below.rglob(name))


def convert(folder: Path, target: Path) -> tuple[str, ...]:
    """Write the problem in `folder` to the empty folder `target`. Return notes on what was dropped or guessed.

    Files in `target` may be hard links to the originals. Raises Invalid if the problem cannot be converted faithfully.
    """
    return run_conversion(folder, target).notes


def run_conversion(folder: Path, target: Path) -> Conversion:
    """Do what `convert` does, and return all that was learned."""
    found = format_of(folder)
    if found is None or found is Format.NATIVE:
        raise Invalid("package", [f"{folder.name} is in none of the formats that are converted: {', '.join(IMPORTERS)}."])
    target.mkdir(parents=True, exist_ok=True)
    try:
        with tempfile.TemporaryDirectory(dir=target) as scratch:
            source = Source(folder.resolve(), Path(scratch).resolve())
            if found is Format.DOMJUDGE:
                domjudge.rewrite(source, target)
            else:
                write(IMPORTERS[found](source), source, target)
        read_package(target)
    except Invalid as error:
        raise Invalid("package", [f"{found}: {fault}" for fault in error.faults]) from error
    source.note_unused()
    return Conversion(tuple(dict.fromkeys(source.notes)), frozenset(source.mended))
