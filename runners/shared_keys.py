"""Notice two machines that use one key, as after a virtual machine was cloned."""

from datetime import timedelta
from uuid import UUID

from django.db.models import Case, F, TextField, Value, When

from config.shared.database import Clock, prepared_cursor, recent
from runners.models import Runner

TRAVEL_S = 5
"""A process's last heartbeat may arrive so long after its successor has started."""
LONGEST_UPTIME_S = 86_400
_LAST_HEARD = "SELECT process_id, encode(sha256(convert_to(machine, 'UTF8')), 'hex') FROM runners_runner WHERE id = %s"


def last_heard(runner: UUID) -> tuple[str, str]:
    """Return the process of the last heartbeat, and the SHA-256 of the stored `machine`."""
    with prepared_cursor() as cursor:
        cursor.execute(_LAST_HEARD, [runner])
        return cursor.fetchone() or ("", "")


def note_process(runner: UUID, *, process_id: str, name: str, uptime_s: float, address: str | None) -> None:
    """Note the process that sent a heartbeat. Nothing is written while it is the same one.

    The key is shared if another process was heard while this one ran. After a restart, the other was heard only before that.
    """
    running_for = timedelta(seconds=max(min(uptime_s, LONGEST_UPTIME_S) - TRAVEL_S, 0))
    ran_beside = When(recent("process_heard_at", running_for), then=F("process_name"))
    Runner.objects.filter(id=runner).exclude(process_id=process_id).update(
        shared_with=Case(ran_beside, default=Value(""), output_field=TextField()),
        process_id=process_id,
        process_name=f"{name} at {address}" if address else name,
        process_heard_at=Clock(),
    )
