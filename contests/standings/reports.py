"""Prove the points of subtasks: by a problem's facts where they leave no choice, else by the runner's report. Standard library only."""

import json
import math
from collections.abc import Iterator, Mapping, Sequence

from contests.standings.comparisons import Comparison
from contests.standings.points import TOLERANCE, VersionPoints, add_points, identify_subtasks
from contests.standings.published import Document, facts_in, problem_of, subtasks_in
from judging.ledger.records import documents_digest
from judging.ledger.replay import Judgement


def needed_reports(document: Document) -> set[str]:
    """Return the jobs whose points of subtasks only their reports can prove. The server hands out no other reports."""
    facts = facts_in(document)
    needed = set()
    for result in document["results"]:
        points = document["subtasks"].get(result.get("job"))
        version = facts.get((problem_of(result), result.get("version", "")))
        if points is not None and not _is_only_split(points, float(result["score"] or 0), version):
            needed.add(result["job"])
    return needed


def _is_only_split(points: Sequence[float], score: float, facts: VersionPoints | None) -> bool:
    """Return True if a score cannot be split among the subtasks in another way than this."""
    if score == 0 and not any(points):
        return True
    if facts is None:
        return False
    bounds = [subtask.points for subtask in facts.subtasks if subtask.points != 0]
    if not bounds:
        # Such a result counts as a whole, whatever its report says.
        return True
    if not identify_subtasks(points, score, version="", facts=facts):
        return False
    if len(bounds) == 1:
        return True
    return None not in bounds and math.isclose(score, add_points(filter(None, bounds)), abs_tol=TOLERANCE)


def facts_of_subtasks(document: Document, judgement: Judgement, report: Mapping[str, str]) -> Iterator[Comparison]:
    """Yield a report beside the ledger's digest of it, and the published points of its subtasks beside its own."""
    yield "the digest of the report", documents_digest(**report), judgement.documents
    reported = subtasks_in(json.loads(report["props"] or "{}"))
    yield "the list of subtask points", document["subtasks"][str(judgement.job)], list(reported)
