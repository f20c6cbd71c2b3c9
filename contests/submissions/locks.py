"""Keep sending and erasing apart, in the order of their arrival.

PostgreSQL grants a row's shared lock even while another transaction waits for the exclusive one,
so busy senders could keep an erasure out for ever. Both sides first queue for an advisory lock.
"""

from uuid import UUID

from django.db import connection

from config.shared.turns import take_turn
from contests.errors import NotEnrolled
from contests.models import Participant

# The row locks come last, after the whole of FROM.
_HOLD = """
SELECT p.id FROM contests_participant p JOIN contests_activity a ON a.id = p.activity_id,
    pg_advisory_xact_lock_shared(hashtextextended(%s, 0)) AS turn_in_team,
    pg_advisory_xact_lock_shared(hashtextextended(%s, 0)) AS turn_in_contest
WHERE p.id = %s FOR KEY SHARE OF p, a
"""


def hold_place(team: Participant) -> None:
    """Keep a team and its contest from being erased, and the contest from becoming a shadow.

    Raises NotEnrolled if the team was erased meanwhile.
    """
    with connection.cursor() as cursor:
        cursor.execute(_HOLD, [_subject(team.id), _subject(team.activity_id), team.id])
        found = cursor.fetchone()
    if found is None:
        raise NotEnrolled


def lock_out_senders(team_or_contest: UUID) -> None:
    """Wait for the submissions and runs under way, and let new ones wait for this transaction."""
    take_turn(_subject(team_or_contest))


def _subject(team_or_contest: UUID) -> str:
    return f"sending {team_or_contest}"
