"""The lines of a submission's files, as pages name them."""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from django.http import HttpRequest

from contests.models import ContestSubmission


@dataclass(frozen=True, slots=True)
class Place:
    """A line of one of a submission's files. Both count from 1."""

    file: int
    line: int

    @property
    def anchor(self) -> str:
        """Return the line's id on the team's and the jury's page."""
        return f"{anchor_prefix(self.file)}{self.line}"


class LineNotes(NamedTuple):
    """The lines of a program below which a panel has something to show. `facts` are variables for the page."""

    places: Collection[Place]
    facts: Mapping[str, Any]


def anchor_prefix(file: int) -> str:
    """Return what stands before a line's number in its id: L3 is in the first file, F2L3 in the second."""
    return "L" if file == 1 else f"F{file}L"


def sharing(file: int, files: int) -> int:
    """Return among how many files this one shares the jury's page. The first has a whole page to itself."""
    return 1 if file == 1 else files


def notes_on(request: HttpRequest, sent: ContestSubmission, finders: Iterable[Callable[..., LineNotes]]) -> LineNotes:
    """Return what all these find."""
    found = [find(request, sent) for find in finders]
    places = {place for notes in found for place in notes.places}
    return LineNotes(places, {name: value for notes in found for name, value in notes.facts.items()})
