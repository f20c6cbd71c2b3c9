"""Walk one unpacked ZIP or one folder, and find the places of its problems. Each folder is asked for its format once."""

import re
from collections import defaultdict, deque
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format, format_of, plain, themis
from contests.importing.formats.documents import holds_only_statement
from contests.importing.formats.fps_files import is_fps
from contests.importing.formats.pairs import unknown_pairs
from contests.importing.formats.programs import family_of
from contests.importing.formats.source import beginning, files_below
from contests.importing.formats.statements import SECRET_TEXT
from contests.importing.problems.finished_zips import OTHER_ARCHIVES, finished_zips, holds_only_tests, unreadable_archives, zip_beside
from contests.importing.problems.joining import is_for_teams
from contests.importing.problems.listing import Entry, entries_in
from contests.importing.problems.names import Name, spellings_among
from contests.importing.problems.namesakes import Files
from contests.importing.problems.other_readings import ask_for_answers, readings_of_pairs
from contests.importing.problems.own_tests import describes_tests
from contests.importing.problems.places import Place, Workspace, by_name
from contests.importing.problems.rounds import says_what_it_holds
from contests.importing.problems.splitting import Part, foreign_folders, split
from contests.importing.problems.unpacking import is_ignored, target_within
from contests.problems.file_names import identity
from runners.agent.packages.tar_reader import is_tar_name, without_ending
from runners.agent.rules.findings import listed

MAX_PROBLEMS = 500
"""Of one drop. An online judge's export has hundreds, and a page can still list so many."""

CONTEST_FILES = re.compile(r"(?:contest|teams2?|accounts)\.(?:ya?ml|json|[tc]sv|xlsx?)")
SUPPORT_FOLDER = re.compile(
    r"docs?|documentation|tests?|test[-_]?suites?|templates?|tools|(?:sample|example)(?:s|[-_]?files)", re.IGNORECASE
)
TEMPLATE = re.compile(r"_*(?:problem[-_])?(?:template|skeleton)_*", re.IGNORECASE)
TOOLS = re.compile(r"_?testdata[-_]tools", re.IGNORECASE)
"""Many olympiads keep these scripts beside their problems. They come with example packages."""

OTHER_TESTS = re.compile(r"tcs?|data[-_ ]?sets?", re.IGNORECASE)
ARCHIVES = OTHER_ARCHIVES | {".zip"}
SETTINGS = frozenset({".yaml", ".yml", ".json", ".toml", ".ini"})


