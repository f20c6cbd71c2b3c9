"""submit: a participant's work enters the queue, exactly once per idempotency key. `open_job` serves rejudges too."""

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.db import IntegrityError
from django.db.models import QuerySet

from config.shared.atomic import after_commit
from config.shared.database import prepared_cursor
from config.shared.hooks import StartupHook
from config.shared.prepared import Parameter, prepared
from judging.errors import KeyReused, SubmissionBusy
from judging.ledger.covered import SUBMISSION, TICKET
from judging.ledger.records import canonical
from judging.ledger.salts import new_salt
from judging.models import Hold, Lane, ProblemVersion, Submission, SubmissionFile, Thread, Ticket, present_versions
from judging.queue.lock import LockedThread, lock_thread
from judging.queue.sending_limits import one_at_a_time, require_allowance
from judging.rules.job import Scalar
from judging.rules.limits import holding_up, priority_of, superseded_by_new
from judging.rules.states import OPEN, Priority, RecordType
from judging.transactions import one_transaction
from runners.keys import new_id

TOO_LATE = "It arrived after the end."
WAITED_FOR = "more urgent work waits for it"
HOLD_REVIEWS = StartupHook[Callable[[UUID], None]]()
"""Each gets a new lane's id after a team has sent to it, and may end its hold. It raises nothing."""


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
    place: int | None = None,
) -> None:
    """Open a job on a held thread; attempts at the same submission that wait give way to it.

    `reason` is the operator's, None for a first judging; `priority` the class an operator chose, None: by the rule.
    `place` is its number in the queue, None: the next one.
    """
    if attempt > submission.attempts:
        Submission.objects.filter(id=submission.id).update(attempts=attempt)
    [lane] = _lane(submission.lane_id)
    version = submission.version_id if attempt == 1 else _version_of_now(lane)
    [(cap, timeout)] = _cap_and_timeout(version)
    replaced = superseded_by_new(locked.jobs.values(), submission=submission.id)
    for row in replaced:
        locked.move(row.id, RecordType.SUPERSEDED, actor=actor, by=str(job))
    chosen = priority_of(urgent=urgent, attempt=attempt, first=Priority(lane.priority), chosen=priority)
    ids = {"thread": locked.thread.id, "submission": submission.id, "lane": submission.lane_id, "version": version}
    numbers: dict[str, Scalar] = {"attempt": attempt, "priority": int(chosen), "urgent": urgent, "cap": cap, "timeout": timeout}
    numbers["place"] = _next_place(locked, submission, rivals=0) if place is None else place
    data = {name: str(id_) for name, id_ in ids.items()} | numbers | {"reason": reason}
    sent: dict[str, Any] = {"sent": SUBMISSION.read(submission.id), "ticket": TICKET.read(submission.id)} if attempt == 1 else {}
    new = locked.move(job, RecordType.SUBMITTED, actor=actor, **data, **sent)
    for row in holding_up(new, locked.jobs.values()):
        locked.move(row.id, RecordType.PRIORITISED, actor="system", priority=new.priority, reason=WAITED_FOR)
    if lane.hold == Hold.TRIAL and attempt == 1 and submission.author:
        for review in HOLD_REVIEWS:
            after_commit(partial(review, lane.id))


@prepared
def _lane(lane: Parameter) -> QuerySet[Lane]:
    return Lane.objects.filter(id=lane).only("priority", "hold", "version_id", "problem_id").order_by()


@prepared
def _cap_and_timeout(version: Parameter) -> QuerySet[ProblemVersion, tuple[int, int]]:
    found = ProblemVersion.objects.filter(id=version).order_by()
    return found.values_list("problem__max_deliveries", "problem__timeout_seconds")


def _next_place(locked: LockedThread, submission: Submission, *, rivals: int) -> int:
    """Return the number in the queue that a new job of a held thread gets."""
    behind = max((row.place for row in locked.jobs.values() if row.state in OPEN), default=None)
    with prepared_cursor() as cursor:
        cursor.execute("SELECT judge_place(%s, %s, %s)", [behind, submission.author, rivals])
        place: int = cursor.fetchone()[0]
    return place


def _version_of_now(lane: Lane) -> UUID:
    """Return what a rejudge judges by: the pinned version, else the newest. Mended data is why most rejudges are asked for."""
    return lane.version_id or present_versions([lane])[lane.id].id


@dataclass(frozen=True, slots=True)
class SourceFile:
    """One file of a submission: its role, the name its author gave it, and the stored content."""

    name: str
    file_name: str
    file: UUID
    sha256: str


