"""A ranking in which one team can be replaced without looking at the others. The rules are those of contests.standings.compute."""

from bisect import bisect_left, insort
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any, NamedTuple, overload

from contests.scoreboard.stored import StoredTeam, folded
from contests.standings.compute import POINTS, Problem, Row, Rules, Submission, counted, is_pending, merit, solutions, team_row

Merit = tuple[float, timedelta, timedelta]


@dataclass(frozen=True, slots=True)
class View:
    """The problems and results that one audience sees."""

    problems: tuple[Problem, ...]
    hidden_from: timedelta | None
    group: str | None
    has_teams: bool
    withheld: frozenset[str] = frozenset()
    """The problems of an exam whose submissions all stand as pending."""

    def shows(self, stored: StoredTeam) -> bool:
        return self.has_teams and (self.group is None or self.group in stored.team.groups)


class Candidate(NamedTuple):
    """A submission that solves a problem, or may yet: then `team` is empty. The first of a problem decides who gets the star."""

    problem: str
    played: timedelta
    at: timedelta
    created_at: datetime
    id: str
    team: str


class Entry(NamedTuple):
    """A team in a ranking. Entries sort as the scoreboard shows them: tied teams by affiliation, then by name."""

    merit: Merit
    alphabetical: tuple[str, str, str]
    stored: StoredTeam
    row: Row
    is_ranked: bool
    candidates: tuple[Candidate, ...]
    earlier: Merit
    """The merit at the moment that the arrows look back to."""
    earlier_holds: tuple[timedelta, timedelta]
    """From when until when that was the team's merit."""


def entry_of(stored: StoredTeam, view: View, rules: Rules, *, start: datetime, earlier: timedelta) -> Entry:
    """Compute one team. `earlier` is the moment that the arrows look back to."""
    team, shown = stored.team, {problem.id for problem in view.problems}
    known = (one.unjudged() if one.problem in view.withheld else one for one in stored.submissions)
    sent = [(one, one.timed(rules, start)) for one in known if one.problem in shown]
    tries = counted(rules, (timed for _, timed in sent), {team.id}, None)
    old = [one for one in tries if one.at <= earlier]
    row = team_row(rules, view.problems, team, tries, view.hidden_from)
    old_row = row if len(old) == len(tries) else team_row(rules, view.problems, team, old, view.hidden_from)
    is_ranked = team.ranked or view.group is not None
    solving = set(solutions(rules, view.problems, tries, view.hidden_from))
    candidates = tuple(
        Candidate(one.problem, rules.played_by(timed), timed.at, one.created_at, one.id, "" if pending else team.id)
        for one, timed in sent
        if is_ranked and ((pending := is_pending(timed, view.hidden_from)) or timed in solving) and rules.is_in_time(timed)
    )
    shown_row, holds = _with_solved(row, view) if rules.scoring in POINTS else row, _gap_around(tries, earlier)
    return Entry(merit(rules, row), stored.alphabetical, stored, shown_row, is_ranked, candidates, merit(rules, old_row), holds)


def _gap_around(tries: list[Submission], moment: timedelta) -> tuple[timedelta, timedelta]:
    """Return the times of the last try up to a moment and of the first one after it."""
    before = max((one.at for one in tries if one.at <= moment), default=timedelta.min)
    return before, min((one.at for one in tries if one.at > moment), default=timedelta.max)


def _with_solved(row: Row, view: View) -> Row:
    """Return a team's row in which a problem with all its points is solved."""
    cells = zip(view.problems, row.cells.values(), strict=True)
    solved = {problem.id: replace(cell, solved=True) for problem, cell in cells if problem.is_solved_with(cell.score)}
    return replace(row, cells={**row.cells, **solved}) if solved else row


