"""Notice two machines that use one key, as after a virtual machine was cloned."""

from datetime import timedelta
from uuid import UUID

from config.shared.database import prepared_cursor

TRAVEL_S = 5
"""A process's last heartbeat may arrive so long after its successor has started."""
LONGEST_UPTIME_S = 86_400

# Prepared, because every runner sends four heartbeats a minute.
_NOTE_PROCESS = """
UPDATE runners_runner SET process_id = %(process)s, process_name = %(name)s, process_heard_at = judge_now(),
    shared_with = CASE WHEN process_heard_at > judge_now() - %(running_for)s::interval THEN process_name ELSE '' END
WHERE id = %(runner)s AND process_id <> %(process)s
"""
_MACHINE_DIGEST = "SELECT encode(sha256(convert_to(machine, 'UTF8')), 'hex') FROM runners_runner WHERE id = %s"


def note_process(runner: UUID, *, process_id: str, name: str, uptime_s: float, address: str | None) -> None:
    """Note the process that sent a heartbeat. Nothing is written while it is the same one.

    The key is shared if another process was heard while this one ran. After a restart, the other was heard only before that.
    """
    running_for = timedelta(seconds=max(min(uptime_s, LONGEST_UPTIME_S) - TRAVEL_S, 0))
    place = f"{name} at {address}" if address else name
    with prepared_cursor() as cursor:
        cursor.execute(_NOTE_PROCESS, {"runner": runner, "process": process_id, "name": place, "running_for": str(running_for)})


def has_machine(runner: UUID, digest: str) -> bool:
    """Return True if the stored `machine` has this SHA-256. Another process with the key may have replaced it."""
    with prepared_cursor() as cursor:
        cursor.execute(_MACHINE_DIGEST, [runner])
        return bool(cursor.fetchone() == (digest.lower(),))
