"""Read the ranking and the awards of a publication, for pages and exports."""

import json
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from functools import lru_cache
from uuid import UUID

from django.utils.dateparse import parse_duration

from contests.models import Publication
from contests.models.options import ContestKind, kind_of
from contests.scoreboard.board import POINTS
from contests.site.cells import clock
from contests.standings.awards import MEDALS, Kind, Medals
from contests.standings.compute import MINUTE, NO_TIME, Scoring
from contests.standings.points import add_points
from contests.standings.published import Document, medals_in


@dataclass(frozen=True, slots=True)
class Line:
    """A team in a published ranking. `place` is None for a guest. `awards` holds the subjects of its awards by kind."""

    place: int | None
    name: str
    solved: int
    score: float
    time: timedelta
    last: timedelta
    team: str
    affiliation: str
    awards: dict[Kind, list[str]]
    day_totals: tuple[float, ...] = ()
    """For each of the ranking's `days`."""
    added_minutes: int = 0
    """The jury added these to its `time`."""

    @property
    def minutes(self) -> int:
        return self.time // MINUTE

    @property
    def clock(self) -> str:
        return clock(self.time)


@dataclass(frozen=True, slots=True)
class Ranking:
    """A published ranking, the winner first. `has_points`: points alone decide the places.

    `is_published` is False for results of the first release, which have verdicts and no ranking. Version 1 has no `medals`.
    """

    lines: tuple[Line, ...]
    has_points: bool
    is_published: bool = True
    has_points_and_time: bool = False
    medals: Medals | None = None
    days: tuple[str, ...] = ()
    """The positions of the parts that have problems, as the problems' ids spell them."""


@lru_cache(maxsize=256)
def ranking_of(publication: UUID) -> Ranking:
    """Return the ranking in a publication's document. It never changes, so it is read once."""
    document = json.loads(Publication.objects.values_list("document", flat=True).get(id=publication))
    if "standings" not in document:
        return Ranking((), has_points=False, is_published=False)
    scoring = document.get("rules", {}).get("scoring")
    medals = medals_in(document) if "medals" in document else None
    has_time = scoring == Scoring.POINTS_AND_TIME
    return Ranking(tuple(_lines(document)), scoring in POINTS, has_points_and_time=has_time, medals=medals, days=_days(document))


def day_titles(publication: Publication) -> list[str]:
    """Return the headings of an olympiad's day totals; none if it has only one day. The document knows only their positions."""
    ranking = ranking_of(publication.id)
    if len(ranking.days) <= 1 or not ranking.has_points or kind_of(publication.activity) != ContestKind.OLYMPIAD:
        return []
    titles = {str(part.position): part.title for part in publication.activity.rounds.all()}
    return [titles.get(position, position) for position in ranking.days]


def medals_of(publication: Publication) -> dict[str, str]:
    """Return "gold", "silver" or "bronze" by the id of each team that has a medal."""
    lines = ranking_of(publication.id).lines
    medals = {}
    for line in lines:
        for kind in MEDALS:
            if kind in line.awards:
                medals[line.team] = kind.removesuffix("-medal")
    return medals


def _days(document: Document) -> tuple[str, ...]:
    return tuple(dict.fromkeys(problem["id"].partition("/")[0] for problem in document.get("problems", ())))


def _total(cells: Document, day: str) -> float:
    return add_points(float(cell["score"]) for problem, cell in cells.items() if problem.startswith(f"{day}/"))


def _lines(document: Document) -> Iterator[Line]:
    affiliations = {team["id"]: team.get("affiliation", "") for team in document.get("teams", ())}
    added = {team["id"]: team.get("penaltyMinutes", 0) for team in document.get("teams", ())}
    awards, days = _awards(document), _days(document)
    for row in document["standings"]:
        team = row.get("team", "")
        last = max((_span(cell["at"]) for cell in row.get("problems", {}).values()), default=NO_TIME)
        result = row["solved"], float(row["score"]), _span(row.get("time")), last
        totals = tuple(_total(row.get("problems", {}), day) for day in days)
        yield Line(row["place"], row["name"], *result, team, affiliations.get(team, ""), awards[team], totals, added.get(team, 0))


def _awards(document: Document) -> dict[str, dict[Kind, list[str]]]:
    """Return each team's awards. A problem is called by its letter, unless several parts have that letter."""
    letters = [problem["id"].partition("/")[2] for problem in document.get("problems", ())]
    found: dict[str, dict[Kind, list[str]]] = defaultdict(dict)
    for award in document.get("awards", ()):
        kind, subject = Kind(award["kind"]), award["subject"]
        if kind is Kind.FIRST_TO_SOLVE and letters.count(letter := subject.partition("/")[2]) == 1:
            subject = letter
        for team in award["teams"]:
            found[team].setdefault(kind, []).append(subject)
    return found


def _span(text: str | None) -> timedelta:
    return parse_duration(text or "0") or NO_TIME
