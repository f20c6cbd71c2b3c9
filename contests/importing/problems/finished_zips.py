"""Find the finished ZIPs of a working folder. Only their lists of files are read."""

from contextlib import suppress
from pathlib import Path

from contests.importing.formats import plain
from contests.importing.formats.pairs import pairs_among
from contests.importing.formats.programs import family_of
from contests.importing.formats.source import files_below
from contests.importing.problems.places import Place
from contests.importing.problems.unpacking import is_ignored, target_within
from runners.agent.packages.zip_reader import BadArchive, open_archive

PACKAGE_SETTINGS = frozenset({"problem.yaml", "domjudge-problem.ini", "problem.xml"})
OTHER_ARCHIVES = frozenset({".7z", ".rar", ".tar", ".gz", ".tgz", ".xz"})
ZIP_FOLDERS = (".", "dist", "build", "export", "package", "packages", "zips")
"""A working folder keeps its finished ZIPs in these."""


def zip_beside(folder: Path, root: Path) -> list[Path]:
    """Return the ZIP of a folder's name, which a jury's tools leave beside the folder that it was made of."""
    path = folder.parent / f"{folder.name}.zip"
    return [path] if folder != root and path.is_file() else []


def finished_zips(place: Place, folder: Path, root: Path) -> dict[Path, int]:
    """Return the ZIPs that are packages or have more tests than the place in `folder`, each with its number of tests."""
    inside = [path for name in ZIP_FOLDERS for path in sorted(folder.glob(f"{name}/*.zip"))]
    if not place.is_package:
        inside += [path for path in _in_test_folders(folder) if path.suffix.lower() == ".zip"]
    finished = {}
    for path in inside + zip_beside(folder, root):
        if not (target_within(path, root) and path.is_file()):
            continue
        names = _names_in(path)
        count = len(pairs_among(names, Path()))
        is_package = any(name.name in PACKAGE_SETTINGS and len(name.parts) <= 2 for name in names)
        if count and (is_package or (not place.is_package and count > len(place.tests))):
            finished[path] = count
    return finished


def holds_only_tests(archive: Path) -> bool:
    """Return True for a ZIP without settings, a statement or programs."""
    return not any(name.name in PACKAGE_SETTINGS or plain.is_document(name) or family_of(name) for name in _names_in(archive))


def unreadable_archives(folder: Path) -> list[Path]:
    """Return the archives such as `tests.7z`, which are not opened in a problem's folder, and seem to hold tests."""
    named = [path for path in plain.entries_of(folder)[0] if plain.TEST_FOLDER.fullmatch(path.name.partition(".")[0])]
    return [path for path in named + _in_test_folders(folder) if path.suffix.lower() in OTHER_ARCHIVES]


def _in_test_folders(folder: Path) -> list[Path]:
    folders = [path for path in plain.entries_of(folder)[1] if plain.TEST_FOLDER.fullmatch(path.name) and not path.is_symlink()]
    return [path for below in sorted(folders) for path in files_below(below)]


def _names_in(archive: Path) -> list[Path]:
    """Return the names of a ZIP's files, or an empty list if it cannot be read."""
    with suppress(BadArchive), open_archive(archive) as opened:
        names = [Path(entry.filename.replace("\\", "/").lstrip("/")) for entry in opened.entries if not entry.is_dir()]
        return [name for name in names if not any(map(is_ignored, name.parts))]
    return []
