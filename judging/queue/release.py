"""release: the holder stops and gives the job back; the first ones are free (`free_releases`)."""

from uuid import UUID

from django.conf import settings

from judging.queue.refusals import lock_by_lease
from judging.rules.states import RecordType
from runners.models import Runner


def release(job: UUID, *, token: UUID | None, runner: UUID) -> None:
    """Return a held job to the queue at once, or fail it when releases and deliveries are used up.

    Raises what the gate raises.
    """
    actor = f"runner:{runner}"
    with lock_by_lease(job, "release", token=token, runner=runner) as locked:
        row = locked.require_holder(job, token=token, runner=runner)
        free = settings.LIMITS.free_releases
        if Runner.objects.filter(id=runner, withdrawn__contains=[str(row.version)]).exists():
            # It does not get the job again, so this cannot loop. Each runner of a pool may have to find a lost package by itself.
            free = max(free, row.releases + 1)
        locked.end_lease(job, RecordType.RELEASED, actor=actor, free=free)
        locked.write()
