"""Tell to which problem a file belongs that lies outside all problems: to the nearest one whose name it bears."""

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from contests.importing.formats import plain, rime
from contests.importing.formats.documents import letters_of
from contests.importing.problems.places import Place

Files = list[tuple[PurePosixPath, Path]]
"""Files with their paths in the drop."""

ROLE = re.compile(r"statement|problem|prob|task|sol|solution|check|checker|en")
"""Such a word in a name says what the file is, and not whose it is."""

LABEL = re.compile(r"(?:p|prob|problem|task)?([a-z]|[0-9]{1,2})")
NUMBER = re.compile(r"[0-9]+")
MAX_NAMESAKES = 50
"""Of the problems with one name. An archive of many contests has an A in each."""


@dataclass(frozen=True, slots=True)
class Name:
    """The spellings of a name. `B_Big-Sum` has the label `b`, and the titles `bbigsum` and `bigsum`."""

    titles: frozenset[str]
    label: str = ""

    @classmethod
    def of(cls, text: str) -> "Name":
        words = [word for word in map(letters_of, plain.words_of(text)) if word]
        telling = [word for word in words if not ROLE.fullmatch(word)]
        titles = {"".join(words), "".join(telling)}
        label = LABEL.fullmatch(telling[0]) if telling else None
        if label:
            titles.add("".join(telling[1:]) or label[1])
        return cls(frozenset(titles - {""}), label[1] if label else "")


def bears_name(path: PurePosixPath, name: str) -> bool:
    """Return True if a file or its folder is called like a problem."""
    titles = Name.of(name).titles
    return any(own.titles & titles for own in _names_of_file(path))


def files_by_owner(files: Files, places: list[Place]) -> defaultdict[Place, Files]:
    """Return each problem's files. A file that fits two problems equally well belongs to neither."""
    owned: defaultdict[Place, Files] = defaultdict(list)
    if not files:
        return owned
    problems = _Problems(place for place in places if place.format)
    for path, file in files:
        for place in problems.owners_of(path):
            owned[place].append((path, file))
    return owned


class _Problems:
    """The problems of a drop, by their titles and by their labels."""

    def __init__(self, places: Iterable[Place]) -> None:
        self._by_title: defaultdict[str, set[Place]] = defaultdict(set)
        self._by_label: defaultdict[str, set[Place]] = defaultdict(set)
        for place in places:
            name = Name.of(place.folder.name)
            for title in name.titles | {letters_of(place.stated_title)}:
                self._by_title[title].add(place)
            # For other formats than Rime, this is just the folder's name.
            ids = rime.names_of(place.folder)
            for label in {name.label, place.entry.letter.casefold(), *ids}:
                self._by_label[label].add(place)

    def owners_of(self, path: PurePosixPath) -> list[Place]:
        """Return the one problem, or else the readings of which none is ticked."""
        ranks: dict[Place, tuple[int, ...]] = {}
        for name in _names_of_file(path):
            for place, is_exact in self._namesakes(name):
                if place.path not in path.parents and _is_of_same_contest(path, place):
                    nearness = len(set(path.parents) & set(place.path.parents))
                    # Beside a package, a mere folder of tests with its name is most likely an export.
                    rank = (place.ticked, nearness, place.is_package, is_exact)
                    ranks[place] = max(rank, ranks.get(place, rank))
            if ranks:
                break
        highest = max(ranks.values(), default=None)
        best = [place for place, rank in ranks.items() if rank == highest]
        return [] if len(best) > 1 and best[0].ticked else best

    def _namesakes(self, name: Name) -> list[tuple[Place, bool]]:
        """Return the problems that a name fits, each with True if more than a label fits."""
        found = []
        for title in name.titles:
            found += [(place, True) for place in self._by_title[title]]
            found += [(place, False) for place in self._by_label[title]]
        if name.label:
            found += [(place, False) for place in self._by_title[name.label]]
        return found if len({place for place, _ in found}) <= MAX_NAMESAKES else []


def _names_of_file(path: PurePosixPath) -> list[Name]:
    """Return the names that can say whose file it is, the likeliest first."""
    names = [path.stem, path.parent.name]
    if not plain.is_document(Path(path)):
        # A jury calls its programs sum_slow.cpp or sum_ada.py.
        names.append(plain.words_of(path.stem)[0])
    # In sum/a.cpp, the folder says more than the file.
    names.sort(key=lambda name: bool(LABEL.fullmatch(name.casefold())))
    return list(map(Name.of, names))


def _is_of_same_contest(path: PurePosixPath, place: Place) -> bool:
    """Return False for a file of another year or day, such as `2020/A.pdf` beside `2019/A/`."""
    shared = set(path.parents) & set(place.path.parents)
    numbers = []
    for inner in (path, place.path):
        folders = [folder.name for folder in inner.parents if folder not in shared]
        numbers.append(set(NUMBER.findall("/".join(folders))))
    return not all(numbers) or not numbers[0].isdisjoint(numbers[1])
