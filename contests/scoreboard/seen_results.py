"""The different kinds of results that each problem has. They tell the maximum that is shown, and whether a judge's numbers fit."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime

from contests.scoreboard.stored import StoredTeam
from contests.standings.points import PASS_FAIL, Judged


class SeenResults:
    """A contest has many results, and nearly all have one of a few maxima. So each kind is kept once."""

    def __init__(self) -> None:
        self._first_at: dict[str, dict[Judged, dict[str, datetime]]] = defaultdict(dict)
        """By lane, kind and team: when the team first sent such a result."""

    def add(self, stored: StoredTeam) -> None:
        for lane, at, result in stored.results():
            teams = self._first_at[lane].setdefault(_kind_of(result), {})
            teams[stored.team.id] = min(at, teams.get(stored.team.id, at))

    def remove(self, stored: StoredTeam) -> None:
        for lane, kind in {(lane, _kind_of(result)) for lane, _, result in stored.results()}:
            teams = self._first_at[lane][kind]
            del teams[stored.team.id]
            if not teams:
                del self._first_at[lane][kind]

    def at(self, lane: str, *, before: datetime | None = None) -> Iterator[Judged]:
        """Yield a result of each kind among those that were sent before this moment."""
        for kind, teams in self._first_at[lane].items():
            if before is None or any(at < before for at in teams.values()):
                yield kind


def _kind_of(result: Judged) -> Judged:
    """A runner's score stays below its maximum, so it tells nothing more. Only beside a maximum of 1 it can."""
    if result.by_hand or result.score is None or result.max_score in (None, PASS_FAIL):
        return result
    return result._replace(score=0)
