"""Read the facts that points are computed from: of the version that judges a problem now, and of those that judged results."""

from collections.abc import Iterable, Mapping
from typing import NamedTuple
from uuid import UUID

from contests.models import Assignment
from contests.standings.points import Subtask, VersionPoints, as_configured
from judging.json_documents import read_object
from judging.models import Lane, VersionFacts, facts_of, present_versions


class PresentVersion(NamedTuple):
    """The version that judges a problem now, and the contest's configuration of the problem, which `facts` already follow."""

    id: str | None
    facts: VersionPoints | None
    config: Mapping[str, object]


def present_points(assignments: Iterable[Assignment]) -> dict[str, PresentVersion]:
    """Return the present version of each of these problems, by its lane."""
    assignments = list(assignments)
    versions = present_versions(assignments)
    lanes = Lane.objects.filter(id__in=[assignment.lane_id for assignment in assignments])
    configs = dict(lanes.values_list("id", "config"))
    found = {}
    for assignment in assignments:
        version = versions.get(assignment.id)
        version_id = str(version.id) if version else None
        config = read_object(configs.get(assignment.lane_id, ""))
        facts = facts_of(version)
        points = as_configured(_points(facts), config, version=str(facts.version_id)) if facts else None
        found[str(assignment.lane_id)] = PresentVersion(version_id, points, config)
    return found


def version_points(versions: Iterable[UUID | str]) -> dict[str, VersionPoints]:
    """Return the facts of those of these versions that have any, by the version's id."""
    found = VersionFacts.objects.filter(version__in=set(versions)).only("max_score", "subtasks")
    return {str(facts.version_id): _points(facts) for facts in found}


def _points(facts: VersionFacts) -> VersionPoints:
    subtasks = tuple(Subtask(subtask["id"], subtask["points"]) for subtask in facts.subtasks)
    return VersionPoints(facts.max_score, subtasks)
