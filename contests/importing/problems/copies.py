"""Tell a copy of a problem from its original. A test is read only where another candidate has one of the same size."""

import re
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format, plain
from contests.importing.formats.source import beginning
from contests.importing.problems.places import Place
from contests.problems.file_names import identity
from runners.agent.packages.digests import digest_of_file
from runners.agent.rules.findings import listed

Sizes = frozenset[tuple[int, int]]
"""Of the input and the answer of each test."""

TPS_NAME = re.compile(r'"(name|code)"\s*:\s*"([^"]+)"')
MAX_SAMPLES = 5
VERSION = re.compile(r"(?<![a-z])(?:final|draft|old)(?![a-z])", re.IGNORECASE)
"""A word by which the names of two finished ZIPs of one problem differ."""


def is_public(place: Place) -> bool:
    return any(plain.PUBLIC_FOLDER.fullmatch(name) for name in place.path.parts)


def exports_among(places: list[Place]) -> list[Place]:
    """Return the ZIPs and built copies that repeat a package's folder. They are just skipped."""
    folders: defaultdict[Sizes, list[Place]] = defaultdict(list)
    unlisted = [place for place in places if not place.entry.file]
    suspects = [place for place in unlisted if _may_be_export(place) and not place.rival_of]
    for place in places if suspects else ():
        if place.is_package and not place.archive and place.tests:
            folders[_sizes_of(place)].append(place)
    originals = Originals()
    exports = []
    for place in suspects:
        alike = folders[_sizes_of(place)]
        original = next((one for one in alike if originals.is_export(place, one)), None)
        if original:
            original.passed_over.append(place.key)
            exports.append(place)
    return exports


def _may_be_export(place: Place) -> bool:
    return bool(place.archive) or (place.format is Format.TPS and not place.has_document)


def _task_of(place: Place) -> str:
    """Return the short name of a task of TPS. An export has it under `code`."""
    names = dict(TPS_NAME.findall(beginning(place.folder / "problem.json")))
    return str(names.get("code") or names.get("name") or place.key)


def mark_copies(places: list[Place]) -> None:
    """Untick the copies, and give them and their originals a doubt."""
    # Nothing speaks for one of several packages that a list names, or that have their own names and settings.
    counts = Counter(name for place in places for name in _names_of(place))
    shared = {name for name, count in counts.items() if count > 1}
    repeated = {place for place in places if shared.intersection(_names_of(place))}
    unlisted = [place for place in places if not place.entry.file]
    suspects = [place for place in unlisted if _is_guess(place) or place in repeated]
    if not suspects:
        return
    originals = Originals()
    if not any(map(_is_guess, suspects)):
        places = [place for place in places if place in repeated]
    copies: defaultdict[Place, list[Place]] = defaultdict(list)
    has_private = not all(map(is_public, places))
    for place in sorted(places, key=_rank):
        original, reason = (None, "") if place.entry.file else originals.find(place)
        if original:
            place.add_doubt(reason)
            place.ticked = _may_be_more(place, original)
            copies[original].append(place)
        elif is_public(place) and not place.is_package and not place.entry.file:
            place.add_doubt(f"{place.key} lies in a folder that usually has only the samples.")
            place.ticked = not has_private
        else:
            _doubt_few_tests(place, originals.namesake(place))
            originals.add(place)
    _doubt_only_samples([place for place in places if place.ticked])
    for original, found in copies.items():
        original.passed_over += [copy.key for copy in found if not copy.ticked]
        original.add_doubt(f"It seems to be the original of {listed([copy.key for copy in found], 5)}.")


