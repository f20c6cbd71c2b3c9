"""Compare programs in files: each subfolder is a problem, and each file in it is one author's program."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from contests.features.similarity.fingerprints import Fingerprint, fingerprint_of
from contests.features.similarity.scores import MAX_PROGRAMS, count_programs, similar_pairs, weights_of
from contests.features.similarity.tokens import MAX_SOURCE_KB, NotComparable, tokens_of

CLUTTER = frozenset({"__macosx", "__pycache__", "thumbs.db", "desktop.ini"})

Warn = Callable[[str], object]


class FolderRefused(Exception):
    """The folder cannot be compared. The message says why."""


@dataclass
class ProblemFolder:
    """A problem's programs, with their files' names in the same order."""

    name: str
    files: list[str] = field(default_factory=list)
    fingerprints: list[Fingerprint] = field(default_factory=list)


def similar_files(folder: Path, *, min_score: float, warn: Warn) -> Iterator[tuple[str, str, str, float]]:
    """Return the problem, the two files and the score of each pair. `warn` hears of files that are left out. Raises FolderRefused."""
    if not folder.is_dir():
        raise FolderRefused(f"{folder} is not a folder.")
    problems = [_read_problem(subfolder, warn) for subfolder in _problem_folders(folder, warn)]
    if not any(problem.files for problem in problems):
        raise FolderRefused(f"{folder} has no programs. Give each problem a subfolder, with one file for each author.")
    return _pairs_of(problems, min_score)


def _pairs_of(problems: list[ProblemFolder], min_score: float) -> Iterator[tuple[str, str, str, float]]:
    in_all_problems = count_programs(fingerprint for problem in problems for fingerprint in problem.fingerprints)
    for problem in problems:
        weights = weights_of(problem.fingerprints, in_all_problems)
        for pair in similar_pairs(problem.fingerprints, weights, min_score=min_score):
            yield problem.name, problem.files[pair.first], problem.files[pair.second], pair.score


def _problem_folders(folder: Path, warn: Warn) -> list[Path]:
    """Return the subfolders. A folder that has none is one problem."""
    entries = sorted(path for path in folder.iterdir() if _is_visible(path.name))
    subfolders = [path for path in entries if path.is_dir()]
    if not subfolders:
        return [folder.resolve()]
    for path in entries:
        if not path.is_dir():
            warn(f"{path.name} is left out: it lies in no problem's folder.")
    return subfolders


def _read_problem(folder: Path, warn: Warn) -> ProblemFolder:
    names = sorted(path.relative_to(folder) for path in folder.rglob("*") if not path.is_dir())
    visible = [name for name in names if all(map(_is_visible, name.parts))]
    if len(visible) > MAX_PROGRAMS:
        raise FolderRefused(f"{folder.name} has more than the limit of {MAX_PROGRAMS:,} files.")
    problem = ProblemFolder(folder.name)
    for name in visible:
        try:
            tokens = tokens_of(_beginning(folder / name), name.name)
        except NotComparable as error:
            warn(f"{folder.name}/{name} is left out: {error}.")
        else:
            problem.files.append(str(name))
            problem.fingerprints.append(fingerprint_of(tokens))
    return problem


def _beginning(path: Path) -> bytes:
    """Read one byte more than a program may have. Raises NotComparable."""
    if not path.is_file():
        raise NotComparable("it is not a file")
    try:
        with path.open("rb") as file:
            return file.read((MAX_SOURCE_KB << 10) + 1)
    except OSError as error:
        raise NotComparable(f"it cannot be read ({error.strerror})") from error


def _is_visible(name: str) -> bool:
    return not name.startswith(".") and name.lower() not in CLUTTER
