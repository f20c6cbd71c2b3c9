"""A thread under its lock: the only way to move a job.

Every verb opens one transaction, holds one thread, reads the clock after the lock, moves jobs by pure rules,
and writes once. What is read here cannot change until the transaction ends.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db import connection

from config.shared.database import prepared_cursor
from judging.errors import JobStateWrong, LeaseForeign, LeaseStale, NotFound
from judging.ledger.append import Change, Outcome, Route, Statement, ThreadRow, append, append_all
from judging.ledger.covered import SUBMISSION, TICKET
from judging.ledger.records import row_document
from judging.models import Delivery
from judging.notify import Event, Judged, Work, announce
from judging.rules.job import Illegal, JobRow, Move, Scalar, column_of
from judging.rules.limits import displaced_on_return, head_of
from judging.rules.states import FINISHED, JobState, RecordType
from judging.rules.transitions import apply

_JOB = [column_of(name) for name in JobRow._fields]
_THREAD = ["id", "organization", "lane_id", "n", "tail", "last_at", "head", "claimable"]
COLUMNS = ", ".join(["h.at", *(f"h.thread_{name}" for name in _THREAD), *(f"h.job_{name}" for name in _JOB)])
LOCK = f"SELECT {COLUMNS} FROM judge_lock(%s, %s, %s) h"
LOCK_EACH = f"""
SELECT {COLUMNS} FROM unnest(%s::uuid[]) WITH ORDINALITY each (job, place), LATERAL judge_lock(NULL, each.job, true) h ORDER BY each.place
"""
FINISHED_BEFORE = f"""
SELECT {", ".join(_JOB)} FROM judging_job WHERE thread_id = %s AND finished_at < %s ORDER BY finished_at, id
"""
JOBS_OF = f"""
SELECT {", ".join(_JOB)} FROM judging_job WHERE thread_id = %s AND submission_id = ANY (%s) ORDER BY created_at, id
"""
_STATE = _JOB.index("state")


@dataclass(slots=True)
class LockedThread:
    """One locked thread: its open jobs and the one asked for, and what the verb does to them.

    `at` is the database's clock after the lock, never before the thread's last record.
    """

    thread: ThreadRow
    at: datetime
    jobs: dict[UUID, JobRow]
    changes: list[Change] = field(default_factory=list)
    also: list[Statement] = field(default_factory=list)

    def move(self, job: UUID, kind: RecordType, *, actor: str, **data: Scalar | dict[str, Any]) -> JobRow:
        """Apply one move to one job. Raises judging.rules.transitions.Illegal when the rules refuse it."""
        before = self.jobs.get(job)
        plain: dict[str, Any] = {name: str(value) if isinstance(value, str) else value for name, value in data.items()}
        move = Move(kind, job, self.at, plain, self.thread.n + len(self.changes) + 1)
        after = apply(before, move)
        self.changes.append(Change(move, actor, before, after))
        self.jobs[job] = after
        return after

    def reclaim(self, row: JobRow, *, actor: str) -> None:
        """Record that a finished job's row is removed. Raises Illegal for an open one."""
        if row.state not in FINISHED:
            raise Illegal("reclaimed while it was not finished")
        move = Move(RecordType.RECLAIMED, row.id, self.at, {}, self.thread.n + len(self.changes) + 1)
        self.changes.append(Change(move, actor, row, None))
        self.jobs.pop(row.id, None)

    def stand(self, row: JobRow, *, actor: str) -> None:
        """Record a job that was there before the ledger, as it stands. Raises Illegal when it cannot stand so."""
        told: dict[str, Any] = {**row_document(row), "sent": SUBMISSION.read(row.submission), "ticket": TICKET.read(row.submission)}
        move = Move(RecordType.BASELINE, row.id, self.at, told, self.thread.n + len(self.changes) + 1)
        self.changes.append(Change(move, actor, row, apply(None, move)))

    def tell(self, submission: UUID, kind: RecordType, *, actor: str, **data: Any) -> None:
        """Record what happened to a submission and to none of its jobs. The caller has changed the submission's row."""
        move = Move(kind, submission, self.at, data, self.thread.n + len(self.changes) + 1)
        self.changes.append(Change(move, actor, None, None))

    def finished_before(self, moment: datetime) -> list[JobRow]:
        """The thread's jobs that finished before a moment, oldest first."""
        with connection.cursor() as cursor:
            cursor.execute(FINISHED_BEFORE, [self.thread.id, moment])
            return [_job(row) for row in cursor.fetchall()]

    def jobs_of(self, submissions: Sequence[UUID]) -> list[JobRow]:
        """The jobs of these submissions of the thread, oldest first."""
        with connection.cursor() as cursor:
            cursor.execute(JOBS_OF, [self.thread.id, list(submissions)])
            return [_job(row) for row in cursor.fetchall()]

    def end_lease(self, job: UUID, kind: RecordType, *, actor: str, **data: Scalar) -> JobRow:
        """End a lease that brought no verdict. That of a fallback is not counted, and its record says so.

        An urgent job that comes back gives way to a newer urgent attempt at the same submission that waits.
        """
        token = self.jobs[job].token
        if is_of_fallback(token):
            data["fallback"] = True
        row = self.move(job, kind, actor=actor, token=str(token), **data)
        heir = displaced_on_return(row, self.jobs.values())
        if heir is None:
            return row
        return self.move(job, RecordType.DISPLACED, actor=actor, by=str(heir.id))

    def also_run(self, sql: str, values: Sequence[Any]) -> None:
        """Have a writing statement of the verb's own run together with `write`, in its one round trip."""
        self.also.append(Statement(sql, values))

    def write(self) -> None:
        """Write what was moved, if anything; announce what finished, and work that became claimable."""
        if not self.changes:
            return
        route = append(self._outcome(), also=self.also)
        announce(*self._told(), *([work_of(route)] if route is not None else []))

    def _outcome(self) -> Outcome:
        return Outcome(self.thread, self.changes, head_of(self.jobs.values()), self.at)

    def _told(self) -> set[Event]:
        """Forget what is written now; whom it concerns."""
        # A sweep or a claim may have ended the job too: clients may wait for this submission.
        ends = (change.after for change in self.changes if change.after and change.after.state in FINISHED)
        told: set[Event] = {Judged(row.submission) for row in ends}
        self.changes, self.also = [], []
        return told

    def gate(self, job: UUID, *, token: UUID | None, runner: UUID) -> JobRow:
        """The one gate of a held job: exists, token current, owner, running, in this order.

        `token` is None when what came could not be a token: it matches nothing, least of all "no lease".
        A lease whose deadline has passed is still good until a sweep or a claim ends it.
        Raises NotFound, LeaseStale, LeaseForeign, JobStateWrong; the last one also when its outcome has arrived.
        """
        row = self.jobs.get(job)
        if row is None:
            raise NotFound
        if token is None or row.token != token:
            raise LeaseStale
        if row.runner != runner:
            raise LeaseForeign
        if row.state is not JobState.RUNNING or row.outcome is not None:
            raise JobStateWrong
        return row


