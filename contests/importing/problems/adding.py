"""Add the problems of a folder or ZIP to a contest, each by itself: one that cannot be used does not keep the others away."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from contests.importing.problems.finding import Found, Search
from contests.importing.problems.preparing import prepare
from contests.importing.problems.unpacking import Source
from contests.models import Activity, Assignment
from contests.problems import packages
from judging.errors import Refusal


class State(StrEnum):
    """What became of a part of a dropped file."""

    ADDED = "Added"
    REPLACED = "Replaced"
    UNCHANGED = "Unchanged"
    REFUSED = "Refused"
    SKIPPED = "Not taken for a problem"


@dataclass(frozen=True, slots=True)
class Outcome:
    """A folder or ZIP, with its problem or with the reason for its refusal."""

    name: str
    state: State
    task: Assignment | None = None
    reason: str = ""

    def __str__(self) -> str:
        return f"{self.task.slug} {self.task.problem.title}" if self.task else self.name


def drop(contest: Activity, source: Source, *, name: str = "", after_start: bool = False) -> Iterator[Outcome]:
    """Add or replace each problem. Once the contest has begun, only `after_start` allows replacing."""
    search = Search()
    for found in search.problems_in(source, name=name):
        label = f"{found.name}.zip" if found.archive else found.name
        try:
            yield Outcome(label, *_add(contest, found, after_start=after_start))
        except Refusal as refusal:
            yield Outcome(label, State.REFUSED, reason=refusal.detail)
    yield from (Outcome(skipped, State.SKIPPED) for skipped in search.skipped)


def _add(contest: Activity, found: Found, *, after_start: bool) -> tuple[State, Assignment]:
    package, kept = prepare(found)
    known = packages.from_file(contest, kept.name)
    state = State.ADDED if known is None else State.UNCHANGED if packages.is_unchanged(known, package, kept) else State.REPLACED
    return state, packages.add_stored(contest, package, kept, after_start=after_start)
