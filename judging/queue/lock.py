"""Lock a thread, and change its jobs. Every change of a job goes through `LockedThread`.

A thread is a group of jobs that run one at a time, usually the attempts at one submission.
An operation uses it like this:

    with one_transaction():
        locked = lock_job(job)         # Lock the thread, then read the clock and the jobs.
        locked.move(job, kind, ...)    # Apply a rule of judging/rules/transitions.py, in memory.
        locked.write()                 # Store the changed jobs and their ledger records.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any
from uuid import UUID, uuid4

from django.db import connection

from config.shared.database import prepared_cursor
from config.shared.inserts import insertion
from judging.errors import JobStateWrong, LeaseForeign, LeaseStale, NotFound
from judging.ledger.append import Change, Fallback, Outcome, Route, Statement, ThreadRow, append, append_all
from judging.ledger.covered import SUBMISSION, TICKET
from judging.ledger.reasons import with_salted_reason
from judging.ledger.records import row_document
from judging.models import LeaseToken, LedgerReason, Thread
from judging.notify import Event, Judged, Work, announce
from judging.rules.job import Illegal, JobRow, Move, Scalar, column_of
from judging.rules.limits import displaced_on_return, head_of
from judging.rules.states import FINISHED, JobState, RecordType
from judging.rules.transitions import apply

OWN_THREAD = "submission:"
"""The key of a thread that is for one submission alone begins with this."""
_JOB = [column_of(name) for name in JobRow._fields]
_THREAD = ["id", "organization", "lane_id", "n", "tail", "last_at", "head", "claimable"]
_STATE = _JOB.index("state")

LOCK_COLUMNS = ", ".join(
    [
        "locked.at",
        *(f"locked.thread_{name}" for name in _THREAD),
        *(f"locked.job_{name}" for name in _JOB),
    ]
)
"""The columns of `lock.sql`, in the order that `locked_thread_from` expects."""
_LOCK = f"SELECT {LOCK_COLUMNS} FROM judge_lock(%s, %s, %s) locked"
_LOCK_EACH = f"""
SELECT {LOCK_COLUMNS}
FROM unnest(%s::uuid[]) WITH ORDINALITY each (job, place), LATERAL judge_lock(NULL, each.job, true) locked
ORDER BY each.place
"""
_LOCK_FREE = f"""
SELECT {LOCK_COLUMNS}
FROM unnest(%s::uuid[]) each (thread), LATERAL judge_lock(each.thread, NULL, true) locked
"""
_FINISHED_BEFORE = f"""
SELECT {", ".join(_JOB)} FROM judging_job
WHERE thread_id = %s AND finished_at < %s ORDER BY finished_at, id
"""
_JOBS_OF = f"""
SELECT {", ".join(_JOB)} FROM judging_job
WHERE thread_id = %s AND submission_id = ANY (%s) ORDER BY created_at, id
"""


@dataclass(slots=True)
class LockedThread:
    """A locked thread, with the changes that an operation has made and not yet written."""

    thread: ThreadRow
    at: datetime
    """The database's time after the lock was taken. It is never before the thread's last record."""
    jobs: dict[UUID, JobRow]
    """The thread's open jobs, and the job that `lock_job` was asked for."""
    changes: list[Change] = field(default_factory=list)
    also: list[Statement] = field(default_factory=list)
    reasons: list[LedgerReason] = field(default_factory=list)

    def move(self, job: UUID, kind: RecordType, *, actor: str, **data: Scalar | dict[str, Any]) -> JobRow:
        """Apply a move to a job, and return its new row. Raises Illegal if the rules forbid the move.

        `kind`, `actor` and `data` become the move's record in the ledger.
        """
        before = self.jobs.get(job)
        # The ledger stores a member of a StrEnum as a plain string.
        plain = {name: str(value) if isinstance(value, str) else value for name, value in data.items()}
        move = self._salted(self._next_move(kind, job, plain), actor=actor)
        after = apply(before, move)
        self.changes.append(Change(move, actor, before, after))
        self.jobs[job] = after
        return after

    def lease(self, job: UUID, *, runner: UUID, granted: int, channel: bool, fallback: Fallback | None, config: str) -> JobRow:
        """Lease a waiting job to a runner for `granted` seconds, under a new token."""
        row = self.move(
            job,
            RecordType.LEASED,
            actor=f"runner:{runner}",
            runner=str(runner),
            token=str(uuid4()),
            granted=granted,
            channel=channel,
        )
        self.changes[-1] = replace(self.changes[-1], fallback=fallback, config=config)
        return row

    def require_holder(self, job: UUID, *, token: UUID | None, runner: UUID) -> JobRow:
        """Return the job if this runner holds it under this token. Otherwise raise the protocol's refusal.

        `token` is None if the runner sent something that is not a token.
        A lease that is past its deadline is still valid, until the reaper or a claim ends it.
        """
        row = self.jobs.get(job)
        if row is None:
            raise NotFound
        if token is None or row.token != token:
            raise LeaseStale
        if row.runner != runner:
            raise LeaseForeign
        if row.state is not JobState.RUNNING or row.waiting_outcome is not None:
            raise JobStateWrong
        return row

    def end_lease(self, job: UUID, kind: RecordType, *, actor: str, **data: Scalar) -> JobRow:
        """End a lease that brought no verdict, and return the job's new row."""
        token = self.jobs[job].token
        if is_of_fallback(token):
            # This tells the rules not to count the lease as one of the job's tries.
            data["fallback"] = True
        row = self.move(job, kind, actor=actor, token=str(token), **data)
        # Only one urgent attempt at a submission may wait. If a newer one does, it replaces this one.
        newer = displaced_on_return(row, self.jobs.values())
        if newer is None:
            return row
        return self.move(job, RecordType.DISPLACED, actor=actor, by=str(newer.id))

    def record_removal(self, row: JobRow, *, actor: str) -> None:
        """Record that a finished job's row will be deleted. Raises Illegal for an open job."""
        if row.state not in FINISHED:
            raise Illegal("reclaimed while it was not finished")
        move = self._next_move(RecordType.RECLAIMED, row.id, {})
        self.changes.append(Change(move, actor, row, None))
        self.jobs.pop(row.id, None)

    def record_baseline(self, row: JobRow, *, actor: str) -> None:
        """Record the whole row of a job that is older than the ledger. Raises Illegal for an invalid row."""
        data = {
            **row_document(row),
            "sent": SUBMISSION.read(row.submission),
            "ticket": TICKET.read(row.submission),
        }
        move = self._next_move(RecordType.BASELINE, row.id, data)
        self.changes.append(Change(move, actor, row, apply(None, move)))

    def record_for_submission(self, submission: UUID, kind: RecordType, *, actor: str, **data: Any) -> None:
        """Record a change that the caller has made to a submission's row. No job changes."""
        move = self._salted(self._next_move(kind, submission, data), actor=actor)
        self.changes.append(Change(move, actor, None, None))

    def finished_before(self, moment: datetime) -> list[JobRow]:
        """Return the thread's jobs that finished before a moment, oldest first."""
        with connection.cursor() as cursor:
            cursor.execute(_FINISHED_BEFORE, [self.thread.id, moment])
            return [_job(row) for row in cursor.fetchall()]

    def jobs_of(self, submissions: Sequence[UUID]) -> list[JobRow]:
        """Return this thread's jobs for these submissions, oldest first."""
        with connection.cursor() as cursor:
            cursor.execute(_JOBS_OF, [self.thread.id, list(submissions)])
            return [_job(row) for row in cursor.fetchall()]

    def also_run(self, sql: str, values: Sequence[Any]) -> None:
        """Send another writing statement together with `write`, which saves a round trip."""
        self.also.append(Statement(sql, values))

    def write(self) -> None:
        """Store the changes. After the commit, announce finished jobs and newly claimable work."""
        if not self.changes:
            return
        LedgerReason.objects.bulk_create(self.reasons)
        route = append(self._outcome(), also=self.also)
        events = list(self._take_events())
        if route is not None:
            events.append(work_of(route))
        announce(*events)

    def _next_move(self, kind: RecordType, subject: UUID, data: Mapping[str, Any]) -> Move:
        number = self.thread.n + len(self.changes) + 1
        return Move(kind, subject, self.at, data, number)

    def _salted(self, move: Move, *, actor: str) -> Move:
        move, reason = with_salted_reason(move, actor=actor)
        if reason is not None:
            self.reasons.append(reason)
        return move

    def _outcome(self) -> Outcome:
        return Outcome(self.thread, self.changes, head_of(self.jobs.values()), self.at)

    def _take_events(self) -> set[Event]:
        """Clear the changes that were written, and return an event for each job that they finished."""
        rows = [change.after for change in self.changes if change.after]
        self.changes, self.also, self.reasons = [], [], []
        return {Judged(row.submission) for row in rows if row.state in FINISHED}


