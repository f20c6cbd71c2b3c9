"""Copy into a package the files that its LaTeX statements take from elsewhere in the dropped repository, such as shared macros."""

import filecmp
import os
import re
import shutil
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path, PurePosixPath

from contests.importing.formats import format_of
from contests.importing.formats.plain import TEST_FOLDER
from contests.importing.formats.statements import SECRET_TEXT
from contests.importing.problems.unpacking import is_ignored, target_within
from contests.problems.statements.converter.expansion import without_comments
from contests.problems.statements.converter.source import PICTURE_ENDINGS, Source
from contests.problems.statements.sources import MAX_FILE_MB, MAX_TEXT_KB, SECRET, texts_in
from runners.agent.rules.findings import listed, warning

MAX_SHARED_FILES = 200
"""For one problem. An olympiad has a file of headings for each language."""

REFERENCE = re.compile(
    r"\\(?P<command>input|include|includegraphics|illustration\s*\{[^{}]{0,20}\})"
    r"\s*(?:\[[^\]]{0,200}\])?\s*\{(?P<name>[^{}]{1,200})\}"
)
TEXT_ENDINGS = (".tex",)


def add_shared_files(package: Path, *, folder: Path, root: Path) -> list[str]:
    """Put the missing files beside the statements of `package`, which was made of `folder` below `root`.

    Return notes, which are empty if nothing was added.
    """
    search = _SharedFiles(package, folder, root)
    for text in texts_in(package):
        if text.kind == "tex":
            search.complete(package / text.name)
    if not search.added:
        return []
    notes = [f"Taken from outside the problem's folder, for its statement: {listed(sorted(search.added.values()))}."]
    if search.clashes:
        wording = "The statement shows another file of the same name in place of {files}."
        wording += " Rename one of them."
        notes.append(warning("clash", wording, sorted(set(search.clashes))))
    return notes


@dataclass
class _SharedFiles:
    """The search for one problem's files."""

    package: Path
    folder: Path
    root: Path
    added: dict[str, str] = field(default_factory=dict)
    """The path of each file in the repository, by its name in the package."""

    clashes: list[str] = field(default_factory=list)

    def complete(self, statement: Path) -> None:
        """Add what a statement lacks, and what the included files lack in turn."""
        own_files = Source(self.package, statement, self.package)
        home = self.folder / statement.parent.relative_to(self.package)
        unread = [statement]
        seen = {statement}
        while unread and len(self.added) < MAX_SHARED_FILES:
            for name, endings in _references(unread.pop()):
                path = own_files.find(name, endings)
                if path is None or str(path.relative_to(self.package)) in self.added:
                    path = self._add(name, endings, statement.parent, home) or path
                if path and path.suffix in TEXT_ENDINGS and path not in seen:
                    seen.add(path)
                    unread.append(path)

    def _add(self, name: str, endings: tuple[str, ...], beside: Path, home: Path) -> Path | None:
        shared = self._at_its_path(name, endings, home) or self._only_fit(name, endings)
        if shared is None:
            return None
        # The converter's last try is the bare name, beside the statement.
        target = beside / shared.name
        origin = str(shared.relative_to(self.root))
        if not os.path.lexists(target):
            shutil.copyfile(shared, target)
            self.added[str(target.relative_to(self.package))] = origin
        elif not filecmp.cmp(shared, target, shallow=False):
            self.clashes.append(origin)
        return target

    def _at_its_path(self, name: str, endings: tuple[str, ...], home: Path) -> Path | None:
        """Return the file that the name means when LaTeX runs in the statement's folder or in the problem's."""
        for start in (home, self.folder):
            for ending in ("", *endings):
                path = Path(os.path.normpath(start / f"{name}{ending}"))
                if path.suffix.lower() in endings and self._is_usable(path):
                    return path
        return None

    def _only_fit(self, name: str, endings: tuple[str, ...]) -> Path | None:
        """Return the one file whose path ends with the name."""
        tail = "/".join(part for part in PurePosixPath(name).parts if part not in {"..", "/"})
        for ending in ("", *endings):
            namesakes = self._files_by_name.get(PurePosixPath(tail + ending).name, [])
            fitting = [path for path in namesakes if str(path).endswith(f"/{tail}{ending}")]
            usable = [path for path in fitting if self._is_usable(path) and self._is_shared(path)]
            if usable:
                are_equal = all(filecmp.cmp(usable[0], other, shallow=False) for other in usable[1:])
                return usable[0] if are_equal else None
        return None

    @cached_property
    def _files_by_name(self) -> dict[str, list[Path]]:
        """List the repository's LaTeX files and pictures. Folders of tests hold nearly all other files, and are not entered."""
        files: dict[str, list[Path]] = {}
        for folder, subfolders, names in os.walk(self.root):
            subfolders[:] = sorted(name for name in subfolders if not (is_ignored(name) or TEST_FOLDER.fullmatch(name)))
            for name in names:
                if name.lower().endswith((*TEXT_ENDINGS, *PICTURE_ENDINGS)):
                    files.setdefault(name, []).append(Path(folder, name))
        return files

    def _is_usable(self, path: Path) -> bool:
        if "\0" in str(path) or not path.is_relative_to(self.root) or path.is_relative_to(self.folder):
            return False
        if not target_within(path, self.root) or not path.is_file():
            return False
        return path.stat().st_size <= MAX_FILE_MB << 20 and not _is_secret(path.relative_to(self.root))

    def _is_shared(self, path: Path) -> bool:
        """Return False for a file of another problem, or of an editorial."""
        others = [above for above in path.parents if not self.folder.is_relative_to(above)]
        if any(SECRET_TEXT.search(part.name) for part in (path, *others)):
            return False
        return not any(format_of(above) for above in others)


def _is_secret(name: Path) -> bool:
    """Return True for a solution or a test. In the package it would lie where teams can be shown it."""
    tails = ("/".join(name.parts[depth:]) for depth in range(len(name.parts)))
    return any(SECRET.fullmatch(tail) for tail in tails)


def _references(path: Path) -> list[tuple[str, tuple[str, ...]]]:
    """Return the names of the files that a LaTeX file uses, each with the endings that it may lack."""
    with path.open("rb") as file:
        text = file.read(MAX_TEXT_KB << 10).decode(errors="replace")
    references: list[tuple[str, tuple[str, ...]]] = []
    for found in REFERENCE.finditer(without_comments(text)):
        endings = TEXT_ENDINGS if found["command"] in {"input", "include"} else PICTURE_ENDINGS
        references.append((found["name"].strip().strip('"'), endings))
    return list(dict.fromkeys(references))[:MAX_SHARED_FILES]
