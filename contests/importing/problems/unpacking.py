"""Unpack a dropped ZIP, which may hold a whole repository. The stricter rules for a package apply later, to each problem by itself."""

import os
import re
import stat
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import IO

from contests.errors import PackageRefused
from contests.importing.formats.stated_limits import MEMLIMIT
from contests.problems.packages import check_size, scratch
from runners.agent.packages.archive import WANTED, name_fault, read_link
from runners.agent.packages.tar_reader import repack_as_zip
from runners.agent.packages.zip_reader import OF_THE_MACHINE, Archive, BadArchive, TooLarge, is_archive, open_archive
from runners.agent.rules.sizes import PACKAGE_VARIABLE, max_package_bytes, max_test_bytes, megabytes

Source = Path | IO[bytes]
MAX_FILES = 100_000
KEPT_HIDDEN = {*WANTED, MEMLIMIT, ".html", ".pdf"}
"""Polygon keeps its statements in hidden folders."""
OF_EXERCISES = re.compile(
    r"(?:[^./][^/]*/)*\.(?:(?:meta|docs|github(?:/\w[\w-]*)*)/\w[\w.-]*\.(?:json|py|md|ya?ml|sh)|pytest\.(?:ini|toml))"
)
"""Those of Exercism, GitHub Classroom and pytest. These are unpacked, but no package gets them."""
ENCRYPTED, UTF_8 = 0x1, 0x800

ECHO_SCRIPT = '#!/bin/sh\necho "$@"\n'


@dataclass
class Usage:
    """The totals unpacked so far from a ZIP and all ZIPs inside it."""

    size: int = 0
    files: int = 0

    def add(self, sizes: list[int]) -> None:
        self.size += sum(sizes)
        self.files += len(sizes)
        if self.size > (limit := 4 * max_package_bytes()):
            raise PackageRefused(f"Unpacked it has more than the limit of {megabytes(limit)} (four times {PACKAGE_VARIABLE}).")
        if self.files > MAX_FILES:
            raise PackageRefused(f"It has more than the limit of {MAX_FILES:,} files. Drop the problems one by one.")


def is_ignored(name: str) -> bool:
    return name in {"__MACOSX", "__pycache__"} or (name.startswith(".") and name not in KEPT_HIDDEN)


def leads_to_echo(path: Path) -> bool:
    """Some tasks of CMS link their generator to this program of the system. `ECHO_SCRIPT` stands for it."""
    return path.is_symlink() and str(path.readlink()) in {"/bin/echo", "/usr/bin/echo"}


def target_within(path: Path, root: Path) -> Path | None:
    """Return where a path really leads; None if that is missing or outside the root."""
    with suppress(OSError, RuntimeError):
        if (target := path.resolve(strict=True)).is_relative_to(root):
            return target
    return None


def repacked(source: Source, folder: Path) -> Path:
    """Return a ZIP in `folder` with the files of a `.tar.gz`. Raises PackageRefused."""
    target = folder / "repacked.zip"
    try:
        with source.open("rb") if isinstance(source, Path) else nullcontext(source) as content:
            repack_as_zip(content, target, max_bytes=max_package_bytes())
    except BadArchive as error:
        raise PackageRefused(f"The tar file cannot be read: {error}.") from error
    return target


@contextmanager
def unpacked(source: Source, *, name: str, usage: Usage | None = None) -> Iterator[Path]:
    """Provide a ZIP's files in a folder that is named after it. No link leads out of the folder. Raises PackageRefused."""
    check_size(source.stat().st_size if isinstance(source, Path) else source.seek(0, os.SEEK_END))
    with scratch() as folder:
        root = folder / (PurePosixPath(name).stem.strip(". ")[:60] or "problem")
        root.mkdir()
        try:
            if not is_archive(source):
                raise PackageRefused("It is not a ZIP file.")
            with open_archive(source) as archive:
                entries = _entries(archive)
                (usage or Usage()).add([entry.file_size for entry in entries.values()])
                _write(archive, {root / path: entry for path, entry in entries.items()}, root)
        except (FileExistsError, IsADirectoryError, NotADirectoryError) as error:
            raise PackageRefused(f"{Path(error.filename2 or error.filename).name} is both a file and a folder in it.") from error
        except TooLarge as error:
            raise PackageRefused(f"The ZIP file is refused: {error}.") from error
        except BadArchive as error:
            raise PackageRefused(f"The ZIP file cannot be read: {error}.") from error
        except OSError as error:
            if error.errno in OF_THE_MACHINE:
                raise
            raise PackageRefused(f"The ZIP file cannot be unpacked: {error.strerror}.") from error
        yield root


