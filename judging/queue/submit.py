"""Store a submission and open its first job, exactly once for each idempotency key.

Rejudges open their jobs through `open_job` too.
"""

import hashlib
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from django.db import IntegrityError
from django.db.models import F, QuerySet

from config.shared.atomic import after_commit
from config.shared.database import prepared_cursor
from config.shared.hooks import StartupHook
from config.shared.inserts import insert
from config.shared.prepared import Parameter, prepared
from judging.errors import KeyReused, SubmissionBusy
from judging.ledger.covered import SUBMISSION, TICKET
from judging.ledger.records import canonical
from judging.ledger.salts import new_salt
from judging.models import Hold, Lane, Submission, SubmissionFile, Thread, Ticket
from judging.models.present import present_version_id
from judging.queue.lock import OWN_THREAD, LockedThread, create_thread, lock_thread
from judging.queue.sending_limits import one_at_a_time, require_allowance
from judging.rules.job import JobRow
from judging.rules.limits import holding_up, priority_of, superseded_by_new
from judging.rules.states import OPEN, Priority, RecordType
from judging.transactions import one_transaction
from runners.keys import new_id

TOO_LATE = "It arrived after the end."
WAITED_FOR = "more urgent work waits for it"
HOLD_REVIEWS = StartupHook[Callable[[UUID], None]]()
"""Called with a held lane's id after a team has submitted to it.

Each may end the hold, and must not raise.
"""

_OPENING = """
SELECT v.id, l.priority, l.hold, p.max_deliveries, p.timeout_seconds,
    judge_place(%(behind)s::bigint, %(author)s, %(rivals)s), ({sent}), ({ticket})
FROM judging_lane l, judging_problemversion v JOIN judging_problem p ON p.id = v.problem_id
WHERE l.id = %(lane)s AND v.id = %(version)s
"""
_OPENING_FIRST = _OPENING.format(sent=SUBMISSION.one("%(submission)s"), ticket=TICKET.one("%(submission)s"))
_OPENING_AGAIN = _OPENING.format(sent="NULL", ticket="NULL")
_OPENINGS_AGAIN = """
SELECT v.id, l.priority, l.hold, p.max_deliveries, p.timeout_seconds,
    coalesce(wanted.place, judge_place(NULL, NULL, 0)), NULL, NULL
FROM unnest(%s::uuid[], %s::uuid[], %s::bigint[])
        WITH ORDINALITY wanted (lane, version, place, position)
    JOIN judging_lane l ON l.id = wanted.lane
    JOIN judging_problemversion v ON v.id = wanted.version
    JOIN judging_problem p ON p.id = v.problem_id
ORDER BY wanted.position
"""


class Opening(NamedTuple):
    """What a new job needs from the database, in the columns of `_OPENING`."""

    version: UUID
    lane_priority: int
    lane_hold: str
    max_deliveries: int
    timeout: int
    place: int
    sent: str | None
    ticket: str | None


def open_job(
    locked: LockedThread,
    submission: Submission,
    *,
    job: UUID,
    attempt: int,
    urgent: bool,
    actor: str,
    reason: str | None = None,
    priority: Priority | None = None,
    rivals: int = 0,
    lets_pass: int = 0,
) -> None:
    """Open a job in a locked thread. It replaces the waiting attempts at the same submission.

    `reason` and `priority` are an operator's, if any. `NewSubmission` explains `rivals` and
    `lets_pass`.
    """
    if attempt > submission.attempts:
        Submission.objects.filter(id=submission.id).update(attempts=attempt)
    version = submission.version_id if attempt == 1 else _version_of_now(submission.lane_id)
    replaced = superseded_by_new(locked.jobs.values(), submission=submission.id)
    for row in replaced:
        locked.move(row.id, RecordType.SUPERSEDED, actor=actor, by=str(job))
    opening = _read_opening(locked, submission, version, attempt=attempt, rivals=rivals)
    add_job(
        locked,
        submission,
        opening._replace(place=opening.place + lets_pass),
        job=job,
        attempt=attempt,
        urgent=urgent,
        actor=actor,
        reason=reason,
        priority=priority,
    )


