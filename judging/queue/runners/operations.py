"""approve, pause, resume, revoke, retag, forget: an operator decides what a runner may judge, and its jobs follow.

Said of a fleet, each also applies to its members. Reports and claims wait for the rows that a verb has locked,
so it writes any number of runners with the same few statements.
"""

import json
from collections.abc import Collection, Iterable, Mapping
from uuid import UUID

from django.conf import settings
from django.db import connection
from django.db.models import Q, QuerySet

from config.shared.database import Clock
from judging.errors import FleetDecides, NotFound, RunnerNotRevoked, RunnerRevoked, StorageBusy, StorageUnavailable
from judging.models import Job
from judging.notify import Concerns, announce
from judging.queue.lock import lock_job
from judging.queue.runners.locks import lock_with_members, runners_lock
from judging.queue.runners.pool_history import RETAGGED, note_changes, note_in_pools
from judging.rules.states import Cause, JobState, RecordType
from judging.text import listed, storable
from judging.transactions import one_read, one_transaction
from runners import registration
from runners.models import Loan, Runner, RunnerState, pools_of
from runners.registration import clean_tags, note_pools

FLEET_IS_PAUSED = "Its whole fleet is paused. Resume the fleet instead."
JOBS_LEFT = "The key is revoked, but not all of its jobs went back to the queue yet. The reaper returns them."
# `bulk_update` would spend a millisecond of Python on each runner.
_RETAG = """
UPDATE runners_runner SET tags = ARRAY(SELECT jsonb_array_elements_text(%s::jsonb -> coalesce(fleet_id, id)::text))
WHERE id = ANY (%s::uuid[])
"""


def _named(runners: Collection[UUID]) -> QuerySet[Runner]:
    """Return what the pools' history needs of these runners."""
    return Runner.objects.filter(id__in=runners).only("name", "tags")


def approve(runner: UUID) -> None:
    """Let a pending key judge. Raises NotFound, and RunnerRevoked: an approval never overtakes a revocation."""
    with runners_lock():
        pending = list(_named([runner]).filter(state=RunnerState.PENDING))
        if registration.approve(runner):
            note_in_pools("approved", pending)
            return
        state = Runner.objects.filter(id=runner).values_list("state", flat=True).first()
        if state is None:
            raise NotFound
        if state == RunnerState.REVOKED:
            raise RunnerRevoked


def pause_runner(runner: UUID, *, reason: str, by: str = "system") -> None:
    """Do what `pause_runners` does, for one."""
    pause_runners([runner], reason=reason, by=by)


def pause_runners(runners: Collection[UUID], *, reason: str, by: str = "system") -> None:
    """Give runners no new jobs until they are resumed; they keep what they hold. Raises NotFound.

    A paused one keeps its first time, reason and actor.
    """
    with runners_lock():
        concerned = lock_with_members(runners)
        note_in_pools("paused", _named(runners).filter(paused_at=None), reason=reason)
        running = Runner.objects.filter(id__in=concerned, paused_at=None)
        running.update(paused_at=Clock(), paused_reason=storable(reason)[:500], paused_by=by)
        Runner.objects.filter(id__in=runners, fleet__isnull=False).update(paused_alone=True)
        # Their own waiting claims look again, and wait no longer for work that others must hear of.
        announce(*map(Concerns, concerned))


def resume_runner(runner: UUID) -> None:
    """Do what `resume_runners` does, for one."""
    resume_runners([runner])


def resume_runners(runners: Collection[UUID]) -> None:
    """Give paused runners jobs again, and forget what they failed at before. Raises NotFound, FleetDecides."""
    with runners_lock():
        concerned = lock_with_members(runners)
        in_paused_fleet = Runner.objects.filter(id__in=runners, fleet__paused_at__isnull=False)
        if in_paused_fleet.exclude(fleet__in=runners).exists():
            raise FleetDecides(FLEET_IS_PAUSED)
        note_in_pools("resumed", _named(runners).exclude(paused_at=None))
        paused = Runner.objects.filter(id__in=concerned).exclude(paused_at=None)
        # A fleet's members that were paused alone keep their pause.
        paused = paused.filter(Q(id__in=runners) | Q(paused_alone=False))
        paused.update(paused_at=None, paused_reason="", paused_by="", paused_alone=False, resumed_at=Clock())
        announce(*map(Concerns, concerned))


def describe_machine(runner: UUID, *, machine: str) -> None:
    """Store a runner's new `machine`, which is compact JSON. Its next claim goes by that."""
    with one_transaction():
        if registration.describe(runner, machine):
            announce(Concerns(runner))