def lock_thread(thread: UUID) -> LockedThread:
    """Lock a thread. Raises NotFound if it does not exist."""
    locked = _lock(thread, None)
    if locked is None:
        raise NotFound
    return locked


def create_thread(thread: Thread) -> LockedThread:
    """Store a new thread. It is as good as locked, because no other transaction sees it yet."""
    sql, values = insertion([thread])
    with prepared_cursor() as cursor:
        cursor.execute(f"{sql} RETURNING judge_now(), {', '.join(_THREAD)}", values)
        at, *columns = cursor.fetchone()
    return LockedThread(ThreadRow(*columns), at, jobs={})


def lock_job(job: UUID) -> LockedThread:
    """Lock the thread of a job, which may be open or finished. Raises NotFound for an unknown job."""
    locked = _lock(None, job)
    if locked is None or job not in locked.jobs:
        raise NotFound
    return locked


def _lock(thread: UUID | None, job: UUID | None) -> LockedThread | None:
    with prepared_cursor() as cursor:
        cursor.execute(_LOCK, [thread, job, False])
        return locked_thread_from(cursor.fetchall())


def lock_free_jobs(jobs: Sequence[UUID]) -> list[tuple[UUID, LockedThread]]:
    """Lock the threads of these jobs, and return each job with its thread.

    Threads that are already locked are skipped, so two callers cannot deadlock. So are unknown jobs.
    """
    with prepared_cursor() as cursor:
        cursor.execute(_LOCK_EACH, [list(jobs)])
        rows = cursor.fetchall()
    by_job: dict[UUID, LockedThread] = {}
    for locked in _locked_threads_from(rows):
        by_job |= dict.fromkeys(locked.jobs, locked)
    return [(job, by_job[job]) for job in jobs if job in by_job]


