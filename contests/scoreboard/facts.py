"""Read the facts that points are computed from: of the version that judges a problem now, and of those that judged results."""

from collections.abc import Iterable
from typing import NamedTuple
from uuid import UUID

from django.db.models import OuterRef, Subquery
from django.db.models.functions import Coalesce

from contests.models import Assignment
from contests.standings.points import Subtask, VersionPoints, overrides_points
from judging.json_documents import read_object
from judging.models import ProblemVersion, VersionFacts


class PresentVersion(NamedTuple):
    """The version that judges a problem now. Without `uses_facts` the contest has its own points, and no version's facts hold."""

    id: str | None
    facts: VersionPoints | None
    uses_facts: bool


def present_versions(lanes: Iterable[UUID | str]) -> dict[str, PresentVersion]:
    """Return the present version of each of these problems, by its lane."""
    newest = ProblemVersion.objects.filter(problem=OuterRef("problem")).values("id")[:1]
    assignments = Assignment.objects.filter(lane__in=lanes).annotate(present=Coalesce("version", Subquery(newest)))
    rows = list(assignments.values_list("lane", "lane__config", "present"))
    facts = facts_of(version for _, _, version in rows if version)
    found = {}
    for lane, config, version in rows:
        uses_facts = not overrides_points(read_object(config))
        version_id = str(version) if version else None
        found[str(lane)] = PresentVersion(version_id, facts.get(str(version)) if uses_facts else None, uses_facts)
    return found


def facts_of(versions: Iterable[UUID | str]) -> dict[str, VersionPoints]:
    """Return the facts of those of these versions that have any, by the version's id."""
    found = {}
    rows = VersionFacts.objects.filter(version__in=set(versions)).values_list("version", "max_score", "subtasks")
    for version, max_score, subtasks in rows:
        found[str(version)] = VersionPoints(max_score, tuple(Subtask(subtask["id"], subtask["points"]) for subtask in subtasks))
    return found
