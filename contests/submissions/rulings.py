"""Disqualify a team, set a verdict by hand, and take either back. Triggers write the ledger's records; no job or result changes."""

import math
from collections.abc import Sequence
from uuid import UUID

from config.shared.database import Clock
from config.shared.signing import signed
from contests.errors import RulingUnchanged
from contests.models import Activity, Assignment, Disqualification, ManualVerdict, Participant
from judging.errors import NotFound
from judging.models import Result, Submission
from judging.text import storable
from judging.transactions import one_transaction


def disqualify(team: UUID, *, by: str, reason: str) -> None:
    """Take a team out of every ranking. Raises NotFound, RulingUnchanged."""
    with signed(by), one_transaction():
        if not Participant.objects.select_for_update(no_key=True).filter(id=team).exists():
            raise NotFound
        if not Disqualification.objects.get_or_create(team_id=team, defaults={"by": by, "reason": storable(reason), "at": Clock()})[1]:
            raise RulingUnchanged("This team is already disqualified.")


def reinstate(team: UUID, *, by: str) -> None:
    """Rank a disqualified team again. Raises RulingUnchanged."""
    with signed(by), one_transaction():
        if not Disqualification.objects.filter(team=team).delete()[0]:
            raise RulingUnchanged("This team is not disqualified.")


def set_verdict(
    submission: UUID,
    *,
    verdict: str,
    points: Sequence[float],
    max_score: float | None,
    by: str,
    reason: str,
    version: UUID | None = None,
    measure: str = "",
) -> None:
    """Overrule every past and future judging of a submission. `points` is the total, or one number for each subtask of `version`.

    `max_score` is the maximum that the jury saw. Without a `measure`, the points keep their share of the problem's worth.
    Raises NotFound for a submission that is unknown, deleted or in no contest.
    """
    with signed(by), one_transaction():
        found = Submission.objects.select_for_update(no_key=True).filter(id=submission, deleted_at=None).order_by("id").first()
        task = Assignment.objects.filter(lane=found.lane_id).select_related("round").first() if found else None
        if task is None:
            raise NotFound
        ManualVerdict.objects.filter(submission=submission).delete()
        ManualVerdict.objects.create(
            activity_id=task.round.activity_id,
            submission_id=submission,
            verdict=verdict,
            score=math.fsum(points),
            max_score=max_score,
            measure=measure,
            subtasks=list(points) if len(points) > 1 else [],
            version_id=version,
            reason=storable(reason),
            by=by,
            at=Clock(),
        )


def restore_verdict(submission: UUID, *, by: str) -> None:
    """Let the runners' verdict count again. Raises RulingUnchanged."""
    with signed(by), one_transaction():
        if not ManualVerdict.objects.filter(submission=submission).delete()[0]:
            raise RulingUnchanged("This submission has no verdict that was set by hand.")


def note_versions_of_verdicts(contest: Activity) -> None:
    """Note whose subtasks the jury meant in older verdicts by hand: the dialog took them from the problem's newest report."""
    with one_transaction():
        older = ManualVerdict.objects.filter(activity=contest, version=None).exclude(subtasks=[])
        for verdict in older.select_related("submission"):
            reports = Result.objects.filter(submission__lane=verdict.submission.lane_id, created_at__lte=verdict.at).exclude(verdict="")
            version = reports.order_by("-created_at").values_list("job__version", flat=True).first()
            if version not in (None, verdict.submission.version_id):
                ManualVerdict.objects.filter(id=verdict.id).update(version=version)
