"""Write values as a published document has them. The server and the checker both use this."""

from datetime import datetime

from contests.standings.points import VersionPoints
from contests.standings.without_facts import RecordedWorth
from judging.text import instant


def worth_member(recorded: RecordedWorth) -> dict[str, object]:
    """Return a recorded worth as a document writes it."""
    return {
        "since": instant(recorded.since),
        "maxScore": score_text(recorded.max_score),
        "points": score_text(recorded.points),
        "ignoresScaling": recorded.ignores_scaling,
        "forAccepted": recorded.is_for_accepted,
    }


def version_member(points: VersionPoints) -> dict[str, object]:
    """Return a version's facts as a document writes them."""
    subtasks = [{"id": subtask.id, "points": score_text(subtask.points)} for subtask in points.subtasks]
    member: dict[str, object] = {"maxScore": score_text(points.max_score), "subtasks": subtasks}
    if points.is_one_point:
        member["onePoint"] = True
    return member


def score_text(number: str | float | None) -> str | None:
    """Return a number of the ledger as a document writes a score."""
    return None if number is None else repr(float(number))


def grade_member(points: str | float | None, max_score: str | float | None, measure: str, *, at: datetime) -> dict[str, object]:
    """Return a grade as a document writes it. Its note is never published."""
    member: dict[str, object] = {"points": score_text(points), "maxScore": score_text(max_score), "at": instant(at)}
    if measure:
        member["measure"] = measure
    return member
