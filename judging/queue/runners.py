"""approve, pause, resume, revoke, retag, forget: an operator decides what a runner may judge, and its jobs follow.

Said of a fleet, each also applies to its members. It locks the fleet's row first: a runner that joins waits for that row's lock.
"""

from collections.abc import Iterable
from uuid import UUID

from django.conf import settings
from django.db.models import Q

from config.shared.database import Clock
from judging.errors import FleetDecides, NotFound, RunnerNotRevoked, RunnerRevoked
from judging.models import Job
from judging.notify import Concerns, announce
from judging.queue.lock import lock_job
from judging.rules.states import Cause, JobState, RecordType
from judging.text import storable
from judging.transactions import one_read, one_transaction
from runners import registration
from runners.models import Loan, Runner, RunnerState, pools_of
from runners.registration import clean_tags, note_pools


def approve(runner: UUID) -> None:
    """Let a pending key judge. Raises NotFound, and RunnerRevoked: an approval never overtakes a revocation."""
    with one_transaction():
        if registration.approve(runner):
            return
        state = Runner.objects.filter(id=runner).values_list("state", flat=True).first()
        if state is None:
            raise NotFound
        if state == RunnerState.REVOKED:
            raise RunnerRevoked


def pause_runner(runner: UUID, *, reason: str, by: str = "system") -> None:
    """Give a runner no new jobs until it is resumed; it keeps what it holds. A paused one keeps its first time, reason and actor.

    Raises NotFound.
    """
    with one_transaction():
        concerned = _lock_with_members(runner)
        running = Runner.objects.filter(id__in=concerned, paused_at=None)
        running.update(paused_at=Clock(), paused_reason=storable(reason)[:500], paused_by=by)
        Runner.objects.filter(id=runner, fleet__isnull=False).update(paused_alone=True)
        # Its own waiting claims look again, and wait no longer for work that others must hear of.
        announce(*map(Concerns, concerned))


def resume_runner(runner: UUID) -> None:
    """Give a paused runner jobs again, and forget what it failed at before. Raises NotFound, FleetDecides."""
    with one_transaction():
        concerned = _lock_with_members(runner)
        if Runner.objects.filter(id=runner, fleet__paused_at__isnull=False).exists():
            raise FleetDecides("Its whole fleet is paused. Resume the fleet instead.")
        paused = Runner.objects.filter(id__in=concerned).exclude(paused_at=None)
        # A fleet's members that were paused alone keep their pause.
        paused = paused.filter(Q(id=runner) | Q(paused_alone=False))
        paused.update(paused_at=None, paused_reason="", paused_by="", paused_alone=False, resumed_at=Clock())
        announce(*map(Concerns, concerned))


def describe_machine(runner: UUID, *, machine: str) -> None:
    """Store a runner's new `machine`, which is compact JSON. Its next claim goes by that."""
    with one_transaction():
        if registration.describe(runner, machine):
            announce(Concerns(runner))


def _lock_with_members(runner: UUID) -> list[UUID]:
    """Lock a runner or a fleet. Return its id and those of its members. Raises NotFound."""
    if Runner.objects.select_for_update(no_key=True).filter(id=runner).first() is None:
        raise NotFound
    return [runner, *Runner.objects.filter(fleet=runner).values_list("id", flat=True)]


def revoke(runner: UUID, *, by: str, reason: str) -> list[UUID]:
    """End a key for ever; the jobs it holds go back at once, their deliveries counted. Which jobs went back.

    The key ends in a transaction of its own, before its jobs are taken: from that commit on no claim can
    hand it another. A crash in between leaves the jobs to the sweep, which takes back what a revoked runner holds.
    """
    concerned = end_key(runner, reason=reason)
    with one_read():
        held = list(Job.objects.filter(runner__in=concerned, state=JobState.RUNNING).values_list("id", "runner"))
    return [job for job, holder in held if _take_back(job, runner=holder, by=by)]


def end_key(runner: UUID, *, reason: str = "") -> list[UUID]:
    """Do the first step of `revoke`. Return the runner with its members."""
    with one_transaction():
        concerned = _lock_with_members(runner)
        registration.revoke(*concerned, reason=storable(reason))
        announce(*map(Concerns, concerned))
    return concerned


def _take_back(job: UUID, *, runner: UUID, by: str) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        # A report that was committed before stays: the first commit decides.
        if row.state is not JobState.RUNNING or row.runner != runner or row.outcome is not None:
            return False
        locked.move(job, RecordType.REQUEUED, actor=by, cause=Cause.REVOKED, token=str(row.token))
        locked.returned(job, actor=by)
        locked.write()
    return True


def retag(runner: UUID, *, tags: Iterable[str]) -> list[str]:
    """Give a runner other tags, from its next look on; the tags as kept. Raises NotFound, FleetDecides, TagsCount, TagsLength."""
    kept = clean_tags(tags, limits=settings.LIMITS)
    with one_transaction():
        concerned = _lock_with_members(runner)
        if Runner.objects.filter(id=runner, fleet__isnull=False).exists():
            raise FleetDecides
        Runner.objects.filter(id__in=concerned).update(tags=kept)
        # A loan ends when the runner leaves that pool, or has no pool of its own to go back to.
        loans = Loan.objects.filter(runner=runner)
        if lent := set(loans.values_list("pool", flat=True)):
            has_own_pool = not lent.issuperset(pools_of(kept))
            loans.exclude(pool__in=kept if has_own_pool else []).delete()
        note_pools(kept)
        announce(*map(Concerns, concerned))
    return kept


def forget(runner: UUID) -> None:
    """Remove a revoked key's row. Its history stays under its id. Raises NotFound, RunnerNotRevoked."""
    with one_transaction():
        _lock_with_members(runner)
        deleted, _ = Runner.objects.filter(id=runner, state=RunnerState.REVOKED).delete()
        if not deleted:
            raise RunnerNotRevoked
