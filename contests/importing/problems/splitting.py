"""Tell one problem with groups of tests from several problems in one folder. No test is read."""

import re
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from contests.importing.formats import Format, plain
from contests.importing.formats.evidence import may_solve
from contests.importing.formats.pairs import ROLE, Pair, pairs_among
from contests.importing.formats.programs import family_of
from contests.importing.formats.recognition import MARKERS
from contests.importing.formats.source import beginning, files_below
from contests.importing.formats.statements import USUAL_NAMES
from contests.importing.problems.places import Place

KIND_OF_TEST = re.compile(
    r"(?:small|large|big|tiny|huge|random|rand|rnd|manual|hand|handmade|generated|gen|edge|corner|special|stress|extra|hack|main"
    r"|system|final|full|judge|jury|public|private|hidden|secret|pre|sample|example|test|case|data|sub|subtask|group|batch|input|in|expected)"
    r"s?[-_ ]?(?:tests?|cases?|data)?[-_ ]?[0-9]*",
    re.IGNORECASE,
)
"""Names for kinds of tests. They are not taken for names of problems."""

LIKELY_GROUP = re.compile(r"[0-9]{1,2}|easy|medium|hard|(?:set|test|part)[-_ ]?[0-9]+", re.IGNORECASE)
"""Names that are more often those of groups than of problems."""

LIKELY_PROBLEM = re.compile(r"[a-z]|(?:prob|problem|task|bai|cau)[-_ ]?(?:[0-9]+|[a-z])", re.IGNORECASE)
PART_OF_PACKAGE = re.compile(
    r"(?:problem_)?statements?(?:-sections)?|testo|description|docs?|att|attachments|additional_file|downloads?|dlazaw|ocen|files"
    r"|submissions|sol|solutions?|std|prog|gen|generators?|\w*(?:validator|visualizer|checker|grader)s?|include|require|scripts|logs"
    r"|sandbox|cache|build|rime-out",
    re.IGNORECASE,
)
"""Folders that the known formats and their tools keep in one problem. Some hold examples or copies of tests."""

WRAPPERS = frozenset({"src", "resources"})
NAMED_FOLDER = re.compile(r"(?<![\w.-])([\w.-]+)/")
FIRST_WORD = re.compile(r"[^-_. ]*")
FIRST_LETTERS = re.compile(r"[^\W\d_]*")


@dataclass
class Part:
    """Tests that could be a problem of their own."""

    name: str
    path: Path
    """Its folder, or where a folder of its name would lie."""

    is_folder: bool
    """False if its files lie among others, or in several folders."""

    files: list[Path] = field(default_factory=list)
    """Its tests, and the programs with its name."""

    documents: list[Path] = field(default_factory=list)
    """The possible statements with its name."""


@dataclass(frozen=True, slots=True)
class Split:
    """The parts of a folder of tests. Without any, the folder is certainly one problem."""

    parts: list[Part]
    has_own_tests: bool = False
    """True if some tests are in no part."""

    looks_like_several: bool = False


def split(place: Place) -> Split:
    """Find the tests that differ from the others by the name of a folder, or else by the beginning of their own names."""
    by_folder = _by_folder(place)
    if by_folder.parts:
        return by_folder
    by_label = _by_label(place, FIRST_WORD) or _by_label(place, FIRST_LETTERS)
    return by_label or Split([], has_own_tests=True)


def foreign_folders(package: Place) -> list[Path]:
    """Return the subfolders of a package that neither their names nor its settings show to be its own."""
    folders = [path for path in plain.entries_of(package.folder)[1] if not _is_usual_in_package(path.name)]
    if not folders:
        return []
    if package.format is Format.THEMIS:
        # Each of its tests has a folder of any name.
        return [path for path in folders if len(pairs_among(files_below(path), path)) > 1]
    if package.format is Format.RIME:
        return [path for path in folders if not (path / "SOLUTION").exists() and not (path / "TESTSET").exists()]
    settings = "\n".join(beginning(package.folder / name) for name in (*MARKERS, "config.yaml"))
    named = set(NAMED_FOLDER.findall(settings))
    return [path for path in folders if path.name not in named]


def _is_usual_in_package(name: str) -> bool:
    patterns = (PART_OF_PACKAGE, KIND_OF_TEST, plain.TEST_FOLDER, plain.GROUP_FOLDER, plain.CASE_FOLDER, plain.STALE_FOLDER)
    return any(pattern.fullmatch(name) for pattern in patterns)


def _by_folder(place: Place) -> Split:
    parts: dict[str, Part] = {}
    owners: dict[Path, Path | None] = {}
    has_own_tests = False
    for pair in place.tests:
        for path in pair:
            if path.parent not in owners:
                owners[path.parent] = _named_folder(path.parent, place.folder)
        owner, answers_owner = (owners[path.parent] for path in pair)
        if owner is None:
            has_own_tests = True
            continue
        # The key lacks the words for a role, so that input/A and output/A are one part.
        key = ROLE.sub("", str(owner.relative_to(place.folder)).lower())
        part = parts.setdefault(key, Part(owner.name, owner, is_folder=True))
        part.is_folder = part.is_folder and owner == answers_owner == part.path
        part.files += pair
    are_groups = all(LIKELY_GROUP.fullmatch(part.name) for part in parts.values())
    have_own_programs = sum(_has_more_than_tests(part) for part in parts.values()) > 1
    # The statement beside several problems can be the whole contest's.
    has_own_statement = _has_statement(place) and not _have_solutions(place, list(parts.values()))
    is_one = has_own_statement or _has_main_program(place)
    several = have_own_programs or not (are_groups or is_one)
    return Split(list(parts.values()), has_own_tests, several)


