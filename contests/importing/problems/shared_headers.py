"""Copy into a problem's folder the headers that its programs take from elsewhere in the repository, such as `common/testlib.h`."""

import os
import shutil
from functools import cache
from pathlib import Path, PurePosixPath

from contests.importing.formats import format_of
from contests.importing.formats.includes import included_names
from contests.importing.formats.programs import HEADERS
from contests.importing.formats.source import BEGINNING_BYTES, MAX_TEXT_MB, files_below
from contests.importing.problems.unpacking import is_ignored, target_within
from runners.agent.rules.findings import listed

SOURCES = frozenset({*HEADERS, ".c", ".cc", ".cpp", ".cxx"})
MAX_READ = 500
MAX_ADDED = 50


def add_shared_headers(given: Path, *, folder: Path, root: Path) -> list[str]:
    """Put each missing header beside the source that names it. `given` is the copy of `folder`, which lies below `root`. Return notes."""
    if folder == root:
        return []
    files = files_below(given)
    own_names = {path.name for path in files}
    unread = [path for path in files if path.suffix in SOURCES][:MAX_READ]
    shared = cache(lambda name: _nearest(name, folder, root))
    added: dict[Path, Path] = {}
    while unread and len(added) < MAX_ADDED:
        program = unread.pop()
        with program.open("rb") as file:
            names = included_names(file.read(BEGINNING_BYTES))
        for name in names:
            target = program.parent / PurePosixPath(name).name
            header = _outside(folder / program.parent.relative_to(given) / name, folder, root)
            # A header that the problem has in another of its folders is more likely that of its grader.
            if header is None and target.suffix in HEADERS and target.name not in own_names:
                header = shared(target.name)
            if header and not os.path.lexists(target):
                shutil.copyfile(header, target)
                added[target] = header
                unread.append(target)
    origins = sorted({str(header.relative_to(root)) for header in added.values()})
    return [f"Taken from outside the problem's folder, for its programs: {listed(origins)}."] if added else []


def _outside(path: Path, folder: Path, root: Path) -> Path | None:
    """Return the header at this path, if it lies in the repository and outside the problem."""
    found = target_within(Path(os.path.normpath(path)), root) if path.suffix in HEADERS else None
    if found is None or found.is_relative_to(folder) or not found.is_file() or found.stat().st_size > MAX_TEXT_MB << 20:
        return None
    return found


def _nearest(name: str, folder: Path, root: Path) -> Path | None:
    """Look in each folder above the problem, and in those beside it that are not problems."""
    for above in folder.parents:
        if not above.is_relative_to(root):
            break
        for place in (above, *sorted(path for path in above.iterdir() if not is_ignored(path.name))):
            header = _outside(place / name, folder, root)
            if header and (place == above or not format_of(place)):
                return header
    return None
