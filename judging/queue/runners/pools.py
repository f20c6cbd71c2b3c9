"""Pause and resume a pool as a whole, and find what keeps one from being deleted.

The pause is the pool's own, so it changes no runner. open_pools.sql says what it stops.
"""

from config.shared.contests import contests
from config.shared.database import Clock
from judging.models import Job
from judging.notify import Everyone, announce
from judging.queue.runners.locks import lock_with_members, runners_lock
from judging.rules.states import JobState
from judging.text import storable
from runners.models import DEFAULT_POOL, Pool, RunnerState


@runners_lock()
def pause_pool(pool: Pool, *, reason: str) -> None:
    """Give no runner a job through this pool. A pool that is paused keeps its first time and reason."""
    # A claim locks its runner, so each claim ends before the pause or begins after it.
    approved = pool.runners.filter(state=RunnerState.APPROVED, fleet=None)
    lock_with_members(list(approved.values_list("id", flat=True)))
    unpaused = Pool.objects.filter(id=pool.id, paused_at=None)
    unpaused.update(paused_at=Clock(), paused_reason=storable(reason)[:500])


@runners_lock()
def resume_pool(pool: Pool) -> None:
    Pool.objects.filter(id=pool.id).update(paused_at=None, paused_reason="")
    announce(Everyone())


def users_of(pool: Pool) -> list[str]:
    """Return a sentence for each thing that keeps a pool from being deleted."""
    if pool.name == DEFAULT_POOL:
        return ["Runners and contests without another pool are in default."]
    waiting = Job.objects.filter(state=JobState.QUEUED, lane__pools__contains=[pool.name])
    uses = {
        "Runners serve it.": pool.runners.exclude(state=RunnerState.REVOKED).exists(),
        "It is the fallback of another pool.": pool.helped_pools.exists(),
        "Jobs wait in it.": waiting.exists(),
        "A contest, a part or a reservation names it.": contests().names_pool(pool.name),
    }
    return [words for words, is_used in uses.items() if is_used]