@dataclass
class Walk:
    """The walk below `root`, which lies at `prefix` in the drop."""

    root: Path
    prefix: PurePosixPath
    workspace: Workspace
    skipped: list[str]
    contest_files: set[str]
    documents: Files = field(default_factory=list)
    """The possible statements outside all problems, with their paths in the drop."""

    programs: Files = field(default_factory=list)
    """The sources outside all problems."""

    settings: Files = field(default_factory=list)
    """The files of settings outside all problems."""

    lists: dict[PurePosixPath, str] = field(default_factory=dict)
    """The names of the lists of problems, by the paths of the folders that they describe."""

    _formats: dict[Path, Format | None] = field(default_factory=dict)
    _entries: Callable[[Path], list[Entry]] = field(default_factory=lambda: cache(entries_in))

    def only_problem(self) -> Path | None:
        """Return the problem that has nothing but wrappers around it."""
        folder = self.root
        while not self._format(folder):
            inside = _children(folder)
            if len(inside) != 1 or not inside[0].is_dir() or inside[0].is_symlink() or folder.name == "problems":
                return None
            folder = inside[0]
        return folder

    def places(self) -> list[Place]:
        """Return the places. Listed problems come first and so take their letters first. Raises PackageRefused."""
        places = self._below(self.root)
        strays = self._strays(places)
        self.skipped += [place.key for place in places if place in strays]
        kept = [place for place in places if place not in strays]
        if not all(place.has_unknown_names for place in kept):
            # Beside real problems, pairs of files are as likely to be something else.
            for place in kept:
                place.ticked = place.ticked and (not place.has_unknown_names or bool(place.entry.file))
        return sorted(kept, key=lambda place: not place.entry.file)

    def _strays(self, places: list[Place]) -> set[Place]:
        """Return the unlisted folders of tests beside a list of problems, and those in the documentation beside packages."""
        unlisted = {place for place in places if place.format is Format.PLAIN and not place.entry.file}
        if any(place.entry.file and not place.fault for place in places):
            return unlisted | {place for place in places if not place.entry.file and TEMPLATE.fullmatch(place.name)}
        # Rime and Themis have no place for statements or built tests, so a folder like tests/ is no documentation there.
        packages = [place for place in places if place not in unlisted and place.format not in (Format.RIME, Format.THEMIS)]
        with_packages = {above for place in packages for above in (place.path, *place.path.parents)}
        if not with_packages:
            return set()
        return {place for place in unlisted if _is_support(place.path, with_packages)}

    def _below(self, folder: Path) -> list[Place]:
        """Return the folders of problems and the files of problems at or below a folder."""
        if self._format(folder):
            return self._problem(folder)
        places: list[Place] = []
        others: list[Path] = []
        for path in _children(folder):
            if path.is_dir() and TOOLS.fullmatch(path.name):
                self._skip(path)
            elif path.is_dir():
                below = [] if path.is_symlink() or is_history(path) else self._below(path)
                places += below
                others += [] if below else [path]
            else:
                places += self._file(path)
        if not places:
            return self._with_unknown_names(folder)
        if len(places) == 1 and places[0].folder.is_file() and self._is_listed(folder):
            places[0].name = folder.name
            return places
        if len(places) == 1 and _are_tests_of(folder, places[0]):
            around = Place(folder.name, self._path(folder), folder, self.root, Format.PLAIN)
            places[0].around = around
            if not _names_tests(places[0].name):
                places[0].name = folder.name
        if any(place.path.parent == self._path(folder) for place in places):
            self._skip(*others)
        else:
            self._skip(*filter(_has_inputs, others))
        return self._as_listed(places, folder)

    def _with_unknown_names(self, folder: Path) -> list[Place]:
        """Return the readings of a folder without a problem, if files in it or in its subfolders come in pairs."""
        if plain.TEST_FOLDER.fullmatch(folder.name) and folder != self.root:
            return []  # The folder above is the problem.
        own, folders = plain.entries_of(folder)
        inner = [path for below in folders if not below.is_symlink() for path in plain.entries_of(below)[0]]
        unknown = unknown_pairs([path for path in own + inner if target_within(path, self.root)], folder)
        if unknown is None or any("\0" in beginning(path) for path in unknown.pairs[0]):
            return []
        files = [path for path in files_below(folder) if target_within(path, self.root)]
        return [readings_of_pairs(folder, self._path(folder), files, unknown, self.workspace)]

    def _file(self, path: Path) -> list[Place]:
        """Return the place of a ZIP or an FPS file. Remember any other file that matters."""
        suffix = path.suffix.lower()
        is_readable = bool(target_within(path, self.root))
        if is_readable:
            self._remember(path)
        if CONTEST_FILES.fullmatch(path.name):
            self.contest_files.add(path.name)
        elif path.suffix == ".zip" and self._format(path.with_suffix("")):
            pass  # It is looked at with the folder that it was made of.
        elif is_tar_name(path.name) and self._format(path.parent / without_ending(path.name)):
            self._skip(path)
        elif is_readable and (suffix == ".zip" or is_tar_name(path.name) or is_fps(path)):
            return [self._place(path)]
        elif suffix in ARCHIVES:
            self._skip(path)
        return []

    def _remember(self, path: Path) -> None:
        """Keep a file that lies outside all problems, if it could be a part of one."""
        if plain.is_document(path):
            self.documents.append((self._path(path), path))
        elif family_of(path):
            self.programs.append((self._path(path), path))
        elif path.suffix.lower() in SETTINGS:
            self.settings.append((self._path(path), path))

    def _problem(self, folder: Path) -> list[Place]:
        """Return the place of a problem with its rivals, or the problems in it if they are certain."""
        place = self._place(folder)
        if place.format is Format.PLAIN and (certain := self._one_or_several(place)):
            return certain
        if place.format is not Format.PLAIN and (certain := self._package_or_collection(place)):
            return certain
        if not place.rivals and (zipped := self._folder_or_zips(place)):
            return [zipped]
        if not place.rivals and place.format is Format.PLAIN:
            ask_for_answers(place, self.workspace)
        for rival in place.rivals:
            rival.rival_of = place
        return [place]

    def _one_or_several(self, place: Place) -> list[Place]:
        """Give a folder of tests its parts as rivals. Return the parts instead if they are certainly the problems."""
        found = split(place)
        if len(found.parts) > MAX_PROBLEMS:
            place.add_doubt(f"Its tests have more than {MAX_PROBLEMS} different names or folders. It is taken as one problem.")
            return []
        parts = sorted(found.parts, key=lambda part: natural_order(part.name))
        inner = [one for part in parts for one in self._places_of(part, place)]
        inner = self._as_listed(inner + self._packages_without_tests(place), place.folder)
        if len(inner) == 1 and not found.has_own_tests:
            self._take_themis(place, inner[0])
            return []
        if not inner:
            return []
        in_parts = {path for part in parts for path in (*part.files, *part.documents)}
        outside = [path for path in self._outside(place, inner) if path not in in_parts]
        are_described = found.looks_like_several and self._have_statements(inner, outside)
        are_problems = are_described or all(one.is_package for one in inner)
        if any(one.entry.file for one in inner) or (are_problems and not found.has_own_tests):
            return inner + self._rest(place, outside)
        for path in outside:
            self._remember(path)
        names = listed([one.name for one in inner], 5)
        question = f"The tests in {_shown(place)} could be one problem, "
        question += f"or {names} could be problems of their own."
        if found.has_own_tests:
            question += " Some tests belong to none of those, and would then be left out."
        several = len(inner) > 1 and (found.looks_like_several or len(inner) > len(parts))
        has_whole_package = any(one.is_package and one.tests for one in inner)
        prefers_rivals = several or has_whole_package
        if prefers_rivals and not has_whole_package and _leave_out_half(inner, place):
            _ask_without_advice(place, inner, question)
        else:
            _ask(place, inner, question, prefers_rivals=prefers_rivals)
        return []

    def _outside(self, place: Place, problems: list[Place]) -> list[Path]:
        """Return the files of a folder that are in none of its problems."""
        taken = {problem.path for problem in problems}
        paths = {file: self._path(file) for file in place.files}
        return [file for file, path in paths.items() if taken.isdisjoint([path, *path.parents])]

    def _have_statements(self, parts: list[Place], outside: list[Path]) -> bool:
        """Return True if each of several folders has a statement. Groups of tests have none."""
        if len(parts) < 2 or any(part.doubt for part in parts):
            return False
        documents = [self._path(path) for path in outside if plain.is_document(path)]
        public = [path for path in documents if not SECRET_TEXT.search(str(path))]
        named = spellings_among(public)
        return all(part.has_document or named & Name.of(part.name).spellings for part in parts)

    def _rest(self, place: Place, outside: list[Path]) -> list[Place]:
        """Name the tests among the files outside a folder's problems. Return the others' places."""
        inputs = {given for given, _ in place.tests}
        places = []
        for path in outside:
            if path in inputs:
                self._skip(path.parent)
            places += self._file(path)
        self._skip(*zip_beside(place.folder, self.root))
        return places

    def _places_of(self, part: Part, whole: Place) -> list[Place]:
        if part.is_folder and (below := self._below(part.path)):
            return below
        statements = _statements_of(part, whole.folder)
        folder = self.workspace.assemble(part.name, _tests_and_programs(part, whole.folder) | statements)
        place = Place(part.name, self._path(part.path), folder, folder, Format.PLAIN)
        for path in statements.values():
            sentence = f"{self._path(path)} is taken as its statement."
            if holds_only_statement(path):
                place.notes.append(sentence)
            else:
                place.add_doubt(sentence)
        left_out = [str(self._path(path)) for path in part.documents if path not in statements.values()]
        if left_out:
            place.add_doubt(f"Not taken as its statement: {listed(left_out, 5)}.")
        return [place]

    def _packages_without_tests(self, place: Place) -> list[Place]:
        """Return the packages below a folder of tests that have no tests to make them a part, such as Polygon's standard ones."""
        with_tests = {path.relative_to(place.folder).parts[0] for pair in place.tests for path in pair}
        folders = [path for path in plain.entries_of(place.folder)[1] if path.name not in with_tests]
        return self._packages_in(folders)

    def _packages_in(self, folders: list[Path]) -> list[Place]:
        """Return the packages that are these folders or lie directly in them."""
        found = []
        for folder in sorted(folders):
            if folder.is_symlink() or plain.STALE_FOLDER.fullmatch(folder.name) or folder.name == "attachments":
                continue
            candidates = [folder] if self._format(folder) else _children(folder)
            found += [self._place(path) for path in candidates if self._format(path)]
        return [place for place in found if place.is_package]

    def _take_themis(self, place: Place, inner: Place) -> None:
        """Read a folder by the settings of the only Themis problem in it, and keep the statement and the programs beside that."""
        if inner.format is Format.THEMIS and themis.has_settings(inner.folder):
            beside = [path for path in place.files if path.parent == place.folder]
            files = by_name(beside, place.folder) | by_name(inner.files, inner.folder)
            place.move_to(self.workspace.assemble(inner.name, files))
            place.format = Format.THEMIS

    def _package_or_collection(self, place: Place) -> list[Place]:
        """Ask if a folder's settings would hide the problems below them.

        Return those instead if they are packages, and have all its tests.
        """
        is_top = self._is_alone(place.folder)
        packages = self._packages_in(plain.entries_of(place.folder)[1]) if is_top else []
        # Hydro's testdata/ has settings too, and so looks like a package.
        packages = [package for package in packages if not plain.TEST_FOLDER.fullmatch(package.name)]
        folders = {package.folder for package in packages}
        for folder in foreign_folders(place):
            folders.update(self._problem_folders(folder))
        if not folders:
            return []
        own_tests = sum(folders.isdisjoint(given.parents) for given, _ in place.tests)
        are_most_tests_below = 2 * own_tests < len(place.tests)
        has_too_few = not own_tests or (len(folders) > 1 and is_top and are_most_tests_below)
        lacks_tests = has_too_few and not describes_tests(place, self.workspace)
        if len(folders) == 1 and not lacks_tests:
            self._skip(*folders)
            return []
        inner = []
        for folder in sorted(folders, key=lambda path: natural_order(str(path))):
            inner += self._problem(folder)
        are_packages = len(inner) > 1 and all(one.is_package for one in inner)
        if are_packages and lacks_tests and not own_tests:
            rest = self._rest(place, self._outside(place, inner))
            return self._as_listed(inner, place.folder) + rest
        question = f"{_shown(place)} has the settings of one problem, but also holds {listed([one.name for one in inner], 5)}."
        _ask(place, inner, question, prefers_rivals=lacks_tests or len(packages) > 1)
        return []

    def _problem_folders(self, folder: Path) -> list[Path]:
        """Return the highest folders at or below a folder that have a format."""
        if folder.is_symlink() or not folder.is_dir() or TOOLS.fullmatch(folder.name):
            return []
        if self._format(folder):
            return [folder]
        return [found for path in _children(folder) for found in self._problem_folders(path)]

    def _folder_or_zips(self, place: Place) -> Place | None:
        """Offer the finished ZIPs of a working folder. A package's only ZIP is its own export, and is just named.

        Return the ZIP instead if it certainly has the folder's tests. It is then joined with the folder.
        """
        folder = self.root / place.path.relative_to(self.prefix)
        finished = finished_zips(place, folder, self.root)
        self._skip(*(path for path in zip_beside(folder, self.root) if path not in finished))
        if place.is_package:
            divide_it = len(finished) > 1 and max(finished.values()) < len(place.tests)
            if not divide_it:
                self._skip(*finished)
                return None
        elif archives := unreadable_archives(folder):
            names = listed([str(self._path(path)) for path in archives], 5)
            place.add_doubt(f"Its real tests may be in {names}. Only ZIP files are opened.")
        zips = [self._place(path) for path in finished]
        if len(zips) == 1 and place.format is Format.PLAIN and holds_only_tests(zips[0].folder):
            zips[0].around = Place(folder.name, place.path, folder, self.root, Format.PLAIN)
            if not place.doubt and all(is_for_teams(given, folder) for given, _ in place.tests):
                zips[0].name = place.name
                return zips[0]
        if zips:
            names = listed([path.name for path in finished], 5)
            question = f"{_shown(place)} looks like a working folder. What was used in the contest is more likely in {names}."
            _ask(place, zips, question, prefers_rivals=True)
        return None

    def _as_listed(self, places: list[Place], folder: Path) -> list[Place]:
        """Put the problems that a file in the folder lists first, in the list's order. A listed problem is certain."""
        if not places or any(place.entry.file for place in places):
            return places
        named: defaultdict[str, deque[Place]] = defaultdict(deque)
        for place in places:
            named[identity(place.name)].append(place)
        first = []
        for entry in self._entries(folder)[: MAX_PROBLEMS + 1]:
            namesakes = next(filter(None, (named.get(identity(name)) for name in entry.names)), None)
            if entry.own_type:
                # Only its judge can read its file, which may look like a package and hold secret tests.
                for name in entry.names:
                    home = self._path(folder) / "problems" / name
                    places = [place for place in places if not place.path.is_relative_to(home)]
                name = entry.names[0][:200]
                fault = f"It has the own type {entry.own_type[:200]}. Only “Import contest package” keeps that."
                place = Place(name, self._path(folder) / entry.file / name.strip("/"), fault=fault, is_missing=True)
            elif namesakes:
                place = namesakes.popleft()
                self._settle(place)
            else:
                name = entry.names[0][:200]
                fault = f"{entry.file} lists it, but no folder or ZIP of this name has a problem."
                place = Place(name, self._path(folder) / entry.file / name.strip("/"), fault=fault, is_missing=True)
            place.entry = entry
            first.append(place)
            self.lists[self._path(folder)] = entry.file
        return first + [place for place in places if not place.entry.file]

    def _settle(self, place: Place) -> None:
        """A list says that a folder is one problem. It does not say which of its files are the answers."""
        if not any(rival.is_other_reading for rival in place.rivals):
            self.skipped += [rival.key for rival in place.rivals if not rival.format or rival.is_package]
            place.rivals, place.doubt, place.ticked = [], "", True

    def _is_listed(self, folder: Path) -> bool:
        """Return True for problems/ID of a contest package. The ZIP in it can have any name."""
        is_inside = folder.parent.name == "problems" and folder.parent.parent.is_relative_to(self.root)
        return is_inside and any(folder.name in entry.names for entry in self._entries(folder.parent.parent))

    def _is_alone(self, folder: Path) -> bool:
        """Return True for the top of the ZIP, or for the folder that GitHub wraps around a repository."""
        return folder == self.root or (folder.parent == self.root and self._only_child == folder)

    @cached_property
    def _only_child(self) -> Path | None:
        inside = _children(self.root)
        return inside[0] if len(inside) == 1 else None

    def _place(self, path: Path) -> Place:
        if path.is_dir():
            return Place(path.name, self._path(path), path, self.root, self._format(path))
        name = without_ending(path.name) if is_tar_name(path.name) else path.stem
        return Place(name, self._path(path), path, self.root)

    def _format(self, folder: Path) -> Format | None:
        if folder not in self._formats:
            self._formats[folder] = format_of(folder) if folder.is_dir() and not folder.is_symlink() else None
        return self._formats[folder]

    def _path(self, path: Path) -> PurePosixPath:
        return self.prefix / path.relative_to(self.root)

    def _skip(self, *paths: Path) -> None:
        self.skipped += [str(self._path(path)) for path in paths]


