"""A run on the runner channel, in the order of its life: it starts, its runner is heard, and it ends or falls silent."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import timedelta
from enum import Enum, StrEnum
from uuid import UUID

from django.conf import settings

from config.shared.database import Clock
from judging.errors import JobStateWrong, LeaseForeign, LeaseStale, NotFound, NotStarted
from judging.files import run_outputs
from judging.ledger.append import Fallback
from judging.models import Job, LeaseToken, LedgerRecord, Outcome, OutcomeKind, ProblemVersion
from judging.queue.channel.process_outcome import NO_RESULT, is_live, report_in
from judging.queue.fallback_leases import return_from_fallback
from judging.queue.lock import LockedThread, is_of_fallback, lock_job
from judging.queue.missing_files import set_aside_if_missing
from judging.queue.public_reasons import public_reason
from judging.queue.reap import cancel_over_limit, end_overdue
from judging.queue.renew import hear
from judging.queue.report import Report, report
from judging.queue.runners.locks import is_approved
from judging.rules.job import JobRow
from judging.rules.limits import head_of, overdue
from judging.rules.states import Cause, JobState, RecordType
from judging.rules.transitions import over_limit
from judging.text import cut, storable
from judging.transactions import one_read, one_transaction
from runners import channel_keys
from runners.keys import new_id

ENDED = frozenset({JobState.COMPLETED, JobState.FAILED})
"""Refusals that do not stop a run: it is over here, or its outcome may still count."""


class Answer(Enum):
    """The answer to a runner about its run."""

    ACK = "go on"
    CANCEL = "stop: the job is not yours any more"


def start(job: UUID, *, token: UUID) -> Answer:
    """The run itself begins. Said again it is a heartbeat."""
    return _hear(job, token, lambda locked, row: _begin(locked, row) if row.started_at is None else refresh(locked, row))


def beat(job: UUID, *, token: UUID) -> Answer:
    """The runner is there. Writes nothing while the stored deadline is far enough away, and then takes no lock."""
    return Answer.ACK if _is_fresh(job, token) else _hear(job, token, refresh)


def take_up(job: UUID, *, token: UUID) -> Answer:
    """The runner is there on another connection: the deadline moves at once, for the silence of the old one to mean nothing."""
    return _hear(job, token, extend)


@one_read()
def _is_fresh(job: UUID, token: UUID) -> bool:
    limits = settings.LIMITS
    held = Job.objects.filter(id=job, token=token, channel=True, outcome=None, heard=True, lease_until__gt=Clock() + limits.fresh_lease)
    row = held.annotate(now=Clock()).values("started_at", "timeout", "now").first()
    if row is None:
        return False
    return row["started_at"] is None or not over_limit(row["started_at"], row["now"], seconds=limits.hard_limit(row["timeout"]))


def _hear(job: UUID, token: UUID, note: Callable[[LockedThread, JobRow], object]) -> Answer:
    with one_transaction():
        try:
            locked = lock_job(job)
        except NotFound:
            return Answer.CANCEL
        row = locked.jobs[job]
        if row.token == token and row.channel and row.outcome is None:
            if end_overdue(locked, row, actor="system") is None:
                note(locked, row)
            locked.write()
        return answer_of(locked.jobs[job], token=token)


def answer_of(row: JobRow, *, token: UUID) -> Answer:
    """Return the answer for the runner that held the job under this token.

    A lease that was not claimed on the channel is unknown here: heartbeats neither keep it nor begin its run.
    """
    return Answer.ACK if (row.token == token and row.channel) or row.state in ENDED else Answer.CANCEL


def _begin(locked: LockedThread, row: JobRow) -> JobRow:
    lease = int(settings.LIMITS.channel_lease.total_seconds())
    return locked.move(row.id, RecordType.STARTED, actor=f"runner:{row.runner}", token=str(row.token), seconds=lease)


def refresh(locked: LockedThread, row: JobRow) -> JobRow:
    """Move the deadline out when it comes near, or only mark the delivery heard."""
    assert row.lease_until is not None
    near = row.lease_until - locked.at <= settings.LIMITS.fresh_lease
    return extend(locked, row) if near else hear(locked, row)


def extend(locked: LockedThread, row: JobRow) -> JobRow:
    """Move the deadline out to a whole lease from now. One who never says that the run began is not waited for longer
    than for a run; what has begun is bounded by its hard limit instead, which cancels."""
    assert row.lease_until is not None
    assert row.claimed_at is not None
    limits = settings.LIMITS
    limit = limits.hard_limit(row.timeout) if row.started_at is None else None
    until = locked.at + limits.channel_lease
    if limit is not None:
        until = min(until, row.claimed_at + timedelta(seconds=limit))
    if until <= row.lease_until:
        return hear(locked, row)
    seconds = int(limits.channel_lease.total_seconds())
    actor = f"runner:{row.runner}"
    return locked.move(row.id, RecordType.RENEWED, actor=actor, token=str(row.token), seconds=seconds, limit=limit)


ERROR_BYTES = 4096
"""The database keeps this much of a runner's error; the output document has all of it."""


