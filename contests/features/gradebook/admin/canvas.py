"""The headings and rows that the import of Canvas's gradebook expects (its lib/gradebook_importer.rb)."""

import re
from collections.abc import Iterable

from contests.admin.results.tables import as_number
from contests.models import Participant
from contests.models.teams import listed_login_of, profile_of

WHO = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")
EXCUSED = "EX"
_ASSIGNMENT_ID = re.compile(r"(?<=\s)\((\d+)\)$")
_OWN_TOTAL = re.compile(r"(Current|Final|Override) (Score|Points|Grade)")


def heading(titles: Iterable[str]) -> list[str]:
    """Return the first row."""
    columns = list(WHO)
    for title in titles:
        # "Sum (2)" would go into the assignment whose id is 2.
        column = _ASSIGNMENT_ID.sub(r"[\1]", title)
        # Canvas drops a column that has the name of one of its totals.
        column = _OWN_TOTAL.sub(lambda found: found[0].capitalize(), column)
        # Of two equal headings, it reads the first one's cells for both.
        while column in columns:
            column += " (problem)"
        columns.append(column)
    return columns


def points_possible(worths: Iterable[float | None]) -> list[object]:
    """Return the second row, which gives new assignments their points."""
    points = [None if worth is None else as_number(worth) for worth in worths]
    return ["Points Possible", *[None] * (len(WHO) - 1), *points]


def name_of(pupil: Participant) -> str:
    profile = profile_of(pupil)
    if profile.last_name and profile.first_name:
        return f"{profile.last_name}, {profile.first_name}"
    return pupil.name


def who(pupil: Participant, *, has_namesake: bool) -> list[object]:
    """Canvas tries the school's id, then the address as a login, then the name. Its own id is not known here."""
    profile = profile_of(pupil)
    name = name_of(pupil)
    # By name alone, both rows would go to one student. Canvas asks about a name that it does not know.
    if has_namesake:
        name += f" ({listed_login_of(pupil) or pupil.number})"
    return [name, None, profile.school_id, profile.email, ", ".join(pupil.groups)]