def _entries(archive: Archive) -> dict[PurePosixPath, zipfile.ZipInfo]:
    found = {}
    linked = _linked_paths(archive)
    for entry in archive.entries:
        name = _name(entry)
        path = PurePosixPath(name)
        is_folder = name.endswith("/") or stat.S_ISDIR(entry.external_attr >> 16)
        is_hidden = ".." not in path.parts and any(map(is_ignored, path.parts))
        is_needless = is_hidden and linked.isdisjoint([path, *path.parents])
        is_needless = is_needless and not OF_EXERCISES.fullmatch(str(path))
        if is_folder or is_needless or path.name == "Icon\r":
            continue
        if fault := name_fault(name) or (path in found and "occurs twice"):
            raise PackageRefused(f"{name[:200]!r}: {fault}.")
        if entry.flag_bits & ENCRYPTED:
            raise PackageRefused("It is encrypted. Make a ZIP file without a password.")
        found[path] = entry
    return found


def _linked_paths(archive: Archive) -> set[PurePosixPath]:
    """Return the hidden paths that links lead to. Some juries share files from a hidden folder."""
    links = [entry for entry in archive.entries if stat.S_ISLNK(entry.external_attr >> 16)]
    targets = set()
    for link in links[:MAX_FILES]:
        path = PurePosixPath(_name(link))
        if any(map(is_ignored, path.parts)):
            continue  # A virtual environment links to its own folders.
        target = path.parent / read_link(archive, link)
        targets.add(PurePosixPath(os.path.normpath(target)))
    return {target for target in targets if any(map(is_ignored, target.parts))}


def _name(entry: zipfile.ZipInfo) -> str:
    """Return an entry's name. A Mac writes UTF-8 without saying so."""
    name = entry.orig_filename.replace("\\", "/")
    with suppress(UnicodeError):
        return name if entry.flag_bits & UTF_8 else name.encode("cp437").decode()
    return name


def _write(archive: Archive, entries: dict[Path, zipfile.ZipInfo], root: Path) -> None:
    # All folders come first, so that nothing is ever written through a link.
    for folder in {path.parent for path in entries}:
        folder.mkdir(parents=True, exist_ok=True)
    for path, entry in entries.items():
        try:
            if stat.S_ISLNK(entry.external_attr >> 16):
                path.symlink_to(read_link(archive, entry))
            else:
                _write_file(archive, entry, path)
        except BadArchive as error:
            raise PackageRefused(f"{_name(entry)[:200]!r} cannot be read from the ZIP file: {error}.") from error
    for link in [path for path in entries if path.is_symlink() and not target_within(path, root)]:
        is_echo = leads_to_echo(link)
        link.unlink()
        if is_echo:
            link.write_text(ECHO_SCRIPT)
        else:
            link.symlink_to(".missing")


def _write_file(archive: Archive, entry: zipfile.ZipInfo, path: Path) -> None:
    with path.open("xb") as file:
        if entry.file_size > max_test_bytes() and path.suffix.lower() != ".zip":
            # Its size alone refuses its problem, at once, and the other problems are still added.
            file.truncate(entry.file_size)
        else:
            file.writelines(archive.pieces(entry))
    path.chmod(0o755 if entry.external_attr >> 16 & stat.S_IXUSR else 0o644)