def next_attempts(
    submissions: Sequence[Submission],
    *,
    places: Sequence[int] = (),
) -> list[Opening]:
    """Count a further attempt for each of these locked submissions, and read what its job needs.

    Without `places`, the jobs get the next ones of the queue, in this order. The caller must
    `add_job` for each.
    """
    ids = [submission.id for submission in submissions]
    Submission.objects.filter(id__in=ids).update(attempts=F("attempts") + 1)
    lanes = [submission.lane_id for submission in submissions]
    versions = versions_of_lanes(submissions)
    with prepared_cursor() as cursor:
        cursor.execute(_OPENINGS_AGAIN, [lanes, [versions[lane] for lane in lanes], list(places)])
        return [Opening(*row) for row in cursor.fetchall()]


def versions_of_lanes(submissions: Sequence[Submission]) -> dict[UUID, UUID]:
    """Return the present version of each lane of these submissions."""
    if not submissions:
        return {}
    lanes = Lane.objects.filter(id__in={submission.lane_id for submission in submissions})
    return dict(lanes.values_list("id", present_version_id()))


def add_job(
    locked: LockedThread,
    submission: Submission,
    opening: Opening,
    *,
    job: UUID,
    attempt: int,
    urgent: bool,
    actor: str,
    reason: str | None,
    priority: Priority | None,
) -> None:
    """Add a job to a locked thread, in memory. No other attempt at the submission may be waiting."""
    chosen = priority_of(urgent=urgent, attempt=attempt, first=Priority(opening.lane_priority), chosen=priority)
    data: dict[str, Any] = {
        "thread": str(locked.thread.id),
        "submission": str(submission.id),
        "lane": str(submission.lane_id),
        "version": str(opening.version),
        "attempt": attempt,
        "priority": int(chosen),
        "urgent": urgent,
        "cap": opening.max_deliveries,
        "timeout": opening.timeout,
        "place": opening.place,
        "reason": reason,
    }
    if attempt == 1:
        # The first record also covers the submission's own rows, so that an audit can check them.
        data["sent"] = json.loads(opening.sent or "null")
        data["ticket"] = json.loads(opening.ticket or "null")
    new = locked.move(job, RecordType.SUBMITTED, actor=actor, **data)
    pass_on_priority(locked, new)
    if opening.lane_hold == Hold.TRIAL and attempt == 1 and submission.author:
        for review in HOLD_REVIEWS:
            after_commit(partial(review, submission.lane_id))


def pass_on_priority(locked: LockedThread, job: JobRow) -> None:
    """Let the jobs that this one has to wait for inherit its priority."""
    for row in holding_up(job, locked.jobs.values()):
        locked.move(row.id, RecordType.PRIORITISED, actor="system", priority=job.priority, reason=WAITED_FOR)


def _read_opening(
    locked: LockedThread,
    submission: Submission,
    version: UUID,
    *,
    attempt: int,
    rivals: int,
) -> Opening:
    """Read the facts for a new job of a locked thread. It gets the next place."""
    open_places = [row.place for row in locked.jobs.values() if row.state in OPEN]
    values: dict[str, Any] = {
        "submission": submission.id,
        "lane": submission.lane_id,
        "author": submission.author,
        "version": version,
        "behind": max(open_places, default=None),
        "rivals": rivals,
    }
    with prepared_cursor() as cursor:
        cursor.execute(_OPENING_FIRST if attempt == 1 else _OPENING_AGAIN, values)
        return Opening(*cursor.fetchone())


def _version_of_now(lane: UUID) -> UUID:
    """Return the problem's version for a rejudge: the pinned one, or else the newest.

    Most rejudges are asked for because the tests were fixed.
    """
    [(version,)] = _present_version(lane)
    return version


@prepared
def _present_version(lane: Parameter) -> QuerySet[Lane, tuple[UUID]]:
    return Lane.objects.filter(id=lane).values_list(present_version_id())


@dataclass(frozen=True, slots=True)
class SourceFile:
    """One file of a submission: its role, the name its author gave it, and the stored content."""

    name: str
    file_name: str
    file: UUID
    sha256: str