def revoke(runner: UUID, *, by: str, reason: str) -> list[UUID]:
    """End a key for ever, and return the jobs that it held. They go back at once, their deliveries counted."""
    return take_back_revoked(end_keys([runner], reason=reason), by=by)


def end_keys(runners: Collection[UUID], *, reason: str = "") -> list[UUID]:
    """Do the first step of a revocation. Return the runners with their members. Raises NotFound.

    From its commit on they get no job, and no late result of theirs counts. Only then call `take_back_revoked`.
    """
    with runners_lock():
        concerned = lock_with_members(runners)
        note_in_pools("revoked", _named(runners).exclude(state=RunnerState.REVOKED), reason=reason)
        registration.revoke(*concerned, reason=storable(reason))
        announce(*map(Concerns, concerned))
    return concerned


def take_back_revoked(runners: Collection[UUID], *, by: str) -> list[UUID]:
    """Return the jobs of revoked runners to the queue, and list them. After a failure or a crash the sweep does that."""
    try:
        return take_back(Job.objects.filter(runner__in=runners), by=by, cause=Cause.REVOKED)
    except (StorageBusy, StorageUnavailable) as refusal:
        # Its usual sentence says that nothing was changed.
        raise type(refusal)(JOBS_LEFT) from refusal


def take_back(jobs: QuerySet[Job], *, by: str, cause: Cause) -> list[UUID]:
    """End the leases of those of these jobs that still lack a result, and return the jobs' ids."""
    with one_read():
        held = list(jobs.filter(state=JobState.RUNNING).values_list("id", "token"))
    return [job for job, token in held if _take_back(job, token=token, by=by, cause=cause)]


def _take_back(job: UUID, *, token: UUID | None, by: str, cause: Cause) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        # A report that was committed before stays: the first commit decides.
        if row.token != token or row.outcome is not None:
            return False
        locked.end_lease(job, RecordType.REQUEUED, actor=by, cause=cause)
        locked.write()
    return True


def retag(runner: UUID, *, tags: Iterable[str]) -> list[str]:
    """Do what `retag_runners` does, for one. Return its tags as they are kept."""
    return retag_runners({runner: tags})[runner]


def retag_runners(tags: Mapping[UUID, Iterable[str]]) -> dict[UUID, list[str]]:
    """Give each of these runners other tags, from its next claim on. Return the tags as they are kept.

    Raises NotFound, FleetDecides, TagsCount, TagsLength.
    """
    kept = {runner: clean_tags(wanted, limits=settings.LIMITS) for runner, wanted in tags.items()}
    by_text = {str(runner): its_tags for runner, its_tags in kept.items()}
    with runners_lock():
        concerned = lock_with_members(kept)
        if Runner.objects.filter(id__in=kept, fleet__isnull=False).exists():
            raise FleetDecides
        before = list(_named(kept))
        with connection.cursor() as cursor:
            cursor.execute(_RETAG, [json.dumps(by_text), concerned])
        _end_loans(kept)
        note_pools({tag for its_tags in kept.values() for tag in its_tags})
        _note_retags(before, by_text)
        announce(*map(Concerns, concerned))
    return kept


def _note_retags(runners: Iterable[Runner], tags: Mapping[str, list[str]]) -> None:
    """Note each move in the pools that the runner had, and in those that it has now."""
    changes = []
    for runner in runners:
        pools = set(pools_of(tags[str(runner.id)]))
        if pools != runner.pools:
            move = f" from {listed(sorted(runner.pools))} to {listed(sorted(pools))}"
            changes.append((runner, pools | runner.pools, move))
    note_changes(changes, verb=RETAGGED)


def _end_loans(tags: Mapping[UUID, list[str]]) -> None:
    """A loan ends when the runner leaves that pool, or has no pool of its own to go back to."""
    loans = list(Loan.objects.filter(runner__in=tags))
    lent = {(loan.runner_id, loan.pool) for loan in loans}
    ended = []
    for loan in loans:
        runner = loan.runner_id
        has_own_pool = any((runner, pool) not in lent for pool in pools_of(tags[runner]))
        if loan.pool not in tags[runner] or not has_own_pool:
            ended.append(loan.id)
    Loan.objects.filter(id__in=ended).delete()


def forget(runner: UUID) -> None:
    """Remove a revoked key's row. Its history stays under its id. Raises NotFound, RunnerNotRevoked."""
    with runners_lock():
        lock_with_members([runner])
        note_in_pools("forgot", _named([runner]).filter(state=RunnerState.REVOKED))
        deleted, _ = Runner.objects.filter(id=runner, state=RunnerState.REVOKED).delete()
        if not deleted:
            raise RunnerNotRevoked
