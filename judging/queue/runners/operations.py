"""Let an operator approve, pause, resume, revoke, retag and forget runners.

An operation on a fleet also applies to its members. Claims and reports wait for the runners that an
operation has locked, so each operation uses the same few statements for any number of runners.
"""

import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from uuid import UUID

from django.conf import settings
from django.db import connection
from django.db.models import Q, QuerySet

from config.shared.atomic import after_commit
from config.shared.contests import contests
from config.shared.database import Clock
from judging.errors import (
    FleetDecides,
    NotFound,
    RunnerNotRevoked,
    RunnerRevoked,
    StorageBusy,
    StorageUnavailable,
)
from judging.models import Job
from judging.notify import Concerns, announce
from judging.queue.lock import lock_job
from judging.queue.runners.locks import lock_with_members, runners_lock
from judging.queue.runners.pool_history import RETAGGED, note_changes, note_in_pools
from judging.queue.runners.versions import choose_versions, follow_runner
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
    """Return these runners, with the columns that loans and the pools' history need."""
    return Runner.objects.filter(id__in=runners).only("name", "tags", "state")


def tags_once_approved(key: Runner) -> list[str]:
    """Return the tags that a pending key keeps. Only an operator can put it into a reserved pool."""
    barred = contests().reserved_pools().intersection(key.tags)
    if barred:
        barred -= set(key.loans.values_list("pool", flat=True))
    return [tag for tag in key.tags if tag not in barred]


def approve(runner: UUID) -> None:
    """Approve a pending runner. Raises NotFound, and RunnerRevoked if it was revoked meanwhile."""
    with runners_lock():
        pending = list(_named([runner]).filter(state=RunnerState.PENDING))
        for key in pending:
            tags = tags_once_approved(key)
            if tags != key.tags:
                key.tags = retag(runner, tags=tags)
        if registration.approve(runner):
            note_in_pools("approved", pending)
            follow_runner(runner)
            return
        state = Runner.objects.filter(id=runner).values_list("state", flat=True).first()
        if state is None:
            raise NotFound
        if state == RunnerState.REVOKED:
            raise RunnerRevoked


def pause_runner(runner: UUID, *, reason: str, by: str = "system") -> None:
    """Pause one runner. See `pause_runners`."""
    pause_runners([runner], reason=reason, by=by)


def pause_runners(runners: Collection[UUID], *, reason: str, by: str = "system") -> None:
    """Give runners no new jobs until they are resumed. They finish the jobs that they hold.

    A runner that is paused already keeps its first time and reason. Raises NotFound.
    """
    with runners_lock():
        concerned = lock_with_members(runners)
        note_in_pools("paused", _named(runners).filter(paused_at=None), reason=reason)
        running = Runner.objects.filter(id__in=concerned, paused_at=None)
        running.update(paused_at=Clock(), paused_reason=storable(reason)[:500], paused_by=by)
        Runner.objects.filter(id__in=runners, fleet__isnull=False).update(paused_alone=True)
        # Wake their waiting claims, so that these no longer use up announcements of new work.
        announce(*map(Concerns, concerned))


def resume_runner(runner: UUID) -> None:
    """Resume one runner. See `resume_runners`."""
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
    """Store a runner's new description of its machine, which is compact JSON.

    Its next claim uses that.
    """
    with one_transaction():
        if registration.describe(runner, machine):
            announce(Concerns(runner))
            follow_runner(runner)


def revoke(runner: UUID, *, by: str, reason: str) -> list[UUID]:
    """Revoke a runner's key for ever. Requeue the jobs that it held, and return their ids."""
    return take_back_revoked(end_keys([runner], reason=reason), by=by)


def end_keys(runners: Collection[UUID], *, reason: str = "") -> list[UUID]:
    """Revoke runners' keys, and return the runners with their members. Raises NotFound.

    Once this has committed, they get no job and their late results do not count. Only then call
    `take_back_revoked`.
    """
    with runners_lock():
        concerned = lock_with_members(runners)
        note_in_pools("revoked", _named(runners).exclude(state=RunnerState.REVOKED), reason=reason)
        registration.revoke(*concerned, reason=storable(reason))
        announce(*map(Concerns, concerned))
        after_commit(choose_versions)
    return concerned