def is_of_fallback(token: UUID | None) -> bool:
    """Return True if the runner got this lease only as a fallback."""
    return token is not None and Delivery.objects.filter(token=token, is_fallback=True).exists()


def work_of(route: Route) -> Work:
    """Return what waiting runners are told of work that became claimable."""
    return Work(route.problem_type, route.external, route.pools, route.failed)


def write_all(threads: Sequence[LockedThread]) -> None:
    """Write what was moved in several threads, in one round trip, and announce each thing once.

    Announcements and other additions belong to a single lock, and must be empty here.
    """
    moved = [locked for locked in threads if locked.changes]
    if not moved:
        return
    routes = append_all([locked._outcome() for locked in moved])
    announce(*{event for locked in moved for event in locked._told()}, *{work_of(route) for route in routes})


def read(rows: Sequence[Sequence[Any]]) -> LockedThread | None:
    """Make a lock from rows that start with COLUMNS; None for an unknown or skipped thread."""
    if not rows or rows[0][0] is None:
        return None
    at, *thread = rows[0][: 1 + len(_THREAD)]
    width = 1 + len(_THREAD)
    found = [row[width : width + len(_JOB)] for row in rows]
    jobs = [_job(values) for values in found if values[_STATE] is not None]
    return LockedThread(ThreadRow(*thread), at, {job.id: job for job in jobs})


def _job(values: Sequence[Any]) -> JobRow:
    """A row out of values in the order of `_JOB`."""
    return JobRow._make([*values[:_STATE], JobState(values[_STATE]), *values[_STATE + 1 :]])


def _lock(thread: UUID | None, job: UUID | None, *, skip_locked: bool) -> LockedThread | None:
    with prepared_cursor() as cursor:
        cursor.execute(LOCK, [thread, job, skip_locked])
        return read(cursor.fetchall())


def lock_thread(thread: UUID) -> LockedThread:
    """Lock a thread that exists. Raises NotFound when it does not."""
    locked = _lock(thread, None, skip_locked=False)
    if locked is None:
        raise NotFound
    return locked


def lock_job(job: UUID) -> LockedThread:
    """Lock the thread of a job; the job is among `jobs`, open or not. Raises NotFound for an unknown id."""
    locked = _lock(None, job, skip_locked=False)
    if locked is None or job not in locked.jobs:
        raise NotFound
    return locked


def lock_free_jobs(jobs: Sequence[UUID]) -> list[tuple[UUID, LockedThread]]:
    """Lock the threads of these jobs. Skip those that another transaction has locked, and jobs that no longer exist.

    Nothing is waited for, so two that hold many at once do not lock each other out.
    """
    with prepared_cursor() as cursor:
        cursor.execute(LOCK_EACH, [list(jobs)])
        rows = cursor.fetchall()
    threads: dict[UUID, list[Sequence[Any]]] = {}
    for row in rows:
        threads.setdefault(row[1], []).append(row)
    each = [locked for found in threads.values() if (locked := read(found)) is not None]
    by_job = {job: locked for locked in each for job in locked.jobs}
    return [(job, by_job[job]) for job in jobs if job in by_job]
