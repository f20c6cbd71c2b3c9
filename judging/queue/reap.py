"""sweep: end what is over by the database's clock, such as expired leases. Servers sweep every few seconds, cron without them."""

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta
from uuid import UUID

import structlog
from django.conf import settings
from django.db import connection

from config.shared.database import Clock
from config.shared.registry import Every
from judging.errors import Refusal, StorageUnavailable
from judging.models import Delivery, Installation, Job, Lane, Thread
from judging.queue.batches import note_failure
from judging.queue.lock import LockedThread, lock_free_jobs, write_all
from judging.queue.long_jobs import gives_way
from judging.queue.maintenance import close_if_drained
from judging.queue.pause_failing import pause_failing
from judging.queue.periodic import run_periodic
from judging.queue.process_outcome import left_over, process
from judging.queue.run_rejudgings import work_off
from judging.queue.run_verifications import verify
from judging.rules.failures import OUT_OF_TIME, OVER_LIMIT
from judging.rules.job import JobRow
from judging.rules.limits import Overdue, overdue
from judging.rules.states import Cause, JobState, RecordType
from judging.text import many
from judging.transactions import one_read, one_transaction
from runners.models import Runner, RunnerState

_BATCH = 500


def rest_lanes() -> int:
    """Clear `active` on lanes with nothing claimable; how many.

    The lane is locked first and looked at again in a new statement: work that becomes claimable holds the
    lane FOR KEY SHARE until it commits, so it is either seen here, or sets `active` again after us.
    """
    with one_read():
        idle = list(Lane.objects.filter(active=True).exclude(threads__claimable=True).values_list("id", flat=True)[:_BATCH])
    rested = 0
    for lane in idle:
        with one_transaction():
            free = Lane.objects.select_for_update(skip_locked=True).filter(id=lane, active=True).first()
            if free and not Thread.objects.filter(lane=lane, claimable=True).exists():
                rested += Lane.objects.filter(id=lane, active=True).update(active=False)
    return rested


log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class Ended:
    """A hold that a sweep ended: the row before, the state it is left in, and whether its runner was gone."""

    before: JobRow
    left: JobState
    orphaned: bool = False


@dataclass(slots=True)
class Swept:
    """The work of one sweep, counted. `bad` counts rows that raised an error; they never stop the sweep."""

    returned: int = 0
    given_up: int = 0
    lapsed: int = 0
    orphaned: int = 0
    processed: int = 0
    repaired: int = 0
    rejudged: int = 0
    verified: int = 0
    paused: int = 0
    bad: int = 0

    def count(self, ended: Iterable[Ended]) -> None:
        """Count what is committed, and log it."""
        for one in ended:
            if one.orphaned:
                self.orphaned += 1
                continue
            self.lapsed += 1
            self.given_up += one.left is JobState.FAILED
            self.returned += one.left is JobState.QUEUED
            log.info("lease_expired", job=str(one.before.id), runner=str(one.before.runner), left=str(one.left))

    def __str__(self) -> str:
        """Return the counts that are not 0, for a terminal. Lanes that were marked idle change nothing for anybody."""
        counts = [
            (self.lapsed, "lease", "expired"),
            (self.returned, "job", "returned to the queue"),
            (self.given_up, "job", "given up"),
            (self.orphaned, "job", "taken from revoked runners"),
            (self.processed, "result", "of the channel read"),
            (self.rejudged, "attempt", "of rejudgings opened or ended"),
            (self.verified, "jury solution", "queued"),
            (self.paused, "failing runner", "paused"),
            (self.bad, "row", "failed"),
        ]
        return ", ".join(f"{many(count, thing)} {event}" for count, thing, event in counts if count)

    @property
    def summary(self) -> str:
        """Return what the operators' pages say of it: the counts that are not 0."""
        return str(self) or "nothing to do"