def take_back_revoked(runners: Collection[UUID], *, by: str) -> list[UUID]:
    """Requeue the jobs of revoked runners, and return their ids.

    After a failure, the reaper does the rest.
    """
    try:
        return take_back(Job.objects.filter(runner__in=runners), by=by, cause=Cause.REVOKED)
    except (StorageBusy, StorageUnavailable) as refusal:
        # The usual message says that nothing was changed, but the keys are revoked.
        raise type(refusal)(JOBS_LEFT) from refusal


def take_back(jobs: QuerySet[Job], *, by: str, cause: Cause) -> list[UUID]:
    """Requeue those of these jobs that are running and have no result yet. Return their ids."""
    with one_read():
        held = list(jobs.filter(state=JobState.RUNNING).values_list("id", "token"))
    return [job for job, token in held if _take_back(job, token=token, by=by, cause=cause)]


def _take_back(job: UUID, *, token: UUID | None, by: str, cause: Cause) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        # If a report was committed first, its result stands.
        if row.token != token or row.waiting_outcome is not None:
            return False
        locked.end_lease(job, RecordType.REQUEUED, actor=by, cause=cause)
        locked.write()
    return True


def retag(runner: UUID, *, tags: Iterable[str]) -> list[str]:
    """Retag one runner, and return its stored tags. See `retag_runners`."""
    chosen = clean_tags(tags, limits=settings.LIMITS)
    return retag_runners({runner: chosen}, chosen=chosen)[runner]


def retag_runners(
    tags: Mapping[UUID, Iterable[str]],
    *,
    chosen: Collection[str] = (),
) -> dict[UUID, list[str]]:
    """Give runners new tags, which apply from their next claims.

    `chosen` are the pools that the operator has named. A pending key that had only asked for one
    of them now has the operator's consent.

    Return the tags as they are stored. Raises NotFound, FleetDecides, TagsCount or TagsLength.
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
        _update_loans(before, by_text, chosen)
        note_pools({tag for its_tags in kept.values() for tag in its_tags})
        _note_retags(before, by_text)
        announce(*map(Concerns, concerned))
        after_commit(choose_versions)
    return kept


def _note_retags(runners: Iterable[Runner], tags: Mapping[str, list[str]]) -> None:
    """Note each runner's move in the history of its old pools and of its new ones."""
    changes = []
    for runner in runners:
        pools = set(pools_of(tags[str(runner.id)]))
        if pools != runner.pools and runner.state != RunnerState.REVOKED:
            move = f" from {listed(sorted(runner.pools))} to {listed(sorted(pools))}"
            changes.append((runner, pools | runner.pools, move))
    note_changes(changes, action=RETAGGED)


def _update_loans(
    runners: Collection[Runner],
    tags: Mapping[str, list[str]],
    chosen: Collection[str],
) -> None:
    """End and begin the loans of runners that get these tags.

    A loan ends if the runner has left that pool, or has no pool of its own to return to. A runner
    that joins a reserved pool is reserved, and remembers the pools that it has left.
    """
    reserved_pools = contests().reserved_pools()
    loans_by_runner = defaultdict(list)
    for loan in Loan.objects.filter(runner__in=runners):
        loans_by_runner[loan.runner_id].append(loan)

    ended, begun = [], []
    for runner in runners:
        loans = loans_by_runner[runner.id]
        pools = set(pools_of(tags[str(runner.id)]))
        has_own_pool = pools - {loan.pool for loan in loans if not loan.is_reserved}
        left = runner.pools - pools - reserved_pools - {loan.pool for loan in loans}
        for loan in loans:
            if loan.pool not in pools or not has_own_pool:
                ended.append(loan.id)
                left = left.union(loan.pools_before or ())
        joined = pools - runner.pools
        if runner.state == RunnerState.PENDING:
            joined |= pools.intersection(chosen)
        joined &= reserved_pools
        begun += [Loan(runner=runner, pool=pool, pools_before=sorted(left)) for pool in joined]
    Loan.objects.filter(id__in=ended).delete()
    Loan.objects.bulk_create(begun, ignore_conflicts=True)


def forget(runner: UUID) -> None:
    """Delete a revoked runner.

    Its history stays under its id. Raises NotFound or RunnerNotRevoked.
    """
    with runners_lock():
        lock_with_members([runner])
        note_in_pools("forgot", _named([runner]).filter(state=RunnerState.REVOKED))
        deleted, _ = Runner.objects.filter(id=runner, state=RunnerState.REVOKED).delete()
        if not deleted:
            raise RunnerNotRevoked
