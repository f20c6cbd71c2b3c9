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
from contests.scoreboard.board import POINTS
from contests.site.cells import clock
from contests.standings.awards import Kind, Medals
from contests.standings.compute import MINUTE, NO_TIME, Scoring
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


@lru_cache(maxsize=256)
def ranking_of(publication: UUID) -> Ranking:
    """Return the ranking in a publication's document. It never changes, so it is read once."""
    document = json.loads(Publication.objects.values_list("document", flat=True).get(id=publication))
    if "standings" not in document:
        return Ranking((), has_points=False, is_published=False)
    scoring = document.get("rules", {}).get("scoring")
    medals = medals_in(document) if "medals" in document else None
    return Ranking(tuple(_lines(document)), scoring in POINTS, has_points_and_time=scoring == Scoring.POINTS_AND_TIME, medals=medals)


def _lines(document: Document) -> Iterator[Line]:
    affiliations = {team["id"]: team.get("affiliation", "") for team in document.get("teams", ())}
    awards = _awards(document)
    for row in document["standings"]:
        team = row.get("team", "")
        last = max((_span(cell["at"]) for cell in row.get("problems", {}).values()), default=NO_TIME)
        result = row["solved"], float(row["score"]), _span(row.get("time")), last
        yield Line(row["place"], row["name"], *result, team, affiliations.get(team, ""), awards[team])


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
