"""Find the problems in a folder or ZIP: one or many, under any wrappers, as folders or as ZIPs of their own."""

import re
from collections import Counter
from collections.abc import Generator, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path, PurePosixPath

from contests.errors import PackageRefused
from contests.importing.formats import Format, format_of
from contests.importing.problems.found import Found, Readings
from contests.importing.problems.listing import Entry, entries_in
from contests.importing.problems.unpacking import Source, Usage, is_ignored, target_within, unpacked
from contests.problems.packages import identity

MAX_PROBLEMS = 200
MAX_NESTED_ZIPS = 4
CONTEST_FILES = re.compile(r"(?:contest|teams2?|accounts)\.(?:ya?ml|json|[tc]sv|xlsx?)")
SUPPORT_FOLDER = re.compile(
    r"docs?|documentation|tests?|test[-_]?suites?|templates?|tools|(?:sample|example)(?:s|[-_]?files)", re.IGNORECASE
)
TOOLS = re.compile(r"testdata[-_]tools", re.IGNORECASE)
"""Many olympiads keep these scripts beside their problems. They come with example packages."""

NOTHING = (
    "No problem was found in it. A problem is a package of ICPC, DOMjudge, Polygon, CMS, TPS or DMOJ, "
    "or a folder of inputs and answers such as 1.in and 1.out."
)


@dataclass
class Search:
    """The search of one dropped file. `skipped` names what lies beside problems and was not taken for one."""

    skipped: list[str] = field(default_factory=list)
    contest_files: set[str] = field(default_factory=set)
    usage: Usage = field(default_factory=Usage)
    count: int = 0

    def problems_in(self, source: Source, *, name: str = "") -> Generator[Found, None, None]:
        """Yield the best reading: the problems in their order, each under a name of its own. The folders exist until it ends."""
        with self.readings_of(source, name=name) as readings:
            self.skipped += [found.key for found in readings.candidates if not found.ticked]
            yield from readings.best()

    @contextmanager
    def readings_of(self, source: Source, *, name: str = "") -> Iterator[Readings]:
        """Provide all candidates. Every ZIP is unpacked once, and the folders exist until the block ends."""
        name = name or (source.name if isinstance(source, Path) else "problem.zip")
        seen: Counter[str] = Counter()
        candidates = []
        with ExitStack() as folders:
            for found in self._in(source, name, folders, depth=0):
                seen[key := identity(found.name)] += 1
                own_name = found.name if seen[key] == 1 else f"{found.name}-{seen[key]}"
                candidates.append(replace(found, name=own_name, key=own_name, usage=self.usage))
            yield Readings(candidates)

    def _in(self, source: Source, name: str, folders: ExitStack, *, depth: int) -> Iterator[Found]:
        stem = PurePosixPath(name).stem
        try:
            if isinstance(source, Path) and source.is_dir():
                yield from self._in_folder(source.resolve(), folders, depth)
                return
            if depth >= MAX_NESTED_ZIPS:
                raise PackageRefused(f"It has more than the limit of {MAX_NESTED_ZIPS} ZIP files inside each other.")
            root = folders.enter_context(unpacked(source, name=name, usage=self.usage))
            if folder := _only_problem(root):
                yield Found(stem, folder, root, archive=source)
            else:
                yield from self._in_folder(root, folders, depth + 1)
        except PackageRefused as refusal:
            yield Found(name, fault=refusal.detail)

    def _in_folder(self, root: Path, folders: ExitStack, depth: int) -> Iterator[Found]:
        places = self._listed_first(self._places(root, root), root)
        self.count += len(places)
        if not places:
            raise PackageRefused(NOTHING)
        if self.count > MAX_PROBLEMS:
            raise PackageRefused(f"It has more than the limit of {MAX_PROBLEMS} problems.")
        names = Counter(identity(place.name) for place in places)
        for place in places:
            name = place.name if names[identity(place.name)] == 1 or place.fault else f"{place.folder.parent.name}-{place.name}"
            if place.folder.is_file():
                for inner in self._in(place.folder, f"{name}.zip", folders, depth=depth):
                    yield inner if inner.entry.file else replace(inner, entry=place.entry)
            else:
                yield replace(place, name=name)

    def _listed_first(self, places: list[Found], root: Path) -> list[Found]:
        """Let listed problems take their letters first. Beside them, unlisted folders of inputs and answers do not count."""
        has_list = any(place.entry.file and not place.fault for place in places)
        plain = [place for place in places if not place.entry.file and format_of(place.folder) is Format.PLAIN]
        others = [place.folder for place in places if place not in plain]
        strays = [place for place in plain if has_list or (others and _is_support(place.folder, others))]
        self.skipped += [str(place.folder.relative_to(root)) for place in strays]
        return sorted((place for place in places if place not in strays), key=lambda place: not place.entry.file)

    def _places(self, folder: Path, root: Path) -> list[Found]:
        """Return the folders of problems and the ZIPs at or below a folder."""
        if format_of(folder):
            return [Found(folder.name, folder, root)]
        places: list[Found] = []
        others = []
        for path in _children(folder):
            if path.is_dir() and TOOLS.fullmatch(path.name):
                self.skipped.append(str(path.relative_to(root)))
            elif path.is_dir():
                below = [] if path.is_symlink() or is_history(path) else self._places(path, root)
                places += below
                others += [] if below else [path]
            elif CONTEST_FILES.fullmatch(path.name):
                self.contest_files.add(path.name)
            elif path.suffix.lower() == ".zip":
                # A jury's tools leave a ZIP beside the folder that it was made of.
                if any(place.folder == path.with_suffix("") for place in places) or not target_within(path, root):
                    others.append(path)
                else:
                    places.append(Found(path.stem, path, root))
        if len(places) == 1 and places[0].folder.is_file() and _is_listed(folder, root):
            return [replace(places[0], name=folder.name)]
        if any(place.folder.parent == folder for place in places):
            self.skipped += [str(path.relative_to(root)) for path in others]
        return _as_listed(places, entries_in(folder)) if places and not any(place.entry.file for place in places) else places