def _are_tests_of(folder: Path, inner: Place) -> bool:
    """Return True for a ZIP or a folder that is named as tests or lies among tests, beside a statement or programs."""
    if inner.rivals or inner.around or folder not in inner.folder.parents:
        return False
    between = inner.folder.parent.relative_to(folder).parts
    if inner.folder.is_file():
        is_called_so = bool(between) or inner.name == folder.name or any(map(_names_tests, [inner.name, *plain.words_of(inner.name)]))
    else:
        is_called_so = not between and _names_tests(inner.name)
    if not is_called_so or not all(map(_names_tests, between)):
        return False
    files, folders = plain.entries_of(folder)
    if inner.folder.is_file():
        if _names_tests(folder.name) and folder != inner.root:
            return False  # The folder above is the problem.
        files += [path for below in folders if says_what_it_holds(below.name) for path in plain.entries_of(below)[0]]
    return any(plain.is_document(path) or family_of(path) for path in files)


def _names_tests(name: str) -> bool:
    return bool(name and (plain.TEST_FOLDER.fullmatch(name) or OTHER_TESTS.fullmatch(name)))


def _ask(place: Place, rivals: list[Place], question: str, *, prefers_rivals: bool) -> None:
    """Leave the choice between a place and its rivals to the director, and tick the likelier reading."""
    place.rivals = rivals
    place.ticked = not prefers_rivals
    for one in (place, *rivals):
        one.add_doubt(question)


