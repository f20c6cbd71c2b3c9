"""End expired leases, and take back the jobs of revoked runners. `judging/startup.py` lists the reaper's other steps."""

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from uuid import UUID

import structlog
from django.conf import settings
from django.db import connection

from judging.models import Job, Lane, LeaseToken
from judging.periodic.step_runs import note_failure
from judging.periodic.swept import Swept
from judging.queue.fallback_leases import return_from_fallback
from judging.queue.lock import LockedThread, is_of_fallback, lock_free_jobs, write_all
from judging.queue.long_jobs import gives_way
from judging.rules.failures import OUT_OF_TIME, OVER_LIMIT
from judging.rules.job import JobRow
from judging.rules.limits import Overdue, overdue
from judging.rules.states import Cause, JobState, RecordType
from judging.transactions import one_read, one_transaction, require_database
from runners.models import Runner, RunnerState

log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class Ended:
    """A hold that a sweep ended: the row before, the state it is left in, and whether its runner was gone."""

    before: JobRow
    left: JobState
    orphaned: bool = False


TOGETHER = 10
"""A sweep locks this many threads at once: a runner's own call may have to wait until all of them are written."""
REST = 0.2
"""Its pause after each batch, as a multiple of the batch's time: ten thousand leases that expire together must not stop the claims."""
_LAPSED = """
SELECT id FROM judging_job
WHERE judge_lease_expired(state, outcome, lease_until, claimed_at, granted)
    OR state = 'running' AND outcome IS NULL
        AND started_at + make_interval(secs => timeout::double precision + %s + 1) <= judge_now()
ORDER BY lease_until
"""


EndLease = Callable[[LockedThread, UUID], Ended | None]


def expire_running(locked: LockedThread, *, actor: str) -> JobState | None:
    """End the lapsed lease of a held thread, if there is one; the state its job is left in, or None.

    Judged by the clock read after the lock: a renewal that came first has saved the lease.
    """
    for row in list(locked.jobs.values()):
        if row.state is not JobState.RUNNING or row.outcome is not None:
            continue
        if (ended := end_overdue(locked, row, actor=actor)) is not None:
            return ended.state
        if row.lease_until is not None and row.lease_until <= locked.at:
            return expire(locked, row, actor=actor).state
    return None


def expire(locked: LockedThread, row: JobRow, *, actor: str) -> JobRow:
    """End a lapsed lease; the row it leaves."""
    return locked.end_lease(row.id, RecordType.EXPIRED, actor=actor, free=settings.LIMITS.free_refunds)


def end_overdue(locked: LockedThread, row: JobRow, *, actor: str) -> JobRow | None:
    """End a held run that is over its hard limit: cancelled, or lost when contact was lost before; None when it is not."""
    match overdue(row, locked.at, limits=settings.LIMITS):
        case Overdue.LOST:
            return expire(locked, row, actor=actor)
        case Overdue.LIMIT:
            return cancel_over_limit(locked, row, actor=actor)
    return None


def cancel_over_limit(locked: LockedThread, row: JobRow, *, actor: str) -> JobRow:
    """Cancel a held run with its hard limit as the reason. One that gave way, or that a fallback holds, returns to the queue."""
    if _gave_way(row):
        # As when an operator returns it: that never fails the job.
        return locked.end_lease(row.id, RecordType.REQUEUED, actor=actor, cause=Cause.OPERATOR, reason=OUT_OF_TIME)
    limit = settings.LIMITS.hard_limit(row.timeout)
    reason = f"{OVER_LIMIT} of {limit} seconds"
    if is_of_fallback(row.token):
        return return_from_fallback(locked, row, actor=actor, reason=reason)
    return locked.move(row.id, RecordType.CANCELLED, actor=actor, reason=reason, limit=limit)


def _gave_way(row: JobRow) -> bool:
    """Return True if the holder has claimed another job during this one's first delivery."""
    if row.deliveries > 1 or not gives_way(Lane.objects.get(id=row.lane).problem_type, row.priority):
        return False
    return LeaseToken.objects.filter(runner=row.runner, claimed_at__gt=row.claimed_at).exists()


def end_expired_leases() -> Swept:
    return _end_in_batches(_find_lapsed(), _end_lapsed)


def take_back_orphans() -> Swept:
    return _end_in_batches(_find_orphans(), _take_back)


@one_read()
def _find_lapsed() -> list[UUID]:
    """Jobs past their deadline or their hard limit, longest wait first: a reaper that dies halfway must not starve the oldest."""
    with connection.cursor() as cursor:
        cursor.execute(_LAPSED, [settings.LIMITS.hard_limit(0)])
        return [row[0] for row in cursor.fetchall()]


@one_read()
def _find_orphans() -> list[UUID]:
    """Jobs whose runner is revoked or gone: what a revocation that died halfway left behind."""
    approved = Runner.objects.filter(state=RunnerState.APPROVED).values("id")
    return list(Job.objects.filter(state=JobState.RUNNING).exclude(runner__in=approved).values_list("id", flat=True))


def _end_in_batches(jobs: Sequence[UUID], end_lease: EndLease) -> Swept:
    """So many at a time, in one transaction; of a batch that fails each alone, so that a bad row keeps no other back.

    Raises StorageUnavailable when the database is gone: the next sweep goes on from what is left.
    """
    swept = Swept()
    for batch in batches(jobs):
        began = time.perf_counter()
        try:
            ended = _end_batch(batch, end_lease)
        except Exception:  # each item is tried by itself below, and logs its own failure
            require_database()
            for job in batch:
                _retry_alone(swept, job, end_lease)
        else:
            _count(swept, ended)
        time.sleep((time.perf_counter() - began) * REST)
    return swept


def batches(jobs: Sequence[UUID]) -> Iterator[Sequence[UUID]]:
    """The jobs in their order, TOGETHER at a time."""
    return (jobs[place : place + TOGETHER] for place in range(0, len(jobs), TOGETHER))


def _end_batch(jobs: Sequence[UUID], end_lease: EndLease) -> list[Ended]:
    """Expire the overdue leases among these, all of them or none."""
    with one_transaction():
        locked = lock_free_jobs(jobs)
        ended = [end for job, thread in locked if (end := end_lease(thread, job)) is not None]
        write_all([thread for _, thread in locked])
    return ended


def _count(swept: Swept, ended: Iterable[Ended]) -> None:
    """Count what is committed, and log it."""
    for one in ended:
        if one.orphaned:
            swept.orphaned += 1
            continue
        swept.lapsed += 1
        swept.given_up += one.left is JobState.FAILED
        swept.returned += one.left is JobState.QUEUED
        log.info("lease_expired", job=str(one.before.id), runner=str(one.before.runner), left=str(one.left))


def _retry_alone(swept: Swept, job: UUID, end_lease: EndLease) -> None:
    """A bad row is logged and left."""
    try:
        _count(swept, _end_batch([job], end_lease))
    except Exception as error:
        swept.bad += 1
        log.exception("sweep_failed", job=str(job))
        note_failure(error)


def _end_lapsed(locked: LockedThread, job: UUID) -> Ended | None:
    before = locked.jobs[job]
    state = expire_running(locked, actor="reaper")
    return None if state is None else Ended(before, state)


def _take_back(locked: LockedThread, job: UUID) -> Ended | None:
    row = locked.jobs[job]
    if row.runner is None or row.outcome is not None or Runner.objects.filter(id=row.runner, state=RunnerState.APPROVED).exists():
        return None
    returned = locked.end_lease(job, RecordType.REQUEUED, actor="reaper", cause=Cause.REVOKED)
    return Ended(row, returned.state, orphaned=True)