TOGETHER = 10
"""A sweep locks this many threads at once: a runner's own call may have to wait until all of them are written."""
REST = 0.2
"""Its pause after each batch, as a multiple of the batch's time: ten thousand leases that expire together must not stop the claims."""
_DUE = """
INSERT INTO judging_installation AS i (id, level, reason, external_judging, last_sweep_at, last_sweep)
VALUES (1, 'open', '', false, judge_now(), '')
ON CONFLICT (id) DO UPDATE SET last_sweep_at = EXCLUDED.last_sweep_at
WHERE i.last_sweep_at IS NULL OR i.last_sweep_at < EXCLUDED.last_sweep_at - %s::interval
RETURNING 1
"""
_LAPSED = """
SELECT id FROM judging_job WHERE state = 'running' AND outcome IS NULL
    AND (lease_until <= judge_now() AND claimed_at + make_interval(secs => granted) <= judge_now()
        OR started_at + make_interval(secs => timeout::double precision + %s + 1) <= judge_now())
ORDER BY lease_until
"""
"""An earlier release stored deadlines before the end of the granted lease, so both times must have passed."""


Act = Callable[[LockedThread, UUID], Ended | None]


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
    locked.move(row.id, RecordType.EXPIRED, actor=actor, token=str(row.token), free=settings.LIMITS.free_refunds)
    return locked.returned(row.id, actor=actor)


def end_overdue(locked: LockedThread, row: JobRow, *, actor: str) -> JobRow | None:
    """End a held run that is over its hard limit: cancelled, or lost when contact was lost before; None when it is not."""
    match overdue(row, locked.at, limits=settings.LIMITS):
        case Overdue.LOST:
            return expire(locked, row, actor=actor)
        case Overdue.LIMIT:
            return cancel_over_limit(locked, row, actor=actor)
    return None


def cancel_over_limit(locked: LockedThread, row: JobRow, *, actor: str) -> JobRow:
    """Cancel a held run with its hard limit as the reason. One that gave way returns to the queue."""
    if _gave_way(row):
        # As when an operator returns it: that never fails the job.
        locked.move(row.id, RecordType.REQUEUED, actor=actor, cause=Cause.OPERATOR, token=str(row.token), reason=OUT_OF_TIME)
        return locked.returned(row.id, actor=actor)
    limit = settings.LIMITS.hard_limit(row.timeout)
    reason = f"{OVER_LIMIT} of {limit} seconds"
    return locked.move(row.id, RecordType.CANCELLED, actor=actor, reason=reason, limit=limit)


def _gave_way(row: JobRow) -> bool:
    """Return True if the holder has claimed another job during this one's first delivery."""
    if row.deliveries > 1 or not gives_way(Lane.objects.get(id=row.lane).problem_type, row.priority):
        return False
    return Delivery.objects.filter(runner=row.runner, claimed_at__gt=row.claimed_at).exists()


def sweep() -> Swept:
    """One pass over everything the clock decides; any number may run at once. Raises StorageBusy, StorageUnavailable."""
    swept = Swept()
    _each(swept, _lapsed(), _end_lapsed)
    _each(swept, _orphans(), _take_back)
    swept.processed = sum(_process(outcome) for outcome in left_over())
    swept.repaired = rest_lanes()
    close_if_drained()
    swept.paused = pause_failing()
    swept.rejudged = work_off()
    swept.verified = verify()
    run_periodic(Every.SWEEP)
    _note(swept)
    return swept


def sweep_if_due(every: timedelta) -> Swept | None:
    """As sweep, unless some process swept less than `every` ago: then None (the ticker's form).

    A compare-and-set on the installation's row rather than an advisory lock, which a transaction pooler would leak.
    """
    with one_transaction(), connection.cursor() as cursor:
        cursor.execute(_DUE, [str(every)])
        due = cursor.fetchone() is not None
    return sweep() if due else None


@one_read()
def _lapsed() -> list[UUID]:
    """Jobs past their deadline or their hard limit, longest wait first: a reaper that dies halfway must not starve the oldest."""
    with connection.cursor() as cursor:
        cursor.execute(_LAPSED, [settings.LIMITS.hard_limit(0)])
        return [row[0] for row in cursor.fetchall()]