@dataclass(frozen=True, slots=True)
class Word:
    """A terminal message about a job under its thread's lock, as its sender's delivery stands there."""

    locked: LockedThread
    row: JobRow
    token: UUID
    runner: UUID

    @property
    def problem(self) -> UUID:
        return ProblemVersion.objects.values_list("problem", flat=True).get(id=self.row.version)

    @property
    def in_hand(self) -> bool:
        """Return whether the sender holds the job on the channel, and has not delivered yet."""
        holds = self.row.token == self.token and self.row.runner == self.runner
        return holds and self.row.channel and self.row.outcome is None

    @property
    def lost(self) -> bool:
        """Return whether the job failed because contact with this very delivery was lost, and nothing has come since."""
        if self.row.lost != self.token or self.row.outcome is not None:
            return False
        return LeaseToken.objects.filter(token=self.token, runner=self.runner).exists()

    @property
    def waits_again(self) -> bool:
        """Return whether the job is the next of its thread because contact with this very delivery was lost."""
        head = head_of(self.locked.jobs.values())
        if self.row.reason != Cause.SILENT or not head.claimable or head.job != self.row.id:
            return False
        return LeaseToken.objects.filter(token=self.token, runner=self.runner, job=self.row.id, fence=self.row.fence).exists()


def _take_again(word: Word) -> Word:
    """Hand a job that waits again to the runner that contact was lost with: its run is over, and the outcome is there."""
    lost = LeaseToken.objects.get(token=word.token)
    row = word.locked.lease(
        word.row.id,
        runner=word.runner,
        granted=int(settings.LIMITS.channel_lease.total_seconds()),
        channel=True,
        fallback=Fallback(lost.fallback_fleet) if lost.is_fallback else None,
    )
    assert row.token is not None
    return Word(word.locked, row, row.token, word.runner)


def finish(job: UUID, *, runner: UUID, token: UUID | None, output: bytes, in_course: bool = False, key: bytes = b"") -> UUID | None:
    """Store the output of a complete run. Return the outcome to process now; None when it is dropped.

    A finished run counts although contact with its runner was lost, as long as no other runner was given the job.

    `token` is the delivery the sender's connection was given, None: the runner's last one of this job. `in_course` says
    that the run goes on on this connection: then it must have begun. `key` is the digest of that connection's key.
    Raises NotStarted, StorageUnavailable.
    """
    with _heard(job, runner, token, key) as said:
        if said is None:
            return None
        if said.in_hand and in_course and said.row.started_at is None:
            raise NotStarted
        actor = f"runner:{runner}"
        # Once an outcome has arrived, it ends the job. So a fallback's is read first.
        if is_of_fallback(said.token) and isinstance(reason := report_in(output, problem=said.problem), str):
            if said.in_hand:
                return_from_fallback(said.locked, said.row, actor=actor, reason=NO_RESULT + reason)
            return None
        word = _take_again(said) if said.waits_again else said
        if not (word.in_hand or (word.lost and is_live(word.row.submission))):
            return None
        outcome = _keep(word, OutcomeKind.COMPLETED, output)
        word.locked.move(job, RecordType.ARRIVED, actor=actor, token=str(word.token), outcome=str(outcome.id))
        return outcome.id


def fail(job: UUID, *, runner: UUID, token: UUID | None, output: bytes, error: str, key: bytes = b"") -> None:
    """The run failed: the job does, with the runner's reason. No other runner tries, unless this one is a fallback or a file is missing.

    When contact had been lost its words are kept, and an outcome may still come. Raises StorageUnavailable.
    """
    token = token or last_delivery(job, runner)
    if set_aside_if_missing(job, token=token, runner=runner):
        return
    with one_read():
        is_fallback = is_of_fallback(token)
    if is_fallback:
        # As over REST, which also keeps the error with the lease. One that has ended changes nothing.
        with suppress(NotFound, LeaseStale, LeaseForeign, JobStateWrong):
            report(job, Report(infrastructure_failure=True, failure_reason=error), token=token, runner=runner)
        return
    with _heard(job, runner, token, key) as word:
        if word is None:
            return
        if word.in_hand:
            _keep(word, OutcomeKind.FAILED, output, error)
            reason = public_reason(cut(storable(error), ERROR_BYTES), job=job, runner=runner) or "no reason given"
            word.locked.move(job, RecordType.FAILED, actor=f"runner:{runner}", token=str(word.token), reason=reason)
        elif word.lost and is_live(word.row.submission) and not Outcome.objects.filter(token=word.token).exists():
            _keep(word, OutcomeKind.FAILED, output, error)


