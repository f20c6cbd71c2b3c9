"""Locks for changing runners: one for all operators' changes, and those on the runners' own rows."""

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
# This is a second statement, so that it sees members that joined while we waited for the fleet.
_LOCK_MEMBERS = "SELECT id FROM runners_runner WHERE fleet_id = ANY (%(ids)s::uuid[]) ORDER BY id FOR NO KEY UPDATE"
# Revoking and replacing a key take FOR UPDATE. A stronger lock here would hold up the runner's other workers.
_STATE = "SELECT state FROM runners_runner WHERE id = %s FOR KEY SHARE"


@contextmanager
def runners_lock() -> Iterator[None]:
    """Provide a transaction in which no other operator changes a runner, a fleet or a pool.

    Each operation takes this lock itself. A caller takes it earlier only to read or check something
    first.
    """
    with joint_transaction():
        take_turn("change runners")
        yield


def lock_with_members(runners: Collection[UUID]) -> list[UUID]:
    """Lock runners and fleets with their members, and return all their ids. Raises NotFound.

    The caller must hold `runners_lock`.
    """
    named = {"ids": list(runners)}
    with connection.cursor() as cursor:
        cursor.execute(_LOCK_WITH_FLEETS, named)
        found = {str(runner) for (runner,) in cursor.fetchall()}
        if not found.issuperset(map(str, runners)):
            raise NotFound
        cursor.execute(_LOCK_MEMBERS, named)
        return [*runners, *(member for (member,) in cursor.fetchall())]


def is_approved(runner: UUID) -> bool:
    """Return True if a runner is approved.

    Its state and key then cannot change until this transaction ends.
    """
    with prepared_cursor() as cursor:
        cursor.execute(_STATE, [runner])
        return bool(cursor.fetchone() == (RunnerState.APPROVED,))