def _have_solutions(place: Place, parts: list[Part]) -> bool:
    """Return True if a solution bears the name of each part, as `solutions/sum.cpp` does."""
    names = {part.name.casefold() for part in parts}
    namesakes = [path for path in place.files if path.stem.casefold() in names]
    solutions = [path for path in namesakes if family_of(path) and may_solve(path)]
    return {path.stem.casefold() for path in solutions} == names


def _named_folder(folder: Path, top: Path) -> Path | None:
    """Return the first folder on the way down to a test whose name could be a problem's."""
    above = top
    for name in folder.relative_to(top).parts:
        path = above / name
        is_structure = plain.TEST_FOLDER.fullmatch(name) or plain.GROUP_FOLDER.fullmatch(name) or name in WRAPPERS
        # Without a folder such as tests/ above them, 1/ and 2/ can be problems with one test each.
        is_one_test = path == folder and above != top and _is_folder_of_one_test(path)
        is_kind = KIND_OF_TEST.fullmatch(name) and not plain.CASE_FOLDER.fullmatch(name)
        if not (is_structure or is_one_test or is_kind or _is_numbered_test(path)):
            return path
        above = path
    return None


def _is_numbered_test(folder: Path) -> bool:
    """Return True for test01/ with one test, and for samples/ that is numbered."""
    if not plain.CASE_FOLDER.fullmatch(folder.name):
        return False
    return bool(plain.SAMPLE.search(folder.name)) or plain.holds_one_test(folder) or _is_folder_of_one_test(folder)


def _is_folder_of_one_test(folder: Path) -> bool:
    """Return True if a folder has at most two files, and it is numbered or their names are nothing but their roles."""
    files, folders = plain.entries_of(folder)
    if folders or len(files) > 2:
        return False
    is_numbered = folder.name.isdecimal() or plain.CASE_FOLDER.fullmatch(folder.name)
    return bool(is_numbered) or all(ROLE.fullmatch(path.name.lower().removesuffix(".txt")) for path in files)


def _has_more_than_tests(part: Part) -> bool:
    files = plain.entries_of(part.path)[0]
    return any(family_of(path) or plain.is_document(path) for path in files)


def _has_statement(place: Place) -> bool:
    documents = filter(plain.is_document, plain.entries_of(place.folder)[0])
    return any(path.stem.lower() in USUAL_NAMES - {"index"} for path in documents)


def _has_main_program(place: Place) -> bool:
    """Return True if the folder itself holds a model solution or a checker."""
    programs = filter(family_of, plain.entries_of(place.folder)[0])
    patterns = (plain.MODEL_SOLUTION, plain.JURY_PROGRAM)
    return any(pattern.fullmatch(path.stem) for path in programs for pattern in patterns)


def _start(pattern: re.Pattern[str], name: str) -> str:
    """Return the start of a test's name, after a word for its role as in `input_A_1.txt`."""
    role = ROLE.match(name.lower())
    rest = name[role.end() :].removesuffix(".txt").lstrip("-_. ") if role else name
    found = pattern.match(rest)
    return found[0] if found else ""


def _by_label(place: Place, pattern: re.Pattern[str]) -> Split | None:
    """Split tests like `sum1.in` and `max1.in`. Return None unless something suggests that their labels are problems."""
    labelled: defaultdict[str, list[Pair]] = defaultdict(list)
    for pair in place.tests:
        labelled[_start(pattern, pair[0].name).casefold()].append(pair)
    # Samples lie beside one problem and beside several, so their names count only if all tests are samples.
    telling = {label for label, pairs in labelled.items() if not _are_samples(pairs, place)} or set(labelled)
    labels = {label for label in telling if label and not KIND_OF_TEST.fullmatch(label)}
    if len(labels) < 2:
        return None
    namesakes = _namesakes(place, labels)
    is_one = _has_statement(place) or _has_main_program(place)
    # Any label that is a number or a kind of test shows that the names describe tests.
    are_all_names = labels == telling and not any(label[0].isdecimal() for label in labels)
    have_several_tests = 2 * sum(len(labelled[label]) > 1 for label in labels) > len(labels)
    beginnings = {_start(FIRST_LETTERS, label) for label in labels}
    are_numbered_tests = len(beginnings) < len(labels) and not have_several_tests
    # A statement can be the whole contest's, so it settles nothing if each label has enough tests for a problem.
    could_be_problems = all(len(labelled[label]) > 1 and not LIKELY_GROUP.fullmatch(label) for label in labels)
    is_certainly_one = is_one and not could_be_problems
    if len(namesakes) < 2 and (is_certainly_one or not are_all_names or are_numbered_tests):
        return None
    parts = []
    for label in labels:
        name = _start(pattern, labelled[label][0][0].name)
        files = [path for pair in labelled[label] for path in pair]
        named = namesakes.get(label, [])
        programs = [path for path in named if not plain.is_document(path)]
        documents = [path for path in named if plain.is_document(path)]
        parts.append(Part(name, place.folder / name, is_folder=False, files=files + programs, documents=documents))
    are_problems = have_several_tests and any(map(LIKELY_PROBLEM.fullmatch, labels))
    several = not is_one and (len(namesakes) > 1 or are_problems)
    return Split(parts, len(labels) < len(labelled), several)


def _are_samples(pairs: list[Pair], place: Place) -> bool:
    return all(plain.is_sample(given, place.folder) for given, _ in pairs)


def _namesakes(place: Place, labels: set[str]) -> dict[str, list[Path]]:
    """Return the statements and programs that are named after labels. A program called 1.py more likely makes the test 1."""
    found = defaultdict(list)
    for path in place.files:
        label = path.stem.casefold()
        if label in labels and (plain.is_document(path) or (family_of(path) and not label.isdecimal())):
            found[label].append(path)
    return dict(found)