@dataclass
class Originals:
    """The originals found so far, indexed so that each further place is compared with few of them."""

    _by_name: dict[tuple[str, PurePosixPath], Place] = field(default_factory=dict)
    """The best place of each name below each folder."""

    _unread: defaultdict[Sizes, list[Place]] = field(default_factory=lambda: defaultdict(list))
    """By the sizes of their tests, until another place has the same sizes."""

    _by_content: dict[frozenset[tuple[str, str]], Place] = field(default_factory=dict)
    _inputs: dict[Place, dict[int, list[Path]]] = field(default_factory=dict)
    _digest: Callable[[Path], str] = field(default_factory=lambda: cache(digest_of_file))

    def add(self, place: Place) -> None:
        for above in place.path.parents:
            for name in _names_of(place):
                self._by_name.setdefault((name, above), place)
        self._unread[_sizes_of(place)].append(place)

    def find(self, place: Place) -> tuple[Place | None, str]:
        """Return the original that a place seems to be a copy of, and the reason."""
        namesake = self.namesake(place)
        if namesake and (reason := self._why_copy_of_namesake(place, namesake)):
            return namesake, reason
        twin = self._twin(place) if _is_guess(place) else None
        if twin:
            return twin, f"It has the same tests as {twin.key}."
        return None, ""

    def namesake(self, place: Place) -> Place | None:
        """Return the nearest original with a place's name."""
        # Side by side, two folders with one title can be an easy and a hard problem.
        names = _names_of(place) if place.archive else [_name_of(place)]
        keys = [(name, above) for above in place.path.parents for name in names]
        return next(filter(None, map(self._by_name.get, keys)), None)

    def is_export(self, place: Place, folder: Place) -> bool:
        """Return True if a ZIP, or a task of TPS without a statement, repeats a folder.

        A ZIP with another name could be a correction, so all its files are compared.
        """
        if not place.archive:
            # TPS exports a task for CMS without its statement, into a folder of exports.
            lies_apart = place.path.parent != folder.path.parent
            is_whole = folder.format is Format.TPS and folder.has_document
            is_same_task = is_whole and _task_of(place) == _task_of(folder)
            return lies_apart and is_same_task and self.have_equal_tests(place, folder)
        has_its_name = _name_of(place) == _name_of(folder)
        has_its_title = bool(place.stated_title) and place.stated_title == folder.stated_title
        if not (has_its_name or has_its_title) or not self.have_equal_tests(place, folder):
            return False
        if has_its_name:
            return True
        known = set(map(self._digest, folder.files))
        return all(self._digest(path) in known for path in place.files)

    def have_equal_tests(self, place: Place, other: Place) -> bool:
        return _sizes_of(place) == _sizes_of(other) and self._content(place) == self._content(other)

    def _why_copy_of_namesake(self, place: Place, other: Place) -> str:
        """Return why a place seems to be a copy of another of its name. Return nothing if they are two problems, as on two days."""
        if is_public(place) and not is_public(other):
            return f"It seems to be the public copy of {other.key}, with only the samples."
        if _is_finished_zip(place) and place.rival_of is other.rival_of:
            return f"It seems to be an earlier version of {other.key}."
        shares_tests = self._share_most_inputs(place, other)
        if place.is_package and other.is_package:
            is_related = shares_tests and place.stated_title == other.stated_title
            return f"It has the title and tests of {other.key}." if is_related else ""
        if shares_tests:
            return f"It has the name and tests of {other.key}."
        if other.is_package:
            return f"It has the name of {other.key} ({other.format}), and could be a copy with only some of its tests."
        is_one_zipped = bool(place.archive) != bool(other.archive)
        return f"It has the name of {other.key}, but other tests. One of the two is probably older." if is_one_zipped else ""

    def _share_most_inputs(self, place: Place, other: Place) -> bool:
        """Return True if more than half of the smaller one's inputs are the other's too. A copy's answers can be out of date."""
        own, others = self._by_size(place), self._by_size(other)
        sizes = [size for size in own if size in others]
        needed = min(len(place.tests), len(other.tests)) // 2 + 1
        if sum(len(own[size]) for size in sizes) < needed:
            return False
        shared = 0
        for size in sizes:
            known = set(map(self._digest, others[size]))
            shared += sum(self._digest(given) in known for given in own[size])
        return shared >= needed

    def _twin(self, place: Place) -> Place | None:
        """Return the original with exactly the same tests. Their names do not matter."""
        sizes = _sizes_of(place)
        if not sizes or sizes not in self._unread:
            return None
        for original in self._unread[sizes]:
            self._by_content.setdefault(self._content(original), original)
        self._unread[sizes].clear()
        twin = self._by_content.get(self._content(place))
        # Two folders side by side are two problems, such as an easy and a hard one, even if they share their tests.
        if twin and twin.path.parent == place.path.parent and not place.archive:
            return None
        return twin

    def _content(self, place: Place) -> frozenset[tuple[str, str]]:
        return frozenset((self._digest(given), self._digest(answer)) for given, answer in place.tests)

    def _by_size(self, place: Place) -> dict[int, list[Path]]:
        """Return a place's inputs by their sizes."""
        if place not in self._inputs:
            self._inputs[place] = {}
            for given, _ in place.tests:
                self._inputs[place].setdefault(given.stat().st_size, []).append(given)
        return self._inputs[place]


