"""Give each file outside all problems to the nearest problem whose name it bears."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

from contests.importing.formats import plain, rime
from contests.importing.formats.account import JURY_WORD
from contests.importing.formats.documents import letters_of
from contests.importing.formats.statements import STATEMENT_WORD
from contests.importing.problems.places import Place
from contests.importing.problems.splitting import PART_OF_PACKAGE

Files = list[tuple[PurePosixPath, Path]]
"""Files with their paths in the drop."""

ROLE = re.compile(r"statement|problem|prob|task|sol|solution|check|checker|en")
"""Such a word in a name says what the file is, and not whose it is."""

KIND_OF_FILE = re.compile(r"(?:la)?tex|html|pdfs?|md|texts?|src|code|judges?|jury|release")
LABEL = re.compile(r"(?:p|prob|problem|task)?([a-z]|[0-9]{1,2})")
MAX_NAMESAKES = 50
"""A name that more problems share fits none. An archive has a problem A in each contest."""


@dataclass(frozen=True, slots=True)
class Name:
    """The spellings of a name. `B_Sum` has the label `b`, and the spellings `bsum` and `sum`."""

    spellings: frozenset[str]
    label: str = ""

    @classmethod
    def of(cls, text: str) -> Name:
        words = [word for word in map(letters_of, plain.words_of(text)) if word]
        telling = [word for word in words if not ROLE.fullmatch(word)]
        spellings = {"".join(words), "".join(telling)}
        label = LABEL.fullmatch(telling[0]) if telling else None
        if label:
            spellings.add("".join(telling[1:]) or label[1])
        return cls(frozenset(spellings - {""}), label[1] if label else "")

    @property
    def has_title(self) -> bool:
        """True if it is more than a letter or a number."""
        return not any(map(LABEL.fullmatch, self.spellings))

    def has_other_label(self, other: Name) -> bool:
        """Return True for `A_game` and `B_game`, but not for `A_game` and `1_game`."""
        own, others = self.label.lstrip("0"), other.label.lstrip("0")
        are_comparable = bool(own and others) and own.isdigit() == others.isdigit()
        return are_comparable and own != others


@dataclass(frozen=True, slots=True)
class Namesake:
    """A file that bears a problem's name."""

    path: PurePosixPath
    file: Path
    is_certain: bool
    """False if it could as well belong to a problem that is not in the drop."""


def spellings_among(paths: Iterable[PurePosixPath]) -> set[str]:
    """Return all names that these files or their folders bear."""
    names = [name for path in paths for name, _ in _names_of_file(path)]
    return {spelling for name in names for spelling in name.spellings}


def files_by_owner(
    files: Files,
    places: list[Place],
    *,
    of_any_round: bool = False,
) -> defaultdict[Place, list[Namesake]]:
    """Return each problem's files. A file that fits two problems equally belongs to neither.

    With `of_any_round`, a letter in another round's folder fits too, but is never certain.
    """
    owned: defaultdict[Place, list[Namesake]] = defaultdict(list)
    if not files:
        return owned
    problems = _Problems([place for place in places if place.format], of_any_round=of_any_round)
    for path, file in files:
        if not any(map(plain.STALE_FOLDER.fullmatch, path.parent.parts)):
            for place, is_certain in problems.owners_of(path).items():
                owned[place].append(Namesake(path, file, is_certain))
    return owned


def is_of_another_round(folder: PurePosixPath, problem: PurePosixPath) -> bool:
    """Return True for a folder such as `2020/tex` or `practice`, beside `2019/A` or `final/A`."""
    own, others = _rounds_of(problem.parent, folder), _rounds_of(folder, problem)
    return not (own <= others or others <= own)


def _rounds_of(folder: PurePosixPath, other: PurePosixPath) -> set[str]:
    """Return the names on the way to a folder that could be those of a year, a day or a round."""
    shared = {other, *other.parents}
    names = [above.name for above in (folder, *folder.parents) if above not in shared]
    return {letters_of(name) for name in names if not says_what_it_holds(name)}


def says_what_it_holds(folder: str) -> bool:
    patterns = (KIND_OF_FILE, PART_OF_PACKAGE, JURY_WORD, plain.TEST_FOLDER)
    if any(pattern.fullmatch(folder.casefold()) for pattern in patterns):
        return True
    return bool(STATEMENT_WORD.match(folder)) and folder.isalpha()