def lock_free_threads(threads: Collection[UUID]) -> dict[UUID, LockedThread]:
    """Lock those of these threads that no other transaction has locked, and return them by id."""
    with prepared_cursor() as cursor:
        cursor.execute(_LOCK_FREE, [list(threads)])
        rows = cursor.fetchall()
    return {locked.thread.id: locked for locked in _locked_threads_from(rows)}


def _locked_threads_from(rows: Sequence[Sequence[Any]]) -> list[LockedThread]:
    rows_by_thread: dict[UUID, list[Sequence[Any]]] = {}
    for row in rows:
        rows_by_thread.setdefault(row[1], []).append(row)
    return list(filter(None, map(locked_thread_from, rows_by_thread.values())))


def write_all(threads: Sequence[LockedThread]) -> None:
    """Write the changes of several threads in one round trip. They must not have used `also_run`."""
    changed = [locked for locked in threads if locked.changes]
    if not changed:
        return
    LedgerReason.objects.bulk_create(reason for locked in changed for reason in locked.reasons)
    routes = append_all([locked._outcome() for locked in changed])
    events: set[Event] = {work_of(route) for route in routes}
    for locked in changed:
        events |= locked._take_events()
    announce(*events)


def locked_thread_from(rows: Sequence[Sequence[Any]]) -> LockedThread | None:
    """Build a LockedThread from rows that begin with LOCK_COLUMNS. Return None if nothing was locked."""
    if not rows or rows[0][0] is None:
        return None
    first_job_column = 1 + len(_THREAD)
    at, *thread = rows[0][:first_job_column]
    job_columns = [row[first_job_column : first_job_column + len(_JOB)] for row in rows]
    jobs = [_job(values) for values in job_columns if values[_STATE] is not None]
    return LockedThread(ThreadRow(*thread), at, {job.id: job for job in jobs})


def _job(values: Sequence[Any]) -> JobRow:
    """Build a row from values in the order of `_JOB`."""
    return JobRow._make([*values[:_STATE], JobState(values[_STATE]), *values[_STATE + 1 :]])


def is_of_fallback(token: UUID | None) -> bool:
    """Return True if the runner got this lease only because it serves the fallback of the job's pool."""
    return token is not None and LeaseToken.objects.filter(token=token, is_fallback=True).exists()


def work_of(route: Route) -> Work:
    """Return the event that wakes the runners for newly claimable work."""
    return Work(route.problem_type, route.external, route.pools, route.failed)
