"""The columns of a list of teams, and which of them a row of headings names."""

import re
import unicodedata
from collections.abc import Sequence

from contests.importing.teams import headings

API_TITLES = {
    "external_id": "API id",
    "affiliation_id": "Affiliation id",
    "short_affiliation": "Short affiliation",
    "group_ids": "Group ids",
}
"""The columns that only other contest systems need. Commas separate the ids of a team's groups."""
NAME_PARTS = {"first_name": "First name", "middle_name": "Middle name", "last_name": "Last name"}
"""A list of persons can have these instead of the team's name. They are joined."""
OF_A_PERSON = {"school_id": "Student ID", "email": "Email"}
"""Only a class takes these without being asked. Elsewhere they can be those of one member of a team."""
TITLES = {
    "name": "Team",
    **NAME_PARTS,
    **OF_A_PERSON,
    "number": "Number",
    "affiliation": "Affiliation",
    "login": "Login",
    "password": "Password",
    "seat": "Seat",
    "group": "Group",
    "label": "Label",
    "icpc_id": "ICPC id",
    "country": "Country",
    "guest": "Guest",
    **API_TITLES,
}
NAMING = frozenset({"name", "login", "first_name", "last_name"})
"""A table needs one of these."""
PERSONS_NAMES = frozenset({"full_name", "any_name", "first_name", "last_name", "leading_last_name"})
"""Kinds of heading."""
REPEATABLE = frozenset({"group", "last_name"})

SAME_LETTERS = str.maketrans("ıłđøيىكة", "ildoییکه", "ـʼ_")  # noqa: RUF001
"""Unicode does not take these apart, but people type one for the other. The last three signs only join or stretch letters."""


def _word(heading: str) -> str:
    """Return a heading without capitals, accents, spaces and punctuation."""
    letters = unicodedata.normalize("NFKD", heading[:100]).casefold().translate(SAME_LETTERS)
    return re.sub(r"[^\w#]", "", letters)


def _dictionary() -> tuple[dict[str, str], dict[str, set[str]]]:
    """Return each heading's kind, and the languages that have it."""
    kinds: dict[str, str] = {}
    languages: dict[str, set[str]] = {}
    for language, by_kind in headings.BY_LANGUAGE.items():
        for kind, listed in by_kind.items():
            for word in map(_word, listed.split(",")):
                kinds.setdefault(word, kind)
                languages.setdefault(word, set()).add(language)
    return kinds, languages


KINDS, LANGUAGES = _dictionary()
RANKS = {word: rank for rank, word in enumerate(KINDS)}
"""Of two headings of one kind, the one that is listed earlier wins."""
AMBIGUOUS = frozenset(map(_word, headings.AMBIGUOUS.split(",")))


def columns_of(cells: Sequence[str]) -> list[str]:
    """Return the column that each heading names, or an empty text."""
    words = _known_words(cells)
    known = sorted((RANKS[word], place) for place, word in enumerate(words) if word)
    places: dict[str, int] = {}
    for _, place in known:
        places.setdefault(KINDS[words[place]], place)

    found = ["group" if KINDS.get(word) == "group" else "" for word in words]
    for kind, place in places.items():
        if kind in TITLES and kind not in NAME_PARTS | OF_A_PERSON:
            found[place] = kind
    if "name" not in places:
        for place, column in _columns_of_name(places).items():
            found[place] = column
    return found


def columns_of_class(cells: Sequence[str]) -> list[str]:
    """Return the columns of a class's list. Two names are worth more there than a whole one, and "ID" is the school's."""
    found = columns_of(cells)
    without_name = columns_of(["" if column == "name" else cell for cell, column in zip(cells, found, strict=True)])
    if {"first_name", "last_name"} <= set(without_name):
        found = without_name
    words = _known_words(cells)
    for column in OF_A_PERSON:
        named = [place for place, word in enumerate(words) if KINDS.get(word) == column]
        if named:
            found[named[0]] = column
    if "id" in words and "school_id" not in found:
        found[words.index("id")] = "school_id"
    return found


def _known_words(cells: Sequence[str]) -> list[str]:
    """Return each cell's heading, or an empty text. "Time" is a team beside "Escola", but not beside "School"."""
    words = [_known_word(cell) for cell in cells]
    known = set(words) - {""}
    unsupported = set()
    for word in known & AMBIGUOUS:
        if not any(LANGUAGES[word] & LANGUAGES[other] for other in known - {word}):
            unsupported.add(word)
    return ["" if word in unsupported else word for word in words]


def _known_word(cell: str) -> str:
    """Return the known heading in a cell, or an empty text. A cell can have it in two languages: "Squadra / Team"."""
    if not cell:
        return ""
    whole = _word(cell)
    if whole in KINDS:
        return whole
    translations = [_word(part) for part in re.split(r"[/(\n]", cell[:100])]
    kinds = {KINDS.get(word) for word in translations}
    return translations[0] if len(kinds) == 1 and None not in kinds else ""


def _columns_of_name(places: dict[str, int]) -> dict[int, str]:
    """Return the columns that give the name, by place, in a table without a column for the team. `places` has one for each kind."""
    first = places.get("first_name")
    last = places.get("last_name", places.get("leading_last_name"))
    any_name = places.get("any_name")
    # "Name" is the whole name unless exactly one part is missing: "Vorname;Name", "Nome;Cognome".
    if any_name is not None and (first is None) == (last is None):
        return {any_name: "name"}
    # Far from the other part, it is rather the team's name: "Name,Login,Password,First name".
    other_part = last if first is None else first
    if any_name is not None and other_part is not None and not _are_neighbours(any_name, other_part, places):
        return {any_name: "name"}
    if "full_name" in places:
        return {places["full_name"]: "name"}
    parts = [
        (any_name if first is None else first, "first_name"),
        (places.get("middle_name"), "middle_name"),
        (any_name if last is None else last, "last_name"),
        (places.get("second_last_name"), "last_name"),
    ]
    return {place: column for place, column in parts if place is not None}


def _are_neighbours(first: int, second: int, places: dict[str, int]) -> bool:
    """Return True if only a middle name or a class stands between two columns, as in "Name;Klasse;Vorname"."""
    between = set(range(min(first, second) + 1, max(first, second)))
    return between <= {places.get("middle_name"), places.get("group")}


def lists_members(cells: Sequence[str], columns: Sequence[str]) -> bool:
    """Return True if the team's name is under a heading that says "team", and another heading is for a person's name."""
    kinds = [KINDS.get(word) for word in _known_words(cells)]
    names_team = ("name", "name") in zip(kinds, columns, strict=False)
    return names_team and not PERSONS_NAMES.isdisjoint(kinds)


def heading_score(cells: Sequence[str]) -> int:
    """Return the number of different columns that these cells name."""
    return len(set(columns_of(cells)) - {""})


def has_last_name_first(cells: Sequence[str]) -> bool:
    """Return True for headings in a language that writes a person's last name first."""
    return any(KINDS.get(word) == "leading_last_name" for word in _known_words(cells))


def mentions_heading(text: str) -> bool:
    """Return True if one of a text's words is a heading, as in "Our teams"."""
    return any(_word(word) in KINDS for word in text[:100].split())