@dataclass(frozen=True, slots=True)
class NewSubmission:
    """A submission to store. `author` is None for the jury's own programs."""

    lane: UUID
    version: UUID
    files: tuple[SourceFile, ...]
    organization: UUID | None = None
    author: UUID | None = None
    props: str = ""
    """Compact JSON, or empty."""
    props_as_sent: str | None = None
    """Given if `props` has a default filled in. The default can change before a request is repeated."""
    thread_key: str | None = None
    """Submissions with the same key are judged one at a time, and must share a lane.

    None: a thread of its own.
    """
    key: str | None = None
    """The idempotency key. A repeat with the same key and `scope` gets the first receipt."""
    scope: str = ""
    only_if_idle: bool = False
    """Refuse the submission if its thread has an open job."""
    at_most: int | None = None
    """The most submissions that the author may have in this lane, without deleted ones."""
    per_minute: int | None = None
    """The most submissions that the author may send in a minute."""
    urgent: bool = False
    rivals: int = 0
    """While an earlier submission of the author waits, this many others may pass this one."""
    arrived_at: datetime | None = None
    """When it was sent. None means now."""
    late: bool = False
    """A late submission is excluded. Until it is counted, it is judged after everything else."""
    lets_pass: int = 0
    """This many later jobs of the same priority go before it in any case."""
    id: UUID = field(default_factory=new_id)

    def content(self) -> str:
        """Return a digest of the request. The same key with another digest is refused."""
        document = {
            "thread": self.thread_key,
            "lane": str(self.lane),
            "version": str(self.version),
            "mode": [self.only_if_idle, self.urgent],
            "files": [[file.name, file.file_name, file.sha256] for file in self.files],
            "props": self.props if self.props_as_sent is None else self.props_as_sent,
        }
        return hashlib.sha256(canonical(document)).hexdigest()


@dataclass(frozen=True, slots=True)
class Receipt:
    """The answer to a submit. `existing` is True when an earlier request under the same key had stored it."""

    submission: UUID
    job: UUID
    existing: bool = False


def submit(new: NewSubmission, *, actor: str, admit: Callable[[], object] | None = None) -> Receipt:
    """Store a submission and open its first job.

    `admit` is called in the same transaction before anything is written, and can raise a refusal. A
    refused submission stores nothing.

    Raises KeyReused if the key was used for other content, and SubmissionBusy for `only_if_idle`.
    An author's limits raise SubmissionLimit or RateLimited.
    """

    def admitted() -> NewSubmission:
        if admit is not None:
            admit()
        return new

    return submit_described(admitted, actor=actor)


def submit_described(describe: Callable[[], NewSubmission], *, actor: str) -> Receipt:
    """Submit what `describe` returns.

    It is called inside the transaction, so it can lock and read first.
    """
    try:
        return _submit(describe, actor=actor)
    except IntegrityError as error:
        # A concurrent request with the same key committed first, and ours was rolled back.
        # The second try finds that request's receipt.
        if "ticket_key_once" not in str(error):
            raise
    return _submit(describe, actor=actor)


def _submit(describe: Callable[[], NewSubmission], *, actor: str) -> Receipt:
    with one_transaction():
        return submit_within(describe(), actor=actor)


def submit_within(new: NewSubmission, *, actor: str) -> Receipt:
    """Submit inside the caller's transaction. Outside this module, callers must not pass a key."""
    if new.at_most is not None or new.per_minute is not None:
        # Lock the author before looking up the key. A concurrent retry must find the first
        # request's receipt, not a limit that the first request has used up.
        one_at_a_time(new.author)
    known = _known(new)
    if known is not None:
        return known
    locked = _locked_thread(new)
    if new.thread_key is not None and (known := _known(new)) is not None:
        # The request that held a shared thread's lock may have used this very key. A thread of
        # one's own is never locked by others, so there the unique index on keys catches a
        # concurrent retry.
        return known
    return _open(locked, new, actor=actor)


def known_key(organization: UUID | None, scope: str, key: str) -> bool:
    """Return True if this idempotency key was used.

    Callers then skip checks that a repeat could fail.
    """
    return sent_before(organization, scope, key) is not None


