"""Find points that no team can have, although they follow from the arithmetic of a document's version. Standard library only."""

import math
from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from contests.standings.compute import Scoring
from contests.standings.points import PASS_FAIL, TOLERANCE, add_points, format_points
from contests.standings.proved import Difference
from contests.standings.published import Document, problem_of, problems_in, table_of


def require_possible_points(document: Document) -> None:
    """Raise Difference for a cell above its problem's highest score, or one that counts subtasks which contradict their score."""
    if document["rules"]["scoring"] in (Scoring.ICPC, Scoring.POINTS_AND_TIME):
        return
    worth = _worth_of_problems(document)
    for row, problem, points in _cells(document["standings"]):
        most = worth.get(problem)
        if most is not None and points > most + TOLERANCE:
            raise Difference(f"impossible points: {row['name']} has {format_points(points)} of {format_points(most)} for problem {problem}")
    if document["version"] < 3 and document["rules"]["scoring"] == Scoring.SUBTASKS:
        _require_subtasks_that_add_up(document)


def _cells(standings: list[Any]) -> Iterator[tuple[Document, str, float]]:
    for row in standings:
        for problem, cell in row["problems"].items():
            yield row, problem, float(cell["score"])


def _worth_of_problems(document: Document) -> dict[str, float | None]:
    """Return the most that each problem gives; None if it has no highest score."""
    if document["version"] >= 3:
        return {problem.id: problem.worth for problem in problems_in(document) if problem.has_facts}
    # Older documents have no facts. So the highest maximum that any result names decides, which never blames an honest cell.
    results = defaultdict(list)
    for result in document["results"]:
        results[problem_of(result)].append(result)
    return {problem["id"]: _highest_named(results[problem["id"]], _pass_fail_points(document, problem)) for problem in document["problems"]}


def _highest_named(results: list[Document], pass_fail_points: float) -> float | None:
    reported = [result for result in results if not result.get("byHand")]
    if any(float(result.get("score") or 0) > 0 and not result["maxScore"] for result in reported):
        return None
    maxima = {float(result["maxScore"]) for result in reported if result.get("maxScore")}
    if maxima == {PASS_FAIL}:
        return pass_fail_points
    # The jury can have given points by a version that no runner has judged.
    by_hand = [float(result["maxScore"]) for result in results if result.get("byHand") and result["maxScore"]]
    return max([*(pass_fail_points if most == PASS_FAIL else most for most in maxima), *by_hand], default=None)


def _pass_fail_points(document: Document, problem: Document) -> float:
    return float(problem["points"]) if document["version"] > 1 else PASS_FAIL


def _require_subtasks_that_add_up(document: Document) -> None:
    """Compare the cells with those that follow when every report whose subtasks contradict its score counts as a whole."""
    results = [_as_a_whole(document, result) if _contradicts(document, result) else result for result in document["results"]]
    if results == document["results"]:
        return
    as_published = {(row["team"], problem): points for row, problem, points in _cells(table_of(document))}
    for row, problem, points in _cells(table_of({**document, "results": results})):
        published = as_published[row["team"], problem]
        if not math.isclose(published, points, abs_tol=TOLERANCE):
            raise Difference(
                f"impossible points: {row['name']} has {format_points(published)} for problem {problem}, "
                f"from subtasks that do not add up to their submission's score; the scores give {format_points(points)}"
            )


def _contradicts(document: Document, result: Document) -> bool:
    subtasks = document["subtasks"].get(result.get("job"))
    return bool(subtasks) and not math.isclose(add_points(subtasks), float(result["score"] or 0), abs_tol=TOLERANCE)


def _as_a_whole(document: Document, result: Document) -> Document:
    """Return a result in the one form that older versions add to no other: points by hand without subtasks."""
    score = float(result["score"] or 0)
    if float(result["maxScore"] or 0) == PASS_FAIL:
        [problem] = [problem for problem in document["problems"] if problem["id"] == problem_of(result)]
        score *= _pass_fail_points(document, problem)
    return {**result, "byHand": True, "subtasks": [], "score": repr(score)}
