"""Read what a contest's problems are worth, from the facts of their versions."""

from collections.abc import Iterable
from uuid import UUID

from contests.models import Assignment
from contests.standings.points import Problem, Subtask, VersionPoints, highest_score, overrides_points
from judging.json_documents import read_object
from judging.models import ProblemVersion, Result, VersionFacts


def version_points(facts: VersionFacts) -> VersionPoints:
    """Return the facts that points are computed from."""
    subtasks = tuple(Subtask(subtask["id"], subtask["points"]) for subtask in facts.subtasks)
    return VersionPoints(facts.max_score, subtasks)


def problems_of(assignments: Iterable[Assignment]) -> dict[UUID, Problem]:
    """Return what each problem is worth now, by the id of its lane."""
    found = {}
    for assignment in assignments:
        versions = ProblemVersion.objects.filter(problem=assignment.problem_id)
        facts = VersionFacts.objects.filter(version=assignment.version or versions.first()).first()
        present = None if facts is None or overrides_points(read_object(assignment.lane.config)) else version_points(facts)
        reported = Result.objects.filter(submission__lane=assignment.lane_id, score__isnull=False).values_list("max_score", flat=True)
        found[assignment.lane_id] = Problem(str(assignment.lane_id), assignment.points, highest_score(present, reported))
    return found