@dataclass(frozen=True, slots=True)
class NewSubmission:
    """A new submission.

    `thread_key` is the grain's natural key within the lane, None for one thread a submission: all work of a thread is
    routed, and described to its runner, by its one lane.
    `scope` keeps idempotency keys of different authors apart. `props` is compact JSON or empty. `at_most` is how many
    submissions its author may have in this lane, deleted ones not counted, and `per_minute` how many the author may send in
    a minute; None: no limit.
    `rivals` is how many contestants compete: while an earlier submission of its author waits, this one lets so many others
    pass. 0: first come, first served. `arrived_at` is when it was sent, None: now. One that is `late` is excluded, and judged
    after everything else. `lets_pass` is how many later jobs of its class go before it in any case.
    """

    lane: UUID
    version: UUID
    files: tuple[SourceFile, ...]
    organization: UUID | None = None
    author: UUID | None = None
    props: str = ""
    props_as_sent: str | None = None
    """Given if `props` has a default filled in. The default can change before a request is repeated."""
    thread_key: str | None = None
    key: str | None = None
    scope: str = ""
    only_if_idle: bool = False
    at_most: int | None = None
    per_minute: int | None = None
    urgent: bool = False
    rivals: int = 0
    arrived_at: datetime | None = None
    late: bool = False
    lets_pass: int = 0
    id: UUID = field(default_factory=new_id)

    def content(self) -> str:
        """SHA-256 of what is asked: the same key with another content is refused."""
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
    """Open the first job of a submission. `admit` is called in the same transaction, before anything is written, and can refuse.

    Raises KeyReused when the key was used for something else, SubmissionBusy when only an idle thread
    would do, SubmissionLimit or RateLimited when the author has sent as many as allowed. All leave nothing behind.
    """

    def admitted() -> NewSubmission:
        if admit is not None:
            admit()
        return new

    return submit_described(admitted, actor=actor)


def submit_described(describe: Callable[[], NewSubmission], *, actor: str) -> Receipt:
    """As submit, for a caller that must lock and read before it knows the submission. `describe` is called in its transaction."""
    try:
        return _submit(describe, actor=actor)
    except IntegrityError as error:
        # Another call under the same key committed first, while this one waited for the key's place in the
        # index: nothing of this one is left, and now its ticket is there to be read.
        if "ticket_key_once" not in str(error):
            raise
    return _submit(describe, actor=actor)


def _submit(describe: Callable[[], NewSubmission], *, actor: str) -> Receipt:
    with one_transaction():
        return submit_within(describe(), actor=actor)


def submit_within(new: NewSubmission, *, actor: str) -> Receipt:
    """As submit, in the transaction of a verb that writes down in it that it has done so. Such a caller sends no key."""
    if new.at_most is not None or new.per_minute is not None:
        # Before the key is looked up: a repeat that waits here for the first request must find its receipt, not a used-up limit.
        one_at_a_time(new.author)
    known = _known(new)
    if known is not None:
        return known
    locked = lock_thread(_thread(new))
    if new.thread_key is not None and (known := _known(new)) is not None:
        # Who waited for a shared thread's lock may have waited for this very key. A thread of one's own is
        # never waited for: there the key's place in the index decides, and takes the thread back with it.
        return known
    return _open(locked, new, actor=actor)


def known_key(organization: UUID | None, scope: str, key: str) -> bool:
    """Return whether this idempotency key was used: callers then skip checks that would refuse it by now."""
    return sent_before(organization, scope, key) is not None


def sent_before(organization: UUID | None, scope: str, key: str) -> tuple[UUID, UUID] | None:
    """The lane and the problem version of what was sent under this idempotency key; None when nothing was.

    For callers that choose either themselves: a repeat did not ask for what they would choose now.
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
    # Locked, which is a write: so this answer too waits until a standby has what it repeats.
    return ticket.select_for_update(no_key=True)


def _known(new: NewSubmission) -> Receipt | None:
    """The receipt of an earlier request under this key, if any."""
    if new.key is None:
        return None
    found = _locked_ticket(new.organization, new.scope, new.key, has_organization=new.organization is not None)
    if not found:
        return None
    [ticket] = found
    if ticket.content != new.content():
        raise KeyReused
    return Receipt(ticket.submission_id, ticket.job, existing=True)


def _thread(new: NewSubmission) -> UUID:
    """The thread this work belongs to, made when it is the first of its key."""
    key = new.thread_key or f"submission:{new.id}"
    fresh = Thread(organization=new.organization, key=key, lane_id=new.lane)
    if new.thread_key is not None:
        Thread.objects.bulk_create([fresh], ignore_conflicts=True)
        found, lane = Thread.objects.values_list("id", "lane").get(organization=new.organization, key=key)
        assert lane == new.lane, "a thread's work is of one lane"
        return found
    fresh.save(force_insert=True)
    return fresh.id


def _open(locked: LockedThread, new: NewSubmission, *, actor: str) -> Receipt:
    if new.only_if_idle and any(row.state in OPEN for row in locked.jobs.values()):
        raise SubmissionBusy
    require_allowance(new.author, new.lane, at_most=new.at_most, per_minute=new.per_minute)
    job = new_id()
    submission = _store(locked, new)
    if new.key is not None:
        _keep_receipt(locked, new, new.key, job=job)
    last = Priority.JURY if new.late else None
    place = _next_place(locked, submission, rivals=new.rivals) + new.lets_pass
    open_job(locked, submission, job=job, attempt=1, urgent=new.urgent, actor=actor, priority=last, place=place)
    locked.write()
    return Receipt(submission.id, job)


def _store(locked: LockedThread, new: NewSubmission) -> Submission:
    """The submission and its files, in their order."""
    submission = Submission.objects.create(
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
    SubmissionFile.objects.bulk_create(
        SubmissionFile(submission=submission, position=place, name=file.name, file_name=file.file_name, file_id=file.file)
        for place, file in enumerate(new.files)
    )
    return submission


def _keep_receipt(locked: LockedThread, new: NewSubmission, key: str, *, job: UUID) -> None:
    """Return the receipt for a repeat under this key. Raises IntegrityError when a concurrent retry was first."""
    Ticket.objects.create(
        organization=new.organization,
        scope=new.scope,
        key=key,
        content=new.content(),
        submission_id=new.id,
        job=job,
        created_at=locked.at,
    )
