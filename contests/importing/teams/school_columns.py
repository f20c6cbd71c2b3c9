"""Propose the columns of a class's list that has no headings, from what its cells hold."""

import re

from contests.importing.teams.table import Row, Table

EMAIL = re.compile(r"[^@\s]+@[^@\s.]+\.[^@\s]+")
LOGIN = re.compile(r"[a-z]\S*")
PASSWORD_PLACE = 2
SHORTEST_PASSWORD = 8


def school_columns(table: Table) -> list[str]:
    """Return the columns, with an empty text for each unclear one. Return none for names alone, or for login, name and password."""
    rows = [dict(enumerate(row.cells)) for row in table.rows if len(row.filled) > 1]
    if not rows:
        return []
    kinds = []
    for place in range(table.used[-1] + 1):
        cells = [row[place] for row in rows if row.get(place)]
        kinds.append(_kind_of(cells))

    begins_with_logins = all(LOGIN.fullmatch(row[0]) for row in rows)
    if "name" not in kinds or (begins_with_logins and "email" not in kinds):
        return []

    if any(_could_have_password(row, ends_with_address=kinds[-1] == "email") for row in rows):
        # Taken for a name or an id, a password would be shown to others.
        return [""] * len(kinds)

    names = ["first_name", "last_name"] if kinds.count("name") > 1 else ["name"]
    unused = {"name": names, "school_id": ["school_id"], "email": ["email"]}
    return [unused[kind].pop(0) if unused.get(kind) else "" for kind in kinds]


def _could_have_password(row: dict[int, str], *, ends_with_address: bool) -> bool:
    """Look at the usual place of a password, and for a long cell without a capital letter, which is hardly a name."""
    long = {place: cell for place, cell in row.items() if len(cell) >= SHORTEST_PASSWORD and not EMAIL.fullmatch(cell)}
    if PASSWORD_PLACE in long and not ends_with_address:
        return True
    return any(place > 0 and cell.islower() for place, cell in long.items())


def _kind_of(cells: list[str]) -> str:
    are_addresses = [bool(EMAIL.fullmatch(cell)) for cell in cells]
    if any(are_addresses):
        # Otherwise the rows have different columns.
        return "email" if all(are_addresses) else ""
    if any(re.search(r"\d", cell) for cell in cells):
        return "school_id"
    return "name" if cells else ""


def is_a_pupil(row: Row) -> bool:
    """Return True for a row with a number or an address, which no heading is."""
    return any(cell.isdigit() or EMAIL.fullmatch(cell) for cell in row.filled)
