"""replace_channel_key, add_channel_runner: an operator gives a runner its key for the channel."""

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
    """A new key, told this once. Whoever is connected by an older one is cut off, and what it holds goes back at once.

    Raises NotFound, RunnerNotApproved. The key changes in a transaction of its own, before the jobs are taken: from
    that commit on the old one claims nothing.
    """
    key = renew_channel_key(runner)
    take_back_from_channel(runner, by=by)
    return key


def take_back_from_channel(runner: UUID, *, by: str) -> None:
    """Do the second step of `replace_channel_key`. A failure leaves the jobs to their leases, so that the new key is still told."""
    with suppress(StorageBusy, StorageUnavailable):
        take_back(Job.objects.filter(runner=runner, channel=True), by=by, cause=Cause.KEY_REPLACED)


def renew_channel_key(member: UUID) -> str:
    """Return a new key for a member that registers. It keeps its job, whose result it may have kept through a restart."""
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
    """An approved runner that only ever speaks on the channel, with its key, told this once. Raises TagsCount, TagsLength."""
    with runners_lock():
        row = channel_keys.add_runner(storable(name), problem_types=problem_types, tags=tags)
        key, _ = channel_keys.replace(row)
    return row.id, key
