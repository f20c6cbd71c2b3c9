"""Give a grade by hand, and take it back. Triggers write the ledger's records, and `contests.standings.compute` has the rule."""

from uuid import UUID

from config.shared.database import Clock
from config.shared.signing import signed
from contests.errors import RulingUnchanged
from contests.models import ManualGrade, Participant
from judging.errors import NotFound
from judging.text import storable
from judging.transactions import one_transaction


def give_grade(
    team: UUID, assignment: UUID, *, points: float | None, max_score: float | None, note: str, by: str, measure: str = ""
) -> None:
    """Let these points count for a team's problem, or excuse it with None. `max_score` is the maximum that the teacher saw.

    Raises NotFound.
    """
    with signed(by), one_transaction():
        # Erasing locks the same row, so no note outlives its team.
        if not Participant.objects.select_for_update(no_key=True).filter(id=team).exists():
            raise NotFound
        stored = ManualGrade.objects.filter(team=team, assignment=assignment)
        # A new note alone keeps the grade's time, which published results and a freeze rest on.
        if stored.filter(points=points, max_score=max_score, measure=measure).update(note=storable(note), by=by):
            return
        values = {"points": points, "max_score": max_score, "measure": measure, "note": storable(note), "by": by, "at": Clock()}
        ManualGrade.objects.update_or_create(team_id=team, assignment_id=assignment, defaults=values)


def take_grade_back(team: UUID, assignment: UUID, *, by: str) -> None:
    """Let the team's submissions count again. Raises RulingUnchanged."""
    with signed(by), one_transaction():
        deleted, _ = ManualGrade.objects.filter(team=team, assignment=assignment).delete()
        if not deleted:
            raise RulingUnchanged("This cell has no grade by hand.")