def sent_before(organization: UUID | None, scope: str, key: str) -> tuple[UUID, UUID] | None:
    """Return the lane and problem version of the submission with this idempotency key, or None.

    A caller that chooses these itself must choose the same ones for a repeat.
    """
    return next(iter(_sent_with(organization, scope, key, has_organization=organization is not None)), None)


def _ticket(organization: Parameter | None, scope: Parameter, key: Parameter) -> QuerySet[Ticket]:
    return Ticket.objects.filter(organization=organization, scope=scope, key=key)


@prepared
def _sent_with(organization: Parameter, scope: Parameter, key: Parameter, *, has_organization: bool) -> QuerySet[Ticket, tuple[UUID, UUID]]:
    ticket = _ticket(organization if has_organization else None, scope, key)
    return ticket.values_list("submission__lane", "submission__version")


@prepared
def _locked_ticket(organization: Parameter, scope: Parameter, key: Parameter, *, has_organization: bool) -> QuerySet[Ticket]:
    ticket = _ticket(organization if has_organization else None, scope, key)
    # Locking a row is a write, so the commit waits for a synchronous standby. A repeat therefore
    # never confirms a submission that a failover could lose.
    return ticket.select_for_update(no_key=True)


def _known(new: NewSubmission) -> Receipt | None:
    """Return the receipt of an earlier request with this key, if any. Raises KeyReused."""
    if new.key is None:
        return None
    found = _locked_ticket(new.organization, new.scope, new.key, has_organization=new.organization is not None)
    if not found:
        return None
    [ticket] = found
    if ticket.content != new.content():
        raise KeyReused
    return Receipt(ticket.submission_id, ticket.job, existing=True)


def _locked_thread(new: NewSubmission) -> LockedThread:
    """Lock the submission's thread, and create the thread if it is new."""
    key = new.thread_key or f"{OWN_THREAD}{new.id}"
    fresh = Thread(organization=new.organization, key=key, lane_id=new.lane)
    if new.thread_key is None:
        return create_thread(fresh)
    Thread.objects.bulk_create([fresh], ignore_conflicts=True)
    found, lane = Thread.objects.values_list("id", "lane").get(organization=new.organization, key=key)
    assert lane == new.lane, "a thread's work is of one lane"
    return lock_thread(found)


def _open(locked: LockedThread, new: NewSubmission, *, actor: str) -> Receipt:
    if new.only_if_idle and any(row.state in OPEN for row in locked.jobs.values()):
        raise SubmissionBusy
    require_allowance(new.author, new.lane, at_most=new.at_most, per_minute=new.per_minute)
    job = new_id()
    submission = _store(locked, new, job=job)
    open_job(
        locked,
        submission,
        job=job,
        attempt=1,
        urgent=new.urgent,
        actor=actor,
        priority=Priority.JURY if new.late else None,
        rivals=new.rivals,
        lets_pass=new.lets_pass,
    )
    locked.write()
    return Receipt(submission.id, job)


def _store(locked: LockedThread, new: NewSubmission, *, job: UUID) -> Submission:
    """Store the submission, the list of its files, and the receipt for repeats with its key.

    Raises IntegrityError if a concurrent retry was first.
    """
    submission = Submission(
        id=new.id,
        thread_id=locked.thread.id,
        lane_id=new.lane,
        version_id=new.version,
        organization=new.organization,
        author=new.author,
        props=new.props,
        salt=new_salt(),
        attempts=1,
        created_at=min(new.arrived_at or locked.at, locked.at),
        late=new.late,
        excluded_at=locked.at if new.late else None,
        excluded_reason=TOO_LATE if new.late else "",
    )
    files = [
        SubmissionFile(submission_id=new.id, position=place, name=file.name, file_name=file.file_name, file_id=file.file)
        for place, file in enumerate(new.files)
    ]
    tickets = [] if new.key is None else [_new_ticket(locked, new, new.key, job=job)]
    insert([submission], files, tickets)
    return submission


def _new_ticket(locked: LockedThread, new: NewSubmission, key: str, *, job: UUID) -> Ticket:
    return Ticket(
        organization=new.organization,
        scope=new.scope,
        key=key,
        content=new.content(),
        submission_id=new.id,
        job=job,
        created_at=locked.at,
    )
