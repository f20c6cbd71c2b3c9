"""Read the facts that points are computed from: of the version that judges a problem now, and of those that judged results."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models.expressions import RawSQL

from contests.models import Assignment
from contests.standings.points import Problem, Subtask, VersionPoints, as_configured, asks_to_scale
from contests.standings.without_facts import ProblemWithoutFacts, RecordedWorth
from judging.json_documents import read_object
from judging.models import Lane, ProblemVersion, VersionFacts, facts_of, present_versions

# A contest that changes a shared problem gets a copy with the same packages, and earlier jobs keep the versions of the original.
_ONE_POINT_VERSIONS = """
ARRAY(SELECT v.id::text FROM judging_factssupplement f JOIN judging_problemversion v ON v.id = f.facts_id
    JOIN judging_problemversion own ON own.package_id = v.package_id AND own.problem_id = judging_lane.problem_id
    WHERE f.is_one_point AND (v.id = own.id OR EXISTS (
        SELECT FROM judging_submission s JOIN judging_job j ON j.submission_id = s.id
        WHERE s.lane_id = judging_lane.id AND j.version_id = v.id)))
"""


class PresentVersion(NamedTuple):
    """The version that judges a problem now, and the contest's configuration of the problem, which `facts` already follow."""

    id: str | None
    facts: VersionPoints | None
    config: Mapping[str, object]
    one_point_versions: frozenset[str] = frozenset()
    own_judge_since: datetime | None = None
    recorded: RecordedWorth | None = None

    @property
    def is_scaled(self) -> bool:
        return asks_to_scale(self.config)

    def problem(self, assignment: Assignment) -> Problem:
        """Return the problem as the rule for points takes it, for a reader who sees no result."""
        lane, points, one_point = str(assignment.lane_id), assignment.points, self.one_point_versions
        problem: Problem
        if self.facts is None:
            problem = ProblemWithoutFacts(lane, points, one_point_versions=one_point, is_scaled=self.is_scaled, recorded=self.recorded)
        else:
            problem = Problem.of(lane, points, self.facts, one_point_versions=one_point)
        return replace(problem, own_judge_since=self.own_judge_since)


def present_points(
    assignments: Iterable[Assignment],
    versions: Mapping[UUID, ProblemVersion] | None = None,
) -> dict[str, PresentVersion]:
    """Return the present version of each of these problems, by its lane. A caller that has their `versions` saves a query."""
    assignments = list(assignments)
    if versions is None:
        versions = present_versions(assignments)
    lanes = Lane.objects.filter(id__in=[assignment.lane_id for assignment in assignments])
    lanes = lanes.annotate(one_point=RawSQL(_ONE_POINT_VERSIONS, ()))
    rows = lanes.values_list("id", "config", "one_point", "own_judge__since", *(f"earlier_worth__{name}" for name in RecordedWorth._fields))
    by_lane = {row[0]: row[1:] for row in rows}
    found = {}
    for assignment in assignments:
        version = versions.get(assignment.id)
        version_id = str(version.id) if version else None
        config_text, one_point, since, *worth = by_lane.get(assignment.lane_id, ("", (), None, None))
        recorded = RecordedWorth(*worth) if worth[0] else None
        config = read_object(config_text)
        points = None
        if facts := facts_of(version):
            own = _points(facts.max_score, facts.subtasks, is_one_point=version_id in one_point)
            points = as_configured(own, config, version=str(version_id))
        found[str(assignment.lane_id)] = PresentVersion(version_id, points, config, frozenset(one_point), since, recorded)
    return found


def version_points(versions: Iterable[UUID | str]) -> dict[str, VersionPoints]:
    """Return the facts of those of these versions that have any, by the version's id."""
    found = VersionFacts.objects.filter(version__in=set(versions))  # type: ignore[misc]
    rows = found.values_list("version", "max_score", "subtasks", "supplement__is_one_point")
    return {str(version): _points(most, subtasks, is_one_point=bool(one_point)) for version, most, subtasks, one_point in rows}


def _points(max_score: float | None, stored: Iterable[Mapping[str, Any]], *, is_one_point: bool) -> VersionPoints:
    subtasks = tuple(Subtask(subtask["id"], subtask["points"]) for subtask in stored)
    return VersionPoints(max_score, subtasks, is_one_point)
