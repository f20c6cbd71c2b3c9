"""renew and progress: the holder keeps its lease, and a forwarding runner names its outside id."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from django.conf import settings

from judging.errors import JobAdmitted, MalformedRequest
from judging.queue.lock import LockedThread
from judging.queue.refusals import lock_by_lease
from judging.rules.job import JobRow
from judging.rules.limits import granted_lease, promised_until
from judging.rules.states import RecordType
from judging.text import storable


@dataclass(frozen=True, slots=True)
class Lease:
    """The answer to a renewal. `until` is the deadline that the runner is told."""

    job: UUID
    token: UUID
    until: datetime


def renew(job: UUID, *, token: UUID | None, runner: UUID, lease_seconds: float | None = None) -> Lease:
    """Extend a held lease to now + the clamped length, or leave a later deadline as it is.

    Without a length: the one this delivery was granted. Raises what the gate raises.
    """
    with lock_by_lease(job, "renew", token=token, runner=runner) as locked:
        row = locked.require_holder(job, token=token, runner=runner)
        row = extend(locked, row, lease_seconds=lease_seconds)
        locked.write()
    assert row.token is not None
    return Lease(job, row.token, promised_until(row, limits=settings.LIMITS))


def extend(locked: LockedThread, row: JobRow, *, lease_seconds: float | None) -> JobRow:
    """Move the deadline of a gated job out, or only mark its delivery heard; no record when neither is news."""
    limits = settings.LIMITS
    granted = timedelta(seconds=row.granted or 0)
    length = granted_lease(lease_seconds, default=granted, limits=limits)
    if row.lease_until is None or row.claimed_at is None:
        return hear(locked, row)
    until = locked.at + length
    # On the channel a run is cancelled after its problem's time, which begins with the run. A runner that polls and answers keeps
    # its job: another would take as long. The dashboard names it.
    limit = limits.hard_limit(row.timeout) if row.channel else None
    if limit is not None:
        until = min(until, row.claimed_at + timedelta(seconds=limit))
    if until > row.lease_until:
        seconds, actor = int(length.total_seconds()), f"runner:{row.runner}"
        return locked.move(row.id, RecordType.RENEWED, actor=actor, token=str(row.token), seconds=seconds, limit=limit)
    return hear(locked, row)


def hear(locked: LockedThread, row: JobRow) -> JobRow:
    """Mark the delivery of a gated job heard, once: from then on losing it counts."""
    if row.heard:
        return row
    return locked.move(row.id, RecordType.HEARD, actor=f"runner:{row.runner}", token=str(row.token))


OUTSIDE_ID_LENGTH = 200


def progress(job: UUID, *, token: UUID | None, runner: UUID, outside_id: str | None = None) -> None:
    """As renew, by the lease this delivery was granted: more generous than the contract.

    With `outside_id` the job is admitted from here on: a later delivery is told that id and must resume it, not
    hand the work over again. Raises what the gate raises, MalformedRequest, and JobAdmitted when
    the job is admitted under another id already; the lease is extended all the same.
    """
    outside = None if outside_id is None else _outside(outside_id)
    admitted = True
    with lock_by_lease(job, "progress", token=token, runner=runner) as locked:
        row = extend(locked, locked.require_holder(job, token=token, runner=runner), lease_seconds=None)
        if outside is not None:
            admitted = _admit(locked, row, outside)
        locked.write()
    if not admitted:
        raise JobAdmitted


def _outside(text: str) -> str:
    outside = storable(text)
    if not outside.strip() or len(outside) > OUTSIDE_ID_LENGTH:
        raise MalformedRequest(errors={"outsideId": [f"1 to {OUTSIDE_ID_LENGTH} characters"]})
    return outside


def _admit(locked: LockedThread, row: JobRow, outside: str) -> bool:
    """Return whether the job is admitted under this id now: once and for all, or the work would be handed over twice."""
    if not row.admitted:
        locked.move(row.id, RecordType.ADMITTED, actor=f"runner:{row.runner}", token=str(row.token), outside=outside)
        return True
    return row.outside_id == outside
