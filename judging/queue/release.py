"""Take a job back from a runner that is stopping."""

from uuid import UUID

from django.conf import settings

from judging.queue.refusals import lock_by_lease
from judging.rules.states import RecordType
from runners.models import Runner


def release(job: UUID, *, token: UUID | None, runner: UUID) -> None:
    """Return a job to the queue.

    After `free_releases` times this counts as a try, so it can fail the job. Raises the refusals of
    `require_holder`.
    """
    actor = f"runner:{runner}"
    with lock_by_lease(job, "release", token=token, runner=runner) as locked:
        row = locked.require_holder(job, token=token, runner=runner)
        free = settings.LIMITS.free_releases
        if Runner.objects.filter(id=runner, withdrawn__contains=[str(row.version)]).exists():
            # This runner has withdrawn from the problem's version, so it cannot get the job again.
            # Its release is free, because every runner of a pool may need to discover a lost
            # package.
            free = max(free, row.releases + 1)
        locked.end_lease(job, RecordType.RELEASED, actor=actor, free=free)
        locked.write()
