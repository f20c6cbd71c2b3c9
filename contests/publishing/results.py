"""The results of an activity: for every submission the attempt that counts, and its verdict."""

from typing import Any
from uuid import UUID

from django.db.models import F

from contests.models import Activity, Assignment, Participant, SubmissionKind
from contests.standings.published_values import score_text
from judging.text import instant

Rows = list[dict[str, object]]


def results(activity: Activity) -> Rows:
    """Return a row for everything that participants sent and that was not withdrawn, in the order it was sent.

    Late submissions are left out, unless the jury lets them count.
    """
    names = dict(Participant.objects.filter(activity=activity).values_list("id", "name"))
    tasks = {task.id: task for task in Assignment.objects.filter(round__activity=activity).select_related("round")}
    found = activity.submissions.filter(kind__in=(SubmissionKind.COUNTING, SubmissionKind.NOT_COUNTED))
    found = found.defer("language", "subtasks", "result").annotate(subtasks_by_hand=F("manual_verdict__subtasks"))
    return [_row(sent, tasks[sent.assignment_id], names) for sent in found.order_by("created_at", "id")]


def _row(sent: Any, task: Assignment, names: dict[UUID, str]) -> dict[str, object]:
    """Return one submission with the verdict that counts. The subtasks of a runner's report stand beside the results."""
    row: dict[str, object] = {
        "submission": str(sent.id),
        "participant": str(sent.team_id),
        "name": names.get(sent.team_id),
        "round": task.round.position,
        "problem": task.slug,
        "sentAt": instant(sent.created_at),
        "counts": sent.kind == SubmissionKind.COUNTING,
        "late": sent.late,
        "state": "voided" if sent.voided else sent.state,
        "attempt": sent.attempt,
    }
    if sent.verdict is None:
        return row
    row["verdict"] = sent.verdict
    row["score"] = score_text(sent.score)
    row["maxScore"] = score_text(sent.max_score)
    row["version"] = str(sent.version_id)
    if sent.by_own_judge:
        row["ownJudge"] = True
    if sent.measure:
        row["measure"] = sent.measure
    if sent.by_hand:
        return row | {"state": "completed", "attempt": None, "byHand": True, "subtasks": sent.subtasks_by_hand}
    return row | {"job": str(sent.job_id)}