def _leave_out_half(parts: list[Place], whole: Place) -> bool:
    """Return True if at least half of a folder's secret tests are in none of its parts. Those may then have only samples."""
    if not all(part.format for part in parts):
        return False  # The tests of a ZIP are not known yet.
    secret = [given for given, _ in whole.tests if not plain.is_sample(given, whole.folder)]
    return 2 * sum(len(part.tests) for part in parts) <= len(secret)


def _ask_without_advice(place: Place, rivals: list[Place], question: str) -> None:
    """Tick neither a folder that looks like several problems, nor those problems, which lack most of its tests."""
    advice = "Neither reading is ticked. If they are several problems, move each one's tests into its folder and drop them again."
    _ask(place, rivals, f"{question} {advice}", prefers_rivals=True)
    waiting = list(rivals)
    while waiting:
        rival = waiting.pop()
        rival.ticked = False
        waiting += rival.rivals


def _shown(place: Place) -> str:
    return place.path.name or place.name


def _tests_and_programs(part: Part, top: Path) -> dict[str, Path]:
    """Return a part's files by their names in a folder of its own."""
    return {name if family_of(path) else f"tests/{name}": path for name, path in by_name(part.files, top).items()}


def _statements_of(part: Part, top: Path) -> dict[str, Path]:
    """Return the documents with a part's name that lie highest, by their new names. Return none if two folders have such."""
    documents = by_name(part.documents, top)
    public = [path for name, path in documents.items() if not SECRET_TEXT.search(name)]
    depth = min((len(path.parts) for path in public), default=0)
    highest = [path for path in public if len(path.parts) == depth]
    if len({path.parent for path in highest}) > 1:
        return {}
    return {f"statement{path.suffix.lower()}": path for path in highest}


def _has_inputs(folder: Path) -> bool:
    return not is_history(folder) and any(path.suffix.lower() in {".in", ".inp", ".ans"} for path in files_below(folder))


def is_history(folder: Path) -> bool:
    """Return True for a contest package's folder of submissions or of teams' backups, whose ZIPs are not problems."""
    lists = (folder.with_name(name) for name in (f"{folder.name}.json", "event-feed.ndjson", "event-feed.json"))
    return folder.name in {"submissions", "teams"} and any(map(Path.is_file, lists)) and not (folder / "problem.yaml").exists()


def natural_order(name: str) -> list[str]:
    """Return a key that sorts task2 before task10."""
    return [part.zfill(12) if part.isdecimal() else part for part in re.split(r"([0-9]+)", name.casefold())]


def _is_support(path: PurePosixPath, with_packages: set[PurePosixPath]) -> bool:
    """Return True for a part of a repository's documentation or tools, where none of its packages lies."""
    return any(SUPPORT_FOLDER.fullmatch(above.name) and above not in with_packages for above in (path, *path.parents))


def _children(folder: Path) -> list[Path]:
    paths = [path for path in folder.iterdir() if not is_ignored(path.name)]
    return sorted(paths, key=lambda path: natural_order(path.name))
