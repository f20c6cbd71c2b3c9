"""Give runners their keys for the WebSocket channel.

A key is returned once, and only its digest is stored.
"""

from collections.abc import Iterable
from contextlib import suppress
from uuid import UUID

from judging.errors import NotFound, RunnerNotApproved, StorageBusy, StorageUnavailable
from judging.models import Job
from judging.notify import Concerns, announce
from judging.queue.runners.locks import runners_lock
from judging.queue.runners.operations import take_back
from judging.rules.states import Cause
from judging.text import storable
from judging.transactions import one_transaction
from runners import channel_keys
from runners.models import Runner, RunnerState


def replace_channel_key(runner: UUID, *, by: str) -> str:
    """Return a new key. Connections with the old key are closed, and their jobs are requeued.

    The key is replaced first, in its own transaction, so that the old key cannot claim those jobs
    again. Raises NotFound or RunnerNotApproved.
    """
    key = renew_channel_key(runner)
    take_back_from_channel(runner, by=by)
    return key


def take_back_from_channel(runner: UUID, *, by: str) -> None:
    """Requeue the jobs that a runner holds on the channel.

    A failure is ignored, so that the operator still gets the new key. The leases then simply
    expire.
    """
    with suppress(StorageBusy, StorageUnavailable):
        take_back(Job.objects.filter(runner=runner, channel=True), by=by, cause=Cause.KEY_REPLACED)


def renew_channel_key(member: UUID) -> str:
    """Replace a runner's key, but leave it its jobs.

    A restarted member may still have a result to send.
    """
    with one_transaction():
        row = Runner.objects.select_for_update().filter(id=member).first()
        if row is None or row.is_fleet:
            raise NotFound
        if row.state != RunnerState.APPROVED:
            raise RunnerNotApproved
        announce(Concerns(member))
        key, _ = channel_keys.replace(row)
    return key


def add_channel_runner(name: str, *, problem_types: Iterable[str], tags: Iterable[str]) -> tuple[UUID, str]:
    """Add an approved runner that uses only the channel. Return its id and key.

    Raises TagsCount or TagsLength.
    """
    with runners_lock():
        row = channel_keys.add_runner(storable(name), problem_types=problem_types, tags=tags)
        key, _ = channel_keys.replace(row)
    return row.id, key