def abandon(job: UUID, *, runner: UUID, token: UUID | None, key: bytes = b"") -> None:
    """The runner has stopped the run, told to or not: a job that it holds is cancelled, unless it is a fallback."""
    with _heard(job, runner, token, key) as word:
        if word is None or not word.in_hand:
            return
        actor, reason = f"runner:{runner}", "cancelled by the runner"
        if is_of_fallback(word.token):
            return_from_fallback(word.locked, word.row, actor=actor, reason=reason)
        else:
            word.locked.move(job, RecordType.CANCELLED, actor=actor, reason=reason)


@contextmanager
def _heard(job: UUID, runner: UUID, token: UUID | None, key: bytes) -> Iterator[Word | None]:
    """One transaction for a terminal message; None when the job was never this runner's or is gone, or it is late and its key has ended.

    The hard limit comes first: a run that is over it is not the runner's to end.
    """
    token = token or last_delivery(job, runner)
    if token is None:
        yield None
        return
    with one_transaction():
        try:
            locked = lock_job(job)
        except NotFound:
            yield None
            return
        if locked.jobs[job].token == token:
            end_overdue(locked, locked.jobs[job], actor="system")
        word = Word(locked, locked.jobs[job], token, runner)
        # Taking a runner's jobs back stops what it sends under a lease. A late result needs no lease.
        yield word if word.in_hand or _has_key(runner, key) else None
        locked.write()


def _has_key(runner: UUID, key: bytes) -> bool:
    return is_approved(runner) and (not key or channel_keys.is_in_force(key))


@one_read()
def last_delivery(job: UUID, runner: UUID) -> UUID | None:
    """The token under which this runner held the job last."""
    return LeaseToken.objects.filter(job=job, runner=runner).order_by("-fence").values_list("token", flat=True).first()


def _keep(word: Word, kind: OutcomeKind, output: bytes, error: str = "") -> Outcome:
    """The output where it is read from, and its row. Under the lock, so that what lies there is what was accepted."""
    problem = word.problem
    run_outputs.keep(problem, word.row.id, output)
    return Outcome.objects.create(
        id=new_id(),
        token=word.token,
        job=word.row.id,
        runner=word.runner,
        problem=problem,
        kind=kind,
        error=cut(storable(error), ERROR_BYTES),
        created_at=word.locked.at,
        processed_at=None if kind is OutcomeKind.COMPLETED else word.locked.at,
    )


class Silence(StrEnum):
    """The reason for closing a silent runner's connection: what happened to its job."""

    HEARTBEAT_TIMEOUT = "heartbeat_timeout"
    JOB_TIMEOUT_EXCEEDED = "job_timeout_exceeded"


def lose(job: UUID, *, token: UUID) -> Silence:
    """End a delivery whose runner was silent for the whole heartbeat timeout: over its limit the job is cancelled, else
    it goes back to the queue, or fails at its cap.

    Within the limit it does nothing when another connection has renewed the lease under this token: then the deadline is later than
    this silence allows.
    """
    with one_transaction():
        try:
            locked = lock_job(job)
        except NotFound:
            return Silence.HEARTBEAT_TIMEOUT
        row = locked.jobs[job]
        in_hand = row.token == token and row.channel and row.outcome is None
        if in_hand and overdue(row, locked.at, limits=settings.LIMITS):
            # Even if its lease lapsed first: the socket was open all the time, so the runner had no result to send.
            cancel_over_limit(locked, row, actor="system")
        elif in_hand and not _heard_elsewhere(locked, row):
            free = settings.LIMITS.free_refunds
            locked.end_lease(job, RecordType.REQUEUED, actor="system", cause=Cause.SILENT, free=free)
        locked.write()
        return Silence.JOB_TIMEOUT_EXCEEDED if _ended_by_limit(locked.jobs[job], token) else Silence.HEARTBEAT_TIMEOUT


def _ended_by_limit(row: JobRow, token: UUID) -> bool:
    """Return True if the hard limit ended this delivery. A sweep usually cancels the run before its socket times out."""
    last = LeaseToken.objects.filter(token=token, job=row.id, fence=row.fence)
    exceeded = LedgerRecord.objects.filter(job=row.id, type=RecordType.CANCELLED, data__limit__gt=0)
    return row.state is JobState.CANCELLED and last.exists() and exceeded.exists()


def _heard_elsewhere(locked: LockedThread, row: JobRow) -> bool:
    return row.lease_until is not None and row.lease_until - locked.at > settings.LIMITS.silent_lease
