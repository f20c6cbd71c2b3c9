"""A ranking in which one team can be replaced without looking at the others. The rules are those of contests.standings.compute."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property
from operator import attrgetter
from typing import NamedTuple, overload

from rpds import HashTrieMap

from contests.scoreboard.sorted_items import SortedItems
from contests.scoreboard.stored import StoredTeam, folded
from contests.standings.compute import POINTS, Row, Rules, can_be_first, counted, is_pending, merit, solutions, team_row, with_solved
from contests.standings.points import Problem

Merit = tuple[float, timedelta, timedelta]


@dataclass(frozen=True, slots=True)
class View:
    """The problems and results that one audience sees."""

    problems: tuple[Problem, ...]
    hidden_from: timedelta | None
    group: str | None
    has_teams: bool
    withheld: frozenset[str] = frozenset()
    """The problems of an exam whose submissions all stand as pending, and whose grades are not shown."""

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

    @property
    def team(self) -> str:
        return self.alphabetical[-1]


def entry_of(stored: StoredTeam, view: View, rules: Rules, *, start: datetime, earlier: timedelta) -> Entry:
    """Compute one team. `earlier` is the moment that the arrows look back to."""
    team, shown = stored.team, {problem.id for problem in view.problems}
    known = (one.unjudged() if one.problem in view.withheld else one for one in stored.submissions)
    sent = [(one, one.timed(rules, start)) for one in known if one.problem in shown]
    tries = counted(rules, (timed for _, timed in sent), {team.id}, None)
    old = [one for one in tries if one.at <= earlier]
    grades = [one for one in stored.timed_grades(start) if one.problem not in view.withheld]
    old_grades = [one for one in grades if one.at <= earlier]
    row = old_row = team_row(rules, view.problems, team, tries, view.hidden_from, grades=grades)
    if len(old) < len(tries) or len(old_grades) < len(grades):
        old_row = team_row(rules, view.problems, team, old, view.hidden_from, grades=old_grades)
    is_ranked = team.ranked or view.group is not None
    solving = set(solutions(rules, view.problems, tries, view.hidden_from))
    candidates = tuple(
        Candidate(one.problem, rules.played_by(timed), timed.at, one.created_at, one.id, "" if pending else team.id)
        for one, timed in sent
        if is_ranked and ((pending := is_pending(timed, view.hidden_from)) or timed in solving)
        if rules.is_in_time(timed) and can_be_first(timed, row)
    )
    shown_row = row
    if rules.scoring in POINTS:
        judged = [one for one in tries if not is_pending(one, view.hidden_from)]
        shown_row = with_solved(rules, view.problems, row, judged, solving=solving, grades=grades)
    holds = _gap_around([one.at for one in tries] + [one.at for one in grades], earlier)
    merit_now = merit(rules, row)
    earlier_merit = merit(rules, old_row)
    if earlier_merit == merit_now:
        earlier_merit = merit_now  # The same object is quicker to compare.
    return Entry(merit_now, stored.alphabetical, stored, shown_row, is_ranked, candidates, earlier_merit, holds)


def _gap_around(times: list[timedelta], moment: timedelta) -> tuple[timedelta, timedelta]:
    """Return the last of these times up to a moment, and the first one after it."""
    before = max((at for at in times if at <= moment), default=timedelta.min)
    return before, min((at for at in times if at > moment), default=timedelta.max)


class Ranking(Sequence[Row]):
    """The rows in their order. It never changes, so threads can share it. Places are not stored: one verdict moves thousands."""

    def __init__(self) -> None:
        self.entries: HashTrieMap[str, Entry] = HashTrieMap()
        self._order: SortedItems[Entry] = SortedItems()
        self._guests: SortedItems[Merit] = SortedItems()
        self._earlier: SortedItems[Merit] = SortedItems()
        """The earlier merits of the ranked teams."""
        self._earlier_ranks: dict[Merit, int] = {}
        """Those that were looked up in `_earlier`."""
        self._candidates: dict[str, SortedItems[Candidate]] = {}
        self.totals: Counter[tuple[str, str]] = Counter()
        """By kind and problem: the teams that `tried` and `solved` it, ranked `solvers`, and `tries`.

        Without a problem: the teams that `scored` at all, that have a `penalty`, and whose merit has `fallen` lately.
        """

    def updated(self, entries: Mapping[str, Entry | None]) -> Ranking:
        """Return the ranking with these entries in place of their teams' old ones. None takes a team out."""
        removed = [self.entries[team] for team in entries if team in self.entries]
        added = [entry for entry in entries.values() if entry]
        new = Ranking()
        new.entries = self.entries
        for team, entry in entries.items():
            new.entries = new.entries.insert(team, entry) if entry else new.entries.discard(team)
        new._order = self._order.changed(removed=removed, added=added)
        new._guests = self._guests.changed(removed=_guest_merits(removed), added=_guest_merits(added))
        new._earlier, new._earlier_ranks = self._earlier, self._earlier_ranks
        # A new verdict leaves the earlier merits as they were.
        removed_merits = _earlier_merits(removed)
        added_merits = _earlier_merits(added)
        if removed_merits != added_merits:
            new._earlier = self._earlier.changed(removed=removed_merits, added=added_merits)
            new._earlier_ranks = {}
        new._candidates = dict(self._candidates)
        gone, come = _candidates_by_problem(removed), _candidates_by_problem(added)
        for problem in gone.keys() | come.keys():
            # Most of a team's candidates stay as they were.
            same = gone[problem] & come[problem]
            candidates = self._candidates.get(problem, SortedItems())
            new._candidates[problem] = candidates.changed(removed=gone[problem] - same, added=come[problem] - same)
        new.totals = self.totals.copy()
        for entry in removed:
            new._count(entry, -1)
        for entry in added:
            new._count(entry, 1)
        return new

    def _count(self, entry: Entry, sign: int) -> None:
        self.totals["scored", ""] += sign * bool(entry.row.solved or entry.row.score)
        self.totals["penalty", ""] += sign * bool(entry.row.team.penalty)
        self.totals["fallen", ""] += sign * (entry.merit > entry.earlier)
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
        return len(self._order) - len(self._guests)

    @cached_property
    def first(self) -> dict[str, str]:
        """Return the team that solved each problem first."""
        return {problem: found[0].team for problem, found in self._candidates.items() if found and found[0].team}

    def unplaced(self, position: int) -> Row:
        """Return a row without its rank."""
        return self._order[position].row

    def entries_at(self, positions: Sequence[int]) -> list[Entry]:
        return self._order.at(positions)

    def rank(self, position: int) -> int | None:
        """Return a row's place; None for a guest."""
        entry = self._order[position]
        return self._rank(entry.merit, better=self._order.count_below((entry.merit,))) if entry.is_ranked else None

    def _rank(self, merit: Merit, *, better: int) -> int:
        """`better` counts the rows with a better merit, those of guests too."""
        return better - self._guests.count_below(merit) + 1

    def ranks_and_gains(self, positions: Sequence[int]) -> list[tuple[int | None, int]]:
        """Return each row's rank, and how many places it won lately: 0 when it lost some."""
        found: list[tuple[int | None, int]] = []
        has_any_fallen, has_guests = self.totals["fallen", ""] > 0, len(self._guests) > 0
        tied, rank, following = None, 0, 0
        # Taking all values at once lets the processor fetch many of them from memory together.
        entries = self._order.at(positions)
        values = list(map(attrgetter("merit", "earlier", "is_ranked"), entries))
        for position, (merit_now, earlier, is_ranked) in zip(positions, values, strict=True):
            if merit_now != tied:
                tied = merit_now
                # A row that differs from the one before it is the first of its tie.
                better = position if position == following else self._order.count_below((tied,))
                rank = self._rank(tied, better=better) if has_guests else better + 1
            following = position + 1
            if not is_ranked:
                found.append((None, 0))
            elif earlier is merit_now and not has_any_fallen:
                # Every team that was ahead of this one still is.
                found.append((rank, 0))
            else:
                earlier_rank = self._earlier_ranks.get(earlier)
                if earlier_rank is None:
                    earlier_rank = self._earlier_ranks[earlier] = self._earlier.count_below(earlier) + 1
                found.append((rank, max(0, earlier_rank - rank)))
        return found

    def with_another_past(self, earlier: timedelta) -> set[str]:
        """Return the teams whose earlier merit is another at this moment."""
        return {entry.team for entry in self._order if not entry.earlier_holds[0] <= earlier < entry.earlier_holds[1]}

    def position_of(self, team: str) -> int | None:
        entry = self.entries.get(team)
        return None if entry is None else self._order.count_below(entry)

    def search(self, text: str) -> list[int]:
        """Return the positions of the teams whose affiliation or name contains a text, whatever its case and accents."""
        wanted = folded(text)
        return [position for position, one in enumerate(self._order) if wanted in one.alphabetical[0] or wanted in one.alphabetical[1]]


def _guest_merits(entries: list[Entry]) -> list[Merit]:
    return [entry.merit for entry in entries if not entry.is_ranked]


def _earlier_merits(entries: list[Entry]) -> list[Merit]:
    return [entry.earlier for entry in entries if entry.is_ranked]


def _candidates_by_problem(entries: list[Entry]) -> defaultdict[str, set[Candidate]]:
    found = defaultdict(set)
    for entry in entries:
        for candidate in entry.candidates:
            found[candidate.problem].add(candidate)
    return found