def _sizes_of(place: Place) -> Sizes:
    return frozenset((given.stat().st_size, answer.stat().st_size) for given, answer in place.tests)


def _name_of(place: Place) -> str:
    name = identity(place.path.name)
    return re.sub(r"[-_ ]", "", VERSION.sub("", name)) if _is_finished_zip(place) else name


def _names_of(place: Place) -> list[str]:
    """Return the name and any title. The slash keeps a title apart from the names of folders."""
    titles = [f"/{place.stated_title}"] if place.stated_title else []
    return [_name_of(place), *titles]


def _is_finished_zip(place: Place) -> bool:
    return bool(place.rival_of and place.archive)


def _is_guess(place: Place) -> bool:
    """Return True if neither a list nor its own settings make it a problem, or if it is one of a working folder's ZIPs."""
    return not place.entry.file and (not place.is_package or _is_finished_zip(place))


def _doubt_few_tests(place: Place, namesake: Place | None) -> None:
    """Ask about a folder that could hold the samples of its namesake. With other tests it stays ticked: it can be another round's."""
    if namesake and _is_guess(place) and len(place.tests) <= MAX_SAMPLES and 2 * len(place.tests) < len(namesake.tests):
        place.add_doubt(f"It has the name of {namesake.key} and far fewer tests. They could be that problem's samples.")


def _doubt_only_samples(places: list[Place]) -> None:
    """Ask about the folders whose tests are all named as samples. For `A`, point to a folder such as `A_full`."""
    suspects = set(filter(_has_only_samples, places))
    by_word: dict[str, Place] = {}
    for place in places:
        if place not in suspects:
            by_word |= dict.fromkeys(plain.words_of(place.path.name), place)
    for place in suspects:
        place.add_doubt("All its tests are named as samples. The real tests may lie elsewhere.")
        if fuller := by_word.get(place.path.name.casefold()):
            place.add_doubt(f"They could be those in {fuller.key}.")


def _has_only_samples(place: Place) -> bool:
    if place.is_package or place.entry.file or not place.tests:
        return False
    inputs = [given for given, _ in place.tests]
    return all(plain.is_sample(given, place.folder) for given in inputs) and plain.have_input(inputs)


def _may_be_more(place: Place, original: Place) -> bool:
    """Return True if a supposed copy has more tests than its original, which may then hold only the samples."""
    return not is_public(place) and not _is_finished_zip(place) and 0 < len(original.tests) < len(place.tests)


def _rank(place: Place) -> tuple[int, ...]:
    """Sort the likeliest original first."""
    is_final = _is_finished_zip(place) and "final" in place.path.name.casefold()
    is_described = any(plain.is_document(path) or plain.MODEL_SOLUTION.fullmatch(path.stem) for path in place.files)
    return (
        not place.entry.file,
        is_public(place),
        not place.is_package,
        not is_final,
        -len(place.tests),
        not is_described,
        bool(place.archive),
        len(place.path.parts),
        -len(place.files),
    )
