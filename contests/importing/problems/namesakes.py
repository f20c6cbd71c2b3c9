"""Give each file outside all problems to the nearest problem whose name it bears.

Take the problem `2019/B_Sum/`. The file `2019/tex/sum.tex` has its title, and is certain.
`2019/tex/b.tex` has only its label, which is enough within the same round. `2019/drafts/b.tex`
is taken too, but is not certain. `2020/tex/b.tex` is of another round, and is not taken.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from contests.importing.formats import plain, rime
from contests.importing.formats.documents import letters_of
from contests.importing.problems.names import Name, names_of_file
from contests.importing.problems.places import Place
from contests.importing.problems.rounds import is_of_another_round, rounds_of

Files = list[tuple[PurePosixPath, Path]]
"""Files with their paths in the drop."""


MAX_NAMESAKES = 50
"""A name that more problems share fits none. An archive has a problem A in each contest."""


@dataclass(frozen=True, slots=True)
class Namesake:
    """A file that bears a problem's name."""

    path: PurePosixPath
    file: Path
    is_certain: bool
    """False if it could as well belong to a problem that is not in the drop."""


class _Rank(NamedTuple):
    """The fit between a file and a problem. An earlier member outweighs all later ones."""

    is_of_same_round: bool
    is_ticked: bool
    shared_folders: int
    is_package: bool
    """A mere folder of tests with the name of a package is most likely an export."""
    is_exact: bool


class _Match(NamedTuple):
    """A problem that a file could belong to."""

    place: Place
    rank: _Rank
    is_certain: bool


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
        for name, is_reliable in names_of_file(path):
            best = _best_of(list(self._matches(name, path)))
            if best:
                return {match.place: is_reliable and match.is_certain for match in best}
        return {}

    def _matches(self, name: Name, path: PurePosixPath) -> Iterator[_Match]:
        # The folder that bears the name is not that of a round.
        folder = path.parent.parent if name == Name.of(path.parent.name) else path.parent
        for place, is_exact in self._namesakes(name).items():
            fits_by_title = is_exact and name.has_title
            is_of_same_round = not is_of_another_round(folder, place.path)
            fits = fits_by_title or is_of_same_round or self._of_any_round
            if place.path in path.parents or not fits:
                continue
            rank = _Rank(
                is_of_same_round=is_of_same_round,
                is_ticked=place.ticked,
                shared_folders=len(set(path.parents) & set(place.path.parents)),
                is_package=place.is_package,
                is_exact=is_exact,
            )
            is_trusted = fits_by_title or self._trusts(name, folder, place)
            yield _Match(place, rank, is_certain=is_trusted and is_of_same_round)

    def _trusts(self, name: Name, folder: PurePosixPath, place: Place) -> bool:
        """Return False for a label in a folder such as `drafts/`, or with another title."""
        has_other_title = name.has_title and place in self._titled
        lies_apart = rounds_of(folder, place.path) - rounds_of(place.path.parent, folder)
        return not has_other_title and not lies_apart

    def _namesakes(self, name: Name) -> dict[Place, bool]:
        """Return the problems that a name fits, each with False if only a part of it fits."""
        # A part fits if one side's whole name is the other's label: `b_sum.tex` and the problem
        # `B`, or `b.tex` and the problem `B_Sum`.
        partly = set(self._by_spelling[name.label]) if name.label else set()
        wholly: set[Place] = set()
        for spelling in name.spellings:
            partly |= self._by_label[spelling]
            wholly |= self._by_spelling[spelling]
        if len(partly | wholly) > MAX_NAMESAKES:
            return {}
        exact = {place for place in wholly if not name.has_other_label(self._names[place])}
        return {place: place in exact for place in partly | wholly}


def _best_of(matches: list[_Match]) -> list[_Match]:
    """Return the matches of the highest rank. Ticked problems that tie get nothing."""
    highest = max((match.rank for match in matches), default=None)
    best = [match for match in matches if match.rank == highest]
    if len(best) > 1 and best[0].rank.is_ticked:
        return []
    return best
