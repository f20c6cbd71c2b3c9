"""Extend a lease. A runner does that with `renew`, or as a part of `progress`."""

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
    """Extend a lease to `lease_seconds` from now. A deadline that is later already stays as it is.

    The default is the length that the claim was granted. Raises the refusals of `require_holder`.
    """
    with lock_by_lease(job, "renew", token=token, runner=runner) as locked:
        row = locked.require_holder(job, token=token, runner=runner)
        row = extend(locked, row, lease_seconds=lease_seconds)
        locked.write()
    assert row.token is not None
    return Lease(job, row.token, promised_until(row, limits=settings.LIMITS))


def extend(locked: LockedThread, row: JobRow, *, lease_seconds: float | None) -> JobRow:
    """Extend the lease of a locked job.

    If its deadline is later already, only mark the lease as heard.
    """
    limits = settings.LIMITS
    granted = timedelta(seconds=row.granted or 0)
    length = granted_lease(lease_seconds, default=granted, limits=limits)
    if row.lease_until is None or row.claimed_at is None:
        return hear(locked, row)
    until = locked.at + length
    # Only the channel has a hard limit. A runner over REST keeps its job for as long as it renews,
    # because another runner would take just as long. Health shows such jobs.
    limit = limits.hard_limit(row.timeout) if row.channel else None
    if limit is not None:
        until = min(until, row.claimed_at + timedelta(seconds=limit))
    if until > row.lease_until:
        seconds, actor = int(length.total_seconds()), f"runner:{row.runner}"
        return locked.move(row.id, RecordType.RENEWED, actor=actor, token=str(row.token), seconds=seconds, limit=limit)
    return hear(locked, row)


def hear(locked: LockedThread, row: JobRow) -> JobRow:
    """Note that the runner has responded under its lease.

    From then on, the lease counts as a try.
    """
    if row.heard:
        return row
    return locked.move(row.id, RecordType.HEARD, actor=f"runner:{row.runner}", token=str(row.token))


OUTSIDE_ID_LENGTH = 200


def progress(job: UUID, *, token: UUID | None, runner: UUID, outside_id: str | None = None) -> None:
    """Extend a lease by the length that its claim was granted, and note the job's id at an outside judge.

    A later runner is told that id, and must resume the job there instead of submitting it again.
    Raises the refusals of `require_holder`, and MalformedRequest. Raises JobAdmitted if the job has
    another outside id already, but extends the lease even then.
    """
    outside = None if outside_id is None else _outside(outside_id)
    admitted = True
    with lock_by_lease(job, "progress", token=token, runner=runner) as locked:
        row = locked.require_holder(job, token=token, runner=runner)
        row = extend(locked, row, lease_seconds=None)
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
    """Store the job's outside id if it has none. Return False if it has a different one."""
    if not row.admitted:
        locked.move(row.id, RecordType.ADMITTED, actor=f"runner:{row.runner}", token=str(row.token), outside=outside)
        return True
    return row.outside_id == outside