def _is_listed(folder: Path, root: Path) -> bool:
    """Return True for problems/ID of a contest package. The ZIP in it can have any name."""
    is_inside = folder.parent.name == "problems" and folder.parent.parent.is_relative_to(root)
    return is_inside and any(folder.name in entry.names for entry in entries_in(folder.parent.parent))


def is_history(folder: Path) -> bool:
    """Return True for a contest package's folder of submissions or of teams' backups, whose ZIPs are not problems."""
    lists = (folder.with_name(name) for name in (f"{folder.name}.json", "event-feed.ndjson", "event-feed.json"))
    return folder.name in {"submissions", "teams"} and any(map(Path.is_file, lists)) and not (folder / "problem.yaml").exists()


def natural_order(name: str) -> list[str]:
    """Return a key that sorts task2 before task10."""
    return [part.zfill(12) if part.isdecimal() else part for part in re.split(r"([0-9]+)", name.casefold())]


def _is_support(folder: Path, packages: list[Path]) -> bool:
    """Return True for a part of a repository's documentation or tools, where none of its packages lies."""
    named = (above for above in (folder, *folder.parents) if SUPPORT_FOLDER.fullmatch(above.name))
    return any(not any(package.is_relative_to(above) for package in packages) for above in named)


def _children(folder: Path) -> list[Path]:
    return sorted((path for path in folder.iterdir() if not is_ignored(path.name)), key=lambda path: natural_order(path.name))


def _only_problem(folder: Path) -> Path | None:
    """Return the problem that has nothing but wrappers around it."""
    while not format_of(folder):
        inside = _children(folder)
        if len(inside) != 1 or not inside[0].is_dir() or inside[0].is_symlink() or folder.name == "problems":
            return None
        folder = inside[0]
    return folder


def _as_listed(places: list[Found], entries: list[Entry]) -> list[Found]:
    """Put the listed problems first, in the list's order."""
    listed, left = [], list(places)
    for entry in entries[: MAX_PROBLEMS + 1]:
        place = next((place for name in entry.names for place in left if identity(place.name) == identity(name)), None)
        if place:
            left.remove(place)
        missing = Found(entry.names[0][:200], fault=f"{entry.file} lists it, but no folder or ZIP of this name has a problem.")
        listed.append(replace(place or missing, entry=entry))
    return listed + left
