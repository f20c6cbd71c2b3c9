"""Name and title the problems of a drop. A later drop replaces a problem by its name, so these rules must give the same names."""

import re
from collections import Counter

from contests.importing.formats import Format, plain
from contests.importing.problems.places import Place
from contests.problems.file_names import identity

SAYS_NOTHING = re.compile(
    r"src|main|resources|files|judge|jury|problems?|tcs?|data[-_ ]?sets?",
    re.IGNORECASE,
)


def name_by_parents(places: list[Place]) -> None:
    """Put the parent folder's name before each name that occurs twice in one ZIP: day1-tree and day2-tree."""
    # A Rime problem and the folder of its built tests have one name, but are not two problems.
    keys = {place: (identity(place.name), place.format is Format.RIME) for place in places}
    counts = Counter(keys.values())
    for place in places:
        if counts[keys[place]] > 1 and not place.fault:
            place.name = f"{place.path.parent.name or place.root.name}-{place.name}"


def make_unique(places: list[Place]) -> None:
    """Give each place a name of its own. A rival gives way, so that finding one never changes the name of another problem."""
    taken: set[str] = set()
    counts: Counter[str] = Counter()
    of_rivals = Counter(identity(place.name) for place in places if place.rival_of)
    for place in sorted(places, key=lambda place: place.rival_of is not None):
        if place.is_other_reading:
            continue
        if place.rival_of and (identity(place.name) in taken or of_rivals[identity(place.name)] > 1):
            place.name = f"{place.rival_of.name}-{place.name}"
        name = place.name
        while identity(place.name) in taken:
            counts[identity(name)] += 1
            place.name = f"{name}-{counts[identity(name)] + 1}"
        taken.add(identity(place.name))


def give_titles(places: list[Place], top: str) -> None:
    """Title a folder of tests after the nearest folder whose name says something and differs between the problems."""
    trails = {place: _trail(place, top) for place in places if place.format is Format.PLAIN}
    ticked = [place for place in trails if place.ticked]
    shared = Counter(name for place in ticked for name in set(trails[place]))
    # A name says nothing if most problems share it. Two problems of one name among others keep it.
    most = max(2, len(ticked) // 2) if len(ticked) > 2 else 1
    for place, trail in trails.items():
        telling = [name for name in reversed(trail) if not SAYS_NOTHING.fullmatch(name) and not plain.TEST_FOLDER.fullmatch(name)]
        differing = [name for name in telling if shared[name] <= most]
        title = next(iter(differing + telling), place.folder.name)
        place.title = "" if title == place.folder.name else title


def _trail(place: Place, top: str) -> list[str]:
    """Return the names of the folders and ZIPs from the top of the drop down to a place."""
    path = (place.around or place).path
    names = [re.sub(r"(?i)(?<=[^.])\.zip$", "", name) for name in path.parts]
    is_wrapped = place.archive is not None and place.folder != place.root and place.folder.name not in names
    return [top, *names, place.folder.name] if is_wrapped else [top, *names]