class Ranking(Sequence[Row]):
    """The rows in their order. It never changes, so threads can share it. Places are not stored: one verdict moves thousands."""

    def __init__(self) -> None:
        self.entries: dict[str, Entry] = {}
        self._order: list[Entry] = []
        self._merits: list[Merit] = []
        self._earlier: list[Merit] = []
        self._candidates: dict[str, list[Candidate]] = {}
        self.totals: Counter[tuple[str, str]] = Counter()
        """By kind and problem: the teams that `tried` and `solved` it, ranked `solvers`, and `tries`. Teams that `scored` at all."""

    def updated(self, entries: Mapping[str, Entry | None]) -> "Ranking":
        """Return the ranking with these entries in place of their teams' old ones. None takes a team out."""
        new = Ranking()
        vars(new).update({name: copy(getattr(self, name)) for name in vars(new)})
        moves = [(self.entries[team], -1) for team in entries if team in self.entries] + [(one, 1) for one in entries.values() if one]
        for problem in {candidate.problem for entry, _ in moves for candidate in entry.candidates}:
            new._candidates[problem] = list(self._candidates.get(problem, ()))
        for entry, sign in moves:
            new._place(entry, sign)
            new._count(entry, sign)
        return new

    def _place(self, entry: Entry, sign: int) -> None:
        """Put an entry into every sorted list, or with a negative sign take it out."""
        places: list[tuple[list[Any], Any]] = [(self._order, entry), *((self._candidates[one.problem], one) for one in entry.candidates)]
        if entry.is_ranked:
            places += [(self._merits, entry.merit), (self._earlier, entry.earlier)]
        if sign > 0:
            self.entries[entry.row.team.id] = entry
            for items, item in places:
                insort(items, item)
        else:
            del self.entries[entry.row.team.id]
            for items, item in places:
                del items[bisect_left(items, item)]

    def _count(self, entry: Entry, sign: int) -> None:
        self.totals["scored", ""] += sign * bool(entry.row.solved or entry.row.score)
        for problem, cell in entry.row.cells.items():
            if cell.judged:
                self.totals["tried", problem] += sign
                self.totals["tries", problem] += sign * cell.judged
            if cell.solved:
                self.totals["solved", problem] += sign
                self.totals["solvers", problem] += sign * entry.is_ranked

    def __len__(self) -> int:
        return len(self._order)

    @overload
    def __getitem__(self, position: int) -> Row: ...
    @overload
    def __getitem__(self, position: slice) -> tuple[Row, ...]: ...
    def __getitem__(self, position: int | slice) -> Row | tuple[Row, ...]:
        if isinstance(position, slice):
            return tuple(self[one] for one in range(len(self))[position])
        return replace(self.unplaced(position), rank=self.rank(position))

    def __iter__(self) -> Iterator[Row]:
        return iter(self._all)

    @cached_property
    def _all(self) -> tuple[Row, ...]:
        return self[:]

    @property
    def ranked(self) -> int:
        """Return how many teams take a place."""
        return len(self._merits)

    @property
    def first(self) -> dict[str, str]:
        """Return the team that solved each problem first."""
        return {problem: found[0].team for problem, found in self._candidates.items() if found and found[0].team}

    def unplaced(self, position: int) -> Row:
        """Return a row without its rank."""
        return self._order[position].row

    def rank(self, position: int) -> int | None:
        """Return a row's place; None for a guest."""
        entry = self._order[position]
        return bisect_left(self._merits, entry.merit) + 1 if entry.is_ranked else None

    def rank_and_gain(self, position: int) -> tuple[int | None, int]:
        """Return a row's rank, and how many places it won lately: 0 when it lost some."""
        rank = self.rank(position)
        if rank is None:
            return None, 0
        earlier_rank = bisect_left(self._earlier, self._order[position].earlier) + 1
        return rank, max(0, earlier_rank - rank)

    def position_of(self, team: str) -> int | None:
        return bisect_left(self._order, self.entries[team]) if team in self.entries else None

    def search(self, text: str) -> list[int]:
        """Return the positions of the teams whose affiliation or name contains a text, whatever its case and accents."""
        wanted = folded(text)
        return [position for position, one in enumerate(self._order) if wanted in one.alphabetical[0] or wanted in one.alphabetical[1]]
