"""claim: one runner takes one job, durably, before the answer is written."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum
from typing import Any
from uuid import UUID

from django.conf import settings

from config.shared.database import prepared_cursor
from judging.errors import NotFound, RunnerNotApproved
from judging.files.presence import is_known_away
from judging.notify import Fits
from judging.queue.lock import COLUMNS, LockedThread, lock_job, read
from judging.queue.reap import expire_running
from judging.rules.job import JobRow
from judging.rules.limits import granted_lease, promised_until
from judging.rules.states import Cause, JobState, RecordType
from judging.rules.transitions import row_of
from judging.transactions import one_statement, one_transaction
from runners.models import Runner

CLAIM = "SELECT * FROM judge_claim(%s, %s, %s, %s)"
"""Pick, lease, record, delivery and what travels with the job: one statement, which is its own transaction."""
CLAIM_URGENT = "SELECT * FROM judge_claim(%s, %s, %s, %s, %s::integer, %s::uuid[])"
TIDY = f"""
SELECT {COLUMNS}, p.answer FROM judge_claim(%s, NULL, false, %s, %s::integer, %s::uuid[]) p
LEFT JOIN LATERAL judge_lock(p.thread, NULL, false) h ON true
"""
_LOOKS = 16
"""Maximum attempts per claim. Each failed attempt first expires an overdue lease, or fails a job without deliveries."""


class Nothing(Enum):
    """Why a claim answers no job. A runner hears 204 for all of them."""

    WANT_OF_WORK = "nothing here for this runner: it may wait to be told"
    PASSED_BY = "there may be work, but other transactions held it: no announcement will follow, so the runner must ask again soon"
    PAUSED = "the runner is paused: no work is news to it, only that it is resumed"
    SHUT = "maintenance, or external judging is off: final for this call"
    HELD_BACK = "the runner has failed several times in a row, and leaves some work to others"

    @property
    def ends_unannounced(self) -> bool:
        """Return True if nothing will wake a waiting claim, so that it must look again by itself."""
        return self in {Nothing.PASSED_BY, Nothing.HELD_BACK}


_NOTHING = {
    "nothing": Nothing.WANT_OF_WORK,
    "passed": Nothing.PASSED_BY,
    "paused": Nothing.PAUSED,
    "shut": Nothing.SHUT,
    "held back": Nothing.HELD_BACK,
}


def waits_for(runner: Runner, answer: Nothing) -> Fits:
    """Return the work whose announcement wakes a runner that was answered this; a paused one hears only of itself."""
    types = frozenset() if answer is Nothing.PAUSED else frozenset(runner.problem_types)
    languages = None if runner.languages is None else tuple(runner.languages)
    abilities = (runner.is_ours, runner.lacks_sandbox, runner.room_mib, languages, tuple(runner.withdrawn), *(runner.features or ()))
    # A runner that is held back must not use up the wake of its equals.
    own = runner.id if answer is Nothing.HELD_BACK else None
    return Fits(types, runner.external, runner.pools, abilities=hash(own or abilities))


@dataclass(frozen=True, slots=True)
class Terms:
    """On what terms a job is handed out: for how many seconds, and whether its runner is on the channel.

    A runner that gives way takes no class after `last_class`, and none of the jobs in `passed_over`.
    """

    granted: int
    channel: bool
    last_class: int | None = None
    passed_over: tuple[UUID, ...] = ()


@dataclass(frozen=True, slots=True)
class ClaimedJob:
    """A claimed job: its row with the new lease, and the documents that go to the runner unchanged."""

    row: JobRow
    problem_type: str
    package: UUID | None
    package_sha256: str
    files: tuple[dict[str, object], ...]
    props: str
    version_props: str
    config: str

    @property
    def until(self) -> datetime:
        """Return the deadline that the runner is told."""
        return promised_until(self.row, limits=settings.LIMITS)

    @property
    def outside_id(self) -> str | None:
        """Under which outside id an earlier delivery handed this work over: to be resumed, not repeated."""
        return self.row.outside_id


def claim(runner: UUID, *, lease_seconds: float | None = None) -> ClaimedJob | Nothing:
    """Hand the oldest job this runner may judge to it, under a fresh lease of the clamped length.

    Everything is read at this moment: the runner's approval, types and tags, the lanes' pools, maintenance.
    Raises RunnerNotApproved when the runner is pending, revoked or gone.
    """
    limits = settings.LIMITS
    granted = granted_lease(lease_seconds, default=limits.lease, limits=limits)
    return claim_on(runner, Terms(int(granted.total_seconds()), channel=False))


def claim_on_channel(runner: UUID) -> ClaimedJob | Nothing:
    """As claim, for a runner on the channel: its lease lasts as long as heartbeats come.

    Raises RunnerNotApproved.
    """
    return claim_on(runner, Terms(int(settings.LIMITS.channel_lease.total_seconds()), channel=True))


def claim_on(runner: UUID, terms: Terms) -> ClaimedJob | Nothing:
    """Claim on these terms. Raises RunnerNotApproved."""
    # No runner could fetch a job's files, and some would use up its leases in a second.
    if is_known_away():
        return Nothing.PASSED_BY
    for _ in range(_LOOKS):
        answer = _look(runner, terms)
        if answer is not None:
            return answer
        _tidy(runner, terms)
    return Nothing.PASSED_BY


def _look(runner: UUID, terms: Terms) -> ClaimedJob | Nothing | None:
    """One look at the queue; None when something stands in the way that must be tidied first."""
    values: list[Any] = [runner, terms.granted, terms.channel, str(settings.LIMITS.connected_within)]
    with one_statement(), prepared_cursor() as cursor:
        if terms.last_class is None:
            cursor.execute(CLAIM, values)
        else:
            cursor.execute(CLAIM_URGENT, [*values, terms.last_class, list(terms.passed_over)])
        answer, _, *columns = cursor.fetchone()
    if answer == "unapproved":
        raise RunnerNotApproved
    return _handed(columns) if answer == "held" else _NOTHING.get(answer)


def _tidy(runner: UUID, terms: Terms) -> None:
    """End what a claim met on its way and may not take: a lapsed lease, or a head whose deliveries are used.

    By the reaper's own function, so that recovery does not wait for cron. What was in the way may be gone by now: the
    pick is made again, under the lock, and nothing is done to what may be taken.
    """
    with one_transaction(), prepared_cursor() as cursor:
        cursor.execute(TIDY, [runner, str(settings.LIMITS.connected_within), terms.last_class, list(terms.passed_over)])
        rows: Sequence[Sequence[Any]] = cursor.fetchall()
        locked, answer = read(rows), rows[0][-1]
        if locked is None:
            return
        if answer == "expired":
            expire_running(locked, actor="system")
        else:
            _give_up(locked)
        locked.write()


def _give_up(locked: LockedThread) -> None:
    """End the head of a locked thread when its deliveries are used."""
    head = locked.thread.head
    assert head is not None
    row = locked.jobs[head]
    if row.deliveries >= row.cap:
        locked.move(head, RecordType.REQUEUED, actor="system", cause=Cause.EXHAUSTED, reason=row.reason)


def _handed(columns: Sequence[Any]) -> ClaimedJob:
    """The leased job and what travels with it, out of judge_claim's columns."""
    leased, problem_type, package, package_sha256, files, props, version_props, config = columns
    return ClaimedJob(
        row=row_of(json.loads(leased)),
        problem_type=problem_type,
        package=package,
        package_sha256=package_sha256,
        files=tuple(json.loads(files)),
        props=props,
        version_props=version_props,
        config=config,
    )


def undo_delivery(job: UUID, *, token: UUID) -> None:
    """Take back a delivery whose answer never left, if it is still current and was never heard of.

    Does nothing otherwise: then another runner holds the job rightly.
    """
    with one_transaction():
        try:
            locked = lock_job(job)
        except NotFound:
            return
        row = locked.jobs[job]
        if row.state is not JobState.RUNNING or row.token != token or row.heard:
            return
        free = settings.LIMITS.free_refunds
        locked.end_lease(job, RecordType.REQUEUED, actor="system", cause=Cause.UNDONE, free=free)
        locked.write()
