"""The locks of a sender. Sending and erasing go in the order of their arrival.

PostgreSQL grants a row's shared lock even while another transaction waits for the exclusive one,
so busy senders could keep an erasure out for ever. Both sides first queue for an advisory lock.
"""

from typing import Any
from uuid import UUID

from django.db.models import QuerySet

from config.shared.database import prepared_cursor
from config.shared.prepared import Parameter, prepared
from config.shared.turns import take_turn
from contests.errors import NotEnrolled, ProblemUnknown
from contests.models import Assignment, Participant
from judging.senders import HOLD_LANE, hold_lane

# The row locks come last, after the whole of FROM.
_HOLD = """
SELECT p.id FROM contests_participant p JOIN contests_activity a ON a.id = p.activity_id,
    pg_advisory_xact_lock_shared(hashtextextended(%s, 0)) AS turn_in_team,
    pg_advisory_xact_lock_shared(hashtextextended(%s, 0)) AS turn_in_contest
WHERE p.id = %s FOR KEY SHARE OF p, a
"""
# PostgreSQL runs the subquery of EXISTS only when it has a row of FROM, so the lane is held last.
# Otherwise a sender could deadlock with a change that has locked the contest and waits for the lane.
_HOLD_WITH_LANE = f"SELECT EXISTS ({HOLD_LANE}) FROM ({_HOLD}) place"


def hold_place(team: Participant, *, lane: UUID | None = None) -> None:
    """Keep a team and its contest from being erased, and the contest from becoming a shadow.

    With a `lane`, then do what `hold_lane` does. Raises NotEnrolled if the team was erased meanwhile.
    """
    place: list[Any] = [_subject(team.id), _subject(team.activity_id), team.id]
    with prepared_cursor() as cursor:
        if lane is None:
            cursor.execute(_HOLD, place)
        else:
            cursor.execute(_HOLD_WITH_LANE, [lane, *place])
        found = cursor.fetchone()
    if found is None:
        raise NotEnrolled


def hold_problem(assignment: Assignment) -> Assignment:
    """Keep a problem's version and times as they are, and return it with its contest as both are now.

    Raises ProblemUnknown if it was removed meanwhile.
    """
    hold_lane(assignment.lane_id)
    # A query of its own: one that waits for a lock does not see what was committed meanwhile.
    found = _with_contest(assignment.id)
    if not found:
        raise ProblemUnknown
    return found[0]


@prepared
def _with_contest(assignment: Parameter) -> QuerySet[Assignment]:
    return with_contest(assignment)


def with_contest(assignment: Parameter) -> QuerySet[Assignment]:
    """Return the query for a problem whose lane is held."""
    found = Assignment.objects.filter(id=assignment)
    return found.select_related("round__activity__options", "round__activity__shadow")


def lock_out_senders(team_or_contest: UUID) -> None:
    """Wait for the submissions and runs under way, and let new ones wait for this transaction."""
    take_turn(_subject(team_or_contest))


def _subject(team_or_contest: UUID) -> str:
    return f"sending {team_or_contest}"