@one_read()
def _orphans() -> list[UUID]:
    """Jobs whose runner is revoked or gone: what a revocation that died halfway left behind."""
    approved = Runner.objects.filter(state=RunnerState.APPROVED).values("id")
    return list(Job.objects.filter(state=JobState.RUNNING).exclude(runner__in=approved).values_list("id", flat=True))


def _each(swept: Swept, jobs: Sequence[UUID], act: Act) -> None:
    """So many at a time, in one transaction; of a batch that fails each alone, so that a bad row keeps no other back.

    Raises StorageUnavailable when the database is gone: the next sweep goes on from what is left.
    """
    for batch in batches(jobs):
        began = time.perf_counter()
        try:
            ended = _together(batch, act)
        except Exception as failed:  # each item is tried by itself below, and logs its own failure
            if isinstance(failed, StorageUnavailable):
                _ask_for_nothing()
            for job in batch:
                _alone(swept, job, act)
        else:
            swept.count(ended)
        time.sleep((time.perf_counter() - began) * REST)


def _ask_for_nothing() -> None:
    """Ten thousand jobs are not to be tried one by one at a database that is away. Raises StorageUnavailable when it is."""
    with one_read(), connection.cursor() as cursor:
        cursor.execute("SELECT 1")


def batches(jobs: Sequence[UUID]) -> Iterator[Sequence[UUID]]:
    """The jobs in their order, TOGETHER at a time."""
    return (jobs[place : place + TOGETHER] for place in range(0, len(jobs), TOGETHER))


def _together(jobs: Sequence[UUID], act: Act) -> list[Ended]:
    """Expire the overdue leases among these, all of them or none."""
    with one_transaction():
        locked = lock_free_jobs(jobs)
        ended = [end for job, thread in locked if (end := act(thread, job)) is not None]
        write_all([thread for _, thread in locked])
    return ended


def _alone(swept: Swept, job: UUID, act: Act) -> None:
    """A bad row is logged and left."""
    try:
        swept.count(_together([job], act))
    except Refusal as refusal:
        swept.bad += 1
        log.warning("sweep_refused", job=str(job), code=refusal.code)
    except Exception:
        swept.bad += 1
        log.exception("sweep_failed", job=str(job))


def _process(outcome: UUID) -> bool:
    """Process what was stored and not processed; what cannot be is logged, and tried again by the next sweep."""
    try:
        return process(outcome)
    except Exception:
        log.exception("outcome_not_processed", outcome=str(outcome))
        note_failure("results of the channel")
        return False


def _end_lapsed(locked: LockedThread, job: UUID) -> Ended | None:
    before = locked.jobs[job]
    state = expire_running(locked, actor="reaper")
    return None if state is None else Ended(before, state)


def _take_back(locked: LockedThread, job: UUID) -> Ended | None:
    row = locked.jobs[job]
    if row.runner is None or row.outcome is not None or Runner.objects.filter(id=row.runner, state=RunnerState.APPROVED).exists():
        return None
    locked.move(job, RecordType.REQUEUED, actor="reaper", cause=Cause.REVOKED, token=str(row.token))
    return Ended(row, locked.returned(job, actor="reaper").state, orphaned=True)


def _note(swept: Swept) -> None:
    """Store when the reaper ran and what it did, for its page."""
    summary = swept.summary[:200]
    with one_transaction(), connection.cursor() as cursor:
        cursor.execute(
            "INSERT INTO judging_installation (id, level, reason, external_judging, last_sweep_at, last_sweep) "
            "VALUES (1, 'open', '', false, judge_now(), %s) ON CONFLICT (id) DO UPDATE "
            "SET last_sweep_at = EXCLUDED.last_sweep_at, last_sweep = EXCLUDED.last_sweep",
            [summary],
        )
        if str(swept):
            Installation.objects.update(last_work_at=Clock(), last_work=summary)


def note_reap_command() -> None:
    """Store that the `reap` command has just swept. By this the reaper's page tells whether cron works."""
    with one_transaction():
        Installation.objects.update(last_reap_command_at=Clock())
