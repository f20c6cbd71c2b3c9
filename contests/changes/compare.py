"""Compare the situations before and after a change, and keep the differences that are worth a question."""

from collections.abc import Callable, Collection, Iterator
from itertools import product

from contests.situations.elsewhere import Leak
from contests.situations.secrets import NOTHING, PUBLIC, TEAMS, Reader, Secret
from contests.situations.setup import Setup
from contests.situations.situation import Difference, Situation, State, differences, team_reader
from contests.visibility.access import Role

OF_A_TEAM = frozenset({"score", "deadline", "tries"})
"""The members in which one team can differ from the others."""


def compare(before: State, after: State) -> Iterator[Difference]:
    """Yield the differences of the public, of any team, and then of the single teams for which they are not the same."""
    started = sorted(before.setup.started_parts | after.setup.started_parts)
    for reader in (TEAMS, PUBLIC, *(Reader(Role.TEAM, part) for part in started)):
        for lane in after.setup.problems:
            found = _differences(before, after, reader, lane)
            yield from (one for one in found if reader == TEAMS or one.member == "readable")

    for team, lane in _own_cells(before, after):
        for one in _differences(before, after, team_reader(team), lane):
            if one.member in OF_A_TEAM and not _is_as_for_all(one, before, after):
                yield one


def new_leaks(before: Collection[Leak], after: Collection[Leak]) -> set[Leak]:
    """Return the leaks that are new, or that come sooner."""
    return {leak for leak in after if leak not in before and leak._replace(is_later=False) not in before}


def has_moved(before: Setup, after: Setup, lane: str) -> bool:
    """Return True if the problem comes from another part."""
    return lane in before.problems and before.problems[lane].round_id != after.problems[lane].round_id


def _differences(before: State, after: State, reader: Reader, lane: str) -> Iterator[Difference]:
    new = after.situation(reader, lane)
    old = before.situation(reader, lane) if lane in before.setup.problems else _before_adding(new)
    for one in differences(reader, lane, old, new):
        matters = MATTERS.get(one.member)
        if matters is None or matters(one, after):
            yield one


def _before_adding(new: Situation) -> Situation:
    """An operator who adds a problem means to show it. That does not hold for its solution, or for its secrets elsewhere."""
    meant = dict(new.readable)
    meant.pop(Secret.MODEL_SOLUTION, None)
    return new._replace(readable=meant, learnable_elsewhere=frozenset(), given_away=frozenset())


def _own_cells(before: State, after: State) -> list[tuple[str, str]]:
    """Return the teams and lanes with a score, tries or a deadline of their own that can differ."""
    cells = {*before.scores, *after.scores, *before.tries, *after.tries}
    old, new = before.setup, after.setup
    has_other_times = old.timetable != new.timetable
    lanes = [lane for lane in new.problems if has_other_times or has_moved(old, new, lane)]
    cells |= set(product(old.teams_with_own_time | new.teams_with_own_time, lanes))
    return sorted(cell for cell in cells if cell[1] in after.setup.problems)


def _is_as_for_all(one: Difference, before: State, after: State) -> bool:
    old, new = (getattr(state.situation(TEAMS, one.lane), one.member) for state in (before, after))
    return (one.before, one.after) == (old, new)


def _score_matters(one: Difference, _: State) -> bool:
    """For a team with nothing, only the possible points can differ. Those are named once, for all teams."""
    old, new = one.before, one.after
    if one.reader.team:
        return not (old.is_nothing and new.is_nothing)
    is_same_measure = old.counts_solved == new.counts_solved
    return is_same_measure and None not in (old.possible, new.possible)


def _languages_matter(one: Difference, after: State) -> bool:
    """A language is lost only while a team can submit."""
    times = after.setup.timetable
    part = times.part(after.setup.problems[one.lane].round_id)
    return bool(set(one.before) - set(one.after)) and not times.is_over(part, at=after.now)


def _tries_matter(one: Difference, _: State) -> bool:
    """An operator who sets a limit knows the number, but not who has reached it."""
    has_used_the_last = one.after.left == 0 and one.before.left != 0
    had_a_limit = one.before.left is not None
    return bool(has_used_the_last or (had_a_limit and one.after.wasted > one.before.wasted))


def _shows_more(one: Difference, _: State) -> bool:
    return any(until > one.before.get(secret, NOTHING) for secret, until in one.after.items())


def _leaks_more(one: Difference, _: State) -> bool:
    return bool(new_leaks(one.before, one.after))


MATTERS: dict[str, Callable[[Difference, State], bool]] = {
    "score": _score_matters,
    "languages": _languages_matter,
    "tries": _tries_matter,
    "readable": _shows_more,
    "learnable_elsewhere": _leaks_more,
    "given_away": _leaks_more,
}
"""When a member's difference is worth a question. That of any other member always is."""
