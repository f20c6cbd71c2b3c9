"""Find the problem that a request means. The jury can change a letter while a page is open, so pages know a problem by its lane's id.

An address takes that id in the place of a letter. A form that offers letters also sends `letters`, which says what each stood for.
A request with only a letter means the problem that has it now.
"""

from collections.abc import Iterable
from uuid import UUID

from django.db.models import Q

from contests.models.contests import Assignment


def is_named(assignment: Assignment, name: str) -> bool:
    """Return True if this is the problem's id or its present letter."""
    return name in (assignment.slug, str(assignment.lane_id))


def named(name: str) -> Q:
    """Return the condition for the assignment with this id or present letter."""
    try:
        return Q(lane=UUID(name))
    except ValueError:
        return Q(slug=name)


def letters_of(assignments: Iterable[Assignment]) -> str:
    """Return the value of a form's field `letters`."""
    return " ".join(f"{assignment.slug}={assignment.lane_id}" for assignment in assignments)


def present_letters(letters: str, assignments: Iterable[Assignment]) -> dict[str, str | None]:
    """Return for each of a form's `letters` the one that its problem has now. None if it is no longer among the assignments."""
    now = {str(assignment.lane_id): assignment.slug for assignment in assignments}
    pairs = (pair.partition("=") for pair in letters.split())
    return {letter: now.get(lane) for letter, _, lane in pairs if letter}