class _Problems:
    """The problems of a drop, by the spellings of their names and by their labels."""

    def __init__(self, places: list[Place], *, of_any_round: bool) -> None:
        self._of_any_round = of_any_round
        self._names = {place: Name.of(place.folder.name) for place in places}
        self._by_spelling: defaultdict[str, set[Place]] = defaultdict(set)
        self._by_label: defaultdict[str, set[Place]] = defaultdict(set)
        self._titled: set[Place] = set()
        for place, name in self._names.items():
            if name.has_title or place.stated_title:
                self._titled.add(place)
            for spelling in name.spellings | {letters_of(place.stated_title)}:
                self._by_spelling[spelling].add(place)
            # For other formats than Rime, this is just the folder's name.
            ids = rime.names_of(place.folder)
            for label in {name.label, place.entry.letter.casefold(), *ids}:
                self._by_label[label].add(place)

    def owners_of(self, path: PurePosixPath) -> dict[Place, bool]:
        """Return the file's problem, with True if that is certain.

        Several readings of the same tests share a file as long as none is ticked.
        """
        for name, is_reliable in _names_of_file(path):
            if owners := self._best_for(name, path):
                return {place: is_reliable and is_clear for place, is_clear in owners.items()}
        return {}

    def _best_for(self, name: Name, path: PurePosixPath) -> dict[Place, bool]:
        # The folder that bears the name is not that of a round.
        folder = path.parent.parent if name == Name.of(path.parent.name) else path.parent
        ranks, is_clear = {}, {}
        for place, is_exact in self._namesakes(name).items():
            fits_by_title = is_exact and name.has_title
            is_foreign = is_of_another_round(folder, place.path)
            fits = fits_by_title or self._of_any_round or not is_foreign
            if place.path in path.parents or not fits:
                continue
            nearness = len(set(path.parents) & set(place.path.parents))
            ranks[place] = (
                not is_foreign,
                place.ticked,
                nearness,
                place.is_package,  # A mere folder of tests with its name is most likely an export.
                is_exact,
            )
            is_trusted = fits_by_title or self._trusts(name, folder, place)
            is_clear[place] = is_trusted and not is_foreign
        highest = max(ranks.values(), default=None)
        best = [place for place, rank in ranks.items() if rank == highest]
        if len(best) > 1 and best[0].ticked:
            return {}
        return {place: is_clear[place] for place in best}

    def _trusts(self, name: Name, folder: PurePosixPath, place: Place) -> bool:
        """Return False for a label in a folder such as `drafts/`, or with another title."""
        has_other_title = name.has_title and place in self._titled
        lies_apart = _rounds_of(folder, place.path) - _rounds_of(place.path.parent, folder)
        return not has_other_title and not lies_apart

    def _namesakes(self, name: Name) -> dict[Place, bool]:
        """Return the problems that a name fits, each with False if only a part of it fits."""
        found = dict.fromkeys(self._by_spelling[name.label] if name.label else (), False)
        for spelling in name.spellings:
            found |= dict.fromkeys(self._by_label[spelling], False)
        for spelling in name.spellings:
            found |= dict.fromkeys(self._by_spelling[spelling], True)
        if len(found) > MAX_NAMESAKES:
            return {}
        for place in found:
            if name.has_other_label(self._names[place]):
                found[place] = False
        return found


def _names_of_file(path: PurePosixPath) -> Iterator[tuple[Name, bool]]:
    """Yield the names that can say whose file it is, the likeliest first.

    Each comes with False if it is only a hint.
    """
    is_document = plain.is_document(Path(path))
    own = Name.of(path.stem)
    # A problem's folder of texts can hold the jury's notes too.
    folder_tells = not is_document or bool(STATEMENT_WORD.search(path.stem))
    names = [(own, True), (Name.of(path.parent.name), folder_tells)]
    # In sum/a.cpp, the folder says more than the file.
    yield from names if own.has_title else reversed(names)
    if not is_document:
        # A jury calls its programs sum_slow.cpp or sum_ada.py.
        yield Name.of(plain.words_of(path.stem)[0]), False
