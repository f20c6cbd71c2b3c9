"""The locks on runners: the turn that operators' changes take, and the rows that runners' own calls lock too."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from uuid import UUID

from django.db import connection

from config.shared.database import prepared_cursor
from config.shared.turns import take_turn
from judging.errors import NotFound
from judging.transactions import joint_transaction
from runners.models import RunnerState

# Fleets come first, because a member that joins or leaves locks its fleet and then itself.
_LOCK_WITH_FLEETS = """
SELECT id FROM runners_runner
WHERE id = ANY (%(ids)s::uuid[] || ARRAY(SELECT fleet_id FROM runners_runner WHERE id = ANY (%(ids)s::uuid[])))
ORDER BY max_members IS NULL, id FOR NO KEY UPDATE
"""
# A statement of its own, so that it sees the members that joined while the fleet's lock was awaited.
_LOCK_MEMBERS = "SELECT id FROM runners_runner WHERE fleet_id = ANY (%(ids)s::uuid[]) ORDER BY id FOR NO KEY UPDATE"
# Revoking and replacing a key take FOR UPDATE. A stronger lock here would hold up the runner's other workers.
_STATE = "SELECT state FROM runners_runner WHERE id = %s FOR KEY SHARE"


@contextmanager
def runners_lock() -> Iterator[None]:
    """Provide a transaction in which no other operator changes a runner, a fleet or a pool.

    Every such verb takes this turn itself. A caller takes it earlier only to read or to try something first.
    """
    with joint_transaction():
        take_turn("change runners")
        yield


def lock_with_members(runners: Collection[UUID]) -> list[UUID]:
    """Lock runners and fleets, under `runners_lock`. Return their ids and those of their members. Raises NotFound."""
    named = {"ids": list(runners)}
    with connection.cursor() as cursor:
        cursor.execute(_LOCK_WITH_FLEETS, named)
        if not {str(runner) for (runner,) in cursor.fetchall()}.issuperset(map(str, runners)):
            raise NotFound
        cursor.execute(_LOCK_MEMBERS, named)
        return [*runners, *(member for (member,) in cursor.fetchall())]


def is_approved(runner: UUID) -> bool:
    """Return True if a runner is approved, and keep it so until this transaction ends. Its key stays too."""
    with prepared_cursor() as cursor:
        cursor.execute(_STATE, [runner])
        return bool(cursor.fetchone() == (RunnerState.APPROVED,))
