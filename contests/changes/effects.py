"""The effects of a change on one contest, as an operator reads and confirms them. They can hold what users typed."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import NamedTuple, Self

from config.shared.limit import Limit, reaches
from contests.changes.points import CellChange, TeamChange, summary_of, words_for
from contests.models import Activity

MOST_NAMED = 300
"""More teams than these are counted."""
FEW_TEAMS = 5
"""The scores of more teams than these can differ at each look, because a busy contest has new verdicts all the time."""
PROBLEMS = "\0"
"""Stands for "problem A" or "problems A, B" in a sentence. No stored text can have this character."""


class Topic(Enum):
    """A kind of effect that a dialog can name in its own words. The one path then leaves it out."""

    DEADLINES = auto()
    OPENED_PROBLEMS = auto()
    REVEALED_RESULTS = auto()
    TYPED_WORK = auto()


class Effect(NamedTuple):
    """One sentence about the problem with this `letter`. Equal sentences about several problems are said as one."""

    text: str
    letter: str = ""
    key: object = None
    """Identifies the effect when the text names a time that differs in each trial."""
    discreet_text: str = ""
    """The dialog shows this instead of `text` if the operator may not see the details.

    The operator needs the right to see `other_contest`, or submissions if that is None.
    """
    other_contest: Activity | None = None
    secret_of: Activity | None = None
    """The contest whose secret hides a problem from teams. Its operators can allow the problem as they confirm."""


@dataclass(frozen=True, slots=True)
class Effects:
    """An operator must confirm these before the change is saved. `teams` are those whose scores change."""

    contest: Activity
    sentences: Sequence[Effect] = ()
    teams: Sequence[TeamChange] = ()
    new_titles: Mapping[str, str] = field(default_factory=dict)
    """The titles of the problems that the change adds, by their letters."""

    def __bool__(self) -> bool:
        return bool(self.sentences or self.teams)

    def with_new_problems_by_title(self) -> Self:
        """A new problem's letter is not settled: each of several that wait for a confirmation was tried with the same one."""
        names = {letter: f"“{title}”" for letter, title in self.new_titles.items()}
        return replace(self, sentences=[one._replace(letter=names.get(one.letter, one.letter)) for one in self.sentences])

    @property
    def identity(self) -> object:
        """Return what is equal when the same change is made again: no moment, and no id of a new row."""
        return self.contest.id, self._said(), _cells(self.teams)

    @property
    def outline(self) -> object:
        """Return what seldom changes while teams go on submitting. Among many teams, only the losers count."""
        teams = self.teams
        if len(teams) > FEW_TEAMS:
            teams = [team for team in teams if team.loses]
        if len(teams) <= FEW_TEAMS:
            return self.contest.id, self._said(), _cells(teams)
        letters = {cell.letter for _, cell in _cells(teams) if cell.is_loss}
        # Their number has another bit before it has doubled.
        return self.contest.id, self._said(), sorted(letters), len(teams).bit_length()

    def _said(self) -> list[str]:
        return sorted({repr((one.key or one.text, one.letter)) for one in self.with_new_problems_by_title().sentences})


def _cells(teams: Sequence[TeamChange]) -> list[tuple[str, CellChange]]:
    return [(team.id, cell) for team in teams for cell in team.cells]


def secrets_in(effects: Sequence[Effects]) -> set[Activity]:
    """Return the contests whose secrets hide a problem from teams after the change."""
    return {sentence.secret_of for one in effects for sentence in one.sentences if sentence.secret_of}


def sentences_of(effects: Effects, *, limit: Limit | None, with_points: bool = True) -> Iterator[str]:
    """Yield the sentences for an operator with this limit, the scores last. Without `with_points`, no team's result is told."""
    letters: dict[str, set[str]] = {}
    for one in effects.sentences:
        may_read = with_points
        if one.other_contest:
            may_read = one.other_contest.public or reaches(limit, one.other_contest)
        text = one.text if may_read else one.discreet_text or one.text
        letters.setdefault(text, set()).add(one.letter)
    yield from _at_most([_with_problems(text, sorted(named)) for text, named in letters.items()])

    if effects.teams:
        yield summary_of(effects.teams, effects.contest)
    if with_points:
        yield from (words_for(team, effects.contest) for team in effects.teams[:MOST_NAMED])
        yield from _others(effects.teams)


def _at_most(sentences: Sequence[str]) -> list[str]:
    return [*sentences[:MOST_NAMED], *_others(sentences)]


def _others(listed: Sequence[object]) -> Iterator[str]:
    if others := len(listed[MOST_NAMED:]):
        yield f"And {others} more."


def _with_problems(text: str, letters: Sequence[str]) -> str:
    word = "problems" if len(letters) > 1 else "problem"
    if text.startswith(PROBLEMS):
        word = word.capitalize()
    return text.replace(PROBLEMS, f"{word} {', '.join(letters)}")
